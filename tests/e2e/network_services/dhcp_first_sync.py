"""Tests the dry run of `ipam dhcp sync`, and what its first run refuses, keeps and reports."""
import json
import os
import pathlib
import random

from harness import check, check_equal, check_has, test
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, need_lab_programs, start_plan
from harness.sample_data import mac
from network_services.dhcp_steps import HOST, REPORT, Site, kea_subnets, resume_plan, subnet

OPTION = {'option-data': [{'name': 'interface-mtu', 'data': '1400'}]}


@test()
def dhcp_first_sync_and_dry_run_leave_no_trace_until_the_loss_is_resolved(env):
    _, client = start_plan(env)
    for number in (11, 12, 13):
        add_host(client, number)
    folder = pathlib.Path(env.path('dhcp'))
    folder.mkdir()
    file, plain = folder / 'hosts', f'10.77.0.11,{mac(11)}\n'
    original = f'{mac(12)},set:red,10.77.0.12\n{plain}'
    file.write_text(original)
    sync = ['dhcp', 'sync', 'dnsmasq', '--file', str(file), '--reload', 'touch dhcp/reloaded']
    loss = f'host {mac(12)} (10.77.0.12) loses set:red'
    shown = env.ipam(*sync, '--dry-run', *REPORT, '--metrics-file', 'dhcp/metrics')
    for text in (f'! {loss}', f'+ host {mac(13)} (10.77.0.13) is new', 'would stop'):
        check_has(shown.stdout, text)
    result = json.loads(env.ipam(*sync[:5], '--dry-run', '--force', '--output', 'json').stdout)
    check_equal((result['would_stop'], result['differences'][0]['loss']), (False, True), 'JSON')
    complains(env.ipam(*sync, '--once', expect=1), 1, loss)
    check_equal((os.listdir(folder), file.read_text()), (['hosts'], original), 'the files')
    check_equal(client.get('/services').json(), [], 'the reports')

    complains(env.ipam(*sync, '--once', '--force'), 0, loss)
    (folder / 'hosts.state').unlink()
    file.write_text(plain)
    env.ipam('allocation', 'edit', '10.77.0.12', '--metadata', 'dhcp.sync=off')
    check_has(env.ipam(*sync, '--once').stdout, '(2 hosts)')
    check_has(env.ipam(*sync, '--dry-run').stdout, 'No host, pool or subnet would change')


@test()
def dhcp_first_sync_keeps_an_unknown_setting_or_stops(env):
    site, chance = Site(env), random.Random(env.seed)
    need_lab_programs(env, 'dhcpd')
    lab = site.lab
    lab.write('dhcpd.conf', f'include "{lab.file}";')
    word = 'x' + ''.join(chance.choices('ghijklmn', k=8))

    def attempt(text, *command):
        for name in ('base.json', lab.file):
            lab.write(name, text)
        state = pathlib.Path(lab.file + '.state')
        state.unlink(missing_ok=True)
        done = env.ipam('dhcp', 'sync', *command, '--file', lab.file, '--reload', 'true', '--once',
                        expect=None if word in text else 0)
        if done.returncode != 0:
            complains(done, 1, word)
            check_equal((site.file(), state.exists()), (text, False), 'the file and its state')
        check_equal(word in site.file(), word in text, f'whether {site.file()} keeps {text}')

    for level in (None, 'subnet', 'pools', 'reservations', 'option-data'):
        value = chance.choice([chance.randrange(100), False, 'text', [1], {'inner': 2}])
        # Kea's own checker accepts only the second form.
        for setting in ({word: value}, {'user-context': {word: value}}):
            entry = subnet(id=0x0a4d0000)  # This is the ID that ipam derives.
            if level:
                (entry if level == 'subnet' else entry[level][0]).update(setting)
            for base in ((), ('--base', 'base.json')):
                attempt(json.dumps([entry]), 'kea', '--dhcp-config', 'kea.conf', *base)

    def insertions(parts, settings):
        yield ''.join(parts)
        for at in range(len(parts) + 1):
            yield ''.join([*parts[:at], chance.choice(settings), *parts[at:]])

    for text in insertions(['group {', 'group {', 'host a {', f'hardware ethernet {mac(11)};',
                            'fixed-address 10.77.0.11;', '}', '}', 'group {', '}', '}'],
                           [f'{word};', f'option {word} "a";', f'on {word} {{ log(1); }}']):
        attempt(text, 'dhcpd', '--dhcp-config', 'dhcpd.conf')
    for text in insertions([f'{mac(11)},', '10.77.0.11,', '\n'], [f'{word}:1,', f'set:{word},']):
        attempt(text, 'dnsmasq')


