"""Compares the networks that ipam reports as running out with those that really are."""
import datetime
import math

from company.layout import DAY, LINKS, MONTH, MONTHLY, NETWORKS, PARENTS, unix_time
from company.life import GROWTH

# A planner wants to hear of a network that is this full, or that has only a month left.
NEARLY_FULL = 0.9
# A warning about the last month may begin this much too early or too late.
FORECAST_ERROR = 3 * DAY
# A pool's warning may last this long after its busiest hour.
POOL_MEMORY = 2 * DAY
# After this time, monthly growth is evident, and a forecast is required.
TREND_EVIDENT = 4 * MONTH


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
        self.check_forecast()

    def true_states(self, network):
        """There is more than one acceptable state only just before or after a change."""
        if network in LINKS:
            return {'ok'}
        if network.pool:
            state = state_of(len(self.pools[network].leases), len(network.pool))
            if state != 'ok':
                self.pool_warned[network, state] = self.world.now
            return {state} | {earlier for (one, earlier), time in self.pool_warned.items()
                              if one is network and self.world.now - time <= POOL_MEMORY}
        size = len(network.static_addresses)
        used, left = size - len(self.world.vacant(network)), self.full_at(network) - self.world.now
        return {state_of(used, size, left + error) for error in (-FORECAST_ERROR, FORECAST_ERROR)}

    @staticmethod
    def full_at(network):
        if network not in GROWTH:
            return math.inf
        count, interval = GROWTH[network]
        return math.ceil((len(network.static_addresses) - network.servers) / count) * interval

    def check_forecast(self):
        forecast = self.product.forecast(MONTHLY)
        if not forecast and self.world.now < TREND_EVIDENT:
            return
        true = datetime.datetime.fromtimestamp(unix_time(self.full_at(MONTHLY)), datetime.UTC)
        if not forecast or abs(forecast - true.date()) > datetime.timedelta(hours=MONTH):
            self.verdict.add('wrong forecasts', f'{forecast} instead of {true.date()}')
