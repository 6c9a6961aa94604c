#!/usr/bin/env python3
"""Builds and tests ipam; scripts/test.sh calls it once the packages for the build are installed.

Each test of Meson, each fuzzer, each check of the tree and each end-to-end test counts as one. The
last line is "N passed, N failed"; the exit code is 1 if anything failed.
"""
import argparse
import concurrent.futures
import glob
import itertools
import json
import os
import re
import subprocess
import sys
import tempfile
import time

from steps import JOBS, LOGS, ROOT, SANITIZER_OPTIONS, Run, Step, execute, say, shell

NINJA = ['ninja', '-j', str(JOBS), '-C']
FUZZ_SECONDS = 5
# They wait more than they compute.
E2E_JOBS = 3 * JOBS

# Those that start threads: without a second one there is no race to be found.
TSAN_TESTS = ('raft transport', 'state', 'http', 'server')
# Real processes with the sanitizers in them: those end-to-end tests that reach most of the code.
ASAN_E2E = ('standalone_cli_without_a_server', 'bad_requests', 'cluster_survives_a_killed_leader')
# All threads of a node together, under load.
TSAN_E2E = ('standalone_cli_with_a_server', 'cluster_survives_a_killed_leader')

KILLING_SEEDS = 'tests/simulation/killing_seeds.txt'
# The routes and errors that the tests have received.
RECORD = os.path.join(LOGS, 'api-record.txt')

# The simulation level, the simulated minutes and the number of seeds whose traces must not depend
# on the compiler.
HASHED_TRACES = (('core', 5, 10), ('node', 1, 4))


# ---- without a build ----
def checks_of_the_tree(run, complete):
    run.side_by_side([
        Step('linters', ['python3', 'tests/style/lint.py', *([] if complete else ['--changed'])]),
        Step('style', ['python3', 'tests/style/test_style.py']),
        Step('table of limits', ['python3', 'tests/style/test_limits.py']),
        Step('links', ['python3', 'tests/style/test_links.py']),
        Step('names', ['python3', 'tests/style/test_names.py']),
    ], in_background=True)


def slow_checks(run):
    run.side_by_side([Step('history checker', ['python3', 'tests/e2e/torture/test_checker.py']),
                      Step('current toolchain', ['python3', 'tests/toolchain/current.py'])],
                     in_background=True)


# ---- the release build ----
def introspect(build, what):
    output = subprocess.run(['meson', 'introspect', build, what], cwd=ROOT, capture_output=True,
                            check=True, text=True).stdout
    return json.loads(output)


def meson_tests(run, kind, build, wanted=lambda test: True, slower=1, env=None):
    """Runs the tests of a build directory whose executables are built; one line each."""
    names = [test['name'] for test in introspect(build, '--tests')
             if wanted(test) and run.wants(f'{kind} {test["name"]}')]
    if not names:
        return
    log = os.path.join(ROOT, build, 'meson-logs', 'testlog.json')
    if os.path.exists(log):
        os.remove(log)
    execute(f'{kind} tests', ['meson', 'test', '-C', build, '--no-rebuild', '--num-processes',
                              str(JOBS), '--timeout-multiplier', str(slower), *names], env)
    results = {}
    if os.path.exists(log):
        with open(log, encoding='utf-8') as file:
            for line in file:
                result = json.loads(line)
                results[result['name'].split(' / ')[-1]] = result
    for name in names:
        result = results.get(name)
        replay = shell([*(f'{key}={value}' for key, value in (env or {}).items()),
                        'meson', 'test', '-C', build, '-v', name])
        if result is None:
            run.record(f'{kind} {name}', False, 0, 'did not run; see build-logs', replay)
            continue
        text = result.get('stdout', '') + result.get('stderr', '')
        run.record(f'{kind} {name}', result['result'] in ('OK', 'SKIP', 'EXPECTEDFAIL'),
                   result.get('duration', 0), f'{text}\n({result["result"]})', replay)


