"""Tests what the leases of a real Kea mean for a pool that is replaced, and for adoptions."""
import json

from harness import Environment, check_equal, test
from harness.commands import ipam_json, observe
from harness.dhcp_lab import NETWORK, Lab, start_plan
from harness.sample_data import mac


def pool_figures(env: Environment) -> tuple[int, int, str]:
    supplies = ipam_json(env, 'stats', NETWORK)['capacity']['supplies']
    pools, = (one for one in supplies if one['kind'] == 'dhcp')
    return pools['used'], pools['size'], pools['state']


@test()
def dhcp_kea_leases_leave_the_count_with_their_pool(env: Environment) -> None:
    lab = Lab(env, 'kea-dhcp4')
    start_plan(env)
    env.ipam('reservation', 'edit', NETWORK, 'res-1', '--end', '10.77.0.102')
    sync = lab.configure_kea()
    env.variables['KEA_DHCP_DATA_DIR'] = env.directory
    leases = env.path('leases.csv')
    lab.write('kea.conf', lab.read('kea.conf').replace(
        '"persist": false', f'"name": {json.dumps(leases)}'))
    env.ipam(*sync, '--once')
    lab.start_kea()
    clients = {lab.address(mac(number)): mac(number) for number in (51, 52)}
    check_equal(sorted(clients), ['10.77.0.101', '10.77.0.102'], 'the leases')
    env.ipam('observation', 'import', leases)
    check_equal(pool_figures(env), (3, 3, 'full'), 'the old pool')

    observe(env, [f'10.77.0.30 dev eth0 lladdr {mac(30)} REACHABLE'])
    env.ipam('adopt', NETWORK, '--all')
    check_equal([one['ip'] for one in ipam_json(env, 'list', NETWORK, '--sort', 'ip')],
                ['10.77.0.30', '10.77.0.100'], 'the hosts after adopting all unknown ones')

    env.ipam('reservation', 'delete', NETWORK, 'res-1')
    env.ipam('reservation', 'add', NETWORK, '10.77.0.200', '10.77.0.202', '-t', 'dhcp')
    check_equal(pool_figures(env), (0, 3, 'ok'), 'the new pool')
    env.ipam('adopt', '10.77.0.102')
    env.ipam(*sync, '--once', '--force')
    check_equal(lab.address(clients['10.77.0.102']), '10.77.0.102', 'the adopted client')
    check_equal(lab.address(mac(53))[:-1], '10.77.0.20', 'a new client')
    env.ipam('observation', 'import', leases)
    check_equal(pool_figures(env), (1, 3, 'ok'), 'the new pool with one client')
