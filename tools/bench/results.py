#!/usr/bin/env python3
"""The tables of docs/design/performance.md and tools/bench/README.md, from files of `bench --json`.

    tools/bench/results.py FILE...                       prints them
    tools/bench/results.py FILE... --write DOCUMENT...   puts them there, between the marks

Where a measurement is in several files, the last one holds.
"""
import argparse
import json
import os
import statistics
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BEGIN, END = '<!-- {}: begin -->\n', '<!-- {}: end -->\n'


def measured_by(run):
    """What a run measured, with the options that say how, not where things lie."""
    # The text of --commit can have several words.
    words = run['command'].replace(f'--commit {run["commit"]}', '--commit -').split()[1:]
    out = []
    while words:
        word = words.pop(0)
        if word in ('--ipam', '--baseline', '--etcd', '--postgres', '--json', '--commit',
                    '--folder'):
            words = words[1:]
        else:
            out.append(word)
    return ' '.join(out)


class Results:
    def __init__(self, paths):
        self.runs = []
        self.by_key = {}
        for path in paths:
            try:
                with open(path, encoding='utf-8') as file:
                    self._add(json.load(file))
            except (OSError, ValueError, KeyError, TypeError) as error:
                sys.exit(f'Cannot read benchmark results from {path}: {error}. '
                         'Nothing was changed. Pass a file that `bench --json FILE` wrote.')

    def _add(self, run):
        self.runs.append(run)
        measured = {result['measurement'] for result in run['results']}
        self.by_key = {key: one for key, one in self.by_key.items() if key[0] not in measured}
        for result in run['results']:
            self.by_key[result['measurement'], result['work'], result['system']] = result

    def get(self, measurement, work, system='ipam'):
        return self.by_key.get((measurement, work, system))

    def values(self, measurement, work, system='ipam', field='rates'):
        """What each try or round gave; none where it was not measured."""
        result = self.get(measurement, work, system)
        return [] if result is None else result.get('values') or result.get(field, [])


def number(value):
    size = abs(value)
    return f'{value:,.0f}' if size >= 100 else f'{value:.1f}' if size >= 10 else f'{value:.2f}'


def spread(values, unit=''):
    text = number(statistics.median(values)) + unit
    if len(values) > 1:
        to = ' to ' if min(values) < 0 else '–'
        text += f' ({number(min(values))}{to}{number(max(values))})'
    return text


def marked(text, is_met):
    """Bold is what falls short of its goal."""
    return text if is_met else f'**{text}**'


def verdict(is_met):
    """Stands in the report for a figure that is on the performance page."""
    return marked('Met' if is_met else 'Missed', is_met)


def table(titles, rows):
    lines = ['| ' + ' | '.join(titles) + ' |', '|' + '---|' * len(titles)]
    return '\n'.join(lines + ['| ' + ' | '.join(row) + ' |' for row in rows]) + '\n' if rows else ''


# ---- beside others ----
WRITERS = {'keyed': ('allocate with keys', 'ipam'), 'unkeyed': ('allocate', 'ipam'),
           'postgres': ('PostgreSQL insert', 'pg'), 'etcd': ('put of 100 bytes', 'etcd'),
           'bare': ('the same bytes', 'bare')}
# The goals are multiples of another rate, by the place and the number of connections.
WRITE_GOALS = {('the leader', 1): {('keyed', 'postgres'): 1.2},
               ('the leader', 64): {('keyed', 'postgres'): 3.0, ('keyed', 'unkeyed'): 0.85,
                                    ('unkeyed', 'etcd'): 5.0, ('keyed', 'bare'): 0.4},
               ('the leader', 256): {('keyed', 'bare'): 0.5},
               ('a follower', 64): {}}


def connections_of(clients):
    return f'{clients} connection{"" if clients == 1 else "s"}'


def writers_at(results, place, clients):
    """Returns the result of each system in WRITERS, or None if it was not measured."""
    return {name: results.get(f'writes at {place}', f'{work}, {connections_of(clients)}', system)
            for name, (work, system) in WRITERS.items()}


def ratios_of(ours, theirs, field='rates'):
    """Returns the ratio in each round, or nothing if a system was not measured."""
    return [a / b for a, b in zip(ours[field], theirs[field])] if ours and theirs else []


