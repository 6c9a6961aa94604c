"""The networks and hosts of `bench sustained`, for the instruction counts and tools/train.py."""
import random

NETWORKS = 500
OWNERS = 200


def network_prefix(number: int) -> str:
    """Returns the first three octets of a /24."""
    return f'100.{64 + number // 256}.{number % 256}'


def random_host(generator: random.Random) -> dict[str, str]:
    return {'hostname': f'host-{generator.randbytes(5).hex()}.example.com',
            'mac': f'02:{generator.randbytes(5).hex(":")}',
            'owner': f'team-{generator.randrange(OWNERS)}'}
