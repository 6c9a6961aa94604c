"""Starts a server at which users sign in with the password of a directory."""
import signal

from harness import check_equal, wait_until
from harness.browsers import COOKIE, NETWORK, ORIGIN, check_refused, cookie_of
from harness.openldap import BASE, NETOPS, PASSWORD
from harness.servers import start_server
from harness.tokens import Caller, bearer, create_token

FAILED = (502, 'PROVIDER_FAILED')
LAB = f'ou=lab,{BASE}'
LAB_ENTRY = f'dn: {LAB}\nobjectClass: organizationalUnit\nou: lab\n'


def configure(env, settings):
    env.variables.update(settings, IPAM_AUTH='required', IPAM_PUBLIC_URL=f'{ORIGIN}/',
                         IPAM_LOG_LEVEL='debug')


def rounds_of(server):
    return server.log().count('a round over the directory')


def look_up(env, name, *options, expect=None):
    return env.ipam('server', '--check-directory', name, *options, expect=expect)


def groups_of(env, name, *options):
    listed = look_up(env, name, *options, expect=0).stdout.split('Groups:')[1].split('\n\n')[0]
    return {line.strip() for line in listed.splitlines()}


class PasswordSite:
    """A standalone server at which one group may write. The tests act as its load balancer."""

    def __init__(self, env, settings, editors=NETOPS, password=PASSWORD):
        configure(env, settings)
        self.env, self.password, self.server, self.refusals = env, password, None, set()
        self.token = create_token(env, 'root', '--role', 'admin')
        self.restart()
        self.admin.post('/networks', {'cidr': NETWORK})
        self.admin.post('/grants', {'group': editors, 'role': 'editor'})

    def restart(self, *options, proxy='127.0.0.1'):
        if self.server:
            self.server.kill()
        rounds = rounds_of(self.server) if self.server else 0  # The log outlives a restart.
        self.server, client = start_server(self.env, '--proxy-addresses', proxy, *options)
        self.port, self.admin = client.port, bearer(client.port, self.token)
        wait_until('the first round has ended', lambda: rounds_of(self.server) > rounds, 120)

    def run_round(self):
        rounds = rounds_of(self.server)
        self.server.popen.send_signal(signal.SIGHUP)
        wait_until('the round has ended', lambda: rounds_of(self.server) > rounds, 300)

    def attempt(self, name, password=None, source='192.0.2.1', origin=ORIGIN):
        client = Caller(self.port, {'Origin': origin, 'X-Forwarded-For': source})
        response = client.request('POST', '/sign-in/password', {
            'user': name, 'password': self.password if password is None else password})
        client.close()
        return response

    def sign_in(self, name, **options):
        response = self.attempt(name, **options)
        check_equal(response.status, 200, f'the sign-in of {name}: {response!r}')
        return Caller(self.port, {'Cookie': f'{COOKIE}={cookie_of(response).value}'})

    def check_refused(self, name, cause, password=None):
        """Checks that only the log has the cause. A server logs ten refusals at once."""
        logged = len(self.server.log())
        response = self.attempt(name, password)
        check_refused(response, 401, 'UNAUTHENTICATED')
        self.refusals.add(response.body)
        check_equal(len(self.refusals), 1, f'the different refusals {self.refusals}')
        wait_until(f'the log says {cause!r}', lambda: cause in self.server.log()[logged:])
