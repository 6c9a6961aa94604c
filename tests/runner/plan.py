"""Lists the checks of the short run, of --unit, of --ci and of each part of --all.

To add a check, add a Check to one of the lists. Earlier checks start first.
"""
import dataclasses
import pathlib
import random
import shlex
from typing import Any, Iterable

from checks import CORES, LOGS, ROOT, Check

TREE = pathlib.Path(ROOT)
BINARY = 'src/server/ipam'
KILLING_SEEDS = 'tests/simulation/killing_seeds.txt'
EXPLORE = 'tests/search/explore'
HOSTS = 'tests/unit/hosts/test_hosts'
FUZZ_SECONDS = 60
# Huge pages make clang and clang-tidy about a seventh faster.
HUGE_PAGES = 'GLIBC_TUNABLES=glibc.malloc.hugetlb=1'
FRESH_SEED = random.SystemRandom().randrange(10**6, 10**9)


def unit_tests(name: str, folder: str, build: Check, variables: str = '', slower: int = 5,
               only: Iterable[str] = ()) -> Check:
    return Check(name, f'{variables} meson test -C {folder} --no-rebuild --print-errorlogs '
                       f'--num-processes {CORES} --timeout-multiplier {slower} '
                       f'{shlex.join(only)}'.strip(),
                 (build,), cores=CORES, is_suite=True)


def end_to_end(name: str, options: str, *after: Check, jobs: int = 3 * CORES,
               variables: str = '', **more: Any) -> Check:
    """These tests wait more than they compute, so several share a core by default."""
    return Check(name, f'{variables} tests/e2e/run.py --jobs {jobs} {options}'.lstrip(), after,
                 cores=CORES, is_suite=True, **more)


def sanitized_build(name: str, arguments: str) -> Check:
    return Check(name, f'{HUGE_PAGES} scripts/build-sanitized.sh {arguments}', (SET_UP,),
                 in_background=True)


def web_ui(name: str, options: str, build: Check) -> Check:
    return Check(name, f'python3 tests/web/check.py {options}'.rstrip(), (SET_UP, build),
                 seconds_max=100 * 60)


def client_checks(prefix: str, folder: str, build: Check) -> list[Check]:
    """These checks use the server through a browser or through libraries from npm."""
    return [Check(prefix + name, f'python3 tests/{script} {folder}/{BINARY}', (SET_UP, build))
            for name, script in (('openapi validator', 'openapi/validate.py'),
                                 ('generated clients', 'openapi/clients.py'),
                                 ('webhook receiver', 'notifications/kills.py'),
                                 ('single sign-on', 'web/single_sign_on.py --binary'),
                                 ('openid sign-in', 'web/openid_sign_in.py --binary'),
                                 ('directory sign-in', 'web/directory_sign_in.py --binary'))]


def simulator(name: str, command: str) -> Check:
    return Check(name, f'build/tools/{command} --jobs {CORES}', (BUILD,), in_background=True)


def search(name: str, build: Check) -> Check:
    return Check(f'search {name}', f'build/{EXPLORE} --file tests/search/{name}.txt', (build,),
                 in_background=True)


def fuzzer(name: str) -> Check:
    """New inputs are kept in .cache, so each run continues where the last one stopped."""
    command = (f'build-fuzz/tests/fuzz/fuzz_{name} -max_total_time={FUZZ_SECONDS} '
               f'-rss_limit_mb=4096 -artifact_prefix={LOGS}/{name}-')
    if name == 'canary':
        return Check('fuzz canary', command, (FUZZ_BUILD,), must_fail_with='heap-use-after-free')
    kept = f'.cache/fuzz/{name}'
    return Check(f'fuzz {name}', f'mkdir -p {kept} && {command} {kept} tests/fuzz/corpus/{name}',
                 (FUZZ_BUILD,))


def trace_hashes(level: str, minutes: int, seeds: int) -> Check:
    """Each seed must give the same trace in the g++ build and in a clang build."""
    command, kept = f'tools/trace_hash {level} {minutes} 1 {seeds}', f'{LOGS}/hashes-{level}'
    return Check(f'trace hashes {level}',
                 f'build/{command} >{kept} && grep -c trace_hash= {kept} | grep -x {seeds} && '
                 f'build-asan/{command} | diff {kept} -', (HASH_BUILD, ASAN_BUILD))


