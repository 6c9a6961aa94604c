"""Orders subnets for tenants, and checks the warnings of the responses."""
from typing import Any

from harness import Client, check, check_equal

LEEDS = {'site': 'Leeds'}
OVERLAP = '10.0.1.0/26 of tenant B lies inside 10.0.0.0/23 of tenant A'


def network(cidr: str, tenant: str = '', **more: Any) -> dict[str, Any]:
    return {'cidr': cidr, 'metadata': {**LEEDS, 'tenant': tenant} if tenant else LEEDS, **more}


def order(client: Client, tenant: str, length: int, status: int = 201, **more: Any) -> Any:
    return client.post('/networks/subnets', {'where': LEEDS, 'prefix_length': length,
                                             'metadata': {'tenant': tenant}, **more}, status)


def warned(response: Any, text: str = OVERLAP) -> Any:
    check(text in response.headers.get('warning', ''), f'"{text}" is not in {response.headers}')
    return response


def quiet(response: Any) -> Any:
    check_equal(response.headers.get('warning'), None, 'the warning')
    return response
