"""Follows docs/connect/takeover.md in a running network, and checks its clients after each step."""
import re
import shutil
from pathlib import Path

from harness import Environment, check, check_equal, test, wait_until
from harness.commands import complains
from harness.dns_servers import FORWARD, REVERSE, Bind, Sync
from harness.documents import read_document
from harness.sample_data import mac
from network_services.dns_plan import Plan
from network_services.takeover_site import DHCP_CLIENT, Site, on
from network_services.takeover_steps import (ZONE_FILE, edit, follow, get, records_of, steps_in,
                                             wait_for_service)

COMMANDS_MAX = 20


def import_file(site: Site, *arguments: str, expect: int = 0) -> str:
    done = site.env.ipam('import', *arguments, expect=expect)
    site.check_service(f'the import of {arguments}')
    return done.stdout + done.stderr


def revision() -> str:
    return str(get('/audit?limit=1')[0]['revision'])


def undo(site: Site, *revisions: str) -> None:
    """The last revision is the import of a zone, which no synchronizer has adopted yet."""
    for number in revisions:
        site.env.ipam('undo', number, *(['--force'] if number == revisions[-1] else []))
        site.check_service(f'the undo of revision {number}')


def import_in_the_wrong_order_and_undo(site: Site) -> None:
    import_file(site, ZONE_FILE, '--create-subnets', '24')
    revisions = [revision()]
    report = import_file(site, site.configuration, '--on-conflict', 'update')
    check(re.search('warning: .*pool', report), f'no warning about the pool: {report}')
    revisions.append(revision())
    for network in re.findall(r'(\S+) already exists without the tag dhcp', report):
        site.env.ipam('network', 'edit', network, '--add-tag', 'dhcp')
        revisions.append(revision())
    check_equal(len(get('/networks?tag=dhcp')), 2, 'networks that ipam would serve')
    undo(site, *reversed(revisions))
    check_equal(get('/networks'), [], 'networks after the undo')


def repeat_imports(site: Site) -> None:
    before = get('/allocations')
    import_file(site, site.configuration, '--on-conflict', 'skip')
    import_file(site, ZONE_FILE, '--on-conflict', 'skip', expect=1)
    check_equal(get('/allocations'), before, 'allocations after repeated imports')


def import_a_transfer_and_undo(site: Site) -> None:
    """A transfer has ordinary records in place of $GENERATE, so its import fills the pool."""
    Path(site.env.path('transfer')).write_text(''.join(
        f'{name} 3600 IN {kind} {value}\n' for name, kind, value in sorted(site.records)
        if kind in ('A', 'DHCID')))
    report = import_file(site, 'transfer', '--on-conflict', 'skip', expect=1)
    imported = revision()
    check(re.search('warning: .*pool', report), f'no warning about the pool: {report}')
    wait_for_service('dhcp', 'failing', 'pool')
    site.check_service('the guard has stopped the change')
    undo(site, imported)
    wait_for_service('dhcp', 'ok')
    site.check_service('the synchronization has continued')


def end_day(site: Site, event: str) -> None:
    site.check_service(event)
    site.env.ipam('observation', 'import', site.lease_file, '--partial')
    site.env.ipam('scan', '10.77.0.0/24')
    check_equal(get('/observations?status=unknown,conflict,mismatch'), [], f'alarms after {event}')
    check_equal(get('/audit?action=unknown_hosts_found&action=conflict_found'), [],
                f'events after {event}')
    for kind in ('dns', 'dhcp'):
        wait_for_service(kind, 'ok')


def wait_for_reservation(site: Site, number: int) -> None:
    file = re.findall(r'--file (\S+)', Path('/etc/ipam/dhcp-sync.env').read_text())[0]
    wait_until('the DHCP server has the reservation', lambda: (
        mac(number) in Path(file).read_text() and not Path(f'{file}.reload').exists()))


def add_printer(site: Site) -> None:
    site.env.ipam('allocate', '10.77.0.0/24', '--hostname', 'printer2', '--mac', mac(40))
    wait_for_reservation(site, 40)
    site.plug_in('printer2', 'lan', 40)
    site.leases['printer2'] = {**site.leases['printer'], 'ip': '10.77.0.4', 'hostname': 'printer2'}
    site.records |= records_of('printer2', '10.77.0.4')
    end_day(site, 'a new printer')


