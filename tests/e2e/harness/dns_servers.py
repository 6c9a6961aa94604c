"""Starts real DNS servers on loopback for the tests of `ipam dns sync`.

A record is a tuple (name, type, value), with names in lowercase and without the final dot. Knot and
PowerDNS are configured with the blocks of docs/reference/dns-rules.md, which checks them too.
"""
import base64
import ipaddress
import json
import os
import re
import sqlite3
import subprocess

from harness import ROOT, Skip, check, check_equal, free_port, wait_until
from harness.files import write_private_file
from harness.programs import need_programs

FORWARD, REVERSE = 'example.com', '10.in-addr.arpa'
# The name server is outside the zones, so an empty zone needs no address record.
EMPTY_ZONE = ('$TTL 3600\n@ SOA ns.example.net. admin.example.net. 1 3600 600 604800 60\n'
              '@ NS ns.example.net.\n')
MAINTAINED_BY_THE_SERVER = {'SOA', 'NS', 'RRSIG', 'NSEC', 'DNSKEY', 'CDS', 'CDNSKEY', 'TYPE65534'}
ACTIONS = ('add', 'delete', 'adopt', 'keep', 'conflict', 'skip', 'shared', 'unknown')
POWERDNS_SCHEMA = '/usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql'


def guide_blocks(heading):
    """Returns the code blocks below a third-level heading of the guide."""
    with open(os.path.join(ROOT, 'docs/reference/dns-rules.md'), encoding='utf-8') as file:
        section = file.read().split(f'\n### {heading}\n')[1].split('\n##')[0]
    return re.findall(r'^```\w+\n(.*?)^```', section, re.M | re.S)


def records_of(hosts):
    """Returns the address and PTR records for {address: short hostname}."""
    records = set()
    for ip, host in hosts.items():
        name, address = f'{host}.{FORWARD}', ipaddress.ip_address(ip)
        records.add((name, 'A' if address.version == 4 else 'AAAA', ip))
        records.add((address.reverse_pointer, 'PTR', name))
    return records


def difference(found, expected):
    return f'missing {sorted(expected - found)[:6]}, unexpected {sorted(found - expected)[:6]}'


def check_records(found, expected, what):
    check(found == expected, f'{what}: {difference(found, expected)}')


class DnsServer:
    """A primary DNS server. `zones` maps each zone to its initial records in zone file syntax."""
    programs = ()

    def __init__(self, env, zones=None):
        need_programs(env, 'dig', 'nsupdate', *self.programs)
        self.env, self.port, self.process = env, free_port(), None
        self.zones = zones or {FORWARD: '', REVERSE: ''}
        self.directory = env.path(f'dns-{self.port}')
        os.mkdir(self.directory)
        self.secret = base64.b64encode(os.urandom(32)).decode()
        self.key_file = self.write('ipam.key', f'key "ipam" {{\n\talgorithm hmac-sha256;\n'
                                               f'\tsecret "{self.secret}";\n}};\n')
        self.zone_files = {zone: self.write(f'zone{number}.db', EMPTY_ZONE + records)
                           for number, (zone, records) in enumerate(self.zones.items())}
        self.command = self.configure()

    def configure(self):
        """Writes the configuration and returns the command that starts the server."""
        raise NotImplementedError

    def write(self, name, text):
        return write_private_file(os.path.join(self.directory, name), text)

    def start(self):
        self.process = self.env.start(self.programs[0], self.command)

        def serves_all_zones():
            check(self.process.alive(), f'{self.programs[0]} has exited')
            questions = [word for zone in self.zones for word in (zone, 'SOA')]
            return self.dig(*questions).count('admin.example.net') == len(self.zones)
        wait_until(f'{self.programs[0]} serves its zones', serves_all_zones)
        return self

    def dig(self, *words, style=('+short',)):
        return self.env.run(['dig', '-r', '@127.0.0.1', '-p', str(self.port), '+tcp', '+tries=1',
                             *style, *words], expect=None).stdout

    def transfer(self):
        """Returns {record: TTL} for all zones. This includes the bookmarks, which are the TXT
        records in which `ipam dns sync` stores its revision."""
        questions = [word for zone in self.zones for word in (zone, 'AXFR')]
        text = self.dig('-k', self.key_file, *questions, style=('+noall', '+answer'))
        rows = [line.split(None, 4) for line in text.splitlines() if line and line[0] != ';']
        if sum(row[3] == 'SOA' for row in rows) != 2 * len(self.zones):
            raise ValueError(f'a zone transfer is incomplete: {text[-300:]}')
        return {(name.lower().rstrip('.'), kind, value.lower().rstrip('.')): int(ttl)
                for name, ttl, _, kind, value in rows if kind not in MAINTAINED_BY_THE_SERVER}

    def records(self):
        return {record for record in self.transfer() if not record[0].startswith('_ipam-vrf-')}

    def wait_for(self, expected, what, seconds_max=40):
        """Waits for the expected records. The default timeout exceeds the longest pause between two
        attempts of the sync process."""
        try:
            wait_until(what, lambda: self.records() == expected, seconds_max)
        except AssertionError as error:
            raise AssertionError(f'{error}: {difference(self.records(), expected)}') from None

    def serials(self):
        return {zone: int(self.dig(zone, 'SOA').split()[2]) for zone in self.zones}

    def update(self, *lines, zone=FORWARD):
        """Changes the zone with nsupdate, as an administrator would. The synchronizer's bookmark
        record stays unchanged."""
        script = [f'server 127.0.0.1 {self.port}', f'zone {zone}',
                  *(f'update {line}' for line in lines), 'send\n']
        subprocess.run(['nsupdate', '-v', '-k', self.key_file], input='\n'.join(script), text=True,
                       check=True, timeout=30)


