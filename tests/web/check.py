#!/usr/bin/env python3
"""Checks the web UI with TypeScript and ESLint, and tests user workflows in Chromium.

`check.py keyboard,mouse` runs only those parts of parts.json, and `check.py lint` runs none.
`--sign-in token` runs all parts with a token.
`check.py picture` recreates docs/page.png and docs/overview.png from `ipam demo`, and
`check.py cluster-picture` recreates docs/cluster.png.
"""
import concurrent.futures
import functools
import json
import os
import pathlib
import shutil
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
import api_types  # noqa: E402
import harness  # noqa: E402
from browser_run import SCRIPTS, BrowserRun, Failed, argument_parser  # noqa: E402
from harness import demo, preloads, workbook_files  # noqa: E402
from harness.clusters import Cluster  # noqa: E402
from harness.proxies import start_guarded_cluster, start_nginx  # noqa: E402
from harness.rewriting_proxy import start_proxy  # noqa: E402
from harness.servers import start_server  # noqa: E402


def way(node, nodes, pages, **signed_in):
    """Returns the URLs, credentials and nodes that the browser needs to use a cluster.

    `pages` maps each node's ID to the URL of its web UI.
    """
    return {'url': pages[node.id], 'api': f'http://127.0.0.1:{node.http_port}', **signed_in,
            'nodes': {one.id: {'url': pages[one.id], 'pid': one.process.popen.pid,
                               'command': one.process.popen.args, 'variables': one.variables,
                               'log': one.process.log_path}
                      for one in nodes}}


def start_open(env, name='none'):
    cluster = Cluster(env).form().start()
    pages = {node.id: f'http://127.0.0.1:{node.http_port}' for node in cluster.nodes}
    return {name: way(cluster.follower(), cluster.nodes, pages)}


def start_disposable(env):
    """Starts a cluster whose nodes the tests kill, and a standalone server that stays empty."""
    return {**start_open(env, 'outage'), **start_without_tokens('empty', env)}


def form_relayed(env):
    """Prepares three nodes, which relayed-nodes.mjs starts behind its relays."""
    nodes = {}
    for node in Cluster(env).form().nodes:
        port = harness.free_port()
        nodes[node.id] = {
            'url': f'http://127.0.0.1:{node.http_port}', 'raftPort': node.raft_port,
            'listenPort': port, 'variables': node.variables, 'log': env.path(f'node{node.id}.log'),
            'command': [env.path('ipam'), 'server', '--cluster', '--config', node.config,
                        '--host', '127.0.0.1', '--port', str(node.http_port),
                        '--raft-listen', f'127.0.0.1:{port}']}
    return {'relayed': {'url': nodes[1]['url'], 'api': nodes[1]['url'], 'nodes': nodes}}


def run_days_ago(env, days, directory, command):
    clock = [f'{name}={value}' for name, value in preloads.own_wall_clock(env).items()]
    env.run(['env', *clock, f'FAKETIME=-{days}d', './ipam', *command, '--db', directory])


def start_own(name, env, directory=None):
    """Starts a standalone server that requires tokens, so that a user can be limited to a VRF."""
    database = ('--db', directory or env.path(name))
    url = f'http://127.0.0.1:{start_server(env, *database, "--auth", "required")[1].port}'
    token = env.ipam('token', 'create', 'admin', '--role', 'admin', *database, '--output', 'json')
    return {name: {'url': url, 'api': url, 'token': json.loads(token.stdout)['secret']}}


def start_without_tokens(name, env):
    url = f'http://127.0.0.1:{start_server(env, "--db", env.path(name))[1].port}'
    return {name: {'url': url, 'api': url}}


def start_aged(env):
    """Starts a standalone server with hosts that are old enough to be silent."""
    directory = env.path('aged')
    for cidr in ('10.64.1.0/24', '10.64.2.0/24', '10.64.3.0/24'):
        run_days_ago(env, 2, directory, ['network', 'add', cidr])
        run_days_ago(env, 2, directory, ['allocate', cidr, '--count', '2', '--scattered'])
    return start_own('aged', env)


def start_grown(env):
    """Starts a standalone server with a subnet that has grown every month for a year."""
    directory = env.path('capacity')
    run_days_ago(env, 366, directory, ['network', 'add', '10.1.0.0/24'])
    for days in range(365, 0, -30):
        run_days_ago(env, days, directory, ['allocate', '10.1.0.0/24', '--count', '17'])
    return start_own('capacity', env)