def replace_laptop(site: Site) -> None:
    """The replacement uses the pool until the old laptop releases its lease."""
    reserved = site.leases.pop('laptop')
    old = site.env.start('laptop', on('laptop', f'{DHCP_CLIENT} -R'))
    wait_until('the old laptop has its lease', lambda: 'ip=10.77.0.21' in old.log())
    site.ip('link set to-laptop nomaster')
    site.env.ipam('allocation', 'edit', '10.77.0.21', '--mac', mac(41))
    wait_for_reservation(site, 41)
    site.plug_in('laptop2', 'lan', 41)
    site.leases['laptop2'] = site.lease('laptop2')
    end_day(site, 'a replaced laptop whose lease is running')
    site.ip('link set to-laptop master lan')
    old.stop()
    wait_until('the new laptop has the address', lambda: site.lease('laptop2') == reserved)
    site.ip('link delete to-laptop')
    site.leases['laptop2'] = reserved
    end_day(site, 'a replaced laptop')


def rename_server(site: Site) -> None:
    site.env.ipam('allocation', 'edit', '10.77.0.10', '--hostname', 'post')
    wait_for_service('dns', 'pending', 'MX')
    site.nsupdate('delete example.com MX', 'add example.com MX 10 post.example.com')
    site.records ^= {('example.com.', 'MX', f'10 {name}.example.com.') for name in ('mail', 'post')}
    site.records ^= records_of('mail', '10.77.0.10') | records_of('post', '10.77.0.10')
    end_day(site, 'a renamed server')


def move_server(site: Site) -> None:
    site.env.ipam('move', '10.77.0.11', '--to', '10.77.0.31')
    site.ip('-n files address flush eth0', '-n files address add 10.77.0.31/24 dev eth0')
    site.records ^= records_of('files', '10.77.0.11') | records_of('files', '10.77.0.31')
    wait_for_service('dns', 'pending', 'backup')
    site.nsupdate('delete backup.example.com A')
    site.env.ipam('allocation', 'edit', '10.77.0.31', '--metadata', 'dns.aliases=backup')
    site.records ^= {('backup.example.com.', 'A', '10.77.0.11'),
                     ('backup.example.com.', 'CNAME', 'files.example.com.')}
    end_day(site, 'a moved server')


def move_phone(site: Site) -> None:
    """Only the zone had the phone's name."""
    site.env.ipam('move', '10.78.0.20', '--to', '10.78.0.60')
    site.records ^= records_of('phone', '10.78.0.20') | records_of('phone', '10.78.0.60')
    del site.leases['phone']
    site.check_service('a moved phone')


def go_back(site: Site) -> None:
    follow(site, 'Go back')
    site.machine.run_block(f'systemctl disable --now ipam\nsystemctl restart {site.unit}\n')
    site.check_service('a restart without ipam')
    shutil.copy(site.configuration.replace('/etc', site.env.path('etc-before-ipam')),
                site.configuration)
    site.machine.run_block(f'systemctl restart {site.unit}\n')
    del site.leases['printer2'], site.leases['laptop2']
    site.check_service('the return to the saved configuration')


def take_over(env: Environment, server: str) -> None:
    site = Site(env, server)
    commands = sum(kind == 'sh' for heading in (*'1234', 'Go back')
                   for kind, _ in steps_in(site, heading))
    check(commands <= COMMANDS_MAX, f'the guide has {commands} commands')
    env.notes.append(f'{commands} commands')
    import_in_the_wrong_order_and_undo(site)
    follow(site, '1', '2')
    import_a_transfer_and_undo(site)
    follow(site, '3', '4')
    repeat_imports(site)
    # Only a full comparison sees a manual correction, and by default that takes five minutes.
    site.machine.run_block('echo OPTIONS=--interval=2 >> /etc/ipam/dns-sync.env\n'
                           'systemctl restart ipam-dns-sync\n')
    site.register('till')
    end_day(site, 'the takeover')
    check_equal(len(get('/observations?status=ok')), 11, 'recorded hosts that were seen')
    for event in (add_printer, replace_laptop, rename_server, move_server, move_phone, go_back):
        event(site)


@test(400)
def takeover_of_kea_and_bind_disturbs_no_client(env: Environment) -> None:
    take_over(env, 'Kea')


@test(400)
def takeover_of_dnsmasq_and_bind_disturbs_no_client(env: Environment) -> None:
    take_over(env, 'dnsmasq')


