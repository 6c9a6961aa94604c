#!/usr/bin/env python3
"""Tests that `ipam notify` delivers 10,000 changes while the leader, the receiver and the notifier
are each killed three times. The receiver uses the npm package standardwebhooks.

Usage: kills.py [BINARY]
"""
import json
import os
import shutil
import socket
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'e2e'))
import harness  # noqa: E402
from harness import check, check_equal, free_port, wait_until  # noqa: E402
from harness.clusters import Cluster  # noqa: E402
from harness.files import read, replace_file  # noqa: E402
from harness.notify_lab import follow, history, new_secret, once  # noqa: E402
from harness.programs import copy_of_binary, link_npm_packages  # noqa: E402
from harness.retrying import RetryingLoad  # noqa: E402

CHANGES = 10_000
VICTIMS = ('process', 'receiver', 'leader') * 3
WAIT_SECONDS_MAX = 300


class Scene:
    def __init__(self, env):
        self.env, self.port, self.secret = env, free_port(), new_secret()
        self.cluster = Cluster(env).form().start()
        self.url = ('--url', f'http://127.0.0.1:{self.port}/')
        # The receiver knows only the second secret, as at the end of a rotation.
        secrets = replace_file(env, 'secrets', f'{new_secret()}\n{self.secret}\n')
        servers = ','.join(f'http://127.0.0.1:{node.http_port}' for node in self.cluster.nodes)
        self.options = (*self.url, '--secret-file', secrets, '--server', servers)
        shutil.copy(os.path.join(HERE, 'receiver.mjs'), env.directory)
        self.events, self.line_count = open(replace_file(env, 'events', ''), 'rb'), 0
        env.closers.append(self.events.close)
        self.receiver = self.start_receiver()
        self.process = follow(env, *self.options, '--since', 'start')

    def start_receiver(self):
        receiver = self.env.start('receiver', ['node', 'receiver.mjs', str(self.port), self.secret])
        wait_until('it listens', lambda: socket.create_connection(('127.0.0.1', self.port))).close()
        return receiver

    def received_count(self):
        check(self.process.alive(), 'the process has ended')
        self.line_count += self.events.read().count(b'\n')
        return self.line_count

    def kill(self, victim):
        if victim == 'process':
            self.process.kill()
            self.process = follow(self.env, *self.options)
        elif victim == 'receiver':
            self.receiver.kill()
            self.receiver = self.start_receiver()
        else:
            leader = self.cluster.leader()
            leader.kill()
            self.cluster.leader()
            leader.start().wait_healthy()


def run(env):
    scene = Scene(env)
    nodes = scene.cluster.nodes
    network = nodes[0].post('/networks', {'cidr': '10.0.0.0/8'}).json()['id']
    share = CHANGES // len(VICTIMS)
    operations = [{'op': 'allocation.create', 'network_id': network}] * share
    for victim in VICTIMS:
        # Kill each process while the notifier is delivering a backlog and a client is sending
        # further writes.
        goal = scene.received_count() + share // 2
        scene.cluster.leader().post('/transactions', {'operations': operations}, 200)
        wait_until(f'{goal} events', lambda: scene.received_count() >= goal, WAIT_SECONDS_MAX)
        load = RetryingLoad(nodes, [network], clients=1, name=f'at{goal}-').start()
        load.wait_for_more(1)
        scene.kill(victim)
        load.stop()
    expected = history(nodes[0].client(), '&objects=true')
    wait_until('all events', lambda: scene.received_count() >= len(expected), WAIT_SECONDS_MAX)
    check_equal(scene.process.stop(), 0, 'exit code on SIGTERM')
    # Deliver any remaining events. The count above included duplicates, so a few events may still
    # be missing.
    once(env, *scene.options)

    lines, events = read(env, 'events').splitlines(), {}
    for event_id, event in map(json.loads, lines):
        del event['data']['cursor']
        check_equal(events.setdefault(event_id, event['data']), event['data'], 'a repeated event')
    for position, (item, delivered) in enumerate(zip(expected, events.items())):
        check_equal(delivered, (item['event_id'], item), f'event {position}')
    check(len(events) >= len(expected) > CHANGES, f'{len(events)} of {len(expected)} events')
    check('refused' not in scene.receiver.log(), 'the receiver has refused a signature')
    refused = env.ipam('notify', '--test', *scene.url, '--secret-file',
                       replace_file(env, 'wrong', new_secret()), expect=1)
    check('status 401' in refused.stderr, f'a wrong secret: {refused.stderr}')
    print(f'{len(events)} events in order, {len(lines) - len(events)} repeats')


def main():
    env = harness.Environment('notifications', copy_of_binary(*sys.argv[1:]))
    try:
        link_npm_packages(env.directory)
        run(env)
        env.check_sanitizers()
    except AssertionError:
        env.print_logs(print)
        raise
    finally:
        env.end_processes()
        env.remove()


if __name__ == '__main__':
    main()