def multiple(ratios, goal=None):
    if not ratios:
        return '–'
    if goal is None:
        return spread(ratios)
    return marked(spread(ratios), statistics.median(ratios) >= goal) + f', goal {goal:g}'


def p99_of(result):
    return number(statistics.median(result['p99_ms'])) if result else '–'


def writes_of(results):
    """Returns two tables: the goals of writes with keys, and the writes without keys."""
    with_keys, without_keys = [], []
    for (place, clients), goals in WRITE_GOALS.items():
        found = writers_at(results, place, clients)
        keyed, unkeyed = found['keyed'], found['unkeyed']
        name = f'At {place}, {connections_of(clients)}'
        if keyed:
            ratios, goal = ratios_of(keyed, found['postgres']), goals.get(('keyed', 'postgres'))
            tails = [statistics.median(ratios_of(keyed, found[other], 'p99_ms'))
                     for other in ('postgres', 'etcd') if found[other]]
            with_keys.append((
                name,
                f'{verdict(statistics.median(ratios) >= goal)}, goal {goal:g}'
                if ratios and goal else '–',
                verdict(max(tails) < 1) if tails else '–',
                *(multiple(ratios_of(keyed, found[other]), goals.get(('keyed', other)))
                  for other in ('unkeyed', 'bare'))))
        if unkeyed:
            to_etcd = multiple(ratios_of(unkeyed, found['etcd']), goals.get(('unkeyed', 'etcd')))
            without_keys.append((name, spread(unkeyed['rates']), to_etcd, p99_of(unkeyed)))
    if not with_keys:
        return ''
    return '\n'.join((
        table(('Requests with keys', 'Multiple of PostgreSQL', 'p99 below PostgreSQL and etcd',
               'Multiple of ipam without keys', 'Multiple of bare server'), with_keys),
        table(('Requests without keys', 'Allocations/s', 'Multiple of etcd', 'p99 (ms)'),
              without_keys)))


TURNOVER = 'release and allocate'


def sustained_of(results: Results) -> str:
    names = {'ipam': 'ipam', 'tls': 'ipam with TLS and tokens', 'pg': 'PostgreSQL'}
    for writes in results.values('sustained', 'earlier writes', 'late'):
        names['late'] = f'ipam after {writes:,.0f} writes'
    postgres = results.get('sustained', TURNOVER, 'pg')
    rows = []
    for system, name in names.items():
        if result := results.get('sustained', TURNOVER, system):
            written = results.values('sustained', 'written for each request', system)
            memory = results.values('sustained', 'the largest node', system)
            costs = [results.values('sustained', work, system)
                     for work in ('longest pause', "leader's CPU time for each write")]
            rows.append((name, spread(result['rates']),
                         multiple(ratios_of(result, postgres) if system in ('ipam', 'tls') else []),
                         p99_of(result), spread(written) if written else '–',
                         number(max(memory)) if memory else '–',
                         *(spread(values) if values else '–' for values in costs)))
    return table(('System', 'Writes/s', 'Multiple of PostgreSQL', 'p99 (ms)',
                  'kB that a node writes per request', 'Memory of a node (MiB)',
                  'Longest pause (ms)', "Leader's CPU time per write (µs)"), rows)


def comparison_of(results):
    """Returns the rates and the p99 of ipam with keys, PostgreSQL and etcd, without goals."""
    rates, latencies = [], []
    for place, clients in WRITE_GOALS:
        found = writers_at(results, place, clients)
        ours, *others = systems = [found[key] for key in ('keyed', 'postgres', 'etcd')]
        if ours is not None:
            name = f'At {place}, {connections_of(clients)}'
            rates.append((name, *(spread(one['rates']) if one else '–' for one in systems),
                          *(multiple(ratios_of(ours, other)) for other in others)))
            latencies.append((name, *map(p99_of, systems),
                              multiple(ratios_of(ours, found['postgres'], 'p99_ms'))))
    if not rates:
        return ''
    return '\n'.join((
        table(('Requests', 'ipam allocations/s', 'PostgreSQL inserts/s', 'etcd puts/s',
               'Multiple of PostgreSQL', 'Multiple of etcd'), rates),
        table(('Requests', 'ipam p99 (ms)', 'PostgreSQL p99 (ms)', 'etcd p99 (ms)',
               "Multiple of PostgreSQL's p99"), latencies)))


