"""Tests that the server chooses the same first hosts as the CLI's own sorting."""
import csv
import json
import random

from harness import Environment, check, check_equal, check_has, test
from harness.servers import start_server

TEXTS = ('', 'pc-9', 'PC-10', 'pc-010', 'Web', 'web', '7', '12', '10.0.0.9', '10.0.0.10', 'zoo')


@test()
def the_first_sorted_hosts_are_those_of_the_complete_list(env: Environment) -> None:
    dice, (_, client) = random.Random(env.seed), start_server(env)
    server = ('--server', f'http://127.0.0.1:{client.port}')
    for cidr in ('10.0.0.0/24', '10.0.1.0/24'):
        client.post('/networks', {'cidr': cidr})
    for number in dice.sample(range(1, 250), 120):
        fields = {name: dice.choice(TEXTS) for name in ('hostname', 'owner', 'description')}
        if dice.random() < 0.3:
            fields['metadata'] = {'Owner': dice.choice(TEXTS[1:])}
        host = client.post('/allocations', {
            'network_id': f'net-{1 + number % 2}', 'ip': f'10.0.{number % 2}.{number}',
            **{name: value for name, value in fields.items() if value},
            **dice.choice([{}, {'ttl': dice.randint(1, 3) * 3600}])}).json()
        if dice.random() < 0.2:
            client.post(f'/allocations/{host["id"]}/release', {}, 204)

    def listed(*options: str) -> list[str]:
        text = env.ipam('list', *options, *server).stdout
        if 'json' in options:
            return [one['id'] for one in json.loads(text)]
        return [row['ID'] for row in csv.DictReader(text.splitlines())]

    for column in ('hostname', 'Owner', 'description', 'expires', 'allocated_at', 'released_at'):
        for scope in ((), ('--all',), ('10.0.1.0/24',), ('--subnets',), ('--query', 'pc')):
            options = (*scope, f'--sort={dice.choice(["", "-"])}{column}', '--output',
                       dice.choice(['csv', 'json']))
            limit = dice.choice([1, 7, 40, 500])
            check_equal(listed(*options, '--limit', str(limit)), listed(*options)[:limit],
                        f'the first {limit} of {options}')
    check_has(env.ipam('list', '--sort', 'owner', '--limit', '3', *server).stderr,
              'the list is incomplete')


@test()
def a_list_that_is_sorted_by_a_column_has_one_page(env: Environment) -> None:
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.0.0.0/24'})
    for fields in ({'hostname': 'b'}, {'name': 'A name'}, {'hostname': 'c'}):
        client.post('/allocations', {'network_id': 'net-1', **fields})
    for route in ('allocations', 'addresses'):
        page = client.get(f'/{route}?sort=host&limit=2&count=true')
        check_equal([one['id'] for one in page.json()], ['alloc-2', 'alloc-1'], route)
        check_equal(page.headers['x-total-count'], '3', 'the count')
        check('link' not in page.headers, 'the page has a link')
        refusal = client.request('GET', f'/{route}?sort=-hostname')
        check_equal(refusal.status, 400, 'the status without a limit')
        check_has(refusal.json()['detail'], 'requires limit')
