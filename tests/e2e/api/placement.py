"""Tests that GET /placement and the previews of bulk changes predict what a write does."""
import collections
import itertools
import json
import urllib.request
from typing import Any, Iterator, Optional
from urllib.parse import urlencode

from harness import Client, Environment, check, check_equal, test
from harness.servers import start_server

Values = dict[str, str]
Json = dict[str, Any]

NETWORKS = (
    {'cidr': '10.1.0.0/16', 'metadata': {'site': 'Leeds', 'tenant': 'Acme'}},
    {'cidr': '10.2.0.0/16'},
    {'cidr': '10.3.0.0/24', 'vlan': 60, 'metadata': {'site': 'Leeds'}},
    {'cidr': '10.4.0.0/24', 'vlan': 'vlan-1', 'metadata': {'site': 'Leeds'}},
    {'cidr': '10.5.0.0/24', 'vlan': 70, 'metadata': {'site': 'New York'}},
)
# The value None leaves the key out. The VLAN vlan-4 is the implicit one of the last network.
CHOICES = {'site': (None, '', 'Leeds', 'leeds', 'new-york', 'Hull'),
           'vlan': (None, '', '50', '60', '99', 'vlan-1', 'vlan-2', 'vlan-3', 'vlan-4'),
           'vlan_group': (None, '', 'campus')}


def start_with_vlans(env: Environment) -> Client:
    client: Client = start_server(env)[1]
    add_vlans(client)
    return client


def add_vlans(client: Client) -> None:
    client.post('/vlans', {'vid': 50, 'name': 'guest'})
    client.post('/vlans', {'vid': 60, 'name': 'voice', 'metadata': {'site': 'Leeds'}})
    client.post('/vlans', {'vid': 50, 'name': 'core', 'group': 'campus'})
    for network in NETWORKS:
        client.post('/networks', network)


def all_values() -> Iterator[Values]:
    tenants = itertools.cycle((None, '', 'Acme', 'ACME', 'Initech'))
    for chosen in itertools.product(*CHOICES.values()):
        pairs = (*zip(CHOICES, chosen), ('tenant', next(tenants)))
        yield {key: value for key, value in pairs if value is not None}


def body_of(values: Values, edits: bool) -> Json:
    body: Json = {'metadata': {key: (value or None) if edits else value
                               for key, value in values.items() if key != 'vlan'}}
    if 'vlan' in values:
        body['vlan'] = values['vlan'] or None
    return body


def records(client: Client) -> set[tuple[str, Any]]:
    labels = {(one['kind'], one['name']) for one in client.get('/labels').json()
              if one['kind'] in ('site', 'tenant')}
    return labels | {('vlan', (one['group'], one['vid'])) for one in client.get('/vlans').json()}


def vlans_of_networks(client: Client) -> dict[str, tuple[str, int]]:
    return {network['id']: (vlan['group'], vlan['vid'])
            for vlan in client.get('/vlans').json() for network in vlan['networks']}


def undo(client: Client, response: Any) -> None:
    if revision := response.headers.get('x-ipam-undo-revision'):
        client.post(f'/revisions/{revision}/undo', {}, 200)


def preview_of(client: Client, body: Json) -> tuple[Json, list[str]]:
    """Returns the report and all warnings. `Client` keeps only the last header of each name."""
    request = urllib.request.Request(
        f'http://127.0.0.1:{client.port}/api/v1/bulk',
        json.dumps({**body, 'dry_run': True}).encode(), {'Content-Type': 'application/json'})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
        return json.load(response), response.headers.get_all('Warning') or []


def place_of(vlan: Optional[Json]) -> Optional[tuple[str, int]]:
    return (vlan['group'], vlan['vid']) if vlan else None


def with_current_ids(client: Client, values: Values) -> Values:
    """An implicit VLAN may get a new ID when an undo restores it."""
    if values.get('vlan') != 'vlan-4':
        return values
    return {**values, 'vlan': client.get('/vlans?vid=70').json()[0]['id']}


@test(seconds_max=300)
def placement_predicts_each_write_of_a_network(env: Environment) -> None:
    client = start_with_vlans(env)
    writes: list[tuple[str, str, Values, Json]] = [
        ('POST', '/networks', {}, {'cidr': '10.1.9.0/24'}),
        *(('POST', f'/networks/{one}/subnets', {'parent_id': one}, {'prefix_length': 24})
          for one in ('net-1', 'net-2')),
        *(('PATCH', f'/networks/{one}', {'network_id': one}, {})
          for one in ('net-2', 'net-3', 'net-4'))]
    before, links = records(client), vlans_of_networks(client)
    results: collections.Counter[str] = collections.Counter()
    for (method, path, target, fields), chosen in itertools.product(writes, all_values()):
        values = with_current_ids(client, chosen)
        what = f'{method} {path} with {values}'
        told = client.get('/placement?' + urlencode({**target, **values})).json()
        response = client.expect(200 if method == 'PATCH' else 201, method, path,
                                 {**fields, **body_of(values, method == 'PATCH')})
        network = response.json()[0] if 'parent_id' in target else response.json()
        names = {kind: network.get('metadata', {}).get(kind) or None for kind in ('site', 'tenant')}
        actual = {**names, 'vlan': vlans_of_networks(client).get(network['id'])}
        predicted = {kind: told[kind] and told[kind]['name'] for kind in names}
        check_equal({**predicted, 'vlan': place_of(told['vlan'])}, actual, what)
        check_equal({(kind, name) for kind, name in actual.items()
                     if name and told[kind]['result'] == 'creates'}, records(client) - before, what)
        former = links.get(network['id'])
        check_equal(place_of(told['leaves_vlan']), None if former == actual['vlan'] else former,
                    what)
        results.update(told[kind]['result'] for kind in actual if told[kind])
        undo(client, response)
    check(min(results['joins'], results['creates']) > 500, f'the writes are not varied: {results}')
    env.notes.append(f'{len(writes) * len(list(all_values()))} writes: {dict(results)}')