def end_to_end(run, kind='e2e', binary=None, among=None, selection=None, env=None):
    """tests/e2e/run.py, its lines passed on as they come."""
    base = ['python3', 'tests/e2e/run.py', '--jobs', str(E2E_JOBS),
            *(['--binary', binary] if binary else [])]
    chosen = ['--selection', selection] if selection else []
    listed = subprocess.run([*base, *chosen, '--list'], cwd=ROOT, capture_output=True, text=True,
                            check=True)
    names = [name for name in listed.stdout.split() if run.wants(f'{kind} {name}')
             and (among is None or name in among)]
    if not names:
        return
    process = subprocess.Popen([*base, *names], cwd=ROOT, stdin=subprocess.DEVNULL,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                               errors='replace',
                               env={**os.environ, **SANITIZER_OPTIONS, **(env or {})})
    reported = set()
    for line in process.stdout:
        line = line.rstrip('\n')
        result = re.fullmatch(r'(ok|FAILED|skipped) (\w+) \(([\d.]+) s\)(.*)', line)
        if result:
            word, name, seconds, rest = result.groups()
            reported.add(name)
            say(f'== {kind} {name} … {word} ({float(seconds):.0f} s){rest}')
            if word == 'ok':
                run.passed += 1
            elif word == 'FAILED':
                run.failed.append(f'{kind} {name}')
        elif not re.fullmatch(r'\d+ passed, \d+ failed.*', line):
            run.explain(f'   | {line}')
    process.wait()
    for name in set(names) - reported:
        run.record(f'{kind} {name}', False, 0, 'did not run', shell([*base, name]))


def node_mutants():
    """Returns the node mutants with a recorded killing seed. A search can take minutes."""
    with open(os.path.join(ROOT, KILLING_SEEDS), encoding='utf-8') as file:
        recorded = {line.split()[0] for line in file if line.strip()}
    with open(os.path.join(ROOT, 'src/base/mutant.hpp'), encoding='utf-8') as file:
        names = re.findall(r'^  X\((\w+)\)', file.read(), re.MULTILINE)
    return [name for name in names if name in recorded]


def simulations(run):
    """A selection: seeds without a violation, and mutants that must be killed. The unit tests have
    run the seeds before these. Longer runs: tests/simulation/README.md."""
    jobs = ['--jobs', str(JOBS)]
    mutants = ['build/tools/mutants', *jobs, '--known', KILLING_SEEDS]
    run.side_by_side([
        Step('simulate core', ['build/tools/simulate', '--seeds', '301-500', '--coverage', *jobs]),
        Step('simulate nodes',
             ['build/tools/simulate', '--level', 'node', '--seeds', '21-80', '--coverage',
              *jobs]),
        Step('mutants core', [*mutants, '--seeds', '500']),
        Step('mutants nodes', [*mutants, '--level', 'node', '--seeds', '300', *node_mutants()]),
    ], jobs=1)


def speed(run):
    """What a request costs as a multiple of the bare server's answer in the same run. With a burden
    the guard has to fail, or it proves nothing."""
    guard = ['build/tools/bench', 'guard', '--ipam', 'build/src/server/ipam']

    def passed_under_a_burden(ended):
        is_above = not ended.ok and ended.output.count('ABOVE ITS BOUND') == 2
        return '' if is_above else 'it passed under a burden'

    run.side_by_side([
        Step('speed guard', guard),
        Step('speed canary', [*guard, '--burden', '200'], passed_under_a_burden),
        Step('speed of each route', ['python3', 'tools/bench/route_costs/run.py',
                                     'build/src/server/ipam', '--networks', '10000']),
    ], jobs=1)


# ---- sanitizers: clang builds with the code in groups ----
def configure(run, build, options):
    if os.path.exists(os.path.join(ROOT, build, 'build.ninja')):
        return True
    # A folder is one group: with sanitizers, what the headers bring is most of each object.
    command = ['meson', 'setup', build, '-Dtests=true', '-Dunity=on', '-Dunity_size=100',
               '-Db_lundef=false', '-Dportable=false', '-Dbuildtype=plain', '-Doptimization=0',
               *options]
    env = {'CC': 'clang-19', 'CXX': 'clang++-19', 'CXX_LD': os.environ.get('CXX_LD', 'lld')}
    if subprocess.run(['which', 'mold'], capture_output=True).returncode == 0:
        env['CXX_LD'] = 'mold'
    ended = execute(f'configure {build}', command, env)
    if not ended.ok:
        run.record(f'configure {build}', False, ended.seconds, ended.output, shell(command))
    return ended.ok


def executable_of(build, test):
    return os.path.relpath(test['cmd'][0], os.path.join(ROOT, build))


