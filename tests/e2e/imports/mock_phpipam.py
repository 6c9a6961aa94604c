"""Imitates a phpIPAM to import from, with the responses that a real one gave."""
import base64
import collections
import http.server
import json
import pathlib
import re
import threading

from harness import ROOT, check
from harness.mock_netbox import Handler

RECORDED = pathlib.Path(ROOT, 'tests/data/peers/phpipam/api')
CODE, PASSWORD, COMMUNITY = 'not-a-real-code', 'not a real: pässword', 'not-a-real-community'
BASIC = 'Basic ' + base64.b64encode(f'reader:{PASSWORD}'.encode()).decode()


def recorded(situation, path=''):
    replies = json.loads((RECORDED / 'errors-and-empty-replies.json').read_bytes())
    return next((one['status'], one['body'], {}) for one in replies
                if one['situation'] == situation and path in one['request'])


def success(data):
    return 200, {'code': 200, 'success': True, 'data': data}, {}


class SignInHandler(Handler):
    needs_content_type = True  # as phpIPAM 1.7 behind nginx

    def do_GET(self):
        self.server.request_head = (self.command, self.headers['token'])
        super().do_GET()

    do_POST = do_GET


class Phpipam(http.server.HTTPServer):
    def __init__(self, env, tls=None):
        super().__init__(('127.0.0.1', 0), SignInHandler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.env = env
        self.url = f'http{"s" if tls else ""}://127.0.0.1:{self.server_port}/api/move'
        self.lists = {file.stem.replace('-', '/'): json.loads(file.read_bytes())['data']
                      for file in RECORDED.glob('*.json') if not file.stem.startswith('errors')}
        self.lists['devices'][0]['snmp_community'] = COMMUNITY
        self.lists['tools/nat'] = []
        self.definitions = {}  # the replies for the paths that end with custom_fields
        self.before = {}  # For each path, a function that runs once and may return another reply.
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        env.closers += [self.shutdown, self.server_close]
        env.variables['IPAM_SOURCE_SECRET'] = CODE

    def reply(self, target, authorization):
        path = target.removeprefix('/api/move/').removesuffix('/')
        if other := self.before.pop(path, lambda: None)():
            return other
        if (self.request_head[0], path) == ('POST', 'user'):
            is_known = authorization == BASIC
            return success({'token': CODE}) if is_known else recorded('wrong password')
        if self.request_head != ('GET', CODE):
            return recorded('wrong token')
        if path.endswith('/custom_fields'):
            return self.definitions.get(path, (404, {'message': 'No custom fields defined'}, {}))
        if subnet := re.fullmatch(r'subnets/(\d+)/addresses', path):
            addresses = self.addresses[subnet[1]]
            return success(addresses) if addresses else recorded('subnet without addresses')
        if self.lists[path]:
            return success(self.lists[path])
        if path.startswith('tools/'):
            return recorded('empty table')
        return recorded('the installation has none', path.replace('folders', 'subnets'))

    def find(self, path, number):
        key = {'vlan': 'vlanId', 'vrf': 'vrfId'}.get(path, 'id')
        return next((one for one in self.lists[path] if one[key] == number), {})

    def copy(self, path, original, **fields):
        self.lists[path].append({**self.find(path, original), **fields})

    def run(self, *options, expect=0):
        self.addresses = collections.defaultdict(list)
        for address in self.lists['addresses']:
            self.addresses[str(address['subnetId'])].append(address)
        done = self.env.ipam('import', '--from-phpipam', self.url, *options, expect=expect,
                             seconds_max=240)
        for secret in (CODE, PASSWORD, BASIC, COMMUNITY):
            check(secret not in done.stdout + done.stderr, f'{secret} was printed')
        return done

    def report(self, *options):
        return json.loads(self.run('--output', 'json', *options).stdout)
