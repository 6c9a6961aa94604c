"""Defines the custom field `stage`, and checks the writes that use it."""
from harness import check_equal
from harness.servers import start_server

KINDS = ['network', 'allocation', 'reservation', 'vlan']
HOST = {'network_id': 'net-1'}


def with_network(env, **members):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.0.0.0/16', **members})
    return client


def define(client, **members):
    return client.post('/custom-fields', {'key': 'stage', 'kinds': KINDS,
                                          'choices': ['prod', 'test'], **members})


def refused(client, method, path, body, field='metadata.stage'):
    before = client.get('/audit?limit=1').body, client.get('/stats').body
    problem = client.expect(400, method, path, body).json()
    check_equal((problem['reason'], problem.get('field')), ('INVALID_FIELD', field), repr(problem))
    check_equal((client.get('/audit?limit=1').body, client.get('/stats').body), before, 'the state')
    return problem


def values_in(response):
    one = response.json()
    return (one[-1] if isinstance(one, list) else one).get('metadata', {})


def patch(client, path, **members):
    return client.expect(200, 'PATCH', path, members)


def undo(client, response, expect=200):
    return client.post(f'/revisions/{response.headers["x-ipam-undo-revision"]}/undo', {}, expect)
