#!/usr/bin/env python3
"""Compares six tasks in an installation with a long history with PostgreSQL, by processor time.

It fails if the two systems find different numbers of rows.
"""
import argparse
import contextlib
import csv
import functools
import glob
import statistics
from collections.abc import Callable
from string import Template
from typing import NamedTuple

from aged_data import add_data_options, provide_data  # This also sets the path for other imports.

import tables
from harness import Response, check_equal
from installation import DATA, EXAMPLES, Example, Installation, environment
from meter import Meter
from postgres import Postgres
from tasks import COLLEAGUE, TASKS, Task

# These requests build the indexes that a server keeps in memory.
WARM_UP = ('/search?q=warm-up', '/allocations?hostname=warm-up', '/observations/summary')


class Sample(NamedTuple):
    seconds: float
    rows: int


def prepare(server: Installation) -> list[Example]:
    """Returns the examples, after a colleague has created and deleted a subnet near each."""
    examples = server.examples(server.largest_vrfs()[0])
    colleague = server.caller(server.new_token(COLLEAGUE, 'editor'))
    # Up to 1.4.0, the overview sent another request.
    has_capacity = server.admin.request('GET', '/stats/fullest?order=capacity&limit=1').status < 400
    for example in examples:
        example['order'], example['ranked'] = (('order=capacity', '7') if has_capacity
                                               else ('host_networks=true', '20'))
        made = colleague.post(f'/networks/{example["parent"]}/subnets', {'prefix_length': 28})
        colleague.delete(f'/networks/{made.json()[0]["id"]}')
        for path in WARM_UP:
            server.read(path)
    return examples


def rows_of(response: Response) -> int:
    if 'csv' not in response.headers['content-type']:
        return len(response.json())
    rows = csv.DictReader(response.body.decode('utf-8-sig').splitlines())
    return sum(row['type'] == 'allocation' for row in rows)


def ask_ipam(server: Installation, task: Task, example: Example) -> Sample:
    server.write(example)
    samples = []
    for request in task.requests:
        seconds, response = server.measure(server.admin, Template(request).substitute(example))
        check_equal(response.status, 200, f'{request}: {response!r}')
        samples.append(Sample(seconds, rows_of(response)))
    return Sample(sum(one.seconds for one in samples), samples[0].rows)


def ask_postgres(postgres: Postgres, task: Task, example: Example) -> Sample:
    meter = Meter(postgres.pid, 0)
    before = meter.seconds_when_idle()
    found = [postgres.rows(Template(text).substitute(example)) for text in task.statements]
    return Sample(meter.seconds_when_idle() - before, len(found[0]))


def column(system: str, ask: Callable[[Task, Example], Sample],
           examples: list[Example]) -> list[list[int]]:
    """Prints the times of one system, and returns the number of rows of each sample."""
    print(f'\n| Task | Rows | {system} (ms) |\n|---|---|---|')
    found = []
    for task in TASKS:
        samples = [ask(task, example) for example in examples]
        times, rows = [one.seconds * 1e3 for one in samples], [one.rows for one in samples]
        print(f'| {task.title} | {statistics.median_low(rows):,} | {statistics.median(times):,.1f} '
              f'({min(times):,.1f}–{max(times):,.1f}) |', flush=True)
        found.append(rows)
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('binary', help='the ipam binary')
    add_data_options(parser)
    parser.add_argument('--samples', type=int, default=EXAMPLES, choices=range(1, EXAMPLES + 1),
                        help='samples of each task, which all have different parameters')
    parser.add_argument('--postgres', metavar='DIR', help='the directory of initdb and psql',
                        default=max(glob.glob('/usr/lib/postgresql/*/bin'), default=None))
    parser.add_argument('--only-ipam', action='store_true', help='leave out PostgreSQL')
    options = parser.parse_args()
    if not options.postgres and not options.only_ipam:
        parser.error('PostgreSQL was not found; give --postgres DIR or --only-ipam')
    with environment(options.binary) as env:
        provide_data(env, options)
        server = Installation(env)
        examples = prepare(server)[:options.samples]
        found = column('ipam', functools.partial(ask_ipam, server), examples)
        if options.only_ipam:
            return
        server.stop()
        with contextlib.closing(Postgres(options.postgres)) as postgres:
            tables.load(postgres, env.path(DATA, 'state.db'))
            check_equal(column('PostgreSQL', functools.partial(ask_postgres, postgres), examples),
                        found, 'the numbers of rows')


if __name__ == '__main__':
    main()
