"""Follows the takeover guide on the site of takeover_site.py."""
import re
import shlex
from collections.abc import Callable
from pathlib import Path
from typing import Any

from harness import Client, check, check_equal, wait_until
from harness.documents import read_document
from harness.sample_data import mac
from network_services.takeover_site import DHCP_SERVERS, Record, Site

COMMAND = re.compile(r".*<<'END'\n(?s:.*?)^END\n|.+\n", re.M)
ZONE_FILE = '/etc/bind/db.example.com'
# The company has forgotten the PTR records of these hosts. The takeover adds nothing else.
WITHOUT_PTR = {'gateway': '10.77.0.1', 'laptop': '10.77.0.21', 'camera': '10.77.0.22',
               'phone': '10.78.0.20'}


def get(path: str) -> Any:
    return Client(8080).get(path).json()


def records_of(host: str, address: str) -> set[Record]:
    name, reverse = f'{host}.example.com.', '.'.join(reversed(address.split('.')))
    return {(name, 'A', address), (f'{reverse}.in-addr.arpa.', 'PTR', name)}


def wait_for_service(kind: str, state: str, *words: str) -> None:
    def is_reported() -> bool:
        service, = (one for one in get('/services') if one['kind'] == kind)
        if service['state'] != state or not all(word in str(service['messages']) for word in words):
            raise ValueError(service['state'], service['messages'])
        return True
    wait_until(f'the {kind} service is {state} and names {words}', is_reported)


def steps_in(site: Site, heading: str) -> list[tuple[str, str]]:
    """Returns each command ('sh') and edit ('diff') of a section, for the site's DHCP server."""
    text = read_document('docs/connect/takeover.md').split(f'\n## {heading}')[1].split('\n## ')[0]
    text = re.sub(rf'^### (?!{site.server}|Resolve).*?(?=^### |\Z)', '', text, flags=re.M | re.S)
    text = re.sub(r'^#### DHCPv6.*?(?=^### )', '', text, flags=re.M | re.S)  # See dhcp_ipv6.py.
    text = text.replace(f'import {DHCP_SERVERS["Kea"][1]}', f'import {site.configuration}')
    return [(kind, step) for kind, block in re.findall(r'^```(\w+)\n(.*?)^```', text, re.M | re.S)
            for step in (COMMAND.findall(block) if kind == 'sh' else [block])]


def edit(site: Site, diff: str) -> None:
    """Applies each paragraph to the one file that it fits. `...` matches as much as possible."""
    files = [Path(site.configuration),
             *(Path(f'/etc/bind/named.conf.{part}') for part in ('local', 'options'))]
    for hunk in diff.split('\n\n'):
        old, new = ('\n'.join(line[1:] for line in hunk.splitlines() if line[0] != other)
                    for other in '+-')
        pattern = re.compile('.*'.join(map(re.escape, old.split('...'))), re.S)
        (file, found), = ((file, found) for file in files
                          if (found := pattern.search(file.read_text())))
        file.write_text(found.string.replace(found[0], new))
        if old.startswith('"subnet4"'):
            Path('/etc/kea/ipam.json').write_text(found[0].partition(':')[2])
        elif old.startswith('host '):
            Path('/etc/dhcp/ipam.conf').write_text(found[0])


def resolve_differences(site: Site, dry_run: str) -> None:
    """Follows the guide's table for the hosts whose settings ipam cannot express."""
    command = shlex.split(dry_run)
    file = Path(command[command.index('--file') + 1])
    text = file.read_text()
    done = site.env.run([*command[:-1], '--once'], expect=1)
    check('10.77.0.22' in done.stdout + done.stderr, f'the camera is not named: {done}')
    check_equal(file.read_text(), text, 'the file after the refusal')
    if site.server == 'dhcpd':
        own = camera = re.findall(r'^group .*?^}\n', text, re.M | re.S)[0]
    else:
        camera = re.findall(r'.*camera.*\n', text)[0]
        own = f'dhcp-host={camera}dhcp-mac=set:phone,{mac(24)}\n'
    file.write_text(text.replace(camera, '').replace('set:phone,', ''))
    configuration = Path(site.configuration)
    configuration.write_text(f'{configuration.read_text()}\n{own}')
    site.env.ipam('allocation', 'edit', '10.77.0.22', '--metadata', 'dhcp.sync=off')
    if site.server == 'dnsmasq':
        site.machine.run_block('systemctl restart dnsmasq\n')


def follow(site: Site, *headings: str,
           resolve: Callable[[Site, str], None] = resolve_differences) -> None:
    for kind, step in (step for heading in headings for step in steps_in(site, heading)):
        if kind == 'diff':
            edit(site, step)
        elif step.startswith(f'ipam import {ZONE_FILE}'):
            done = site.env.run(step.split(), expect=1)
            check(' 1 refused' in done.stdout and '192.0.2.80' in done.stdout + done.stderr,
                  f'only the external address may be refused: {done}')
        elif step.startswith('ipam dhcp sync '):
            if site.server != 'Kea':
                resolve(site, step)
            shown = site.machine.run_block(step)
            check('phone' in shown, f'the dry run omits the new hostname: {shown}')
        elif step.startswith('dig '):
            wait_until(step, lambda: 'revision=' in site.machine.run_block(step))
        else:
            site.machine.run_block(step)
        if started := re.match(r'systemctl enable --now ipam-(\w+)-sync', step):
            wait_for_service(started[1], 'ok')
            if started[1] == 'dns':
                site.records.update(*(records_of(*host) for host in WITHOUT_PTR.items()))
            else:
                domain = '' if site.server == 'dnsmasq' else '.example.com'
                site.leases['phone']['hostname'] = f'phone{domain}'
        site.check_service(step)
