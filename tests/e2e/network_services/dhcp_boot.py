"""Tests the boot settings of dhcpd's hosts, from a takeover to an upgrade."""
import json
import re
import shlex
from collections.abc import Collection
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import Environment, check, check_equal, check_has, test
from harness.commands import complains
from harness.dhcp_lab import add_host, need_lab_programs, start_plan
from harness.sample_data import mac
from harness.servers import local_url, start_server
from harness.stored_data import resume_recording
from network_services.takeover_site import DHCP_CLIENT, Lease, Site, on
from network_services.takeover_steps import follow, resolve_differences

SYNC = ('dhcp', 'sync', 'dhcpd', '--file', 'ipam.conf', '--dhcp-config', 'dhcpd.conf',
        '--reload', 'echo >> reloads', '--once')
CLIENT_COUNT = 6
# The subnet of the booting hosts has defaults, which a class overrides for some clients.
BOOT_SUBNET = '''class "efi" {
  match if option vendor-class-identifier = "efi"; filename "class.efi";
}
shared-network lan {
  next-server 10.79.0.9; filename "default.0";
  subnet 10.79.0.0 netmask 255.255.254.0 { }
'''
OWN = 'next-server 10.79.0.2; filename "own/NUMBER.0";'
# Each entry has the text before and after some hosts, their numbers, their own statements, and the
# server and file that an ordinary client gets.
BLOCKS = (
    ('', '', range(1000, 1060), OWN, '10.79.0.2 own/NUMBER.0'),
    ('group { next-server 10.79.0.3; filename "pxelinux.0";', '}', range(1060, 1120), '',
     '10.79.0.3 pxelinux.0'),
    ('group {', 'filename "late.0"; NEXT-SERVER 10.79.0.04; }', range(1120, 1170), '',
     '10.79.0.4 late.0'),
    ('group { next-server 10.79.0.5; filename "outer"; group { filename "inner";', '} }',
     range(1170, 1220), '', '10.79.0.5 inner'),
    ('group { next-server 10.79.0.6; filename "group";', '}', range(1220, 1250),
     r'filename "boot\\x64\\wdsnbp.com";', r'10.79.0.6 boot\x64\wdsnbp.com'),
    ('', '', range(1250, 1280), 'filename "old"; filename "http://boot.example.com:81/a.efi";',
     '10.79.0.9 http://boot.example.com:81/a.efi'),
    ('', '', range(1280, 1290), 'next-server 10.79.0.7;', '10.79.0.7 default.0'),
    ('', '', range(1290, 1296), '', '10.79.0.9 default.0'),
    ('', '', range(1296, 1300), 'next-server 0.0.0.0; filename "";', ' '),
    # ipam cannot express the settings of the hosts from 1300 on.
    ('', '', [1300], 'next-server localhost;', '127.0.0.1 default.0'),
    ('group { filename "fits";', '}', [1302], 'filename "two words";', '10.79.0.9 two words'),
    ('', '', [1304], 'filename "none";', '10.79.0.9 none'),
    ('', '', [1306], 'filename = concat("a", "b");', '10.79.0.9 ab'),
    ('group { filename "fits";', '}', [1308], 'option root-path "/srv";', '10.79.0.9 fits'),
    ('group { if option vendor-class-identifier = "efi" { filename "a"; } else { filename "b"; }',
     '}', [1310, 1311], '', '10.79.0.9 b'))
NUMBERS = [number for block in BLOCKS for number in block[2]]
FITTING = [number for number in NUMBERS if number < 1300]
OTHERS = [number for number in NUMBERS if number >= 1300]


def address_of(number: int) -> str:
    return f'10.79.{(number - 1000) // 200}.{number % 200 + 20}'


def declarations(wanted: Collection[int]) -> str:
    lines = []
    for before, after, numbers, own, _ in BLOCKS:
        hosts = [f'host node{number} {{ hardware ethernet {mac(number)}; fixed-address '
                 f'{address_of(number)}; {own.replace("NUMBER", str(number))} }}'
                 for number in numbers if number in wanted]
        lines += [before, *hosts, after] if hosts else []
    return '\n'.join(lines) + '\n'


def boot_all(site: Site) -> dict[int, Lease]:
    """Returns the leases of the first two hosts and the last one of each block, or with --full of
    all hosts. The hosts with odd numbers are in the class."""
    chosen = NUMBERS if site.env.full else sorted(
        {number for _, _, numbers, *_ in BLOCKS for number in (*numbers[:2], numbers[-1])})

    def boot(client: int) -> dict[int, Lease]:
        leases = {}
        for number in chosen[client::CLIENT_COUNT]:
            site.ip(f'-n boot{client} link set eth0 address {mac(number)}')
            command = f'{DHCP_CLIENT} -q -V {"efi" if number % 2 else "bios"}'
            lines = site.env.run(on(f'boot{client}', command)).stdout.splitlines()
            leases[number] = dict(line.split('=', 1) for line in lines)
        return leases
    with ThreadPoolExecutor(CLIENT_COUNT) as threads:
        return {number: lease for leases in threads.map(boot, range(CLIENT_COUNT))
                for number, lease in leases.items()}