@test(400)
def takeover_of_dhcpd_and_bind_disturbs_no_client(env: Environment) -> None:
    site = Site(env, 'dhcpd')
    follow(site, *'1234')
    check('10.77.0.2' in (one['ip'] for one in get('/observations?status=ok')),
          "the scan has missed the server's own address")
    add_printer(site)


@test()
def takeover_of_a_second_domain_adopts_all_names(env: Environment) -> None:
    lab = f'lab.{FORWARD}'
    hosts = 'node A 10.8.0.1\nprinter A 10.8.0.2\n'
    dns = Bind(env, {FORWARD: '', lab: hosts,
                     REVERSE: f'1.0.8 PTR node.{lab}.\n2.0.8 PTR printer.{lab}.\n'}).start()
    plan = Plan(env, '10.8.0.0/24')
    Path(env.path('lab.zone')).write_text(f'$ORIGIN {lab}.\n{hosts}')
    Path(env.path('dnsmasq.conf')).write_text(
        f'dhcp-host={mac(1)},10.8.0.1,node\ndhcp-host={mac(2)},10.8.0.2\n')
    for file in ('dnsmasq.conf', 'lab.zone', 'dnsmasq.conf'):
        plan.run('import', file, '--on-conflict', 'update')
    check_equal({host['hostname'] for host in plan.client.get('/allocations').json()},
                {'node', f'printer.{lab}'}, 'hostnames')
    plan.run('network', 'edit', '10.8.0.0/24', '--metadata', f'dns.domain={lab}')
    report = Sync(dns, plan.port).once()
    check_equal({action: len(rows) for action, rows in report.items() if rows}, {'adopt': 4},
                'actions')


@test()
def takeover_of_a_read_only_zone_file_names_the_cause(env: Environment) -> None:
    site = Site(env, 'dnsmasq')
    (_, create_key), (_, copy_zones), (_, diff), *_ = steps_in(site, '3')
    sync = 'dns sync 10.in-addr.arpa --dns-server 127.0.0.1 --key-file /etc/bind/ipam.key --once'
    edit(site, diff.replace('/var/lib/bind/db.10', '/etc/bind/db.10'))
    site.machine.run_block(f'{create_key}{copy_zones}rndc reconfig')
    env.ipam('network', 'add', '10.77.0.0/24')
    env.ipam('allocate', '10.77.0.0/24', '--hostname', 'gateway.example.com')
    complains(env.ipam(*sync.split(), expect=1), 1, '/var/lib/bind')
    edit(site, '-/etc/bind/db.10\n+/var/lib/bind/db.10')
    env.run(['rndc', 'reconfig'])
    wait_until('BIND accepts updates', lambda: env.ipam(*sync.split(), expect=None).returncode == 0)


@test()
def takeover_of_a_dynamic_zone_keeps_recent_updates(env: Environment) -> None:
    """Without the option `journal`, BIND looks for the journal beside the zone's new file."""
    site = Site(env, 'dnsmasq')
    shutil.chown('/etc/bind', 'bind')
    (freeze, thaw), = re.findall(r'run `(.*?)` now and `(.*?)` after `rndc reconfig`',
                                 read_document('docs/connect/takeover.md'))
    (_, create_key), (_, copy_zones), (_, diff), (_, reconfigure), *_ = steps_in(site, '3')
    site.machine.run_block(f'{freeze}\n{create_key}{copy_zones}')
    edit(site, diff)
    edit(site, '-journal "/var/cache/bind/example.com.jnl";')
    site.machine.run_block(f'{reconfigure}{thaw}')
    site.check_service('the move of the zone')
    site.register('till')
    site.check_service('an update of the moved zone')


@test()
def takeover_of_a_zone_recognizes_short_names(env: Environment) -> None:
    env.ipam('network', 'add', '10.77.0.0/24')
    for name in ('printer', 'till'):
        env.ipam('allocate', '10.77.0.0/24', '--hostname', name)
    Path(env.path('example.zone')).write_text(
        '$ORIGIN example.com.\nPrinter 60 IN A 10.77.0.1\ntill2 60 IN A 10.77.0.2\n')
    done = env.ipam('import', 'example.zone', '--on-conflict', 'skip')
    check_equal(re.findall(r'(\S+) may have another holder', done.stdout + done.stderr),
                ['10.77.0.2'], 'addresses with a warning')
