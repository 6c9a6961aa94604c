"""Compares the networks that ipam reports as running out with those that really are."""
import collections
import datetime
import functools
import math

from company.layout import (DAY, LINKS, MIXED, MONTH, MONTHLY, NETWORKS, PARENTS, SLOWING, Network,
                            unix_time)
from company.life import GROWTH

# A planner wants to hear of a network that is this full, or that has only a month left.
NEARLY_FULL = 0.9
# A warning about the last month may begin this much too early or too late.
FORECAST_ERROR = 3 * DAY
# A pool's warning must outlast a long weekend, and may last this long after its busiest hour.
LONG_WEEKEND, POOL_MEMORY = 4 * DAY, 8 * DAY
# From this time on, the trend of a network is evident, and its forecast may be this far off.
FORECASTS = {MONTHLY: (4 * MONTH, MONTH), MIXED: (4 * MONTH, MONTH),
             SLOWING: (11 * MONTH, 2 * MONTH)}


def state_of(used, size, hours_left=math.inf):
    if used == size:
        return 'full'
    return 'low' if used >= NEARLY_FULL * size or hours_left <= MONTH else 'ok'


class CapacityChecks:
    def __init__(self, world, pools, product, verdict):
        self.world, self.product, self.verdict = world, product, verdict
        self.pools = {pool.network: pool for pool in pools}
        self.pool_warned = {}  # The last time at which each (network, state) was true.
        self.previous = {}
        self.unannounced = collections.Counter()  # Shortages of pools that await their event.
        self.events = collections.Counter()

    def check_round(self):
        reported = self.product.running_out()
        truth = {network.cidr: self.true_states(network) for network in NETWORKS}
        for cidr, states in (truth | dict.fromkeys(PARENTS, {'ok'})).items():
            state = reported.get(cidr, 'ok')
            outcome = state, state in states
            if outcome not in (self.previous.get(cidr), ('ok', True)):
                kind = 'true' if state in states else 'missed' if state == 'ok' else 'false'
                self.verdict.add(f'{kind} capacity warnings',
                                 f'{cidr} is {" or ".join(sorted(states))}, and ipam says {state}')
            self.previous[cidr] = outcome
        self.check_events()
        for network, (evident_from, error) in FORECASTS.items():
            # Only regular growth is predictable as soon as there is any forecast.
            if self.world.now >= evident_from or (network is MONTHLY
                                                  and self.product.forecast(network)):
                self.check_forecast(network, error)

    def check_events(self) -> None:
        """Each shortage of a pool needs exactly one event, in the round in which it begins."""
        events = collections.Counter(self.product.low_pool_events())
        new = events - self.events
        for kind, cidrs in (('false', new - self.unannounced), ('missed', self.unannounced - new)):
            for cidr in cidrs:
                self.verdict.add(f'{kind} capacity warnings', f'the event pool_low of {cidr}')
        self.events, self.unannounced = events, collections.Counter()

    def true_states(self, network):
        """There is more than one acceptable state only just before or after a change."""
        if network in LINKS:
            return {'ok'}
        if network.pool:
            state = state_of(len(self.pools[network].leases), len(network.pool))
            ages = {earlier: self.world.now - time
                    for (one, earlier), time in self.pool_warned.items()
                    if one is network and self.world.now - time <= POOL_MEMORY}
            if state != 'ok':
                self.pool_warned[network, state] = self.world.now
                self.unannounced[network.cidr] += not ages
            is_pause = any(age <= LONG_WEEKEND for age in ages.values())
            return {state, *ages} - ({'ok'} if is_pause else set())
        size = len(network.static_addresses)
        used, left = size - len(self.world.vacant(network)), self.full_at(network) - self.world.now
        return {state_of(used, size, left + error) for error in (-FORECAST_ERROR, FORECAST_ERROR)}

    @staticmethod
    @functools.cache
    def full_at(network):
        free = len(network.static_addresses) - network.servers
        for day in range(1, 3650 if network in GROWTH else 0):
            free -= GROWTH[network](day)
            if free <= 0:
                return day * DAY
        return math.inf

    def check_forecast(self, network: Network, error: int) -> None:
        if not self.world.vacant(network):
            return
        forecast = self.product.forecast(network)
        true = datetime.datetime.fromtimestamp(unix_time(self.full_at(network)), datetime.UTC)
        if not forecast or abs(forecast - true.date()) > datetime.timedelta(hours=error):
            self.verdict.add('wrong forecasts', f'{network.name}: {forecast}, not {true.date()}')
