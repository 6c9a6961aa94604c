"""Runs a secured cluster and its services for 70 minutes, with real peers and default timers.

Keys, tickets and idle connections expire only in real time. The test writes a line for each change
to progress.log in its folder. With --seconds, it makes the same changes in less or more time.
"""
import functools
import json
import os
import re
import statistics
import time
from pathlib import Path

from harness import check, check_equal, test, wait_until
from harness.active_directory import SETTINGS, add_people
from harness.browsers import ORIGIN
from harness.clusters import Cluster
from harness.dhcp_lab import NETWORK, Lab
from harness.dns_servers import REVERSE
from harness.documents import secret_in
from harness.kea_pair import Kea
from harness.kerberos_zones import KEYTAB, expected, prepare, served
from harness.notify_lab import Receiver, follow
from harness.samba import DOMAIN, HOST, PASSWORD, DomainController
from harness.sample_data import mac
from harness.secured_clusters import create_secured, https

MINUTES = 70
HOSTS = 5  # Each further host replaces the oldest one.
SECONDS_MAX = 240  # This is less than the five minutes between two full comparisons.
# These limits apply to the last half hour. A descriptor that leaks in each comparison exceeds them.
GROWTH_MAX = {'KiB': 2048, 'descriptors': 3}
DIRECTORY_FAILURES_MAX = 3  # On a busy machine, Samba can miss the deadline of a sign-in.


def usage_of(process):
    """The memory excludes the pages of files, which the kernel loads and drops as it likes."""
    check(process.alive(), f'{process.name} has ended')
    folder = Path(f'/proc/{process.popen.pid}')
    sizes = re.findall(r'(?:RssAnon|VmSwap):\s*(\d+)', (folder / 'status').read_text())
    return {'KiB': sum(map(int, sizes)), 'descriptors': len(os.listdir(folder / 'fd'))}


def wait_until_healthy(node):
    wait_until(f'node {node.id} is healthy', lambda: https(node, '/health')[0] == '200',
               SECONDS_MAX)


def restart(server):
    check_equal(server.process.stop(SECONDS_MAX), 0, f'exit code of {server.process.name}')
    server.start()


