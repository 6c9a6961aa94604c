"""Signs users in at the mock OpenID provider, using the same requests as the web UI."""
import glob
import json
from http.cookies import SimpleCookie

from harness import check, check_equal
from harness.clusters import Cluster
from harness.openid import Provider, person
from harness.servers import start_server
from harness.tokens import Caller, bearer, create_token

ORIGIN = 'https://ipam.example.com'
COOKIE = '__Host-ipam-session'
NETWORK = '10.0.0.0/16'
ALICE, BOB = person('alice', 'netops'), person('bob', 'staff')


def cookie_of(response, name=COOKIE):
    return SimpleCookie(response.headers.get('set-cookie', '')).get(name)


def check_refused(response, status, reason, *texts):
    """Checks the status and the reason, and that the detail contains each text, ignoring letter
    case."""
    check_equal((response.status, response.reason()), (status, reason), repr(response))
    detail = response.json()['detail']
    for text in texts:
        check(text.lower() in detail.lower(), f'{text!r} is not in {detail!r}')
    check(not cookie_of(response) or not cookie_of(response).value, f'a cookie in {response!r}')


def check_cookie_cleared(response):
    cookie = cookie_of(response)
    check(cookie is not None and (cookie.value, cookie['max-age']) == ('', '0'),
          f'the cookie is not cleared: {response.headers}')


def at(port, caller):
    """Returns a client that sends the same credentials to another node."""
    return Caller(port, caller.credentials)


def personal_token(session, name='laptop', **fields):
    made = session.post('/whoami/tokens', {'name': name, **fields}).json()
    return bearer(session.port, made['secret'])


class Site:
    """A mock OpenID provider and the ipam servers that use it. The group netops has write access,
    and the group staff has read access."""

    def __init__(self, env, public_url=ORIGIN + '/'):
        self.env, self.origin = env, public_url.rstrip('/')
        self.provider = Provider(env.path('provider'))
        env.closers.append(self.provider.close)
        self.server = self.port = self.admin = self.cluster = None
        self.bodies = []  # These are the responses of POST /sign-in.
        for name in [name for name in env.variables if name.lower().endswith('_proxy')]:
            del env.variables[name]
        options = self.provider.options(public_url)
        self.settings = {'IPAM_' + option[2:].upper().replace('-', '_'): value
                         for option, value in zip(options[::2], options[1::2])}

    def start(self, *options):
        """Starts a standalone server, or restarts it with other options."""
        if self.server:
            self.server.kill()
        self.env.variables.update(self.settings)
        self.server, client = start_server(self.env, *options)
        return self.use(client.port)

    def start_cluster(self):
        self.env.variables.update(self.settings)
        self.cluster = Cluster(self.env).form().start()
        first = self.cluster.nodes[0]
        return self.use(first.http_port, '--db', first.directory)

    def use(self, port, *target):
        """Sends later requests to this port. The first call also creates the sample data."""
        self.port = port
        if self.admin:
            self.admin = at(port, self.admin)
            return self
        self.admin = bearer(port, create_token(self.env, 'root', '--role', 'admin', *target))
        self.admin.post('/networks', {'cidr': NETWORK})
        self.admin.post('/grants', {'group': 'netops', 'role': 'editor'})
        self.admin.post('/grants', {'group': 'staff', 'role': 'viewer'})
        return self

    def leader(self):
        return self.cluster.node(self.admin.get('/cluster/status').json()['leader_id'])

    def send(self, path, body=None, port=None):
        """Sends a POST request without credentials, as the web UI does before sign-in."""
        client = Caller(port or self.port, {'Origin': self.origin})
        response = client.request('POST', path, body)
        client.close()
        if path == '/sign-in':
            self.bodies.append(response.body.decode())
        return response

    def begin(self, claims=ALICE, port=None):
        """Starts a sign-in, visits the provider, and returns the body for POST /sign-in."""
        response = self.send('/sign-in/start', port=port)
        check_equal(response.status, 200, f'the start of a sign-in: {response!r}')
        start = response.json()
        return {'code': self.provider.code_for(start['url'], claims), 'verifier': start['verifier']}

    def attempt(self, claims=ALICE):
        return self.send('/sign-in', self.begin(claims))

    def session_of(self, response):
        check_equal(response.status, 200, f'the sign-in: {response!r}')
        secret = cookie_of(response).value
        self.provider.secrets.append(secret)
        return Caller(self.port, {'Cookie': f'theme=dark; {COOKIE}={secret}', 'Origin': ORIGIN})

    def sign_in(self, claims=ALICE):
        return self.session_of(self.attempt(claims))

    def tokens_of(self, name):
        return self.admin.get(f'/people/tokens?user={name}').json()

    def check_no_secret_is_kept(self):
        """Stops the server, and checks that no secret appears in the responses, the audit log, the
        metrics, the server log or the databases."""
        places = {'a response': ''.join(self.bodies).encode(),
                  'the audit log': self.admin.get('/audit?limit=1000').body,
                  'the metrics': self.admin.get('/metrics').body,
                  'the list of tokens': json.dumps(self.tokens_of('alice')).encode()}
        check_equal(self.server.stop(), 0, 'the exit code')
        files = glob.glob(self.env.path('ipam-data', '*.db*'))
        check(files, 'no database was found')
        for path in [self.server.log_path, *files]:
            with open(path, 'rb') as file:
                places[path] = file.read()
        for place, content in places.items():
            for secret in self.provider.secrets:
                check(secret.encode() not in content, f'{place} contains {secret}')
