"""Prepares the DNS zones of a Samba domain as the guide does, and reads their records."""
import ipaddress

from harness.dns_servers import REVERSE
from harness.documents import read_document
from harness.guides import STEP
from harness.samba import ADDRESS, DOMAIN, PASSWORD

GUIDE = 'docs/connect/active-directory-dns.md'
KEYTAB = 'svc-ipam-dns.keytab'
SECONDS_MAX = 120


def prepare(controller):
    """Starts the controller after the guide's first step, and returns the rest of the guide."""
    first, rest = read_document(GUIDE).split('\n## 2.')
    controller.env.variables['PASSWD'] = PASSWORD
    controller.start_samba()
    script = ''.join(commands for commands, _ in STEP.findall(first))
    controller.env.run(['bash', '-e', '-c', script.replace('systemctl restart named', '')],
                       seconds_max=300)
    if controller.with_bind:
        controller.start_named()
    return rest


def served(controller):
    """Returns the records of both zones, without those of the controller itself."""
    text = controller.dig('+noall', '+answer', DOMAIN, 'AXFR', REVERSE, 'AXFR')
    rows = [line.lower().split(None, 4) for line in text.splitlines() if line and line[0] != ';']
    if sum(row[3] == 'soa' for row in rows) != 4:
        raise ValueError(f'a zone transfer is incomplete: {text[-300:]}')
    return {(name.rstrip('.'), kind.upper(), value.rstrip('.')) for name, _, _, kind, value in rows
            if kind in ('a', 'aaaa', 'cname', 'ptr') and value != ADDRESS}


def expected(hosts):
    return {record for ip, host in hosts.items() for record in (
        (f'{host}.{DOMAIN}', 'A', ip),
        (ipaddress.ip_address(ip).reverse_pointer, 'PTR', f'{host}.{DOMAIN}'))}
