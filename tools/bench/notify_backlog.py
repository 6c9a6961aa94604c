#!/usr/bin/env python3
"""Measures how fast `ipam notify` drains a backlog over TLS on loopback. Use a release build.

One curl process posts the same bodies to the same receiver over one connection. The run fails if
ipam, which also reads the history and signs each request, is less than half as fast as curl.
"""
import argparse
import os
import socket
import statistics
import sys
import time

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from api.tls import make_certificates  # noqa: E402
from cli.standalone import start_server  # noqa: E402
from harness import Environment, check_equal, free_port, wait_until  # noqa: E402
from network_services.notify_lab import import_hosts, new_secret, once, write  # noqa: E402

RATIO_MIN = 0.5
WAIT_SECONDS_MAX = 600
# A test receiver for the events. A GET request returns the numbers of connections, requests and
# bytes that it has received since the previous GET.
RECEIVER = '''
const fs = require('node:fs');
const [port, folder] = process.argv.slice(1);
let sockets = new Set(), requests = 0, bytes = 0;
require('node:https').createServer(
  {cert: fs.readFileSync(`${folder}/server.pem`), key: fs.readFileSync(`${folder}/server.key`)},
  (request, response) => {
    if (request.method === 'GET') {
      response.end(`${sockets.size} ${requests} ${bytes}`);
      [sockets, requests, bytes] = [new Set(), 0, 0];
      return;
    }
    sockets.add(request.socket);
    requests += 1;
    request.on('data', (chunk) => { bytes += chunk.length; });
    request.on('end', () => response.writeHead(204).end());
  }).listen(Number(port), '127.0.0.1');
'''


def curl_configuration(bodies: list[str], url: str, ca_file: str) -> str:
    def request(body: str) -> str:
        quoted = body.replace('\\', '\\\\').replace('"', '\\"')
        return (f'url = "{url}"\ncacert = "{ca_file}"\nheader = "Content-Type: application/json"\n'
                f'data-binary = "{quoted}"\n')
    return 'next\n'.join(map(request, bodies))


def measure(env: Environment, count: int, rounds: int) -> float:
    """Prints the table, and returns the ratio of the two rates."""
    env.variables['NO_PROXY'] = env.variables['no_proxy'] = '127.0.0.1'
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.128.0.0/9'})
    import_hosts(env, count)
    backlog = ('--reset', '--since', 'start')
    bodies = once(env, *backlog, seconds_max=WAIT_SECONDS_MAX).stdout.splitlines()
    certificates, port = make_certificates(env, 'certificates'), free_port()
    url, ca_file = f'https://127.0.0.1:{port}/', f'{certificates}/ca.pem'
    env.start('receiver', ['node', '-e', RECEIVER, str(port), certificates])
    wait_until('it listens', lambda: socket.create_connection(('127.0.0.1', port))).close()
    commands = {
        'ipam notify': ['./ipam', 'notify', '--state', 'state', '--once', *backlog, '--url', url,
                        '--receiver-ca-file', ca_file,
                        '--secret-file', write(env, 'secret', new_secret())],
        'curl': ['curl', '-sS', '-K',
                 write(env, 'requests', curl_configuration(bodies, url, ca_file))]}
    times: dict[str, list[float]] = {tool: [] for tool in commands}
    for number in range(rounds):
        for tool in sorted(commands, reverse=number % 2 == 1):
            start = time.monotonic()
            env.run(commands[tool], seconds_max=WAIT_SECONDS_MAX)
            times[tool].append(time.monotonic() - start)
            check_equal(env.run(['curl', '-sS', '--cacert', ca_file, url]).stdout,
                        f'1 {len(bodies)} {sum(map(len, bodies))}',
                        f'connections, requests and bytes of {tool}')
    medians = {tool: statistics.median(seconds) for tool, seconds in times.items()}
    print(f'| {len(bodies):,} events | Median seconds | Range | Events per second |')
    print('|---|---|---|---|')
    for tool, median in medians.items():
        print(f'| {tool} | {median:.2f} | {min(times[tool]):.2f} to {max(times[tool]):.2f} | '
              f'{len(bodies) / median:,.0f} |')
    return medians['curl'] / medians['ipam notify']


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='ipam binary to measure')
    parser.add_argument('--events', type=int, default=10_000, help='size of the backlog')
    parser.add_argument('--rounds', type=int, default=5, help='runs of each tool')
    arguments = parser.parse_args()
    env = Environment('notify-bench', os.path.realpath(arguments.binary))
    try:
        ratio = measure(env, arguments.events, arguments.rounds)
    finally:
        env.end_processes()
        env.remove()
    print(f'\nipam notify is {ratio:.2f} times as fast as curl. The minimum is {RATIO_MIN}.')
    return 0 if ratio >= RATIO_MIN else 1


if __name__ == '__main__':
    sys.exit(main())