def measurement(layer: str, pattern: str) -> Check:
    """Runs a unit test that prints a speed, which the other runs leave out."""
    program = f'tests/unit/{layer}/test_{layer}'
    return Check(f'speed of {layer}', f"build/{program} --no-skip -tc='{pattern}'",
                 (build(f'build test_{layer}', f'build {program}'),), is_alone=True)


def build(name: str, targets: str) -> Check:
    return Check(name, f'scripts/build.sh {targets}', cores=CORES)


FUZZERS = sorted(path.stem.removeprefix('fuzz_') for path in TREE.glob('tests/fuzz/fuzz_*.cpp'))
# Only the previous release has recorded requests.
[PREVIOUS] = [path.parent.name for path in TREE.glob('tests/e2e/compat/releases/*/requests.jsonl')]

# The short run compiles only the tests of Raft, the simulators and the engine, because compiling
# takes most of its time. This table maps Meson's name of each test to its programs.
MAIN_UNIT_TESTS = {
    'raft core': 'tests/unit/raft_core/test_raft_core',
    'raft_storage': 'tests/unit/raft_storage/test_raft_storage',
    'raft transport': 'tests/unit/raft_transport/test_raft_transport',
    'raft node': 'tests/unit/raft_node/test_raft_node',
    'raft replica': 'tests/library/test_replica',
    'raft counter': 'tests/library/counter',
    'simulation': 'tests/simulation/test_simulation',
    'scenarios': 'tests/simulation/test_scenarios',
    'simulation of nodes': 'tests/simulation/node/test_node_simulation',
    'ipam': 'tests/unit/ipam/test_ipam',
}

SET_UP = Check('set-up', 'scripts/setup.sh ci', cores=0)
SERVER_BUILD = build('build the server', f'build {BINARY} && scripts/build.sh')
# The tests of the server leave some processor time idle, in which the other tests are compiled.
BUILD = Check('build', 'scripts/build.sh build all', (SERVER_BUILD,), in_background=True)
SHORT_BUILD = build('build the tests', f'build {BINARY} {" ".join(MAIN_UNIT_TESTS.values())}')
BENCH_BUILD = build('build the benchmarks', f'build {BINARY} tools/bench')
HASH_BUILD = build('build trace_hash', 'build tools/trace_hash')
OPTIMIZED_BUILD = build('build optimized', '--optimized build-optimized')
ASAN_SERVER_BUILD = sanitized_build('build the asan server', f'asan {BINARY}')
ASAN_BUILD = sanitized_build('build the asan tests', 'asan meson-test-prereq tools/trace_hash')
TSAN_BUILD = sanitized_build('build tsan', f'tsan {BINARY} meson-test-prereq tests/race_canary')
FUZZ_BUILD = sanitized_build('build the fuzzers',
                             'fuzz ' + ' '.join(f'tests/fuzz/fuzz_{name}' for name in FUZZERS))
RELEASE_BUILD = Check('build the previous release', f'tests/e2e/compat/build_release.sh {PREVIOUS}',
                      cores=CORES)

# The two suites run side by side, so that no core idles while the last simulation ends.
SHORT = [dataclasses.replace(suite, cores=0) for suite in (
    unit_tests('unit', 'build', SHORT_BUILD, 'IPAM_TEST_SHORT=1', only=MAIN_UNIT_TESTS),
    end_to_end('e2e', '--selection short', SHORT_BUILD, jobs=2 * CORES))]
ALL_UNIT_TESTS = [unit_tests('unit', 'build', build('build the tests', 'build meson-test-prereq'))]


def recording(name: str) -> str:
    """Returns the start of a command that records the routes and errors that its tests receive."""
    return f': >{LOGS}/{name}.record && IPAM_TEST_RECORD=$PWD/{LOGS}/{name}.record'


UNIT = dataclasses.replace(
    unit_tests('unit', 'build', BUILD, f'{recording("unit")} IPAM_TEST_SHORT=1'),
    in_background=True)
