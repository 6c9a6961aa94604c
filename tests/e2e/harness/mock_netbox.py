"""Imitates a NetBox to import from, with the responses that a real one gave."""
import http.server
import json
import pathlib
import threading
import urllib.parse

from harness import ROOT, check

RECORDED = pathlib.Path(ROOT, 'tests/data/peers/netbox')
TOKEN = 'nbt_example.not-a-real-token'
ADDRESS_LIST, PREFIX_LIST = 'ipam/ip-addresses', 'ipam/prefixes'
DEFINITIONS = 'extras/custom-fields'


def recorded(situation):
    replies = json.loads((RECORDED / 'errors-and-paging.json').read_bytes())
    return next((one['status'], one['body'], {}) for one in replies
                if one['situation'] == situation)


class Handler(http.server.BaseHTTPRequestHandler):
    """Serves only GET, so an attempt to change the source fails the import."""
    needs_content_type = False

    def do_GET(self):
        status, body, headers = self.server.reply(self.path, self.headers['Authorization'])
        if self.needs_content_type and self.headers['Content-Type'] != 'application/json':
            status, body, headers = 415, {'message': 'Invalid Content type '}, {}
        content = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response(status)
        for name, value in {'Content-Length': len(content), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_):
        pass


class MockNetbox(http.server.HTTPServer):
    def __init__(self, env, tls=None):
        super().__init__(('127.0.0.1', 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.env = env
        self.url = self.next_url = f'http{"s" if tls else ""}://127.0.0.1:{self.server_port}'
        self.page_size, self.knows_start, self.request_count = 5, True, 0
        self.before_later_page = {}  # For each list, a function that may return another reply.
        self.lists = {'extras/custom-fields': {}}
        for name in ('rest.json', 'rest-more-lists.json', 'rest-locations-and-macs.json'):
            for line in (RECORDED / name).read_bytes().splitlines():
                records = json.loads(line)['results']
                path = '/'.join(records[0]['url'].split('/')[4:6])
                self.lists[path] = {record['id']: record for record in records}
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        env.closers += [self.shutdown, self.server_close]
        env.variables['IPAM_SOURCE_SECRET'] = TOKEN

    def reply(self, target, authorization):
        self.request_count += 1
        path, _, text = target.removeprefix('/api/').partition('/?')
        query = dict(urllib.parse.parse_qsl(text))
        if path not in self.lists:
            return recorded('unknown list')
        if authorization != f'Token {TOKEN}':
            return recorded('wrong token' if authorization else 'no token')
        has_cursor = self.knows_start and 'start' in query
        first = int(query['start']) if has_cursor else int(query.get('id__gt', 0)) + 1
        if first > 1 and (other := self.before_later_page.pop(path, lambda: None)()):
            return other
        if not self.lists[path]:
            return recorded('empty list')
        ids = [number for number in self.lists[path] if number >= first]
        if has_cursor or query.get('ordering') == 'id':
            ids.sort()
        size = min(self.page_size, int(query['limit']))
        link = f'{self.next_url}/api/{path}/?start={ids[size]}' if len(ids) > size else None
        return 200, {'count': None if has_cursor else len(ids), 'next': link, 'previous': None,
                     'results': [self.lists[path][number] for number in ids[:size]]}, {}

    def copy(self, path, original, number, **fields):
        self.lists[path][number] = {**self.lists[path][original], 'id': number, **fields}

    def run(self, *options, expect=0):
        done = self.env.ipam('import', '--from-netbox', self.url, *options, expect=expect)
        check(TOKEN not in done.stdout + done.stderr, 'the token was printed')
        return done

    def report(self, *options, expect=0):
        return json.loads(self.run('--output', 'json', *options, expect=expect).stdout)


def recorded_fields(program):
    lines = pathlib.Path(ROOT, f'tests/data/peers/fields/{program}.jsonl').read_bytes().splitlines()
    return {one['request'].removeprefix('GET '): (one['status'], one['body'], {})
            for one in map(json.loads, lines)}


class NetboxWithFields(MockNetbox):
    def __init__(self, env, version='4.6.8'):
        super().__init__(env)
        self.knows_start = version == '4.6.8'
        records = recorded_fields(f'netbox-{version}')[DEFINITIONS + '/'][1]['results']
        self.lists[DEFINITIONS] = {one['id']: one for one in records}
        self.fields = {one['name']: one for one in records}
        replies = recorded_fields('netbox-4.6.8')
        self.choices = replies['extras/custom-field-choice-sets/1/choices/?limit=3'][1]['results']
        prefix, = replies['ipam/prefixes/?prefix=10.200.1.0/24'][1]['results']
        self.lists[PREFIX_LIST][prefix['id']] = prefix
        self.values = prefix['custom_fields']
        self.refusal = replies[f'{DEFINITIONS}/ (with only the permissions for an import)']
        self.forbidden = None

    def reply(self, target, authorization):
        path, _, query = target.partition('/?')
        if self.forbidden and path.endswith(self.forbidden):
            return self.refusal
        if not path.endswith(f'-sets/{self.fields["environment"]["choice_set"]["id"]}/choices'):
            return super().reply(target, authorization)
        end = int(dict(urllib.parse.parse_qsl(query))['offset']) + self.page_size
        return 200, {'count': len(self.choices), 'results': self.choices[end - self.page_size:end],
                     'next': self.url if end < len(self.choices) else None}, {}


def defined_fields(env, *options):
    return json.loads(env.ipam('field', 'list', '--output', 'json', *options).stdout)
