#!/usr/bin/env python3
"""Signs in with Chromium at two real OpenID providers. openid.mjs contains the steps.

Each provider serves a cluster of three nodes. HAProxy adds TLS and sends each request to the next
node. Every server listens on loopback.
"""
import concurrent.futures
import json
import os
import sys
from typing import Any

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
import openid_providers as providers  # noqa: E402
from browser_run import BrowserRun, argument_parser  # noqa: E402
from harness import Environment, free_port, openldap  # noqa: E402
from harness.clusters import Cluster  # noqa: E402
from harness.programs import need  # noqa: E402

BROWSER_SECONDS_MAX = 900


class Site:
    """A cluster, its load balancer and the address of its OpenID provider."""

    def __init__(self, env: Environment, name: str) -> None:
        self.env, self.name = env, name
        self.port, self.provider_port = free_port(), free_port()
        self.url = f'https://127.0.0.1:{self.port}'
        # The host name differs from ipam's, so the sign-in is cross-site.
        self.issuer = f'https://localhost:{self.provider_port}'
        self.cluster = Cluster(env)

    def start(self, files: Environment, other_origin: str) -> dict[str, Any]:
        """Starts the nodes, and returns what browser.mjs needs to know about them."""
        self.env.variables.update({
            'IPAM_AUTH': 'required', 'IPAM_PUBLIC_URL': f'{self.url}/',
            'IPAM_CORS_ORIGINS': other_origin, 'IPAM_OIDC_ISSUER': self.issuer,
            'IPAM_OIDC_CLIENT_ID': providers.CLIENT_ID, 'IPAM_OIDC_CA_FILE': files.path('web.pem'),
            'IPAM_OIDC_SECRET_FILE': files.path('client.secret')})
        node = self.cluster.form().start().nodes[0]
        token = json.loads(self.env.ipam('token', 'create', 'admin', '--role', 'admin', '--db',
                                         node.directory, '--output', 'json').stdout)
        return {'url': self.url, 'api': f'http://127.0.0.1:{node.http_port}',
                'token': token['secret'], 'issuer': self.issuer}

    def balancer(self) -> list[str]:
        """Returns the HAProxy configuration for this cluster.

        The sign-in routes have their own round-robin backend, so that two successive steps of a
        sign-in reach different nodes.
        """
        servers = [f'server node{node.id} 127.0.0.1:{node.http_port}'
                   for node in self.cluster.nodes]
        return [f'listen {self.name}', f'bind 127.0.0.1:{self.port} ssl crt both.pem',
                'http-response set-header X-Node %s',
                # Report a missing cookie with status 418, because a page of another origin can see
                # only the status.
                'http-request return status 418 if METH_POST { hdr(sec-fetch-site) same-site } '
                '!{ req.cook(__Host-ipam-session) -m found }',
                f'use_backend {self.name}-sign-in if {{ path_beg /api/v1/sign-in }}', *servers,
                f'backend {self.name}-sign-in', *servers]


def start_haproxy(env: Environment, sites: list[Site], other_port: int, portal_port: int) -> None:
    """Starts HAProxy as the load balancer of all sites.

    It also serves a page of another origin, and adds TLS to LemonLDAP::NG for the last site.
    """
    config = providers.write(env, 'haproxy.cfg', '\n'.join([
        'global', 'maxconn 200', 'nbthread 1',
        'defaults', 'mode http', 'balance roundrobin', 'option http-server-close',
        'timeout connect 10s', 'timeout client 60s', 'timeout server 60s',
        *(line for site in sites for line in site.balancer()),
        'frontend other', f'bind 127.0.0.1:{other_port} ssl crt both.pem',
        'http-request return status 200 content-type text/html string <title>Other</title>',
        'listen portal', f'bind 127.0.0.1:{sites[-1].provider_port} ssl crt both.pem',
        # The login form works without its scripts and styles.
        'http-request return status 404 if { path_beg /static /favicon.ico }',
        f'server portal 127.0.0.1:{portal_port}', '']))
    providers.wait_for_port(env.start('haproxy', [need('haproxy'), '-db', '-f', config]),
                            other_port)


def write_secrets(env: Environment) -> None:
    env.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
             '-nodes', '-keyout', 'web.key', '-out', 'web.pem', '-subj', '/CN=localhost',
             '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'])
    providers.write(env, 'both.pem', env.run(['cat', 'web.pem', 'web.key']).stdout)
    providers.write(env, 'client.secret', providers.CLIENT_SECRET + '\n')


def start_servers(env: Environment, sites: list[Site]) -> dict[str, Any]:
    """Starts all servers in parallel, and returns their description for browser.mjs."""
    need('haproxy')
    providers.need_lemonldap()
    write_secrets(env)
    npm_site, ldap_site = sites
    other_port, portal_port = free_port(), free_port()
    # Only the port differs from ipam's, so the browser sends the cookie despite SameSite.
    other_origin = f'https://127.0.0.1:{other_port}'
    with concurrent.futures.ThreadPoolExecutor() as threads:
        ways = {site.name: threads.submit(site.start, env, other_origin) for site in sites}
        portal = threads.submit(providers.start_lemonldap, env, portal_port, ldap_site.issuer,
                                f'{ldap_site.url}/')
        providers.start_oidc_provider(env, npm_site.provider_port, f'{npm_site.url}/')
        start_haproxy(env, sites, other_port, portal_port)
        portal.result()
    return {'ways': {name: way.result() for name, way in ways.items()}, 'otherOrigin': other_origin,
            'password': openldap.PASSWORD, 'markup': providers.MARKUP}


def main() -> None:
    with BrowserRun('openid', argument_parser(__doc__).parse_args()) as run:
        run.install()
        sites = [Site(run.add_environment(name), name) for name in ('oidc-provider', 'lemonldap')]
        run.browse('openid.mjs', start_servers(run.env, sites), BROWSER_SECONDS_MAX)


if __name__ == '__main__':
    main()
