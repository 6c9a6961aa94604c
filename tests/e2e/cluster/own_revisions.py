"""Tests that no write returns another client's revision, and that only a change offers an undo."""
import itertools
import os
import re
import subprocess

from harness import Client, check, check_equal, test
from harness.netbox import netbox_routes
from harness.servers import start_server

LABEL_KINDS = ('sites', 'tenants', 'roles', 'vlan-groups', 'tags')


def write_routes(client):
    """Returns the method and the full path of each write route of both APIs."""
    routes = [route.split() for route in client.get('').json()['routes']]
    routes += netbox_routes(Client(client.port, root=''))
    # Leave out the routes that do not change the address plan: /cluster, /services, /export, and
    # the routes for sessions and personal tokens.
    return [(method, path) for method, path in routes
            if method not in ('GET', 'HEAD', 'OPTIONS')
            and not re.match('/api/v1/(cluster/|services/|sign-|whoami/|people/|export/)', path)]


class Walk:
    """Sends writes, and lets another client ("the colleague") write directly before each one."""

    def __init__(self, port):
        self.client = Client(port, root='')
        self.numbers = itertools.count(1)
        self.create('/api/v1/networks', {'cidr': '172.16.0.0/16'})

    def create(self, path, body):
        return self.client.post(path, body).json()

    def colleague(self):
        response = self.client.post('/api/v1/allocations', {'network_id': 'net-1'})
        return int(response.headers['x-ipam-revision'])

    def can_undo(self, revision):
        response = self.client.request('POST', f'/api/v1/revisions/{revision}/undo',
                                       {'dry_run': True})
        return response.json().get('reason') not in ('WRITE_NOT_FOUND', 'NOT_UNDOABLE')

    def write(self, method, path, body, headers=None):
        """Sends one write. Returns the revision that the response offers to undo, or None."""
        theirs = self.colleague()
        response = self.client.request(method, path, body, headers)
        what = f'{method} {path} {body!r} {headers}: {response!r}'
        check(response.status < 300, what)
        revision = int(response.headers['x-ipam-revision'])
        check(revision > theirs, f'the revision is not its own: {what}')
        first = response.headers.get('x-ipam-original-revision', str(revision))
        offered = response.headers.get('x-ipam-undo-revision')
        check_equal(offered, first if self.can_undo(first) else None, f'the offer of {what}')
        return offered

    def write_and_retry(self, method, path, body):
        key = {'Idempotency-Key': f'key-{next(self.numbers)}'}
        check_equal(self.write(method, path, body, key), self.write(method, path, body, key),
                    f'the offer of the retry of {method} {path}')

    def new_body(self, collection):
        """Returns the body that creates an object of this collection, in a new /24 if needed."""
        number = next(self.numbers)
        base, name = f'10.{number // 256}.{number % 256}', f'name-{number}'
        if collection in ('allocations', 'reservations', 'ip-addresses', 'ip-ranges'):
            self.create('/api/v1/networks', {'cidr': f'{base}.0/24'})
        return {
            'networks': {'cidr': f'{base}.0/24'}, 'prefixes': {'prefix': f'{base}.0/24'},
            'allocations': {'cidr': f'{base}.0/24', 'ttl': 600},
            'ip-addresses': {'address': f'{base}.1/24'},
            'ip-ranges': {'start_address': f'{base}.1/24', 'end_address': f'{base}.9/24'},
            'vlans': {'vid': number, 'name': name}, 'labels': {'kind': 'site', 'name': name},
            'tokens': {'name': name, 'role': 'viewer'}, 'vrfs': {'name': name},
            'grants': {'group': name, 'role': 'viewer'},
            'custom-fields': {'key': name, 'kinds': ['vlan']},
            **{kind: {'name': name, 'slug': name} for kind in LABEL_KINDS}}[collection]

    def requests(self, method, pattern):
        """Returns sample paths and bodies for a route. If possible, one of the requests changes
        nothing."""
        collection, _, rest = pattern.rstrip('/').partition('/{id}')
        kind = collection.rpartition('/')[2]
        if '{id}' not in pattern:
            return self.requests_without_id(method, pattern, kind)
        if kind == 'revisions':
            return [(pattern.replace('{id}', str(self.colleague())), {})]
        body = self.new_body(kind)
        one = self.create(collection + ('' if '/v1/' in pattern else '/'), body)
        path = pattern.replace('{id}', str(one['id']))
        if rest.startswith('/reservations'):
            start = one['cidr'].replace('0/24', '5')
            if method == 'POST':
                return [(path, {'start': start})]
            created = self.create(path.rpartition('/')[0], {'start': start})
            path = path.replace('{reservation_id}', created['id'])
        if method != 'POST':
            return [(path, {'PUT': body, 'PATCH': {}, 'DELETE': None}[method])]
        if rest == '/merge':
            return [(path, {'into': self.create(collection, self.new_body(kind))['id']})]
        bodies = {'/subnets': [{'prefix_length': 26}], '/split': [{'prefix_length': 25}],
                  '/renew': [{'ttl': 900}], '/release': [None], '/available-ips': [[], {}],
                  '/available-prefixes': [[], {'prefix_length': 26}],
                  '/available-vlans': [[], {'name': 'free'}]}[rest]
        return [(path, body) for body in bodies]

    def requests_without_id(self, method, path, kind):
        if '/v1/' not in path:
            return [(path, [])] + ([(path, self.new_body(kind))] if method == 'POST' else [])
        if method == 'DELETE':
            return [(path + '?within=192.0.2.0/24', None)]
        if kind == 'merge':
            network = self.create('/api/v1/networks', self.new_body('networks'))['id']
            halves = self.create(f'/api/v1/networks/{network}/split', {'prefix_length': 25})
            return [(path, {'ids': [half['id'] for half in halves]})]
        if kind == 'subnets':
            self.create('/api/v1/networks', {**self.new_body('networks'), 'tags': ['parent']})
            return [(path, {'where': {'tag': 'parent'}, 'prefix_length': 26})]
        bodies = {
            'transactions': [{'operations': [{'op': 'network.update', 'id': 'net-1'}]}],
            'bulk': [{'op': 'allocation.release', 'where': {'tag': 'none'}},
                     {'op': 'network.update', 'ids': ['net-1'], 'remove_tags': ['none']}],
            'observations': [{'hosts': []}, *[{'hosts': [{'ip': '172.16.200.1'}]}] * 2],
            'import': [b'', [], [self.new_body('networks')]]}
        if kind == 'import':
            return [(path, body) for body in bodies[kind]] + [
                (f'{path}?on_conflict={choice}', [{'cidr': '172.16.0.0/16'}])
                for choice in ('skip', 'update')]
        return [(path, body) for body in bodies.get(kind) or [self.new_body(kind)]]


