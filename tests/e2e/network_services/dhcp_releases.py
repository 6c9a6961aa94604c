"""Tests the warning about released hosts that a DHCP server's own file may still declare."""
import re

from harness import check, check_equal, test
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.netbox import ADDRESSES, Netbox
from harness.sample_data import mac

OFF = {'dhcp.sync': 'off'}


def warned(text):
    """Returns the hosts that the warnings in the text name."""
    return re.findall(r"own file may still declare (.*?) \(dhcp.sync=off\)", text)


def warned_by(response):
    check(response.status < 300, repr(response))
    return warned(response.headers.get('warning', ''))


@test()
def dhcp_release_warns_in_every_kind_of_write(env):
    _, client = start_plan(env)
    ids = {number: add_host(client, number, metadata=OFF) for number in range(11, 32)}
    for arguments, hosts in (
            ('move 10.77.0.11 --to 10.77.0.61 --dry-run', '10.77.0.11'),
            ('move 10.77.0.11 --to 10.77.0.61', '10.77.0.11'),
            ('release 10.77.0.12', '10.77.0.12'),
            ('release --where ip=10.77.0.13-10.77.0.14 --yes', '10.77.0.13, 10.77.0.14')):
        check_equal(warned(env.ipam(*arguments.split()).stderr), [hosts], arguments)
    created = client.post('/allocations', {'cidr': NETWORK, 'ip': '10.77.0.70', 'metadata': OFF})
    check_equal(warned(env.ipam('undo', created.headers['x-ipam-revision']).stderr),
                ['10.77.0.70'], 'an undo')

    netbox = Netbox(client.port)
    one, other = (netbox.all(f'{ADDRESSES}?address=10.77.0.{last}')[0]['id'] for last in (15, 16))
    for path, body, host in ((f'{ADDRESSES}{one}/', None, '10.77.0.15'),
                             (ADDRESSES, [{'id': other}], '10.77.0.16')):
        check_equal(warned_by(netbox.client.request('DELETE', path, body, netbox.headers)), [host],
                    f'DELETE {path}')

    release = {'op': 'allocation.release', 'id': ids[17]}
    for is_dry_run in (True, False):
        refused = client.request('POST', '/transactions',
                                 {'operations': [release, release], 'dry_run': is_dry_run})
        check_equal((refused.status >= 400, refused.headers.get('warning')), (True, None),
                    'a refused release')
    check_equal(warned_by(client.request('POST', '/transactions', {'operations': [release]})),
                ['10.77.0.17'], 'a transaction')
    first = ', '.join(f'10.77.0.{number}' for number in range(18, 28))
    check_equal(warned_by(client.request('POST', '/networks/net-1/release')),
                [f'{first} and 5 more'], 'a whole network')


@test()
def dhcp_release_warns_of_the_hosts_that_the_export_leaves_out(env):
    _, client = start_plan(env)
    env.ipam('network', 'add', '10.0.0.0/8')
    values = dict(enumerate(('', 'No', ' 0 ', 'on', 'TRUE', 'none', 'perhaps'), 11))
    for outer, inner in (('on', ''), ('Disabled', ''), ('off', 'none'), ('off', 'perhaps')):
        for cidr, value in (('10.0.0.0/8', outer), (NETWORK, inner)):
            env.ipam('network', 'edit', cidr, '--metadata', f'dhcp.sync={value}')
        ids = {number: add_host(client, number, metadata={'dhcp.sync': value} if value else {})
               for number, value in values.items()}
        exported = env.ipam('export', '--format', 'dnsmasq').stdout
        for number, allocation in ids.items():
            check_equal(warned_by(client.request('POST', f'/allocations/{allocation}/release')),
                        [] if mac(number) in exported else [f'10.77.0.{number}'],
                        f'the warning for {(outer, inner, values[number])}')

    # The network's setting counts although the write deletes it, but not for 10.77.0.100, which has
    # no MAC address.
    env.ipam('network', 'edit', '10.0.0.0/8', '--metadata', 'dhcp.sync=on')
    env.ipam('network', 'edit', NETWORK, '--metadata', 'dhcp.sync=off')
    add_host(client, 11)
    operations = [{'op': f'network.{verb}', 'id': 'net-1'} for verb in ('release', 'delete')]
    check_equal(warned_by(client.request('POST', '/transactions', {'operations': operations})),
                ['10.77.0.11'], 'the hosts of a deleted network')


@test()
def dhcp_release_advice_frees_the_address_in_dnsmasq(env):
    lab = Lab(env, 'dnsmasq')
    _, client = start_plan(env)
    add_host(client, 11, metadata=OFF)
    lab.write(lab.file, '')
    lab.write('own.hosts', f'{mac(11)},10.77.0.11\n')
    sync = lab.start_dnsmasq('10.77.0.100,10.77.0.101', f'--dhcp-hostsfile={env.path("own.hosts")}')
    complains(env.ipam('release', '10.77.0.11'), 0, 'Update that file')
    lab.write('own.hosts', '')
    add_host(client, 11, mac=mac(21))
    env.ipam(*sync, '--once')
    check_equal([lab.address(mac(11)), lab.address(mac(21))], ['10.77.0.101', '10.77.0.11'],
                'the addresses of the former and the new host')
