"""Tests that a real client gets the options of the keys dhcp.option.CODE."""
import re

from harness import check_equal, check_has, test
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.kea_pair import Kea
from harness.sample_data import mac

TEXT = 'a,b "#//<?include "x"?>'


def options_of(lab, number):
    lab.write('bound.sh', '#!/bin/sh\n[ "$1" != bound ] || env\n')
    wanted = [word for code in (26, 43, 66, 119, 121, 150) for word in ('-O', str(code))]
    return dict(re.findall(r'^(\w+)=(.*)', lab.lease(mac(number), options=wanted), re.M))


def check_options(env, version):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    client.post('/networks', {'cidr': '10.0.0.0/8', 'metadata': {
        'dhcp.option.150': '10.0.0.5 10.0.0.6', 'dhcp.option.119': 'a.test b.test',
        'dhcp.option.121': '10.9.0.0/16 gateway 0.0.0.0/0 gateway', 'dhcp.option.66': 'tftp.test',
        'dhcp.option.43': '0x01040A000007', 'dhcp.option.26': '1400', 'dhcp.option.114': TEXT}})
    add_host(client, 11)
    kea = Kea(lab, version).start()

    def sync():
        return kea.sync_once('--reload-interval', '0')
    check_equal(sync().stderr, '', 'the warnings')
    got = options_of(lab, 11)
    check_equal([got[key] for key in ('opt43', 'tftp', 'search', 'staticroutes', 'opt150', 'mtu')],
                ['01040a000007', 'tftp.test', 'a.test b.test',
                 '10.9.0.0/16 10.77.0.1 0.0.0.0/0 10.77.0.1', '0a0000050a000006', '1400'], got)
    lab.write('bound.sh', '#!/bin/sh\n[ "$1" != bound ] || echo "$opt114"\n')
    check_equal(bytes.fromhex(lab.lease(mac(11), options=('-O', '114'))).decode(), TEXT, 'the text')
    check_has(sync().stdout, 'is up to date')

    env.ipam('network', 'add', '10.78.0.0/24', '--like', NETWORK)
    env.ipam('network', 'edit', NETWORK, '--metadata', 'dhcp.option.26=70000,dhcp.option.66=none')
    env.ipam('allocate', '10.78.0.0/24', '--ip', '10.78.0.12', '--mac', mac(12))
    complains(sync(), 0, f'Kea refuses dhcp.option.26 of {NETWORK}')
    branch, = (one for one in kea.command('config-get')['arguments']['Dhcp4']['subnet4']
               if one['subnet'] == '10.78.0.0/24')
    check_equal([host['ip-address'] for host in branch['reservations']], ['10.78.0.12'], 'hosts')
    check_has(lab.read(kea.file), '"100A090A4E0001000A4E0001"')
    got = options_of(lab, 11)
    check_equal((got['mtu'], got.get('tftp')), ('1400', None), 'the kept and the canceled option')
    check_equal([(one['name'], one['network'])
                 for one in client.get('/networks/net-1/dhcp-options').json()[:2]],
                [('interface-mtu', NETWORK), ('vendor-encapsulated-options', '10.0.0.0/8')], 'keys')

    done = env.ipam('network', 'edit', NETWORK, '--metadata', 'dhcp.option.242=MCIPADD=10.0.0.5')
    advice = re.search(r'--metadata "(.*?)"', done.stderr)[1]
    check_has(sync().stderr, advice)
    env.ipam('network', 'edit', NETWORK, '--metadata',
             advice.replace('TEXT', 'A=1,B=2') + ',dhcp.option.119=c.test,d.test')
    sync()
    check_has(lab.read(kea.file), b'A=1,B=2'.hex().upper(), '"c.test, d.test"')

    env.ipam('network', 'edit', NETWORK, '--metadata', "dhcp.option.26=1300,dhcp.option.43='text'")
    advice = re.search(r'has (\{"code": 43.*?\})', sync().stderr)[1]
    lab.write(kea.configuration, lab.read(kea.configuration).replace(
        '"subnet4"', f'"option-def": [{advice}], "subnet4"'))
    kea.command('config-reload')
    check_equal(sync().stderr, '', 'the warnings after following the advice')
    got = options_of(lab, 11)
    check_equal((got['mtu'], got['opt43']), ('1300', b'text'.hex()), 'the corrected options')


@test()
def dhcp_kea2_serves_any_option(env):
    check_options(env, 2)


@test()
def dhcp_kea3_serves_any_option(env):
    check_options(env, 3)
