#!/usr/bin/env python3
"""Checks that processes of examples/counter keep every acknowledged increment through faults."""
import argparse
import os
import random
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), '../e2e'))
from harness import check, check_equal, free_port, wait_until  # noqa: E402

SECONDS_MAX = 60


class Counters:
    """A cluster, and the range that its counter must be in."""

    def __init__(self, program, directory):
        self.program, self.directory = program, directory
        self.addresses = {node: f'127.0.0.1:{free_port()}' for node in (1, 2, 3)}
        self.initial = list(self.addresses.values())
        self.processes = {}
        self.sent = {}
        self.latest = self.attempted = self.acknowledged = 0

    def path(self, node, suffix=''):
        return os.path.join(self.directory, f'{node}{suffix}')

    def output(self, node, suffix='.out'):
        with open(self.path(node, suffix), encoding='utf-8') as file:
            return file.read()

    def start(self, *nodes):
        for node in nodes:
            with open(self.path(node, '.out'), 'wb') as out, \
                    open(self.path(node, '.log'), 'wb') as log:
                self.processes[node] = subprocess.Popen(
                    [self.program, str(node), self.path(node), self.addresses[node], *self.initial],
                    stdin=subprocess.PIPE, stdout=out, stderr=log, bufsize=0)
            self.sent[node] = 0

    def kill(self, *nodes):
        for node in nodes:
            with self.processes.pop(node) as process:
                process.kill()

    def send(self, node, line, count=1):
        self.processes[node].stdin.write(f'{line}\n'.encode() * count)
        self.sent[node] += count

    def responses(self, node):
        return self.output(node).split('\n')[:-1]

    def await_responses(self, node, count):
        wait_until(f'node {node} responds', lambda: len(self.responses(node)) >= count, SECONDS_MAX)

    def request(self, node, line):
        self.send(node, line)
        self.await_responses(node, self.sent[node])
        return self.responses(node)[-1]

    def add(self, count, victims=()):
        """Sends increments to all running nodes at once, and kills the victims meanwhile."""
        before = {node: self.sent[node] for node in self.processes}
        for node in before:
            self.send(node, 'add 1', count)
        if victims:
            self.await_responses(victims[0], before[victims[0]] + 1)
            self.kill(*victims)
        for node in self.processes:
            self.await_responses(node, self.sent[node])
        lines = [line for node, first in before.items() for line in self.responses(node)[first:]]
        sums = [int(line) for line in lines if line.isdigit()]
        self.attempted += count * len(before) - sum(line.startswith('failed') for line in lines)
        check_equal(len(set(sums)), len(sums), 'distinct results')
        check(all(value > self.latest for value in sums), f'{sums} follow {self.latest}')
        self.latest = max(sums, default=self.latest)
        self.acknowledged += len(sums)

    def verify(self):
        for node in self.processes:
            wait_until('a read succeeds', lambda: self.request(node, 'get').isdigit(), SECONDS_MAX)
            value = int(self.responses(node)[-1])
            check(self.latest <= value <= self.attempted,
                  f'node {node} has {value} instead of {self.latest} to {self.attempted}')
            self.latest = value

    def change(self, node, line, repeated):
        """`repeated` is the error that shows that an unconfirmed attempt has succeeded."""
        wait_until(line, lambda: self.request(node, line).startswith(('ok', repeated)), SECONDS_MAX)

    def await_voters(self):
        self.verify()
        wanted = 'voters: ' + ' '.join(map(str, sorted(self.processes)))
        for node in self.processes:
            wait_until(wanted, lambda: self.request(node, 'voters') == wanted, SECONDS_MAX)

    def replace(self, old):
        helper = next(node for node in self.processes if node != old)
        new = max(self.addresses) + 1
        self.addresses[new] = f'127.0.0.1:{free_port()}'
        self.start(new)
        self.change(helper, f'add-member {new} {self.addresses[new]}', 'failed: a member already')
        self.await_voters()
        self.change(helper, f'remove-member {old}', 'failed: no member')
        check_equal(self.processes[old].wait(SECONDS_MAX), 0, 'the exit code of a removed node')
        self.kill(old)
        self.await_voters()


def kills(cluster, *nodes):
    for victims in ([nodes[0]], [nodes[1]], nodes):
        cluster.add(100, victims)
        cluster.start(*victims)
        cluster.verify()


def node_needs_snapshot(cluster, lagging, *others):
    cluster.kill(lagging)

    # Only a node that has compacted its log sends a snapshot, so this may take several attempts.
    def falls_behind():
        cluster.kill(*others)
        cluster.start(*others)
        cluster.verify()
        cluster.add(50)
        cluster.kill(*others)
        cluster.start(lagging, *others)
        cluster.verify()
        installed = 'installing the snapshot' in cluster.output(lagging, '.log')
        cluster.kill(lagging)
        return installed

    wait_until('the node installs a snapshot', falls_behind, SECONDS_MAX)
    cluster.start(lagging)


def replaced_member(cluster, old, *_):
    cluster.replace(old)


def lagging_beside_emptied(cluster, lagging, emptied, intact):
    cluster.kill(lagging)
    cluster.verify()
    cluster.add(5)
    cluster.kill(emptied, intact)
    shutil.rmtree(cluster.path(emptied))
    cluster.start(lagging, emptied)
    response = cluster.request(lagging, 'add 1')
    check(response.startswith('failed'), f'two nodes without the latest writes returned {response}')
    cluster.start(intact)
    cluster.verify()
    cluster.add(5)
    cluster.await_voters()


def faults(cluster, rounds, seed):
    generator = random.Random(seed)
    cluster.start(1, 2, 3)
    cluster.verify()
    for _ in range(rounds):
        for fault in (kills, node_needs_snapshot, lagging_beside_emptied, replaced_member):
            fault(cluster, *generator.sample(sorted(cluster.processes), 3))
            cluster.verify()
    check(cluster.acknowledged >= 100 * rounds, 'too few increments were acknowledged')
    for process in cluster.processes.values():
        process.stdin.close()
        check_equal(process.wait(SECONDS_MAX), 0, 'the exit code at the end of the input')
    print(f'all {cluster.acknowledged} acknowledged increments were kept')


def empty_majority_does_not_bootstrap(cluster):
    cluster.start(1, 2)
    response = cluster.request(1, 'add 1')
    check(response.startswith('failed'), f'two of three initial members returned {response}')
    cluster.start(3)
    cluster.verify()


def run(scenario, program, *arguments):
    with tempfile.TemporaryDirectory(prefix='ipam-counter-') as directory:
        cluster = Counters(os.path.abspath(program), directory)
        try:
            scenario(cluster, *arguments)
        except Exception:
            for node in cluster.sent:
                print(f'{scenario.__name__}, node {node}:\n{cluster.output(node, ".log")[-2000:]}')
            raise
        finally:
            cluster.kill(*cluster.processes)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('counter', help='binary of examples/counter')
    parser.add_argument('--rounds', type=int, default=1, help='number of times for each fault')
    parser.add_argument('--seed', type=int, default=1, help='seed that selects the faulty nodes')
    options = parser.parse_args()
    scenarios = [(faults, options.counter, options.rounds, options.seed),
                 (empty_majority_does_not_bootstrap, options.counter)]
    with ThreadPoolExecutor() as pool:
        for result in [pool.submit(run, *scenario) for scenario in scenarios]:
            result.result()


if __name__ == '__main__':
    main()