def keep_other_hosts(site: Site, dry_run: str) -> None:
    """Moves back exactly the hosts that stop the takeover, as the guide's table says."""
    command, file = shlex.split(dry_run), Path('/etc/dhcp/ipam.conf')
    result = json.loads(site.env.run([*command, '--output', 'json']).stdout)
    losses = {re.sub(r'host .*\((.*)\)', r'\1', one['object'])
              for one in result['differences'] if one['loss']}
    check_equal(losses, {'10.77.0.22', *map(address_of, OTHERS), 'statement filename a',
                         'statement filename b'}, 'the hosts and conditions with a loss')
    before = file.read_text()
    site.env.run([*command[:-1], '--once'], expect=1)
    check_equal(file.read_text(), before, 'the file after the refusal')
    file.write_text(before.replace(declarations(NUMBERS), declarations(FITTING)))
    with open(site.configuration, 'a', encoding='ascii') as configuration:
        configuration.write('\n' + declarations(OTHERS))
    for number in OTHERS:
        site.env.ipam('allocation', 'edit', address_of(number), '--metadata', 'dhcp.sync=off')
    resolve_differences(site, dry_run)


@test(400)
def takeover_of_dhcpd_keeps_300_hosts_booting(env: Environment) -> None:
    site = Site(env, 'dhcpd')
    configuration = Path(site.configuration)
    configuration.write_text(
        re.sub(r'^subnet 10\.77.*?^}\n', lambda lan: f'{BOOT_SUBNET}{lan[0]}}}\n',
               configuration.read_text(), flags=re.M | re.S) + declarations(NUMBERS))
    site.machine.run_block('systemctl restart isc-dhcp-server\n')
    site.leases = {name: site.lease(name) for name in site.leases}
    for client in range(CLIENT_COUNT):
        site.plug_in(f'boot{client}', 'lan', 900 + client)
    before = boot_all(site)
    for *_, numbers, _, expected in BLOCKS:
        lease = before[numbers[0]]
        check_equal(f'{lease.get("siaddr", "")} {lease.get("boot_file", "")}',
                    expected.replace('NUMBER', str(numbers[0])), f'the boot of {numbers[0]}')
    check_equal(before[1291]['boot_file'], 'class.efi', 'the file of a client in the class')

    follow(site, '1', '2', resolve=keep_other_hosts)
    generated = Path('/etc/dhcp/ipam.conf').read_text()
    check_equal(len(re.findall(r'^host ipam-10-79-', generated, re.M)), 300, 'hosts in ipam')
    for number, lease in boot_all(site).items():
        # Only ipam's declarations send a name, which shows that dhcpd serves them.
        name = {'hostname': f'node{number}'} if number in FITTING else {}
        check_equal(lease, {**before[number], 'ip': address_of(number), **name},
                    f'the lease of {number}')


def include_generated_file(env: Environment) -> Path:
    need_lab_programs(env, 'dhcpd')
    Path(env.path('dhcpd.conf')).write_text(f'include "{env.path("ipam.conf")}";')
    return Path(env.path('ipam.conf'))


def set_boot_file(env: Environment, name: str) -> None:
    env.ipam('allocation', 'edit', '10.77.0.11', '--metadata', f'dhcp.boot-file={name}')


@test()
def dhcp_boot_settings_reach_a_running_dhcpd_only_when_confirmed(env: Environment) -> None:
    file, state = include_generated_file(env), Path(env.path('ipam.conf.state'))
    add_host(start_plan(env)[1], 11)
    set_boot_file(env, 'a.efi')
    plain = env.ipam('export', '--format', 'dhcpd').stdout
    check('a.efi' not in plain, plain)
    file.write_text(plain)
    for _ in range(2):
        done = env.ipam(*SYNC)
        check_has(done.stdout, 'up to date')
        complains(done, 0, 'Review them with --dry-run --force, and apply them with --once --force')
    check_has(env.ipam(*SYNC, '--dry-run', '--force').stdout, 'gains filename a.efi')
    check_equal(file.read_text(), plain, 'the file before the confirmation')
    complains(env.ipam(*SYNC, '--force'), 0, 'gains filename a.efi')
    check_equal(file.read_text(), env.ipam('export', '-f', 'dhcpd', '--boot-settings').stdout,
                'the confirmed file')
    state.unlink()
    set_boot_file(env, mac(12))
    check_has(env.ipam(*SYNC).stdout, '(1 host)')
    check(f'filename "{mac(12)}";' in file.read_text(), 'a lost state has ended the boot settings')

    # The first key needs no confirmation after a round in which no host had one.
    state.unlink()
    file.write_text(plain)
    set_boot_file(env, '')
    check('--force' not in env.ipam(*SYNC).stderr, 'a warning without a reason')
    set_boot_file(env, 'b.efi')
    env.ipam(*SYNC)
    check('filename "b.efi";' in file.read_text(), 'the new key is missing')
    complains(env.ipam('export', '--boot-settings', expect=2), 2, 'requires --format dhcpd')


@test()
def dhcp_boot_settings_wait_for_a_confirmation_after_an_upgrade(env: Environment) -> None:
    """Release 1.6.0 has synchronized a host with the key dhcp.boot-file, which it ignored."""
    resume_recording(env, 'd62fba5', 'dhcpd')
    file = include_generated_file(env)
    env.variables['IPAM_SERVER'] = local_url(start_server(env)[1].port)
    plain = file.read_text()
    complains(env.ipam(*SYNC), 0, 'does not get yet')
    check_equal(file.read_text(), plain, 'the file after the upgrade')
    env.ipam(*SYNC, '--force')
    check_has(file.read_text(), 'filename "a.efi";')