# The title and the unit of each figure that users plan with, by its measurement and work. In a
# title, {} is the number of samples.
SIZING = {
    ('idle', 'the largest node'): ('Memory of an idle node', ' MiB'),
    ('memory', 'memory for each, as they came'):
        ('Memory for each of {hosts:,} hosts, directly after their creation', ' bytes'),
    ('memory', 'memory for each, after a restart'):
        ('Memory for each of these hosts after a restart', ' bytes'),
    ('memory', 'from the start of the process to ready'): ('Restart with {hosts:,} hosts', ' s'),
    ('sustained', 'start after kill -9'):
        ('Start after `kill -9` under sustained writes, {} kills', ' s'),
    ('sustained', 'growth of state.db for each write'):
        ('Growth of `state.db` for each sustained write, with its idempotency key', ' bytes'),
    ('reads of an address', 'linearizable at leader, 64'):
        ('Linearizable address lookups at the leader, 64 connections', '/s'),
    ('failover', 'kill -9'): ('Failover after the leader is killed, {} kills', ' ms'),
    ('failover', 'SIGTERM'): ('Leadership transfer after SIGTERM, {} transfers', ' ms'),
}


def hosts_of(results: Results) -> int:
    """Returns the number of hosts in `bench memory`, with which its title begins."""
    result = results.get('memory', 'memory for each, as they came')
    return int(result['title'].split()[0]) if result else 0


def sizing_of(results):
    return table(('Measurement', 'Result'),
                 [(title.format(len(values), hosts=hosts_of(results)), spread(values, unit))
                  for key, (title, unit) in SIZING.items() if (values := results.values(*key))])


def reported(key, values, is_met, unit=''):
    """Formats a figure for the report, which does not repeat those of the performance page."""
    return verdict(is_met) if key in SIZING else marked(spread(values, unit), is_met)


def reads_of(results):
    rows = []
    for kind in ('an address', 'an allocation by its id', 'a network by its id'):
        leader, follower, stale, bare = (
            results.values(f'reads of {kind}', *work)
            for work in (('linearizable at leader, 64',), ('linearizable at follower, 64',),
                         ('stale at leader, 64',), ('the same body, 64', 'bare')))
        if leader and follower and stale and bare:
            part = 100 * statistics.median(stale) / statistics.median(bare)
            rows.append((kind.capitalize(),
                         reported((f'reads of {kind}', 'linearizable at leader, 64'), leader,
                                  statistics.median(leader) >= 40000),
                         marked(spread(follower), statistics.median(follower) >= 25000),
                         marked(f'{part:.0f} %', part >= 75), spread(stale)))
    return table(('Lookup', 'Linearizable reads/s at the leader (goal: 40,000)',
                  'Linearizable reads/s at a follower (goal: 25,000)',
                  'Stale reads as % of bare server rate (goal: 75 %)', 'Stale reads/s'), rows)


# ---- the other goals ----
class Goals:
    """Rows of the table: what is wanted, and what was measured."""

    def __init__(self, results):
        self.results = results
        self.rows = []

    def add(self, goal, values, is_met, unit='', key=None):
        """A goal for one number: `is_met` gets the values of all tries."""
        if values:
            self.rows.append((goal, reported(key, values, is_met(values), unit)))

    def value(self, goal, what, work, is_met, unit=''):
        values = self.results.values(what, work)
        if what == 'failover' and values:
            goal += f', in {len(values)} tries'
        self.add(goal, values, is_met, unit, (what, work))


def median_at_most(most):
    return lambda values: statistics.median(values) <= most