def start_demo(name, env):
    url = f'http://127.0.0.1:{demo.start_demo(env)[1].port}'
    return {name: {'url': url, 'api': url}}


def start_sample(env):
    """Serves the data of `ipam demo` with tokens, which the demo itself never requires."""
    process, _ = demo.start_demo(env)
    process.kill()  # A demo that ends normally deletes its data.
    [database] = pathlib.Path(env.path('tmp')).rglob('state.db')
    return start_own('sample', env, str(database.parent))


def start_wordless(env):
    """Starts a standalone server behind a proxy that replaces all errors and warnings."""
    direct = start_own('wordless', env)['wordless']
    port = start_proxy(env, int(direct['api'].rpartition(':')[2]))
    return {'wordless': {**direct, 'url': f'http://127.0.0.1:{port}'}}


def start_migration(env):
    """Starts a standalone server that allocated 16 addresses in each of the past five weeks."""
    allocate = ['allocate', '-c', '10.200.0.0/25', '--count', '16']
    for days, command in [(36, ['network', 'add', '10.200.0.0/25']),
                          *((days, allocate) for days in range(31, 0, -7))]:
        run_days_ago(env, days, env.path('migration'), command)
    return start_own('migration', env)


def write_workbooks(env):
    with open(env.path('sites.xlsx'), 'wb') as file:
        file.write(workbook_files.xlsx(
            {'Sites': [['Subnet', 'Description'], ['10.12.1.0/24', 'Genève']]}))
    with open(env.path('hosts.xlsx'), 'wb') as file:
        file.write(workbook_files.xlsx({
            'Hosts': [['IP', 'Hostname', 'Password'], ['10.80.0.5', 'web', 'hunter2'],
                      ['10.80.0.256', 'typo'], ['#10.80.0.7', 'spare']],
            'Old, 2019': [['IP', 'Hostname'], ['10.80.0.8', 'retired']],
            'Notes': [['Task', 'Due'], ['Order cables', 'May']]}))


def start_guarded(env):
    """Starts three nodes that require a token or proxy sign-in, with the web UI at /ipam/."""
    cluster, follower = start_guarded_cluster(env, 'netops=admin')
    tokens = {role: json.loads(env.ipam('token', 'create', role, '--role', role, '--db',
                                        follower.directory, '--output', 'json').stdout)['secret']
              for role in ('admin', 'viewer')}
    pages = {node.id: f'http://127.0.0.1:{node.http_port}' for node in cluster.nodes}
    ways = {'token': way(follower, cluster.nodes, pages, token=tokens['admin'],
                         viewer=tokens['viewer'])}
    pages = {node.id: f'http://127.0.0.1:{start_nginx(env, node.http_port, "/ipam/")}/ipam'
             for node in cluster.nodes}
    ways['proxy'] = way(follower, cluster.nodes, pages, token=tokens['admin'], user='alice')
    return ways


def choose_parts(arguments):
    """Returns the parts to run, each with the name of its server."""
    with open(os.path.join(ROOT, 'tests/web/parts.json'), encoding='ascii') as file:
        ways = json.load(file)
    names = [name for name in arguments.parts.split(',') if name != 'lint'] \
        if arguments.parts else list(ways)
    ways |= {'picture': 'demo', 'cluster-picture': 'relayed'}
    chosen = {name: ways.get(name, 'none') for name in names}
    # --sign-in overrides only these three servers. The other parts need their own special server.
    return {name: arguments.sign_in if arguments.sign_in and way in ('none', 'token', 'proxy')
            else way for name, way in chosen.items()}


def parts_to_repeat(parts, failed):
    """Returns the failed parts, and the earlier ones that have left data on the same servers."""
    needed, servers = [], set()
    for name, way in reversed(parts.items()):
        server = 'token' if way == 'proxy' else way
        if name in failed or server in servers:
            needed.insert(0, name)
            servers.add(server)
    return needed


def given_options(parser, arguments):
    """Returns the options of this run as they would be typed, without the parts."""
    return ['--' + name.replace('_', '-') + ('' if value is True else f'={value}')
            for name, value in vars(arguments).items()
            if name != 'parts' and value != parser.get_default(name)]