END_TO_END = end_to_end('e2e', '--selection ci', SET_UP, SERVER_BUILD, variables=recording('e2e'))
ALONE = end_to_end('e2e alone', '--selection alone', SET_UP, SERVER_BUILD,
                   variables=recording('alone'), is_alone=True)

CI = [
    Check('style', 'python3 tests/style/test_style.py', cores=0),
    Check('table of limits', 'python3 tests/style/test_limits.py', cores=0),
    Check('links', 'python3 tests/style/test_links.py', cores=0),
    Check('names', 'python3 tests/style/test_names.py', cores=0),
    Check('imports of tests', 'python3 tests/style/test_imports.py', cores=0),
    Check('rules of Raft', 'python3 tests/style/test_raft_rules.py', cores=0),
    Check('maintained keys', 'python3 tests/style/test_maintained_keys.py', cores=0),
    Check('npm lock', 'python3 tests/npm/test_lock.py', cores=0),
    Check('test runner', 'python3 tests/runner/test_runner.py', cores=0),
    Check('planting of mutants', 'python3 tests/mutants/test_plant.py', cores=0),
    Check('format', 'python3 tests/style/test_format.py', (SET_UP,), cores=0),
    Check('script linters', 'python3 tests/style/lint.py --scripts', (SET_UP,), cores=0),
    SERVER_BUILD,
    BUILD,
    END_TO_END,
    web_ui('web UI', '', SERVER_BUILD),
    Check('instruction counts', f'python3 tools/bench/instructions.py build/{BINARY} --check',
          (SET_UP, SERVER_BUILD)),
    *client_checks('', 'build', SERVER_BUILD),
    Check('browser failures', 'python3 tests/web/test_failures.py', (SET_UP, SERVER_BUILD)),
    Check('kubernetes types', 'python3 tests/kubernetes/validate.py', (SET_UP, SERVER_BUILD)),
    Check('history checker', 'IPAM_TEST_SHORT=1 python3 tests/e2e/torture/test_checker.py'),
    UNIT,
    Check('clang-tidy', f'{HUGE_PAGES} python3 tests/style/lint.py --c++', (SET_UP,),
          in_background=True),
    search('ci', BUILD),
    Check('simulator commands', 'python3 tests/simulation/test_commands.py', (BUILD,)),
    simulator('simulate scripts', 'simulate --script all'),
    simulator('mutants core', f'mutants --known {KILLING_SEEDS} --seeds 500'),
    simulator('mutants nodes', f'mutants --known {KILLING_SEEDS} --level node --seeds 300'),
    ALONE,
    Check('coverage of the API',
          f'python3 tests/api_coverage.py <(cat {LOGS}/{{unit,e2e,alone}}.record)',
          (UNIT, END_TO_END, ALONE)),
]

GUARD = f'build/tools/bench guard --ipam build/{BINARY}'

