#!/usr/bin/env python3
"""Follows examples/sign-in/README.md with real servers, and signs in with Chromium.

oauth2-proxy comes from conda-forge, and the OpenID provider from npm. Only addresses and paths are
changed in the example, and every server listens on loopback.
"""
import json
import os
import re
import shutil
import socket
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
sys.path.insert(0, os.path.join(ROOT, 'tests', 'e2e'))
from browser_run import BrowserRun, argument_parser  # noqa: E402
from harness import check, free_port, wait_until  # noqa: E402
from harness.programs import install_from_conda_forge, need  # noqa: E402
from harness.proxies import adapted, private_nginx_folders  # noqa: E402

OAUTH2_PROXY = 'oauth2-proxy=7.15.1'
BROWSER_SECONDS_MAX = 240
LOOPBACK_ONLY = '--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1'
CLIENT_SECRET = 'known-to-the-provider-and-to-oauth2-proxy'


def install(env):
    install_from_conda_forge(env.path('conda'), [OAUTH2_PROXY])
    env.variables['PATH'] = ':'.join([env.directory, env.path('conda/bin'),
                                      os.path.dirname(need('nginx')), env.variables['PATH']])


def start(env, name, command, port):
    process = env.start(name, ['bash', '-c', f'exec {command}'])

    def listens():
        check(process.alive(), f'{name} exited with code {process.popen.returncode}')
        with socket.create_connection(('127.0.0.1', port)):
            return True
    wait_until(f'{name} listens', listens)


def start_provider(env, host):
    """Starts the OpenID provider and returns its issuer URL.

    The provider's host name differs from ipam's, so the sign-in is cross-site.
    """
    port = free_port()
    issuer = f'https://localhost:{port}'
    with open(env.path('settings.json'), 'w', encoding='utf-8') as file:
        json.dump({'url': f'https://{host}', 'issuer': issuer, 'clientSecret': CLIENT_SECRET}, file)
    shutil.copy(os.path.join(ROOT, 'tests/web/single-sign-on/provider.mjs'), env.directory)
    start(env, 'provider', 'node provider.mjs', port)
    return issuer


def follow_readme(env):
    """Starts the servers, and returns the URLs of the web UI and of the provider."""
    ipam, proxy, nginx = free_port(), free_port(), free_port()
    host = f'127.0.0.1:{nginx}'
    env.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256',
             '-nodes', '-keyout', 'web.key', '-out', 'web.pem', '-subj', '/CN=localhost',
             '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1'])
    env.variables['SSL_CERT_FILE'] = env.path('web.pem')  # oauth2-proxy verifies the provider.
    with open(env.path('client.secret'), 'w', encoding='ascii') as file:
        file.write(CLIENT_SECRET)
    issuer = start_provider(env, host)

    common = [('/etc/ipam/', env.directory + '/')]
    proxy_address = ('127.0.0.1:4180', f'127.0.0.1:{proxy}')
    adapted(env, 'sign-in/oauth2-proxy.cfg', [
        *common, proxy_address, ('ipam.example.com', host), ('https://login.example.com', issuer)])
    adapted(env, 'sign-in/nginx.conf', [
        *common, proxy_address, ('listen 443 ', f'listen {host} '),
        ('127.0.0.1:8080', f'127.0.0.1:{ipam}'), private_nginx_folders(env)])
    # Without a master process, nginx leaves no worker behind when it is killed.
    readme = adapted(env, 'sign-in/README.md', [
        *common, ('--port 8080', f'--port {ipam}'),
        ("-g 'daemon off;",
         f"-e stderr -g 'daemon off; master_process off; pid {env.path('nginx.pid')};")])
    with open(readme, encoding='utf-8') as file:
        prepare, servers = re.findall(r'```sh\n(.*?)```', file.read(), re.S)
    env.run(['bash', '-ec', prepare])
    env.ipam('network', 'add', '10.13.0.0/24')
    for command, port in zip(servers.splitlines(), (ipam, proxy, nginx), strict=True):
        start(env, command.split()[0], command, port)
    return {'url': f'https://{host}', 'issuer': issuer}


def main():
    with BrowserRun('single-sign-on', argument_parser(__doc__).parse_args()) as run:
        run.install()
        install(run.env)
        servers = {'ways': {'proxy': follow_readme(run.env)}, 'chromiumArguments': [LOOPBACK_ONLY]}
        run.browse('single-sign-on.mjs', servers, BROWSER_SECONDS_MAX)


if __name__ == '__main__':
    main()
