"""Kea 2 and Kea 3 servers, standalone or as a pair, on the bridge of a Lab.

Version 2 is the installed Kea. scripts/fetch-kea.sh unpacks the versions 2.6 and 3 into .cache.
"""
import contextlib
import glob
import ipaddress
import json
import os
import socket
import threading
import time

from harness import ROOT, Skip, check, wait_until

UNPACKED = {version: os.path.join(ROOT, '.cache', f'kea{version}') for version in (2.6, 3)}
COMMAND_HOOKS = ('host_cmds', 'subnet_cmds')
REJECTION_LIMIT = 'max-rejected-lease-updates'


def exchange(path, request):
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(20)
        connection.connect(path)
        connection.sendall(request)
        return connection.makefile('rb').read()


def hooks_folder(version):
    root = UNPACKED.get(version, '')
    found = glob.glob(f'{root}/usr/lib/*/kea/hooks/libdhcp_ha.so')
    if not found:
        raise Skip(f'Kea {version} is missing; run scripts/fetch-kea.sh {version} {root}' if root
                   else "Kea's hooks are not installed")
    return os.path.dirname(found[0])


def served_by(subnets):
    """Returns the hosts, pools and options of each subnet, without Kea's defaults and notation."""
    def ends(pool):
        if '/' not in pool:
            return [part.strip() for part in pool.split('-')]
        network = ipaddress.ip_network(pool)
        return [str(network[0]), str(network[-1])]
    return {one['subnet']: (
        sorted((host.get('duid') or host['hw-address'],
                host.get('ip-addresses') or host['ip-address'], host.get('hostname', ''))
               for host in one['reservations']),
        sorted(ends(pool['pool']) for pool in one['pools']),
        sorted((option['name'], option['data']) for option in one.get('option-data', [])))
        for one in subnets}