class Bind(DnsServer):
    programs = ('named',)

    def __init__(self, env, zones=None, policy='', zone_options=''):
        self.policy, self.zone_options = policy, zone_options
        super().__init__(env, zones)

    def preamble(self, key_file):
        return (f'include "{key_file}";\ncontrols {{ }};\n'
                f'options {{ directory "{self.directory}"; pid-file none; session-keyfile none;\n'
                f'  listen-on port {self.port} {{ 127.0.0.1; }}; listen-on-v6 {{ none; }};\n'
                '  recursion no; dnssec-validation no; notify no; };\n')

    def configure(self):
        text = self.preamble(self.key_file)
        for zone, path in self.zone_files.items():
            text += (f'zone "{zone}" {{ type primary; file "{path}"; {self.zone_options}\n'
                     f'  update-policy {{ {self.policy}\n'
                     '    grant ipam zonesub A AAAA CNAME PTR TXT; };\n'
                     '  allow-transfer { key ipam; }; };\n')
        return ['named', '-g', '-c', self.write('named.conf', text)]


class BindSecondary(Bind):
    """Transfers the zones of `primary` when it starts."""

    def __init__(self, primary):
        self.primary = primary
        super().__init__(primary.env, primary.zones)

    def configure(self):
        source = f'127.0.0.1 port {self.primary.port} key ipam'
        text = self.preamble(self.primary.key_file) + ''.join(
            f'zone "{zone}" {{ type secondary; primaries {{ {source}; }}; }};\n'
            for zone in self.zones)
        return ['named', '-g', '-c', self.write('named.conf', text)]


class Knot(DnsServer):
    programs = ('knotd',)

    def configure(self):
        for zone, path in self.zone_files.items():
            os.rename(path, os.path.join(self.directory, f'{zone}.zone'))
        text = (f'server:\n  rundir: {self.directory}\n  listen: 127.0.0.1@{self.port}\n'
                f'database:\n  storage: {self.directory}\n'
                f'template:\n  - id: default\n    storage: {self.directory}\n')
        text += guide_blocks('Knot DNS')[0].replace('SECRET', self.secret)
        return ['knotd', '-c', self.write('knot.conf', text)]


class PowerDns(DnsServer):
    programs = ('pdns_server', 'pdnsutil')

    def configure(self):
        if not os.path.exists(POWERDNS_SCHEMA):
            raise Skip('pdns-backend-sqlite3 is not installed; run scripts/setup.sh ci')
        database = sqlite3.connect(os.path.join(self.directory, 'pdns.db'))
        with open(POWERDNS_SCHEMA, encoding='utf-8') as file:
            database.executescript(file.read())
        database.close()
        settings, commands = guide_blocks('PowerDNS')
        self.write('pdns.conf', f'launch=gsqlite3\ngsqlite3-database={self.directory}/pdns.db\n'
                                f'local-address=127.0.0.1\nlocal-port={self.port}\n'
                                f'socket-dir={self.directory}\nsecurity-poll-suffix=\n{settings}')
        option = f'--config-dir={self.directory}'
        for zone, path in self.zone_files.items():
            self.env.run(['pdnsutil', option, 'load-zone', zone, path])
        commands = commands.replace('pdnsutil', f'pdnsutil {option}').replace('SECRET', self.secret)
        self.env.run(['bash', '-e', '-c', commands])
        return ['pdns_server', option]


class Sync:
    """Runs `ipam dns sync` for all zones of a DNS server against the ipam servers on `ports`."""

    def __init__(self, dns, *ports):
        self.env, self.dns = dns.env, dns
        self.urls = ','.join(f'http://127.0.0.1:{port}' for port in ports)
        self.key_file = dns.key_file
        self.metrics_file = os.path.join(dns.directory, 'dns.prom')

    def arguments(self, *options):
        return ['dns', 'sync', *self.dns.zones, '--dns-server', f'127.0.0.1:{self.dns.port}',
                '--key-file', self.key_file, '--server', self.urls, *options]

    def start(self, *options, name='sync'):
        return self.env.start(name, ['./ipam', *self.arguments(*options)])

    def run(self, *options, expect=0):
        """Runs one synchronization pass. Returns {action: records} and the standard error
        output."""
        done = self.env.ipam(*self.arguments('--output', 'json', *options), expect=expect)
        report = {action: set() for action in ACTIONS}
        for row in json.loads(done.stdout):
            report[row['action']].add((row['name'], row['type'], row['value']))
        return report, done.stderr

    def once(self, *options):
        return self.run('--once', *options)[0]

    def check_refusal(self, word, *options):
        """Checks that a pass fails, mentions `word` and changes no zone."""
        before = self.dns.serials()
        _, errors = self.run('--once', *options, expect=1)
        check(word in errors and FORWARD in errors, f'{word} or the zone is not named: {errors}')
        check_equal(self.dns.serials(), before, 'serial numbers after a refused pass')

    def gauge(self, name, zone=FORWARD):
        with open(self.metrics_file, encoding='utf-8') as file:
            samples = dict(line.split() for line in file if line.startswith('ipam_'))
        return float(samples[f'ipam_dns_{name}{{zone="{zone}"}}'])