PARTS = {
    'ci': CI,
    'long': [unit_tests('full unit', 'build', BUILD),
             Check('full history checker', 'python3 tests/e2e/torture/test_checker.py'),
             end_to_end('long e2e', '--selection long', SET_UP, SERVER_BUILD),
             web_ui('full web UI', '--full --no-lint', SERVER_BUILD)],
    'asan': [end_to_end('asan e2e',
                        f'--selection sanitized --slower 5 --binary build-asan/{BINARY}',
                        ASAN_SERVER_BUILD, jobs=2 * CORES, seconds_max=100 * 60),
             web_ui('asan web UI', f'--full --binary build-asan/{BINARY}', ASAN_SERVER_BUILD),
             *client_checks('asan ', 'build-asan', ASAN_SERVER_BUILD),
             unit_tests('asan unit', 'build-asan', ASAN_BUILD, slower=15),
             trace_hashes('core', minutes=5, seeds=10),
             trace_hashes('node', minutes=1, seeds=4)],
    'tsan': [Check('tsan canary', 'build-tsan/tests/race_canary', (TSAN_BUILD,),
                   must_fail_with='data race'),
             unit_tests('tsan unit', 'build-tsan', TSAN_BUILD, slower=30),
             end_to_end('tsan e2e', f'--slower 5 --binary build-tsan/{BINARY} '
                        'standalone_cli_with_a_server cluster_survives_a_killed_leader',
                        TSAN_BUILD)],
    'fuzz': [fuzzer(name) for name in FUZZERS],
    'seeds': [unit_tests('fresh unit', 'build', BUILD, f'IPAM_TEST_SEED={FRESH_SEED}'),
              end_to_end('fresh e2e', f'--selection seeded --seed {FRESH_SEED}', SET_UP, BUILD),
              # The part `long` runs the seeds below these.
              simulator('simulate core', 'simulate --seeds 301-500 --coverage'),
              simulator('simulate nodes', 'simulate --level node --seeds 21-80 --coverage'),
              simulator('fresh core', f'simulate --seeds {FRESH_SEED}-{FRESH_SEED + 1999}'),
              simulator('fresh nodes',
                        f'simulate --level node --seeds {FRESH_SEED}-{FRESH_SEED + 299}')],
    'search': [search('large', build('build the search', f'build {EXPLORE}')),
               Check('triples of operations',
                     f"IPAM_TEST_SEED={FRESH_SEED} build/{HOSTS} --no-skip -tc='triples*'",
                     (build('build the model of hosts', f'build {HOSTS}'),))],
    'upgrades': [end_to_end('upgrades', f'--selection released --seed {FRESH_SEED}', SERVER_BUILD,
                            RELEASE_BUILD)],
    'speed': [Check('speed guard', GUARD, (BENCH_BUILD,), is_alone=True),
              Check('speed canary', f'{GUARD} --burden 200', (BENCH_BUILD,), is_alone=True,
                    must_fail_with='ABOVE ITS BOUND.*ABOVE ITS BOUND'),
              Check('speed of each route',
                    f'python3 tools/bench/route_costs/run.py build/{BINARY} --networks 10000',
                    (SET_UP, BENCH_BUILD), is_alone=True),
              measurement('ipam', 'first fit*measured*'),
              measurement('raft_storage', '*(printed)'),
              measurement('state', '*(printed)'),
              end_to_end('time limits', '--selection timed --timed', BENCH_BUILD, jobs=1,
                         is_alone=True),
              end_to_end('benchmark tool', '--selection benchmarks', BENCH_BUILD, jobs=CORES),
              Check('web UI time limits',
                    'python3 tests/web/check.py --no-lint --timed cluster,others',
                    (SET_UP, BENCH_BUILD), is_alone=True),
              Check('web UI sizes', 'python3 tests/web/sizes.py', (BENCH_BUILD,), is_alone=True)],
    'sizes': [end_to_end('full size', '--selection sized --full', SERVER_BUILD, jobs=CORES + 1)],
    'toolchain': [Check('current toolchain', 'python3 tests/toolchain/current.py'),
                  Check('branch coverage', 'scripts/coverage.sh')],
    **{f'includes-{share}': [Check(f'separate compilation {share}',
                                   f'python3 tests/style/alone.py --share {share}/3', cores=CORES)]
       for share in (1, 2, 3)},
    'library': [end_to_end('library', '--selection compiling', SERVER_BUILD)],
    'active-directory': [end_to_end('active directory', '--selection active-directory',
                                    SERVER_BUILD, jobs=CORES),
                         Check('samba sign-in', 'python3 tests/web/directory_sign_in.py --samba',
                               (SERVER_BUILD,))],
    'year': [Check(f'year {name}', f'tests/e2e/run.py --selection year --seed {seed}',
                   (SERVER_BUILD,), is_suite=True)
             for name, seed in (('first', 1), ('second', 2), ('fresh', FRESH_SEED))],
    'soak': [end_to_end('soak', '--selection soak', SERVER_BUILD, jobs=1, seconds_max=100 * 60)],
    'package': [end_to_end('optimized', f'--selection package --binary build-optimized/{BINARY}',
                           OPTIMIZED_BUILD)],
    'image': [Check('container image', 'scripts/check-image.sh', cores=CORES)],
    'containers': [Check('container guide', 'python3 tests/containers/rehearse.py', cores=CORES,
                         is_suite=True)],
}
