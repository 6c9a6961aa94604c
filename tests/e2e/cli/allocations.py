"""Tests allocations from a reservation or a site, and the renewal of a permanent host."""
from cli.steps import reports, start_with
from harness import check, check_equal, test
from harness.commands import complains, ipam_json, ipam_line, result_of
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


@test()
def a_renewal_warns_of_a_permanent_host_and_an_edit_restores_it(env):
    start_with(env, 'network add 10.0.0.0/24', 'allocate net-1 -H database')
    for host in ('10.0.0.1', '--where hostname=database --yes'):
        reports(env, 'lease renew 10.0.0.1 --ttl 1h --dry-run', 'was permanent')
        reports(env, 'lease renew 10.0.0.1 --ttl 1h', 'was permanent')
        reports(env, 'lease renew 10.0.0.1 --ttl 1h', '')
        ipam_line(env, f'allocation edit {host} --permanent')
        check_equal(result_of(env, 'allocation show alloc-1')['expires_at'], None, 'the expiry')
