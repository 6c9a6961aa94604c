"""The benchmark report and the performance page: their commands and tables."""
import glob
import json
import os
import re
import shutil
import sys

from harness import ROOT, Environment, Skip, check, check_equal, test
from harness.documents import commands_in, read_document

sys.path.insert(0, os.path.join(ROOT, 'tools', 'bench'))
from instructions import deviations  # noqa: E402
from results import number  # noqa: E402

DOCUMENT = 'tools/bench/README.md'
USER_PAGE = 'docs/design/performance.md'
BENCH = os.path.join(ROOT, 'build', 'tools', 'bench')

# Which test runs them; hours of measurement run nowhere, and a part of them below.
ELSEWHERE = {
    'scripts/bench.sh --all --json results.json': 'performance_document, a part',
    'scripts/bench.sh --document results.json': 'performance_document, by what it calls',
    'build/tools/bench guard --ipam build/src/server/ipam': 'scripts/test.sh, speed guard',
    'build/tools/bench guard --ipam build/src/server/ipam --burden 200':
        'scripts/test.sh, speed canary',
}


def copies_of_documents(env):
    return [shutil.copy(os.path.join(ROOT, name), env.directory) for name in (DOCUMENT, USER_PAGE)]


@test()
def benchmark_results_fill_both_documents(env):
    writes = [{'measurement': 'writes at the leader', 'work': f'{work}, 64 connections',
               'system': system, 'rates': [rate], 'p99_ms': [p99], 'cpu_us': {'all': 1}}
              for work, system, rate, p99 in (('allocate with keys', 'ipam', 600, 20),
                                              ('PostgreSQL insert', 'pg', 200, 30))]
    failover = {'measurement': 'failover', 'work': 'kill -9', 'system': 'ipam',
                'values': [111] * 29 + [555]}
    machine = {'cores': 4, 'processor': 'Z80', 'memory': '1048576 kB', 'kernel': 'Linux',
               'fdatasync': {'overwritten': {'p50_us': 100}}}
    with open(env.path('results.json'), 'w', encoding='utf-8') as file:
        json.dump({'commit': 'abc123', 'command': 'bench all', 'machine': machine,
                   'results': [*writes, failover]}, file)
    report, page = copies_of_documents(env)
    command = ['python3', os.path.join(ROOT, 'tools/bench/results.py'), env.path('results.json')]
    check('no place for' in env.run([*command, '--write', page], expect=1).stderr, 'one document')
    check_equal(read_document(page), read_document(USER_PAGE), 'the page after a failure')
    env.run([*command, '--write', report, page])
    for path, line in ((page, '| 600 | 200 | – | 3.00 | – |'),
                       (page, '| 20.0 | 30.0 | – | 0.67 |'),
                       (page, 'the leader is killed, 30 kills | 111 ms (111–555) |'),
                       (page, 'commit abc123 on 4 cores of Z80, 1 GiB, Linux.'),
                       (report, '64 connections | Met, goal 3 | Met |'),
                       (report, '(maximum), in 30 tries | **Missed** |')):
        check(line in read_document(path), f'{path} lacks {line}')
    for figure in ('| 600 |', '| 200 |', '| 3.00', '| 20.0 |', '111 ms', 'Z80'):
        check(figure not in read_document(report), f'the report repeats {figure}')


@test()
def benchmarks_compare_with_a_baseline(env):
    if not os.path.exists(BENCH):
        raise Skip('build/tools/bench is not built')
    for ratios, *arguments in (
            (['with keys', 'p99 with keys'], 'writes', '--etcd=none', '--clients=4', '--seconds=1'),
            (['time'], 'memory', '--records', '1000')):
        printed = env.run([BENCH, *arguments, '--ipam', env.binary, '--baseline', env.binary,
                           '--nodes', '1', '--rounds', '1', '--folder', env.directory]).stdout
        for ratio in ratios:
            found = re.search(rf'^{ratio} / baseline +\w+ +([\d.]+)', printed, re.M)
            check(found and float(found[1]) > 0, printed)


@test()
def unreadable_benchmark_results_are_named(env):
    for name, text in (('output.log', 'allocations  ipam  9694\n'), ('other.json', '{}')):
        with open(env.path(name), 'w', encoding='utf-8') as file:
            file.write(text)
    for name in ('missing.json', 'output.log', 'other.json'):
        error = env.run(['python3', os.path.join(ROOT, 'tools/bench/results.py'), env.path(name)],
                        expect=1).stderr
        check(error.startswith(f'Cannot read benchmark results from {env.path(name)}: '), error)


@test()
def instruction_counts_stay_near_their_record(env):
    recorded = {'allocation': 1000, 'lookup': 200}
    check_equal(deviations({'allocation': 1050, 'lookup': 170}, recorded), [], 'within the limits')
    [message] = deviations({'allocation': 900, 'lookup': 211}, recorded)
    check('"lookup" rose from 200 to 211' in message, message)
    [message] = deviations({'allocation': 849, 'lookup': 200}, recorded)
    check('"allocation" fell from 1,000 to 849' in message, message)


