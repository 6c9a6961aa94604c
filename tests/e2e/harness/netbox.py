"""A client of the NetBox-compatible API, with its paths and the path of a NetBox dump."""
import itertools
import os

from harness import ROOT, Client, check, check_equal

PREFIXES, ADDRESSES, VRFS, TAGS = ('/ipam/prefixes/', '/ipam/ip-addresses/', '/ipam/vrfs/',
                                   '/extras/tags/')
SITES, TENANTS, ROLES = '/dcim/sites/', '/tenancy/tenants/', '/ipam/roles/'
GROUPS, VLANS = '/ipam/vlan-groups/', '/ipam/vlans/'
RANGES, AGGREGATES, FIELDS = '/ipam/ip-ranges/', '/ipam/aggregates/', '/extras/custom-fields/'
KINDS = ['network', 'allocation', 'reservation', 'vlan']
NETBOX_SUFFIXES = ('', '{id}/', '{id}/available-ips/', '{id}/available-prefixes/',
                   '{id}/available-vlans/')
NETBOX = os.path.join(ROOT, 'tests/e2e/data/netbox-demo-ipam.json')


class Netbox:
    def __init__(self, port, token='of any form'):
        self.client = Client(port, root='/api')
        self.url = f'http://127.0.0.1:{port}/api'
        self.headers = {'Authorization': f'Token {token}'} if token else {}

    def __call__(self, status, method, path, body=None, headers=None):
        answer = self.client.request(method, path, body, {**self.headers, **(headers or {})})
        check_equal(answer.status, status, f'{method} {path} {str(body)[:200]}: {answer!r}')
        check_equal(answer.headers.get('api-version'), '4.6', 'API-Version')
        return answer.json() if answer.body else None

    def get(self, path):
        return self(200, 'GET', path)

    def post(self, path, body):
        return self(201, 'POST', path, body)

    def all(self, path):
        """Returns the results of all pages."""
        pages = [self.get(path)]
        while pages[-1]['next']:
            check(pages[-1]['next'].startswith(self.url), pages[-1]['next'])
            pages.append(self.get(pages[-1]['next'][len(self.url):]))
        found = [one for page in pages for one in page['results']]
        check_equal({page['count'] for page in pages}, {None if 'start=' in path else len(found)},
                    f'count of {path}')
        return found

    def refuses(self, field, method, path, body, words=''):
        error = self(400, method, path, body)
        check(list(error) == [field] and words in error[field][0], f'{body}: {error}')


def column(objects, name='display'):
    return [one[name] for one in objects]


def define_fields(own, *fields):
    for field in fields:
        answer = own.post('/custom-fields', {'kinds': KINDS, **field})
        check_equal(answer.status, 201, repr(answer))


def netbox_routes(client):
    """Returns the routes of the NetBox-compatible API. It reads the methods of each endpoint from
    the Allow header in the response to a TRACE request."""
    routes = []
    for endpoint, suffix in itertools.product(client.get('/api/').json(), NETBOX_SUFFIXES):
        pattern = f'/api/{endpoint}/{suffix}'
        allowed = client.request('TRACE', pattern.format(id=1)).headers.get('allow', '')
        routes += [(method, pattern) for method in allowed.split(', ') if method]
    check(('POST', '/api/ipam/vlans/') in routes, "NetBox's routes were not found")
    return routes
