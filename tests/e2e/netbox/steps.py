"""Starts servers for the tests of the NetBox-compatible API, and compares their objects."""
import json
import pathlib

from harness import check, check_equal
from harness.netbox import Netbox
from harness.servers import start_server

RECORDING = pathlib.Path(__file__).parents[2] / 'data/peers/netbox/requests.jsonl'


def start(env, *options):
    """Starts a server and creates the VRF blue, which gets the ID 2. Returns clients for the native
    API and for the NetBox API."""
    _, own = start_server(env, *options)
    own.post('/vrfs', {'name': 'blue'})
    return own, Netbox(own.port)


def has(found, **fields):
    check_equal({name: found[name] for name in fields}, fields, f'fields of {found}')


class Installation:
    def __init__(self, env):
        self.env = env
        self.start()

    def start(self):
        self.server, self.own = start_server(self.env)
        self.box = Netbox(self.own.port)

    def restart(self):
        check(self.server.stop() == 0, 'the server did not stop cleanly')
        self.start()

    def run(self, *arguments):
        done = self.env.run(['./ipam', *arguments, '--server', f'http://127.0.0.1:{self.own.port}'])
        return done.stdout + done.stderr

    def load(self, records, *options):
        with open(self.env.path('netbox.json'), 'w', encoding='utf-8') as file:
            json.dump(records, file)
        return self.run('import', '--format', 'netbox', *options, self.env.path('netbox.json'))

    def upload(self, records, query=''):
        response = self.own.request('POST', '/import?format=netbox' + query, records)
        check_equal(response.status, 200, f'the import: {response!r}')
        return response.json()

    def ids(self, path):
        return {one['display']: one['id'] for one in self.box.all(path + '?brief=1&limit=1000')}


def prefix(number, **fields):
    return {'id': number, 'prefix': f'10.{number}.0.0/16', **fields}


def as_written(value):
    """Converts a field of a response to the form in which a request sets it."""
    if isinstance(value, dict) and ('value' in value or 'id' in value):
        return value.get('value', value.get('id'))
    return value