@test()
def dhcp_first_sync_recognizes_its_own_files_without_their_state(env):
    site = Site(env, subnet())
    env.ipam('network', 'edit', NETWORK, '--metadata', 'dhcp.dns=10.0.0.53,dhcp.lease=600')
    add_host(site.client, 12, hostname='web', metadata={'dhcp.boot-file': 'a\\b', 'dhcp.x': '1'})
    site.sync('--once', '--force')
    merged, exported = site.file(), env.ipam('export', '--format', 'kea').stdout
    hosts = env.ipam('export', '--format', 'dnsmasq').stdout
    env.ipam('release', '10.77.0.12')
    plain = site.command[:-2]
    for text, command, code in (
            (merged, site.command, 0), (exported, plain, 0), ('', plain, 0), ('[ ]', plain, 0),
            (hosts, ['dhcp', 'sync', 'dnsmasq', '--file', site.lab.file, '--reload', 'true'], 0),
            (exported.replace('"web"', '"web", "server-hostname": "a"'), plain, 1)):
        os.unlink(site.lab.file + '.state')
        site.lab.write(site.lab.file, text)
        env.ipam(*command, '--once', expect=code)


@test()
def dhcp_first_sync_compares_again_in_a_second_takeover(env):
    site = Site(env, subnet())
    need_lab_programs(env, 'dhcpd')
    lab, state = site.lab, pathlib.Path(site.lab.file + '.state')
    lab.write('dhcpd.conf', f'include "{lab.file}";')
    host = 'host a {{ hardware ethernet {}; fixed-address 10.77.0.11; {} }}'.format
    for command, fitting, losing, loss in (
            (['dnsmasq'], f'{mac(11)},10.77.0.11', f'{mac(11)},10.77.0.11,set:red', 'set:red'),
            (['dhcpd', '--dhcp-config', 'dhcpd.conf'], host(mac(11), ''),
             host(mac(11), 'option root-path "/srv";'), 'root-path'),
            (['kea', '--dhcp-config', 'kea.conf', '--base', 'base.json'], json.dumps([subnet()]),
             json.dumps([subnet(reservations=[{**HOST, 'hostname': 'web'}])]), 'hostname web')):
        def attempt(text, expect):
            for name in ('base.json', lab.file):
                lab.write(name, text)
            return env.ipam('dhcp', 'sync', *command, '--file', lab.file, '--reload', 'true',
                            '--once', expect=expect)
        state.unlink(missing_ok=True)
        attempt(fitting, 0)
        complains(attempt(losing, 1), 1, loss)
        check_equal(site.file(), losing, 'the file after the refusal')
        # The first attempt may have used another database.
        state.write_text('# {"revision": 9999, "all_base_settings": true}')
        attempt(fitting, 0)

    # A copy of ipam's own file in the base file is no takeover, so a release still applies.
    lab.write('base.json', site.file())
    env.ipam('release', '10.77.0.11')
    check_has(site.sync('--once').stdout, '(0 hosts)')