def build_address_sanitized(run):
    """AddressSanitizer and UBSan in all unit tests, the simulation, the server and the fuzzers."""
    build = 'build-asan'
    # What is found ends the process in any case (SANITIZER_OPTIONS): code to go on afterwards would
    # only take the compiler's time.
    arguments = ['-g1', '-fno-omit-frame-pointer', '-fno-sanitize-recover=all',
                 '-D_GLIBCXX_ASSERTIONS',
                 f'-fsanitize-ignorelist={ROOT}/tests/ubsan_ignorelist.txt']
    if not configure(run, build, ['-Db_sanitize=address,undefined', '-Dfuzz=true',
                                  f'-Dcpp_args={shell(arguments)}']):
        return False
    fuzzers = [target for target in introspect(build, '--targets')
               if target['type'] == 'executable' and target['name'].startswith('fuzz_')]
    paths = {executable_of(build, test) for test in introspect(build, '--tests')}
    paths |= {os.path.relpath(target['filename'][0], os.path.join(ROOT, build))
              for target in fuzzers}
    return run.build(f'build {build}', [*NINJA, build, *sorted(paths), 'src/server/ipam',
                                        'tools/trace_hash'], in_background=True)


def address_sanitized(run):
    build = 'build-asan'
    with run.part('address sanitizer'), concurrent.futures.ThreadPoolExecutor(1) as beside:
        hashes = beside.submit(trace_hashes, run, build)
        end_to_end(run, 'asan e2e', binary=f'{build}/src/server/ipam', among=ASAN_E2E)
        meson_tests(run, 'asan', build, slower=10)
        hashes.result()
    with run.part('fuzzers'):
        fuzz(run)


def fuzz(run):
    """A short run of each fuzzer, from its corpus, and one whose bug must be found, or the others
    prove nothing. What they find is kept and named in the log."""
    def missed(ended):
        found = not ended.ok and 'heap-use-after-free' in ended.output
        return '' if found else 'its bug was not found'

    steps = [Step('fuzz canary', ['build-asan/tests/fuzz/fuzz_canary', '-max_total_time=60',
                                  f'-artifact_prefix={LOGS}/canary-'], missed)]
    with tempfile.TemporaryDirectory() as scratch:
        for path in sorted(glob.glob(os.path.join(ROOT, 'build-asan/tests/fuzz/fuzz_*'))):
            name = os.path.basename(path).removeprefix('fuzz_')
            if name == 'canary' or not os.access(path, os.X_OK) or os.path.isdir(path):
                continue
            found = os.path.join(scratch, name)
            os.mkdir(found)
            steps.append(Step(f'fuzz {name}', [
                os.path.relpath(path, ROOT), f'-max_total_time={FUZZ_SECONDS}',
                '-rss_limit_mb=4096', f'-artifact_prefix={LOGS}/{name}-', found,
                f'tests/fuzz/corpus/{name}']))
        run.side_by_side(steps)


def trace_hashes(run, build):
    """A seed is the same run, to the message, in the g++ build and in a clang build."""
    for level, minutes, seeds in HASHED_TRACES:
        name = f'asan trace hashes {level}'
        if not run.wants(name):
            continue
        started = time.monotonic()
        arguments = [level, str(minutes), '1', str(seeds)]
        found = []
        for folder in ('build', build):
            ended = execute(f'{name} {folder}', [f'{folder}/tools/trace_hash', *arguments])
            found.append(ended.output.rstrip().split('\n'))
        differing = [f'build: {ours}\n{build}: {theirs}\n'
                     + shell(['FOLDER/tools/trace_hash', *arguments])
                     for ours, theirs in itertools.zip_longest(*found, fillvalue='nothing')
                     if ours != theirs or not re.fullmatch(r'seed=\d+ events=\d+ trace_hash=\w+',
                                                           ours)]
        if len(found[0]) != seeds:
            differing.append(f'{len(found[0])} lines')
        run.record(name, not differing, time.monotonic() - started, '\n'.join(differing))


def is_threaded(test):
    return test['name'] in TSAN_TESTS


def build_thread_sanitized(run):
    build = 'build-tsan'
    if not configure(run, build, ['-Db_sanitize=thread', '-Dcpp_args=-g1']):
        return False
    targets = sorted({executable_of(build, test) for test in introspect(build, '--tests')
                      if is_threaded(test)})
    return run.build(f'build {build}', [*NINJA, build, *targets, 'src/server/ipam',
                                        'tests/race_canary'], in_background=True)


def thread_sanitized(run):
    build = 'build-tsan'

    def missed(ended):
        found = not ended.ok and 'data race' in ended.output
        return '' if found else 'its race was not found'

    with run.part('thread sanitizer'):
        run.side_by_side([Step('tsan canary', [f'{build}/tests/race_canary'], missed)])
        meson_tests(run, 'tsan', build, is_threaded, slower=15)
        end_to_end(run, 'tsan e2e', binary=f'{build}/src/server/ipam', among=TSAN_E2E)