class Soak:
    """Three nodes with directory sign-in, and the services that feed Samba, Kea and a webhook."""

    def __init__(self, controller):
        env = self.env = controller.env
        self.controller, self.lab = controller, Lab(env, 'kea-dhcp4')
        self.hosts, self.events, self.directory_failures = [], set(), set()
        prepare(controller)
        add_people(env, controller)
        self.nodes = Cluster(env).nodes
        self.start_cluster()
        env.ipam('grant', 'add', 'netops', '--role', 'editor')
        env.ipam('network', 'add', NETWORK, '--tags', 'dhcp')
        env.variables['IPAM_TOKEN'] = secret_in(
            env.ipam('token', 'create', 'services', '--role', 'viewer').stdout)
        self.kea, self.receiver = Kea(self.lab, 2).start(), Receiver(env)
        self.dns = env.start('sync-dns', ['./ipam', 'dns', 'sync', DOMAIN, REVERSE,
                                          '--dns-server', HOST, '--key-file', KEYTAB])
        self.services = [self.dns, self.kea.follow(), follow(env, '--url', self.receiver.url)]

    def start_cluster(self):
        env = self.env
        for node in self.nodes:
            node.variables = {**env.variables, **SETTINGS, 'IPAM_PUBLIC_URL': f'{ORIGIN}/'}
        create_secured(self.nodes[0])
        token = env.ipam('token', 'create', 'root', '--role', 'admin', '--db', 'node1').stdout
        for node in self.nodes[1:]:
            file = f'node{node.id}.invitation'
            env.ipam('cluster', 'invite', str(node.id), node.address, '--db', 'node1',
                     '--file', file)
            env.ipam('cluster', 'join', '--invitation', file, '--data-dir', node.directory)
            wait_until_healthy(node.start())
        env.variables.update(
            IPAM_SERVER=','.join(f'https://127.0.0.1:{node.http_port}' for node in self.nodes),
            IPAM_CA_CERT=env.path('node1/ca.pem'), IPAM_TOKEN=secret_in(token))

    def restart_node(self, node):
        restart(node)
        wait_until_healthy(node)

    def restart_receiver(self):
        self.receiver.stop()
        self.receiver = Receiver(self.env, port=self.receiver.port)

    def restarts(self):
        """Maps minutes to restarts. The nodes come first, so that they then run for an hour."""
        return {**{node.id: functools.partial(self.restart_node, node) for node in self.nodes},
                12: self.controller.restart_named, 17: self.controller.restart_samba,
                22: lambda: restart(self.kea), 27: self.restart_receiver}

    def post(self, minute, path, body, *options):
        """Sends a request as a browser does, to another node in each minute."""
        def attempt():
            status, text = https(self.nodes[minute % len(self.nodes)], path, '--json',
                                 json.dumps(body), '-H', f'Origin: {ORIGIN}', *options)
            if status == '502':
                self.directory_failures.add(minute)
            if status in ('429', '502', '503', '504'):
                raise ValueError(text)
            check(status.startswith('2'), f'POST {path} returned {status}: {text}')
            return text or '{}'
        return json.loads(wait_until(f'POST {path} succeeds', attempt, SECONDS_MAX))

    def change(self, minute):
        def write(action, path, body):
            return self.post(minute, path, body, '--cookie', 'cookies',
                             '-H', f'Idempotency-Key: {action}-{minute}')
        self.post(minute, '/sign-in/password', {'user': 'alice', 'password': PASSWORD},
                  '--cookie-jar', 'cookies')
        self.hosts.append(write('allocate', '/allocations', {
            'cidr': NETWORK, 'ip': f'10.77.0.{10 + minute}', 'hostname': f'host{minute}',
            'mac': mac(10 + minute)}))
        self.events = {('ip_allocated', self.hosts[-1]['ip'])}
        if len(self.hosts) > HOSTS:
            oldest = self.hosts.pop(0)
            write('release', f'/allocations/{oldest["id"]}/release', {})
            self.events.add(('ip_released', oldest['ip']))

    def wait_for_arrival(self, minute):
        records = expected({host['ip']: host['hostname'] for host in self.hosts})
        reservations = sorted((host['mac'], host['ip'], host['hostname']) for host in self.hosts)
        newest = self.hosts[-1]
        for what, condition in {
            'the webhook has the events': lambda: self.events <= {
                (one['type'], one['data'].get('name')) for one in self.receiver.events()},
            'Kea has the hosts': lambda: self.kea.served()[NETWORK][0] == reservations,
            'the host gets its address': lambda: self.lab.address(newest['mac']) == newest['ip'],
            'DNS has the records': lambda: self.records() == records,
            'all services are ok': lambda: self.states() == ['ok'] * len(self.services),
        }.items():
            wait_until(f'{what} in minute {minute}', condition, SECONDS_MAX)

    def records(self):
        check(not re.search('REFUSED|conflict', self.dns.log()), 'a DNS update was refused')
        return served(self.controller)

    def states(self):
        listed = self.env.ipam('service', 'list', '--output', 'json', expect=None).stdout
        return [service['state'] for service in json.loads(listed)]

    def usage(self):
        return {(process.name, unit): value
                for process in (*(node.process for node in self.nodes), *self.services)
                for unit, value in usage_of(process).items()}


def check_levels(env, samples):
    """Compares the last ten minutes with the ten minutes half an hour earlier."""
    for name, unit in samples[0]:
        before, after = (statistics.median_low(sample[name, unit] for sample in window)
                         for window in (samples[-40:-30], samples[-10:]))
        env.notes.append(f'{name} went from {before} to {after} {unit}')
        check(after - before <= GROWTH_MAX[unit], env.notes[-1])


@test(seconds_max=(MINUTES + 20) * 60)
def soak_delivers_every_change_and_levels_off(env):
    soak, samples = Soak(DomainController(env)), []
    began, pause = time.monotonic(), env.seconds / MINUTES if env.seconds else 60
    for minute in range(MINUTES + 1):
        # This sets the pace of the changes, and waits for no event.
        time.sleep(max(0, began + minute * pause - time.monotonic()))
        if restart_peer := soak.restarts().get(minute):
            restart_peer()
        changed = time.monotonic()
        soak.change(minute)
        soak.wait_for_arrival(minute)
        samples.append(soak.usage())
        with open(env.path('progress.log'), 'a', encoding='ascii') as progress:
            print(f'minute {minute} took {time.monotonic() - changed:.1f} s',
                  *(f'{name} {value} {unit}' for (name, unit), value in samples[-1].items()),
                  sep=', ', file=progress)
    check_levels(env, samples)
    check(len(soak.directory_failures) <= DIRECTORY_FAILURES_MAX,
          f'sign-ins failed in the minutes {sorted(soak.directory_failures)}')
    for service in soak.services:
        check_equal(service.stop(SECONDS_MAX), 0, f'exit code of {service.name}')