@test()
def dhcp_first_sync_names_a_missing_socket_and_stops_at_global_reservations(env):
    site = Site(env, subnet(reservations=[]))
    rivals = json.dumps([{**HOST, **OPTION}, {'duid': '01:02', 'ip-address': '10.77.0.12'}])
    site.configure('"subnet4"', f'"reservations-global": true, "reservations": {rivals}, "subnet4"')
    site.configure('"control-socket"', '"user-context"')
    refused = site.sync('--once', expect=1)
    for text in ('no control socket', '(10.77.0.11) is overridden', '(10.77.0.12) keeps an'):
        complains(refused, 1, text)
    site.configure('"user-context"', '"control-socket"')
    site.configure(rivals, json.dumps([{'duid': '01:02', 'hostname': 'guest'}]))
    site.lab.write('base.json', json.dumps([subnet(reservations=[{**HOST, **OPTION}])]))
    site.lab.start_kea()
    site.check_report('ok')
    check_equal(kea_subnets()[0]['reservations'][0]['option-data'][0]['data'], '1400', 'the MTU')


@test()
def dhcp_first_sync_adds_only_listed_subnets_to_a_shared_network(env):
    site = Site(env, subnet())
    site.share('"subnet4": [{"id": 2, "subnet": "10.76.0.0/24"}], ')
    site.lab.start_kea()
    env.ipam('network', 'add', '10.76.0.0/24', '-t', 'dhcp')
    site.check_report('ok', 'left out 10.76.0.0/24')
    env.ipam('network', 'add', '10.78.0.0/24', '-t', 'dhcp')
    add_host(site.client, 12)
    site.check_report('failing', '10.78.0.0/24 is left out')
    check_equal([one['subnet'] for one in json.loads(site.file())], [NETWORK], 'the subnets')
    check_equal(site.lab.address(mac(12)), '10.77.0.12', 'the address of the new host')
    site.lab.write('base.json', json.dumps([subnet(), {'subnet': '10.78.0.0/24'}]))
    site.check_report('ok')
    check('10.78.0.0/24' in site.file(), 'the listed subnet is missing')


@test()
def dhcp_first_sync_after_an_upgrade_serves_the_same_and_reports(env):
    """Release 1.6.0 has synchronized this site after the network 10.78.0.0/24 was added."""
    site = Site(env, subnet(pools=[{'pool': '10.77.0.101/32', **OPTION}]))
    site.share(f'"reservations-global": true, "reservations": [{json.dumps(HOST)}], ')
    site.client = resume_plan(env, site.server, 'kea')
    site.lab.start_kea()
    before = site.file()
    site.check_report('ok', 'global reservation', '10.78.0.0/24 is in the shared', '--once --force')
    check_equal(site.file(), before, 'the file after the upgrade')
    os.unlink(site.lab.file + '.state')
    add_host(site.client, 12)
    check_has(site.sync('--once').stdout, '(2 hosts)')
    check('1400' not in site.file(), 'the dropped option has returned')
    check_has(site.sync('--dry-run', '--force').stdout, 'gains option interface-mtu 1400')
    site.sync('--once', '--force')
    add_host(site.client, 13)
    check('--force' not in site.sync('--once').stderr, 'the warning remains')
    check('1400' in site.file(), 'the confirmed option is missing')


@test()
def dhcp_sync_does_not_hide_a_host_of_dhcpds_main_configuration(env):
    lab = Lab(env, 'dhcpd')
    _, client = start_plan(env)
    include = f'include "{lab.file}";'
    lab.write('dhcpd.conf', f'{include} host kept {{ hardware ethernet {mac(11)}; '
              'fixed-address 10.77.0.11; filename "boot"; }')
    sync = ('dhcp', 'sync', 'dhcpd', '--file', lab.file, '--dhcp-config', 'dhcpd.conf',
            '--reload', 'true', '--once')
    env.ipam(*sync)
    for number in (11, 12):
        add_host(client, number)
    done = env.ipam(*sync)
    complains(done, 0, 'left out 10.77.0.11: dhcpd.conf declares')
    check_has(done.stdout, '(1 host)')
    lab.write('dhcpd.conf', include)
    check_has(env.ipam(*sync).stdout, '(2 hosts)')