@test(seconds_max=300)
def placement_is_predicted_by_each_bulk_preview(env: Environment) -> None:
    client = start_with_vlans(env)
    before, links = records(client), vlans_of_networks(client)
    for chosen in all_values():
        values = with_current_ids(client, chosen)
        body = {'op': 'network.update', 'ids': [f'net-{n}' for n in range(1, 6)],
                'set': body_of(values, True)}
        preview, warnings = preview_of(client, body)
        response = client.post('/bulk', body, 200)
        check_equal({('vlan', place_of(one)) for one in preview.get('new_vlans', [])},
                    {one for one in records(client) - before if one[0] == 'vlan'}, str(values))
        now = vlans_of_networks(client)
        left = sorted(place[1] for network, place in links.items() if now.get(network) != place)
        leaving = [text for text in warnings if ' share' not in text]
        check_equal(sorted(int(text.split(' leaves VLAN ')[1].split()[0]) for text in leaving),
                    left, f'{values}: {warnings}')
        last = 'LEAVES_VLAN' if leaving == warnings else 'SHARED_VLAN'
        check_equal(response.headers.get('x-ipam-warning-reason'),
                    f'{len(warnings) - 1}={last}' if warnings else None, str(values))
        undo(client, response)


@test()
def placement_names_similar_records_and_refuses_bad_input(env: Environment) -> None:
    client = start_with_vlans(env)
    client.post('/vlans', {'vid': 50, 'metadata': {'site': 'Bath'}})
    told = client.get('/placement?parent_id=net-1&vlan=50&tenant=ACME').json()
    check_equal([vlan['group'] for vlan in told['vlan']['elsewhere']], ['', 'campus', 'Bath'],
                'the other VLANs')
    check_equal(told['tenant']['similar']['name'], 'Acme', 'another case')
    check_equal(client.get('/placement?site=new-york').json()['site']['similar']['name'],
                'New York', 'a slug')
    check_equal(client.get('/placement?network_id=10.3.0.0/24&site=Hull').json()
                ['leaves_vlan']['name'], 'voice', 'a network by its CIDR')
    for query, status in (('vlan=4095', 400), ('vlan=guest', 400), ('vlan=vlan-99', 404),
                          ('network_id=net-1&parent_id=net-1', 400), ('network_id=net-99', 404),
                          ('parent_id=x', 404)):
        client.get('/placement?' + query, status)


@test()
def placement_tells_a_limited_token_nothing_of_other_vrfs(env: Environment) -> None:
    server, client = start_server(env)
    add_vlans(client)
    client.post('/vrfs', {'name': 'blue'})
    own = client.post('/networks', {'cidr': '10.1.0.0/24', 'vrf': 'blue', 'vlan': 50,
                                    'metadata': {'site': 'Hull'}}).json()['id']
    token = json.loads(env.ipam('token', 'create', 'team', '--role', 'editor', '--vrf', 'blue',
                                '--output', 'json').stdout)['secret']
    server.stop()
    _, client = start_server(env, '--auth', 'required')

    def send(method: str, path: str, body: Optional[Json] = None) -> Any:
        return client.request(method, path, body, {'Authorization': f'Bearer {token}'})
    for site in ('Leeds', 'leeds', 'new-york', 'Nowhere'):
        check_equal(send('GET', f'/placement?site={site}&vlan=60').json(), {
            'site': {'name': site, 'result': 'unknown', 'existing': None, 'similar': None},
            'tenant': None, 'leaves_vlan': None,
            'vlan': {'vid': 60, 'group': site, 'result': 'unknown', 'existing': None,
                     'elsewhere': []}}, site)
    told = send('GET', f'/placement?network_id={own}').json()
    check_equal((told['site']['result'], told['vlan']['result'], told['vlan']['elsewhere']),
                ('joins', 'joins', []), 'its own network')
    for query in ('vlan=vlan-1', 'network_id=net-3', 'parent_id=net-1'):
        check_equal(send('GET', '/placement?' + query).status, 404, query)
    for site in ('Leeds', 'Nowhere'):
        preview = send('POST', '/bulk', {'op': 'network.update', 'ids': [own], 'dry_run': True,
                                         'set': {'vlan': 60, 'metadata': {'site': site}}})
        check_equal(preview.headers['warning'],
                    f'299 - "10.1.0.0/24 leaves VLAN 50 in Hull for VLAN 60 in {site}."', site)
        check_equal(preview.json()['new_vlans'][0]['result'], 'unknown', site)
