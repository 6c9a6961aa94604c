"""Compares the piped output of the commands in harness/demo.py with that of the previous release.

Both use the demo of that release, because the sample data may change. The recordings compare the
servers.
"""
import json
import re
import shlex

from harness import Environment, check, check_equal, test
from harness.clusters import Cluster
from harness.demo import COPYING, READING, WRITING, masked, report_services, start_fixed_demo
from harness.releases import install, released_program

Result = tuple[int, str, str]  # The exit code, standard output and standard error.
FORMATS = ('', '--output json', '--output csv')
COLUMNS = ('--columns id,name,cidr,ip,network,status,description', '--sort -id --columns id,time')
# The command lines whose output has changed on purpose, with the reasons.
INTENDED: dict[str, str] = {}


def run_piped(env: Environment, line: str) -> Result:
    done = env.ipam(*shlex.split(line.lstrip('!')), expect=None)
    # The server omits the fraction of a time that happens to be a whole second.
    stdout = re.sub(r'(T12:\d\d:\d\d)Z', r'\1.000Z', done.stdout)
    return done.returncode, masked(stdout), masked(done.stderr)


def results_of(env: Environment, program: str) -> dict[str, Result]:
    install(env, program)
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)['commands']
    lists = tuple(command['words'] + ' ' for command in commands
                  if any(option['name'] == 'columns' for option in command['options']))
    results = {}
    for output in FORMATS:
        url = start_fixed_demo(env, released_program(env))
        lines = [f'{line} {output}' for line in READING]
        lines += [f'{line} {columns} {output}' for line in READING for columns in COLUMNS
                  if f'{line} '.startswith(lists) and '--columns' not in line]
        results.update({line: run_piped(env, line) for line in lines})
        report_services(url)
        results.update({f'{line} {output} (step {number})': run_piped(env, f'{line} {output}')
                        for number, line in enumerate(WRITING)})
        start_fixed_demo(env, released_program(env))
        results.update({f'{line} {output}': run_piped(env, f'{line} {output}') for line in COPYING})
    return results


def check_same_output(env: Environment, new: dict[str, Result], old: dict[str, Result]) -> None:
    differences = [f'{line}\n  was: {old[line]!r:.900}\n  is:  {new[line]!r:.900}'
                   for line in old if new[line] != old[line]]
    check(not differences, '\n'.join(differences))
    env.notes.append(f'{len(old)} command lines')


@test(seconds_max=400)
def piped_output_equals_that_of_the_previous_release(env: Environment) -> None:
    old = results_of(env, released_program(env))
    new = results_of(env, env.binary)
    for pattern, reason in INTENDED.items():
        changed = [line for line in old if re.match(pattern, line) and old[line] != new[line]]
        check(changed, f'no output has changed because {reason}')
        old.update({line: (old[line][0], *new[line][1:]) for line in changed})
    check_same_output(env, new, old)


@test()
def piped_cluster_status_equals_that_of_the_previous_release(env: Environment) -> None:
    programs = env.binary, released_program(env)
    node = Cluster(env, size=1).form().start().leader()
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{node.http_port}'
    node.post('/networks', {'cidr': '10.0.0.0/24'})
    results = []
    for program in programs:
        install(env, program)
        results.append({output: run_piped(env, f'cluster status {output}') for output in FORMATS})
    check_same_output(env, *results)


@test()
def wide_output_in_a_pipe_drops_and_cuts_nothing(env: Environment) -> None:
    start_fixed_demo(env)
    description = 'This description is much too long for any terminal, ' * 4 + 'and it ends here'
    env.ipam('network', 'edit', '10.10.20.0/24', '-d', description)

    def wide(line: str) -> str:
        code, shown, error = run_piped(env, f'{line} -o wide')
        check_equal(code, int(line.startswith('!')), f'the exit code of {line} after {error!r}')
        return shown

    for line in READING:
        shown = wide(line)
        check(not re.search('…|No room for|\x1b', shown), f'{line} printed {shown}')
    for line in 'network list', 'network show 10.10.20.0/24', 'tree', 'history --limit 1':
        check(description in wide(line), f'{line} lacks the description')