class Kea:
    """A Kea server in its own network namespace. If `heartbeat_ms` is set, it is member 1 or 2 of a
    high-availability pair. It has the family of the Lab."""

    def __init__(self, lab, version, number=1, heartbeat_ms=None, global_settings=None,
                 mode='hot-standby'):
        self.lab, self.env, self.name = lab, lab.env, f'kea{number}'
        self.process, self.mode, self.version = None, mode, version
        self.program, self.format = f'kea-dhcp{lab.family}', 'kea6' if lab.family == 6 else 'kea'
        self.root, self.subnets = f'Dhcp{lab.family}', f'subnet{lab.family}'
        hooks = hooks_folder(version)
        folder = self.env.path(self.name)
        os.mkdir(folder, 0o750)
        self.file, self.socket = f'{folder}/subnets.json', f'{folder}/socket'
        self.configuration, self.leases = f'{folder}/kea.conf', f'{folder}/leases'
        self.variables = {
            **self.env.variables, 'KEA_LOCKFILE_DIR': 'none', 'KEA_HOOKS_PATH': hooks,
            **{f'KEA_{name}_DIR': folder for name in ('PIDFILE', 'CONTROL_SOCKET', 'DHCP_DATA')}}
        control = {'socket-type': 'unix', 'socket-name': self.socket}
        settings = {
            # The interface has the same name as the bridge, because the configuration check runs in
            # the bridge's namespace and must find the interface there.
            'interfaces-config': {'interfaces': ['lan']},
            'lease-database': {'type': 'memfile', 'name': self.leases, 'lfc-interval': 0},
            'multi-threading': {'enable-multi-threading': True, 'thread-pool-size': 2},
            'hooks-libraries': [], self.subnets: 'INCLUDE', **(global_settings or {})}
        if lab.family == 6:
            settings['server-id'] = {'type': 'LL', 'persist': False}
        if version in UNPACKED:
            self._add_to_path(folder, os.path.dirname(os.path.dirname(hooks)))
        if version == 3:
            settings['control-sockets'] = [{**control, 'socket-name': 'socket'}]
            settings['hooks-libraries'] += [{'library': f'{hooks}/libdhcp_{name}.so'}
                                            for name in COMMAND_HOOKS]
        else:
            settings['control-socket'] = control
        if heartbeat_ms:
            settings['hooks-libraries'] += self._pair_hooks(hooks, heartbeat_ms)
        lab.write(self.configuration, json.dumps({self.root: settings}).replace(
            '"INCLUDE"', f'<?include "{self.file}"?>'))
        lab.write(self.file, self.env.ipam('export', '--format', self.format).stdout)
        self._connect(number)

    def _add_to_path(self, folder, libraries):
        loader = glob.glob(f'{libraries}/ld-linux*')[0]
        script, program = f'{folder}/{self.program}', f'usr/sbin/{self.program}'
        self.lab.write(script, f'#!/bin/sh\nexec {loader} --library-path {libraries} '
                               f'{UNPACKED[self.version]}/{program} "$@"\n')
        os.chmod(script, 0o755)
        self.variables['PATH'] = f'{folder}:{self.variables["PATH"]}'

    def _pair_hooks(self, hooks, heartbeat_ms):
        partner = 'standby' if self.mode == 'hot-standby' else 'secondary'
        peers = [{'name': f'kea{number}', 'url': f'http://10.77.0.25{number}:8001/', 'role': role}
                 for number, role in enumerate(('primary', partner), 1)]
        # Kea 2.2 lacks this setting, and Kea 3 with the command hooks must work without it.
        with open(f'{hooks}/libdhcp_ha.so', 'rb') as library:
            has_limit = REJECTION_LIMIT.encode() in library.read()
        limit = {REJECTION_LIMIT: 0} if has_limit and self.version != 3 else {}
        return [{'library': f'{hooks}/libdhcp_lease_cmds.so'},
                {'library': f'{hooks}/libdhcp_ha.so', 'parameters': {'high-availability': [{
                    'this-server-name': self.name, 'mode': self.mode, 'peers': peers, **limit,
                    'heartbeat-delay': heartbeat_ms, 'multi-threading': {
                        'enable-multi-threading': True, 'http-dedicated-listener': True}}]}}]

    def _connect(self, number):
        name = self.name
        for command in (f'netns add {name}',
                        f'link add {name} type veth peer name lan netns {name}',
                        f'link set {name} master lan up', f'-n {name} link set lo up',
                        f'-n {name} address add 10.77.0.25{number}/24 dev lan',
                        f'-n {name} link set lan up'):
            self.env.run(['ip', *command.split()])
        wait_until(f'the link of {name} is up', lambda: 'state UP' in self.env.run(
            ['ip', '-n', name, 'link', 'show', 'lan']).stdout)
        if self.lab.family == 6:
            self.lab.wait_for_link_local('lan', name)

    def start(self):
        self.process = self.env.start(
            self.name, ['ip', 'netns', 'exec', self.name, self.program, '-c', self.configuration],
            env=self.variables)
        wait_until(f'{self.name} has started', lambda: self.command('status-get'))
        return self

    def command(self, name):
        return json.loads(exchange(self.socket, json.dumps({'command': name}).encode()))

    def forget_hosts(self):
        """Removes all reservations from the running server, but not from its file."""
        running = self.command('config-get')['arguments'][self.root]
        for subnet in running[self.subnets]:
            subnet['reservations'] = []
        response = json.loads(exchange(self.socket, json.dumps(
            {'command': 'config-set', 'arguments': {self.root: running}}).encode()))
        check(response['result'] == 0, response)

    def sync_command(self, *options):
        return ['./ipam', 'dhcp', 'sync', self.format, '--file', self.file,
                '--dhcp-config', self.configuration, *options]

    def sync_once(self, *options, expect=0):
        return self.env.run(self.sync_command('--once', *options), expect, env=self.variables)

    def follow(self, *options):
        return self.env.start(f'sync-{self.name}', self.sync_command(*options), env=self.variables)

    def loads(self):
        """Returns the time of each load of the configuration, including the one at the start."""
        return [line[:23] for line in self.process.log().splitlines()
                if f'DHCP{self.lab.family}_CONFIG_COMPLETE' in line]

    def served(self):
        return served_by(self.command('config-get')['arguments'][self.root][self.subnets])

    def serves(self, text):
        return (not os.path.exists(self.file + '.reload') and self.lab.read(self.file) == text
                and self.served() == served_by(json.loads(text)))

    def states(self):
        """Returns this server's high-availability state and the last known state of its partner."""
        servers = self.command('status-get')['arguments']['high-availability'][0]['ha-servers']
        return servers['local']['state'], servers['remote']['last-state']


def wait_for_normal_state(pair):
    wait_until('the pair is in its normal state',
               lambda: all(one.states() == (one.mode,) * 2 for one in pair), 120)


def start_pair(lab, version, heartbeat_ms, leases=''):
    """Starts both members. `leases` is the content of their lease files."""
    pair = [Kea(lab, version, number, heartbeat_ms) for number in (1, 2)]
    for member in pair:
        if leases:
            lab.write(member.leases, leases)
        member.start()
    wait_for_normal_state(pair)
    return pair


def wait_for_plan(env, servers, seconds_max=30):
    text = env.ipam('export', '--format', 'kea').stdout
    wait_until('Kea serves the address plan', lambda: all(one.serves(text) for one in servers),
               seconds_max)


@contextlib.contextmanager
def requesting_leases(lab, pause_seconds=0.05):
    """Runs a real DHCP client that requests leases repeatedly. Yields a list that receives one pair
    for each request: its duration, and whether it succeeded without a retry."""
    requests = []
    ended = threading.Event()

    def request():
        while not ended.wait(pause_seconds):
            start = time.monotonic()
            done = lab.env.run(['ip', 'netns', 'exec', 'client', 'busybox', 'udhcpc', '-i', 'eth0',
                                '-f', '-q', '-n', '-t', '1', '-T', '1', '-s', '/bin/true'], None)
            # The client repeats a DHCPREQUEST that got no response, and it logs each attempt.
            is_answered = done.returncode == 0 and done.stderr.count('select for') == 1
            requests.append((time.monotonic() - start, is_answered))
    thread = threading.Thread(target=request)
    thread.start()
    try:
        yield requests
    finally:
        ended.set()
        thread.join()