@test()
def own_revisions_are_returned_by_every_write_route(env):
    _, client = start_server(env, '--auth', 'off')
    walk = Walk(client.port)
    for method, pattern in write_routes(client):
        for path, body in walk.requests(method, pattern):
            walk.write(method, path, body)
        # These two routes do not support an idempotency key.
        if method != 'POST' or not pattern.endswith(('/tokens', '/observations')):
            for path, body in walk.requests(method, pattern):
                walk.write_and_retry(method, path, body)


def undo_hint(env, *arguments):
    """Runs ipam as if on a terminal, and returns the revision that it offers to undo, or None."""
    main, terminal = os.openpty()
    done = subprocess.run(['./ipam', *arguments], cwd=env.directory, env=env.variables, check=True,
                          stdin=terminal, stdout=terminal, stderr=terminal)
    os.close(terminal)
    output = os.read(main, 65536).decode()
    os.close(main)
    check(output, f'{done.args} printed nothing')
    found = re.search(r'ipam undo (\d+)', output)
    return found and found.group(1)


@test()
def own_revisions_are_offered_only_after_a_change(env):
    start_server(env)
    env.ipam('network', 'add', '10.0.0.0/24')
    edit = ['network', 'edit', 'net-1', '-d', 'office']
    revision = undo_hint(env, *edit)
    check(revision, 'no undo was offered for a change')
    release = ['release', '--where', 'tag=staging']
    for arguments in (edit, [*release, '--yes'], [*release, '--dry-run']):
        check_equal(undo_hint(env, *arguments), None, f'the offer of {arguments}')
    env.ipam('undo', revision)
    check('office' not in env.ipam('network', 'list').stdout, 'the edit was not undone')