@test(seconds_max=180)
def performance_document(env):
    if not os.path.exists(BENCH):
        raise Skip('build/tools/bench is not built')
    commands = [command.partition('#')[0].strip() for command in commands_in(DOCUMENT)]
    check_equal(commands, list(ELSEWHERE), f'commands of {DOCUMENT}')
    env.run([BENCH, 'writes', '--ipam', env.binary, '--etcd', 'none', '--folder', env.directory,
             '--clients', '1,64', '--seconds', '1', '--rounds', '2',
             '--commit', 'abc123 (ordinary build)',
             '--json', env.path('results.json')], seconds_max=150)
    with open(env.path('results.json'), encoding='utf-8') as file:
        results = json.load(file)
    check_equal(results['commit'], 'abc123 (ordinary build)', 'commit')
    check(results['machine']['fdatasync']['growing']['p50_us'] > 0, 'no time of an fdatasync')
    check_equal([result['system'] for result in results['results']],
                ['ipam', 'ipam', 'bare'] * 4, 'results of two places and two numbers of clients')
    for result in results['results'][::3] + results['results'][1::3]:
        check_equal(len(result['rates']), 2, 'rounds')
        for role in ('leader/io', 'leader/raft.db', 'leader/state.db', 'follower/io', 'generator'):
            check(result['cpu_us'][role] > 0, f'no processor time of {role}: {result}')
    document, page = copies_of_documents(env)
    env.run(['python3', os.path.join(ROOT, 'tools/bench/results.py'), env.path('results.json'),
             '--write', document, page])
    with open(document, encoding='utf-8') as file:
        text = file.read()
    measured = next(result['cpu_us']['all'] for result in results['results']
                    if result['work'] == 'allocate with keys, 64 connections')
    check(f'| 64 connections, with keys | {number(measured)} |' in text, text)
    runs = read_document(page).partition('<!-- runs: begin -->')[2].partition('<!--')[0]
    check_equal(re.findall(r'commit \w+|^`.*`', runs, re.M),
                ['commit abc123', '`writes --clients 1,64 --seconds 1 --rounds 2`'], 'runs')


def postgres_directory(env: Environment) -> str:
    installed = glob.glob('/usr/lib/postgresql/*/bin/initdb')
    if not os.path.exists(BENCH) or not installed:
        raise Skip('build/tools/bench is not built, or PostgreSQL is not installed')
    os.chmod(env.directory, 0o711)  # Under root, PostgreSQL runs as another user.
    return os.path.dirname(installed[0])


@test(seconds_max=180)
def sustained_writes_are_compared_with_postgresql(env: Environment) -> None:
    env.run([BENCH, 'sustained', '--ipam', env.binary, '--folder', env.directory, '--tls',
             '--postgres', postgres_directory(env), '--hosts', '256', '--age', '100',
             '--late-age', '200', '--kills', '1', '--clients', '2', '--seconds', '2',
             '--rounds', '1', '--json', env.path('results.json')], seconds_max=150)
    with open(env.path('results.json'), encoding='utf-8') as file:
        rates = {result['system']: result['rates'][0]
                 for result in json.load(file)['results'] if 'rates' in result}
    tables = env.run(['python3', os.path.join(ROOT, 'tools/bench/results.py'),
                      env.path('results.json')]).stdout
    for row in (f'| ipam | {number(rates["ipam"])} | {number(rates["ipam"] / rates["pg"])} |',
                f'tokens | {number(rates["tls"])} | {number(rates["tls"] / rates["pg"])} |',
                f'writes | {number(rates["late"])} | – |', '| Start after `kill -9`'):
        check(row in tables, f'{row} is missing from {tables}')
    for system in 'ipam', 'PostgreSQL':
        costs = tables.split(f'\n| {system} | ')[1].splitlines()[0].split('|')[-3:-1]
        check(all(float(cell.replace(',', '')) > 0 for cell in costs), f'{system} has {costs}')


@test(seconds_max=180)
def sustained_writes_are_repeated_on_a_slow_disk(env: Environment) -> None:
    if not os.path.exists(BENCH):
        raise Skip('build/tools/bench is not built')
    env.run([BENCH, 'sustained', '--ipam', env.binary, '--folder', env.directory, '--nodes', '1',
             '--slow-disk', '1', '--history', '1', '--hosts', '128', '--age', '1', '--clients', '1',
             '--seconds', '1', '--rounds', '1', '--json', env.path('results.json')],
            seconds_max=150)
    with open(env.path('results.json'), encoding='utf-8') as file:
        results = {result['work']: result for result in json.load(file)['results']}
    # Each write syncs at least one page of 4,096 bytes.
    rate = results['release and allocate at 1 MB/s']['rates'][0]
    check(0 < rate < 1e6 / 4096, f'{rate} writes per second at 1 MB/s')
    for disk in '', ' at 1 MB/s':
        for work in 'longest pause', 'slowest read of the history':
            check(results[work + disk]['values'][0] > 0, results[work + disk])


@test()
def writes_are_compared_with_postgresql(env):
    # On a busy machine, pgbench can spend its whole run on opening many connections.
    env.run([BENCH, 'writes', '--ipam', env.binary, '--etcd', 'none', '--folder', env.directory,
             '--postgres', postgres_directory(env), '--clients', '1', '--seconds', '2',
             '--rounds', '1', '--leader-only', '--json', env.path('results.json')])
    with open(env.path('results.json'), encoding='utf-8') as file:
        results = json.load(file)['results']
    check_equal([result['system'] for result in results], ['ipam', 'ipam', 'pg', 'bare'], 'systems')
    keyed, postgres = results[0]['rates'][0], results[2]['rates'][0]
    tables = env.run(['python3', os.path.join(ROOT, 'tools/bench/results.py'),
                      env.path('results.json')]).stdout.replace('*', '')
    check(f'| {number(keyed)} | {number(postgres)} | – | {number(keyed / postgres)} |' in tables,
          tables)
    check_equal(glob.glob(env.path('ipam-bench-*')), [], 'directories left behind')