# ---- the order ----
def with_the_release_build(run, complete):
    # A part of the tests cannot be expected to cover the whole API.
    recording = {'IPAM_TEST_RECORD': RECORD} if complete and run.only is None else {}
    if recording:
        open(RECORD, 'wb').close()
    with run.part('unit tests, golden traces, simulations'):
        meson_tests(run, 'test', 'build', env=recording if complete else {'IPAM_TEST_SHORT': '1'})
    with run.part('end to end'):
        end_to_end(run, selection=None if complete else 'short', env=recording)
    if recording:
        run.step(Step('coverage of the API', ['python3', 'tests/api_coverage.py', RECORD]))
    if complete:
        with run.part('schemas, web page'):
            run.side_by_side([
                Step('web page', ['python3', 'tests/web/check.py']),  # It takes the longest.
                Step('kubernetes types', ['python3', 'tests/kubernetes/validate.py']),
                Step('openapi validator', ['python3', 'tests/openapi/validate.py']),
                Step('generated clients', ['python3', 'tests/openapi/clients.py']),
                Step('webhook receiver', ['python3', 'tests/notifications/kills.py']),
                Step('single sign-on', ['python3', 'tests/web/single_sign_on.py']),
                Step('openid sign-in', ['python3', 'tests/web/openid_sign_in.py'])])
            if run.wants('web page'):
                say('== web page: mouse and people with a token, planner and others signed in by a '
                    'proxy, the rest on an open server; tests/web/check.py --sign-in '
                    'none|token|proxy runs all of it in one way')
        with run.part('more simulations, mutants'):
            simulations(run)


def all_parts(run, built, complete):
    """In the background, linters and the builds of the sanitizers take what the tests leave of the
    machine: most of them wait. Last come those that leave nothing."""
    sanitizers = [(name, build, test) for pattern, name, build, test in (
        ('tsan', 'thread sanitizer', build_thread_sanitized, thread_sanitized),
        ('asan|fuzz', 'address sanitizer', build_address_sanitized, address_sanitized))
        if complete and (run.only is None or re.search(pattern, run.only.pattern))]
    with concurrent.futures.ThreadPoolExecutor(1) as background:
        checks = background.submit(checks_of_the_tree, run, complete)
        # These use one core for minutes. At the end of the run, the other core would be idle.
        last_checks = background.submit(slow_checks, run) if complete else checks
        builds = [background.submit(build, run) for _, build, _ in sanitizers]
        if built:
            with_the_release_build(run, complete)
        with run.part('style, linters: what is left'):
            checks.result()
        for build, (name, _, test) in zip(builds, sanitizers):
            with run.part(f'{name}: what is left to build'):
                succeeded = build.result()
            if succeeded:
                test(run)
        last_checks.result()
    if built and complete:
        with run.part('speed'):
            speed(run)


def main():
    parser = argparse.ArgumentParser(
        prog='scripts/test.sh', description='Sets up, builds and tests what matters most.')
    parser.add_argument('--all', action='store_true',
                        help='all tests, with sanitizers, fuzzers and known bugs to be found')
    parser.add_argument('--only', metavar='PATTERN',
                        help='of all tests those whose name (such as "test base", "asan base", '
                             '"tsan state", "fuzz cidr", "style", "e2e nginx") has this regular '
                             'expression in it')
    arguments = parser.parse_args()
    os.makedirs(LOGS, exist_ok=True)
    run = Run(arguments.only)
    started = time.monotonic()
    complete = arguments.all or arguments.only is not None
    targets = ['all'] if complete else ['src/server/ipam', 'meson-test-prereq']

    with run.part('set-up and build'), concurrent.futures.ThreadPoolExecutor(1) as beside:
        set_up = beside.submit(run.build, 'set-up',
                               ['scripts/setup.sh', 'test' if complete else 'short'])
        built = run.build('build', ['scripts/build.sh', 'build', *targets])
    if not set_up.result():
        return run.end(started)

    all_parts(run, built, complete)
    if not complete:
        say('== not run: schemas, mutants, speed, sanitizers, fuzzers, torture and its checker, '
            'other end-to-end tests, nine tenths of the rounds of long random unit tests, '
            'the coverage of the API, clang-tidy on files that are as upstream has them: '
            'scripts/test.sh --all runs them')
    return run.end(started)


if __name__ == '__main__':
    sys.exit(main())
