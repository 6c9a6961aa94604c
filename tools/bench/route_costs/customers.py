"""Measures how long it takes to find the former tenants of an address at a provider."""
import statistics
from collections.abc import Iterator

from harness import Environment, check_equal
from installation import Installation, wait_for_state_db
from plan import Row, address
from screens import SCREEN_SECONDS_MAX

CUSTOMERS = 50_000
BATCH = 1000
# The prefixes of every hundredth customer pass to a new tenant three times.
TURNOVER_STEP, SUCCESSORS = 100, 3
SAMPLED = (10_000, 25_000, 40_000)
# Each pool has the prefix length and the host bits of its subnets.
POOLS = {'10.0.0.0/12': (29, 3), '2001:db8::/32': (56, 72)}


def subnet_row(pool: str, customer: int, generation: int) -> Row:
    length, bits = POOLS[pool]
    return {'cidr': f'{address(pool, customer << bits)}/{length}',
            'description': f'Circuit {customer}',
            'metadata': {'tenant': f'customer-{customer}-{generation}'}}


def fill(server: Installation) -> None:
    admin = server.admin
    for pool in POOLS:
        admin.post('/networks', {'cidr': pool, 'status': 'container'})
        for first in range(0, CUSTOMERS, BATCH):
            rows = [subnet_row(pool, customer, 0) for customer in range(first, first + BATCH)]
            admin.post('/import', rows, 200)
    for generation in range(1, SUCCESSORS + 1):
        rows = [subnet_row(pool, customer, generation)
                for pool in POOLS for customer in range(0, CUSTOMERS, TURNOVER_STEP)]
        deletions = [{'op': 'network.delete', 'id': server.read(f'/networks/{row["cidr"]}')['id']}
                     for row in rows]
        admin.post('/transactions', {'operations': deletions}, 200)
        admin.post('/import', rows, 200)
    wait_for_state_db(admin)


def check_customers(env: Environment) -> Iterator[str]:
    """Prints a line for each pool and caller, and yields the failures."""
    server = Installation(env)
    fill(server)
    limited = server.caller(server.new_token('support', 'viewer', vrfs=['default']))
    for pool, (_, bits) in POOLS.items():
        for name, caller in ('admin', server.admin), ('limited', limited):
            samples = []
            for customer in SAMPLED:
                ip = address(pool, (customer << bits) + 1)
                seconds, response = server.measure(
                    caller, f'/history?ip={ip}&enclosing=true&objects=true&limit=50')
                check_equal([item['before']['metadata']['tenant'] for item in response.json()
                             if item['action'] == 'network_deleted'],
                            [f'customer-{customer}-{one}' for one in reversed(range(SUCCESSORS))],
                            f'the former tenants of {ip}')
                samples.append(seconds)
            median = statistics.median(samples)
            line = f'{median * 1e3:8.2f} ms  {name:8} former tenants of an address in {pool}'
            print(line, flush=True)
            if median > SCREEN_SECONDS_MAX:
                yield line
