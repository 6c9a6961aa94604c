"""Runs the server of the DNS tests, and creates its hosts."""
from harness import Client, free_port, wait_until
from harness.dns_servers import records_of
from harness.files import write_private_file

# A change must arrive through the change stream, long before the next full comparison.
FOLLOW_SECONDS_MAX = 15


class Plan:
    """A standalone ipam server. `hosts` maps each address that the test has named to its
    hostname."""

    def __init__(self, env, *networks, directory='data'):
        self.env, self.directory, self.port, self.hosts = env, directory, free_port(), {}
        self.start()
        for network in networks:
            self.run('network', 'add', network)

    def start(self):
        self.process = self.env.start(self.directory, [
            './ipam', 'server', '--address', f'127.0.0.1:{self.port}', '--db', self.directory])
        self.client = Client(self.port)
        wait_until('the server is healthy',
                   lambda: self.client.request('GET', '/health').status == 200)

    def run(self, *words):
        return self.env.ipam(*words, '--server', f'http://127.0.0.1:{self.port}')

    def name(self, hosts, *options):
        """Allocates or renames all hosts in one write."""
        # A row may take the hostname of another host only if the file lists that host too.
        names = set(hosts.values())
        listed = {**hosts, **{ip: host for ip, host in self.hosts.items()
                              if host in names and ip not in hosts}}
        rows = ''.join(f'{ip},{host}\n' for ip, host in listed.items())
        path = write_private_file(self.env.path('hosts.csv'), 'ip,hostname\n' + rows)
        self.run('import', path, '--on-conflict', 'update', *options)
        self.hosts.update(hosts)

    def release(self, ip):
        self.run('release', ip)
        del self.hosts[ip]

    def records(self):
        return records_of(self.hosts)


def numbered(prefix, count):
    return {f'10.8.{number // 200}.{number % 200 + 1}': f'{prefix}{number}'
            for number in range(count)}


def forward(records):
    return {record for record in records if record[1] != 'PTR'}
