"""Starts two real OpenID providers on loopback: oidc-provider from npm, and LemonLDAP::NG in front
of OpenLDAP from Debian. All their files are in the folder of the test.

In both, alice is in the group netops and bob has no group. The name and the groups are available
only from UserInfo.
"""
import json
import os
import shutil
import socket

from harness import ROOT, Environment, Process, Skip, check, wait_until
from harness.openldap import BASE, OpenLdap
from harness.programs import need

CLIENT_ID = 'ipam'
CLIENT_SECRET = 'a+secret/with%41signs='  # These characters must survive the form encoding.
MARKUP = '<img src=x onerror=document.title="evil">'
PORTAL = '/usr/share/lemonldap-ng/portal'


def write(env: Environment, name: str, text: str) -> str:
    with open(env.path(name), 'w', encoding='utf-8') as file:
        file.write(text)
    return str(env.path(name))


def wait_for_port(process: Process, port: int) -> None:
    def listens() -> bool:
        check(process.alive(), f'{process.name} exited with code {process.popen.returncode}')
        with socket.create_connection(('127.0.0.1', port)):
            return True
    wait_until(f'{process.name} listens', listens)


def start_oidc_provider(env: Environment, port: int, public_url: str) -> None:
    """Starts oidc-provider, which serves HTTPS with web.pem and web.key.

    The npm package must already be installed.
    """
    people = [('alice', 'alice', ['staff', 'netops']), ('bob', 'bob', []),
              ('mallory', MARKUP, ['netops']), ('eve', 'eve', [MARKUP])]
    write(env, 'settings.json', json.dumps({
        'issuer': f'https://localhost:{port}', 'redirectUri': public_url,
        'clientSecret': CLIENT_SECRET, 'isUserInfoOnly': True,
        'users': [{'sub': f'subject-of-{login}', 'email': f'{login}@example.com',
                   'preferred_username': name, 'groups': groups}
                  for login, name, groups in people]}))
    shutil.copy(os.path.join(ROOT, 'tests/web/single-sign-on/provider.mjs'), env.directory)
    wait_for_port(env.start('oidc-provider', ['node', 'provider.mjs']), port)


def lemonldap_settings(env: Environment, issuer: str, public_url: str) -> dict[str, object]:
    """Returns the settings that an administrator would enter in LemonLDAP::NG's manager."""
    env.run(['openssl', 'genrsa', '-out', 'signing.key', '2048'])
    with open(env.path('signing.key'), encoding='ascii') as file:
        private_key = file.read()
    public_key = env.run(['openssl', 'pkey', '-in', 'signing.key', '-pubout']).stdout
    client = {'ClientID': CLIENT_ID, 'ClientSecret': CLIENT_SECRET, 'RedirectUris': public_url,
              'IDTokenSignAlg': 'RS256', 'RequirePKCE': 1, 'BypassConsent': 1}
    return {
        'portal': f'{issuer}/', 'domain': 'localhost', 'authentication': 'LDAP', 'userDB': 'Same',
        'passwordDB': 'Null', 'registerDB': 'Null', 'whatToTrace': 'uid',
        'ldapBase': BASE, 'ldapGroupBase': BASE, 'ldapGroupRecursive': 1,
        'issuerDBOpenIDConnectActivation': 1, 'oidcServiceMetaDataIssuer': issuer,
        'oidcServiceKeyIdSig': 'signing', 'oidcServicePrivateKeySig': private_key,
        'oidcServicePublicKeySig': public_key,
        'oidcRPMetaDataOptions': {
            'ipam': {f'oidcRPMetaDataOptions{name}': value for name, value in client.items()}},
        'oidcRPMetaDataExportedVars': {
            'ipam': {'preferred_username': 'uid', 'groups': 'groups'}},
        'oidcRPMetaDataOptionsExtraClaims': {'ipam': {'profile': 'preferred_username groups'}}}


def need_lemonldap() -> None:
    need('slapd')
    need('plackup')
    if not os.path.isdir(PORTAL):
        raise Skip('LemonLDAP::NG is not installed')


def start_lemonldap(env: Environment, port: int, issuer: str, public_url: str) -> None:
    """Starts LemonLDAP::NG, which serves plain HTTP on `port`, one request at a time.

    A proxy at the URL `issuer` must add TLS.
    """
    for name in ('settings', 'sessions', 'locks'):
        os.makedirs(env.path('lemonldap', name))
    storage = {'Directory': env.path('lemonldap/sessions'),
               'LockDirectory': env.path('lemonldap/locks'),
               'generateModule': 'Lemonldap::NG::Common::Apache::Session::Generate::SHA256'}
    write(env, 'lemonldap/settings/lmConf-1.json', json.dumps({
        **lemonldap_settings(env, issuer, public_url), 'ldapServer': OpenLdap(env).plain_url,
        # The portal does not start without these.
        'cfgNum': 1, 'cfgDate': 1, 'locationRules': {}, 'key': 'encrypts-test-data',
        'localSessionStorage': '',
        'globalStorage': 'Apache::Session::File', 'globalStorageOptions': storage,
        'persistentStorage': 'Apache::Session::File', 'persistentStorageOptions': storage}))
    ini = write(env, 'lemonldap/portal.ini', '\n'.join([
        '[all]', 'logLevel = warn', 'logger = Lemonldap::NG::Common::Logger::Std',
        '[configuration]', 'type = File', f'dirName = {env.path("lemonldap/settings")}',
        '[portal]', 'staticPrefix = /static', f'templateDir = {PORTAL}/templates',
        'languages = en', '']))
    command = ['plackup', '-E', 'deployment', '-s', 'HTTP::Server::PSGI', '--host', '127.0.0.1',
               '--port', str(port), f'{PORTAL}/htdocs/index.psgi']
    wait_for_port(env.start('lemonldap', command,
                            env={**env.variables, 'LLNG_DEFAULTCONFFILE': ini}), port)
