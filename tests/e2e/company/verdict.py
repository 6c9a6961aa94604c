"""Collects what was right and wrong, so that a run continues to its end and prints all figures."""
import collections

from company.layout import DAY
from harness import check

GOOD = ('true events', 'reported incidents', 'true capacity warnings')
BAD = ('false events', 'missed incidents', 'false statuses', 'statuses that outlasted their cause',
       'allocations of used addresses', 'refused allocations', 'rounds with too many observations',
       'false capacity warnings', 'missed capacity warnings', 'wrong forecasts')
DAYS_PER_FALSE_EVENT = 80
EXAMPLES_MAX = 8


class Verdict:
    def __init__(self, world, log_path):
        self.world, self.log_path = world, log_path
        self.entries = {kind: [] for kind in GOOD + BAD}

    def add(self, kind, text):
        day, hour = divmod(self.world.now, DAY)
        self.entries[kind].append(f'day {day}, {hour:02}:00: {text}')
        with open(self.log_path, 'a', encoding='utf-8') as log:
            print(f'{kind}: {self.entries[kind][-1]}', file=log)

    def figures(self):
        return ', '.join(f'{len(entries)} {kind}' for kind, entries in self.entries.items())

    def check(self, days):
        allowed = collections.Counter({'false events': days // DAYS_PER_FALSE_EVENT})
        examples = [f'{kind}: {entry}' for kind in BAD if len(self.entries[kind]) > allowed[kind]
                    for entry in self.entries[kind][:EXAMPLES_MAX]]
        check(not examples and all(self.entries[kind] for kind in GOOD),
              '\n'.join([self.figures(), *examples]))