def start_lint(env):
    """Starts the type check and the linter, and returns their processes."""
    shutil.copytree(os.path.join(ROOT, 'web'), env.path('web'),
                    ignore=shutil.ignore_patterns('node_modules'))
    _, client = start_server(env, '--db', env.path('types'))
    with open(env.path('web/generated.d.ts'), 'w', encoding='utf-8') as file:
        file.write(api_types.declarations(f'http://127.0.0.1:{client.port}'))
    return [subprocess.Popen(command, cwd=env.directory) for command in (
        ['node_modules/typescript-current/bin/tsc', '-p', 'web'],
        ['node_modules/.bin/eslint', '--config', 'web/eslint.config.mjs', 'web',
         *map(os.path.basename, SCRIPTS)])]


def create_parser():
    parser = argument_parser('Test the web UI in Chromium.')
    parser.add_argument('parts', nargs='?', help='comma-separated parts of parts.json to run')
    parser.add_argument('--sign-in', choices=('none', 'token', 'proxy'),
                        help='authentication method for all parts (default: set by each part)')
    parser.add_argument('--no-lint', action='store_true', help='skip TypeScript and ESLint')
    parser.add_argument('--full', action='store_true',
                        help='try every case of long tables, and let a limited user repeat every '
                             'flow that only reads')
    parser.add_argument('--timed', action='store_true',
                        help='also check time limits, which needs an idle machine')
    parser.add_argument('--delay', type=int, default=0, metavar='MS',
                        help='delay random responses by up to this time, to expose races')
    parser.add_argument('--screenshots', metavar='DIR', type=os.path.abspath,
                        help='save each state of the part `cluster` in this folder')
    return parser


def start_servers(run, parts):
    """Starts the servers that these parts use, and returns their descriptions by name."""
    env = run.env
    guarded_env, disposable_env, relayed_env, sample_env = map(
        run.add_environment, ('web-guarded', 'web-disposable', 'web-relayed', 'web-sample'))
    starters = [(start_open, env, {'none'}), (start_guarded, guarded_env, {'token', 'proxy'}),
                (start_migration, env, {'migration'}), (start_sample, sample_env, {'sample'}),
                (start_aged, env, {'aged'}), (start_grown, env, {'capacity'}),
                *((functools.partial(start_demo, name), env, {name})
                  for name in ('demo', 'agreement')),
                *((functools.partial(start_own, name), env, {name}) for name in (
                    'alone', 'keyboard', 'filters', 'fields', 'traffic', 'confirmations')),
                (functools.partial(start_without_tokens, 'open'), env, {'open'}),
                (form_relayed, relayed_env, {'relayed'}),
                (start_wordless, env, {'wordless'}),
                (start_disposable, disposable_env, {'outage', 'empty'})]
    with concurrent.futures.ThreadPoolExecutor() as threads:
        clusters = [threads.submit(start, where) for start, where, ways in starters
                    if ways & set(parts.values())]
    return {name: one for ways in clusters for name, one in ways.result().items()}


def main():
    parser = create_parser()
    arguments = parser.parse_args()
    parts = choose_parts(arguments)
    with BrowserRun('web', arguments) as run:
        run.install()
        write_workbooks(run.env)
        servers = {'ways': start_servers(run, parts),
                   'parts': parts, 'sources': os.path.join(ROOT, 'web'),
                   'repeatsLimited': arguments.sign_in != 'none',
                   'isFull': arguments.full,
                   'isTimed': arguments.timed, 'delayMs': arguments.delay,
                   'picture': os.path.join(ROOT, 'docs/page.png'),
                   'overviewPicture': os.path.join(ROOT, 'docs/overview.png'),
                   'clusterPicture': os.path.join(ROOT, 'docs/cluster.png'),
                   'screenshots': arguments.screenshots,
                   'filters': os.path.join(ROOT, 'tests/e2e/api/filter_table.json'),
                   'secretColumns': os.path.join(ROOT, 'tests/data/secret-columns.json'),
                   'fieldValues': os.path.join(ROOT, 'tests/data/field-values.json')}
        linters = [] if arguments.no_lint else start_lint(run.env)
        try:
            if parts:
                run.browse('flows.mjs', servers)
        finally:
            if needed := parts_to_repeat(parts, run.failed_parts()):
                run.replay_arguments = [*given_options(parser, arguments), ','.join(needed)]
            failed = [linter.args[0] for linter in linters if linter.wait()]
            for program in failed:
                print(f'FAILED {os.path.basename(program)}')
        if failed:
            run.replay_arguments = [*given_options(parser, arguments), 'lint']
            raise Failed('The type check or the linter found problems, which are listed above.')


if __name__ == '__main__':
    main()
