"""Compares the warnings of discovery with the problems that the world really has."""
import collections
import dataclasses

from company.layout import DAY, MONTH, Network

ABOUT_A_MONTH = MONTH + 3 * DAY
# An administrator expects these warnings so soon after a problem begins, and none so long after it
# has ended. The time in which its site is unreachable does not count.
Expectation = collections.namedtuple('Expectation', 'warnings begin_within end_within')
EXPECTED = {
    'unrecorded': Expectation({'unknown_hosts_found', 'unknown'}, 3 * DAY, ABOUT_A_MONTH),
    'duplicate': Expectation({'conflict_found', 'conflict'}, 0, 2 * DAY),
    # A router shows one host at a time, and its entry for an earlier client proves nothing.
    'routed duplicate': Expectation({'conflict_found', 'conflict'}, 4 * DAY, 3 * DAY),
    'dead': Expectation({'stale', 'silent'}, ABOUT_A_MONTH, 0)}


def causes(warning: str) -> list[str]:
    warning = 'conflict' if warning == 'mismatch' else warning
    return [kind for kind, one in EXPECTED.items() if warning in one.warnings]


@dataclasses.dataclass
class Problem:
    network: Network
    events: set = dataclasses.field(default_factory=set)
    hours: int = 0  # The time since it began, or since it ended.
    is_reported: bool = False
    is_missed: bool = False


class DiscoveryChecks:
    def __init__(self, world, product, verdict):
        self.world, self.product, self.verdict = world, product, verdict
        self.present, self.ended = {}, {}
        self.wrong_statuses = set()

    def check_round(self, hours):
        self.follow_problems(hours)
        for event in self.product.events():
            self.check_event(*event)
        statuses = self.product.statuses()
        self.check_statuses(statuses)
        self.check_problems(statuses)
        stored = self.product.get('/observations/summary')['total']
        used = len(self.world.addresses_used_since(self.world.now - ABOUT_A_MONTH))
        if stored > used:
            self.verdict.add('rounds with too many observations', f'{stored} for {used} addresses')

    def is_visible(self, problem):
        return problem.network.site not in self.world.unreachable_sites

    def follow_problems(self, hours):
        for problem in filter(self.is_visible, (*self.present.values(), *self.ended.values())):
            problem.hours += hours
        problems = self.world.problems()
        for key in sorted(self.present.keys() - problems.keys()):
            problem = self.present.pop(key)
            if not problem.is_reported and not problem.is_missed:
                self.verdict.add('missed incidents', f'{" ".join(key)} ended without a warning')
            self.ended[key] = Problem(problem.network)
            # The second device was an unrecorded one, which shows once the address is released.
            if key[0] in causes('conflict'):
                self.ended['unrecorded', key[1]] = Problem(problem.network)
        for key, network in problems.items():
            self.present.setdefault(key, Problem(network))

    def check_event(self, action, count, named):
        """An event is true if all its addresses have the problem, and it is the first to say so."""
        untold = {ip: problem for (kind, ip), problem in self.present.items()
                  if kind in causes(action) and action not in problem.events}
        told = [untold[ip] for ip in named if ip in untold]
        if count > len(named) == len(told):
            told = [problem for problem in untold.values() if problem.network is told[0].network]
        for problem in told:
            problem.events.add(action)
        self.verdict.add('true events' if len(told) == count else 'false events',
                         f'{action} for {count}: {", ".join(named)}')

    def check_statuses(self, statuses):
        """A wrong status counts once, however long it lasts."""
        self.wrong_statuses &= statuses
        for status, ip in sorted(statuses - self.wrong_statuses):
            known = self.present | self.ended
            kind = next((one for one in causes(status) if (one, ip) in known), None)
            ended = self.ended.get((kind, ip))
            if (kind, ip) in self.present or (ended and ended.hours <= EXPECTED[kind].end_within):
                continue
            self.wrong_statuses.add((status, ip))
            self.verdict.add('statuses that outlasted their cause' if ended else 'false statuses',
                             f'{status} {ip}')

    def check_problems(self, statuses):
        """A problem is also missed if its status disappears while the problem lasts."""
        for (kind, ip), problem in self.present.items():
            if problem.is_missed:
                continue
            lacking = sorted(warning for warning in EXPECTED[kind].warnings - problem.events
                             if (warning, ip) not in statuses)
            if not lacking and not problem.is_reported:
                problem.is_reported = True
                self.verdict.add('reported incidents', f'{kind} {ip}')
            elif lacking and problem.hours >= EXPECTED[kind].begin_within:
                problem.is_missed = True
                self.verdict.add('missed incidents', f'{kind} {ip} lacks {", ".join(lacking)}')
