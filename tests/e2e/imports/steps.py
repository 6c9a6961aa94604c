"""Runs imports and their previews, through the CLI or the API."""
import json
import os
from pathlib import Path
from typing import Any

from harness import Environment, check_equal
from harness.commands import ipam_json
from harness.servers import start_server
from imports.results import without_stamps

UPDATE = ('--on-conflict', 'update')
STRICT = (*UPDATE, '--strict')
PODS = '100.64.0.0/16'
RANGES = {'a': ['10.26.0.0/21', PODS, '2001:db8::/56'], 'b': ['10.26.8.0/21', PODS]}
CLOUDS = {
    'aws': [{'VpcId': name, 'CidrBlock': cidr} for name in RANGES for cidr in RANGES[name]]
    + [{'VpcId': 'a', 'SubnetId': 's', 'CidrBlock': '10.26.1.0/24'}],
    'azure': [{'name': name, 'addressSpace': {'addressPrefixes': RANGES[name]}} for name in RANGES],
    'gcp': [{'network': name, 'ipCidrRange': cidr} for name in RANGES for cidr in RANGES[name]]}


class Plan:
    """A server with the network 10.0.0.0/24."""

    def __init__(self, env, **network):
        self.env = env
        self.server, self.client = start_server(env)
        self.client.post('/networks', {'cidr': '10.0.0.0/24', **network})

    def run(self, *words, code=0):
        done = self.env.ipam(*words, '--server', f'http://127.0.0.1:{self.client.port}',
                             expect=code)
        return done.stdout + done.stderr

    def load(self, text, *options, code=0):
        with open(self.env.path('rows'), 'w', encoding='utf-8') as file:
            file.write(text)
        return self.run('import', self.env.path('rows'), *options, code=code)

    def export(self, form='json'):
        return self.client.get(f'/export?format={form}').body.decode()

    def allocate(self, **fields):
        return self.client.request('POST', '/allocations', {'network_id': 'net-1', **fields})

    def host(self):
        return self.client.get('/allocations/alloc-1').json()


def load(env: Environment, text: str, *options: str, code: int = 0) -> str:
    Path(env.path('sheet.csv')).write_text(text, encoding='utf-8')
    done = env.ipam('import', 'sheet.csv', *options, expect=code)
    return str(done.stdout + done.stderr)


def hosts(env: Environment) -> dict[str, Any]:
    return {one['ip']: one for one in ipam_json(env, 'list')}


def preview_file(env: Environment, path: object) -> str:
    done = env.ipam('import', str(path), '--dry-run', expect=None)
    return done.stdout + done.stderr


def preview(client, body, query='', form='auto'):
    body = body.encode() if isinstance(body, str) else body
    return client.request('POST', f'/import?format={form}&dry_run=true&tables=true&{query}', body,
                          {'Content-Type': 'application/octet-stream'}).json()


def upload(client, query, text, status=200):
    response = client.request('POST', f'/import?{query}', text.encode(),
                              {'Content-Type': 'application/octet-stream'})
    check_equal(response.status, status, f'{query}: {response.json()}')
    return response.json()


def import_bytes(env, data, expect=0):
    """Imports into a new database. Returns the result of the command and the export."""
    number = len(os.listdir(env.directory))
    with open(env.path(f'file{number}'), 'wb') as file:
        file.write(data)
    variables = {**env.variables, 'IPAM_DB_PATH': env.path(f'data{number}')}
    done = env.ipam('import', f'file{number}', expect=expect, env=variables)
    export = env.ipam('export', env=variables).stdout if done.returncode == 0 else ''
    return done, without_stamps(export)


def import_cloud(env: Environment, cloud: str, *options: str) -> str:
    Path(env.path('cloud.json')).write_text(json.dumps(CLOUDS[cloud]))
    done = env.ipam('import', 'cloud.json', '--strict', *options)
    return str(done.stdout + done.stderr)


def leasable(plan: Plan) -> list[int]:
    ranges = [[int(end.split('.')[3]) for end in pool['pool'].split('-')]
              for pool in json.loads(plan.export('kea'))[0]['pools']]
    return [number for first, last in ranges for number in range(first, last + 1)]