def goals_of(results):
    goals = Goals(results)
    goals.value('Failover after kill -9 takes at most 150 ms (median) and 500 ms (maximum)',
                'failover', 'kill -9',
                lambda values: statistics.median(values) <= 150 and max(values) <= 500, ' ms')
    for work in ('SIGTERM', 'transfer-leader'):
        goals.value(f'A leadership transfer by {work} always takes less than 50 ms',
                    'failover', work,
                    lambda values: max(values) < 50, ' ms')
    goals.value('An idle node uses at most 1 % of a core',
                'idle', 'the busiest node', median_at_most(1), ' %')
    goals.value('An idle node uses at most 30 MB of memory', 'idle', 'the largest node',
                lambda values: statistics.median(values) <= 30e6 / 2**20, ' MiB')
    if hosts_of(results) == 10_000_000:
        goals.value('Each of 10 million hosts uses at most 120 bytes of memory', 'memory',
                    'memory for each, as they came', median_at_most(120), ' bytes')
        goals.value('After a restart, each host uses at most 120 bytes of memory', 'memory',
                    'memory for each, after a restart', median_at_most(120), ' bytes')
        goals.value('A restart with 10 million hosts takes at most 10 s', 'memory',
                    'from the start of the process to ready', median_at_most(10), ' s')
    return table(('Goal', 'Measured'), goals.rows)


# ---- where the time goes, and on what it was measured ----
def costs_of(results):
    """Processor time by threads of what clients ask for most."""
    works = [(f'{connections_of(clients)}, {keys}', 'writes at the leader',
              f'{WRITERS[writer][0]}, {connections_of(clients)}')
             for clients in (64, 256, 1)
             for writer, keys in (('keyed', 'with keys'), ('unkeyed', 'without keys'))]
    works.insert(0, ('Sustained writes', 'sustained', TURNOVER))
    columns = [f'{role}{thread}' for role in ('leader', 'follower')
               for thread in ('/io', '/raft.db', '/state.db')]
    rows = []
    for name, measurement, work in works:
        result = results.get(measurement, work)
        if result is not None:
            cpu = result['cpu_us']
            rows.append((name, number(cpu['all']), *(number(cpu.get(key, 0)) for key in columns)))
    return table(('Load', 'All nodes', 'Leader io', 'Leader raft.db', 'Leader state.db',
                  'Follower io', 'Follower raft.db', 'Follower state.db'), rows)


def hardware_of(run):
    machine = run['machine']
    return (f'{machine["cores"]} cores of {machine["processor"]}, '
            f'{int(machine["memory"].split()[0]) / 2**20:.0f} GiB, {machine["kernel"]}')


def disk_sync_of(runs):
    syncs = [run['machine']['fdatasync']['overwritten']['p50_us'] for run in runs]
    return f'One disk sync (fdatasync) took {spread(syncs, " µs")}.\n'


def runs_of(all_runs):
    """A paragraph for each machine and commit."""
    places = {}
    for run in all_runs:
        places.setdefault(f'{run["commit"] or "(unknown)"} on {hardware_of(run)}', []).append(run)
    paragraphs = []
    for name, runs in places.items():
        commands = dict.fromkeys(f'`{measured_by(run)}`' for run in runs)
        paragraphs.append(f'The run measured commit {name}.\n{disk_sync_of(runs)}'
                          'The benchmark tool was run with these arguments:\n'
                          + ',\n'.join(commands) + '.\n')
    return '\n'.join(paragraphs)


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('files', nargs='+', metavar='FILE')
    parser.add_argument('--write', nargs='+', metavar='DOCUMENT')
    arguments = parser.parse_args()
    results = Results(arguments.files)
    parts = {'writes': writes_of(results), 'reads': reads_of(results), 'goals': goals_of(results),
             'costs': costs_of(results), 'runs': runs_of(results.runs),
             'sustained': sustained_of(results), 'comparison': comparison_of(results),
             'sizing': sizing_of(results)}
    if arguments.write is None:
        print('\n'.join(parts.values()))
        return 0
    texts = {}
    for document in arguments.write:
        with open(document, encoding='utf-8') as file:
            texts[document] = file.read()
    for name, part in parts.items():
        begin, end = BEGIN.format(name), END.format(name)
        places = [document for document, text in texts.items() if begin in text and end in text]
        if not places:
            sys.exit(f'There is no place for {name} in {" or ".join(texts)}. Nothing was changed.')
        for document in places:
            before, _, rest = texts[document].partition(begin)
            after = rest.partition(end)[2]
            texts[document] = before + begin + (part or 'Not measured.\n') + end + after
    for document, text in texts.items():
        with open(document, 'w', encoding='utf-8') as file:
            file.write(text)
    return 0


if __name__ == '__main__':
    sys.exit(main())
