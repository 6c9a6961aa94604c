"""Tests allocations from a reservation or a site."""
from harness import check, check_equal, test
from harness.commands import complains, ipam_json
from harness.servers import start_server


@test()
def hosts_get_the_next_addresses_of_a_reservation(env):
    start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24')
    env.ipam('reservation', 'add', 'net-1', '10.1.0.50', '10.1.0.51', '--reason', 'Printers')
    allocate = ('allocate', '10.1.0.0/24', '--reservation')
    check_equal([ipam_json(env, *allocate, name)['ip'] for name in ('printers', 'res-1')],
                ['10.1.0.50', '10.1.0.51'], 'the addresses')
    for name, error in (('printers', 'no available IP'), ('phones', 'reservation not found')):
        check(error in env.ipam(*allocate, name, expect=1).stderr, name)


@test()
def allocate_names_a_subnet_that_lacks_the_site_of_its_container(env):
    start_server(env)
    env.ipam('network', 'add', '10.1.0.0/16', '--site', 'London', '--status', 'container')
    env.ipam('network', 'add', '10.1.1.0/24', '--site', 'Paris')
    env.ipam('network', 'add', '10.1.2.0/24')
    complains(env.ipam('allocate', '--where', 'site=London', expect=None), 1,
              '10.1.2.0/24 does not match, because it has no site of its own')
    env.ipam('network', 'edit', '10.1.2.0/24', '--site', 'London')
    env.ipam('allocate', '--where', 'site=London')
