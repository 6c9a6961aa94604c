"""Tests that a token's secret is neither stored nor repeated if it is given in the wrong place."""
import json
from pathlib import Path

from harness import Environment, check, check_equal, check_has, test
from harness.commands import ipam_json
from harness.servers import start_server


@test()
def secret_in_place_of_a_name_is_neither_stored_nor_repeated(env):
    admin, secret = (
        json.loads(env.ipam('token', 'create', name, '--role', 'admin', '-o', 'json').stdout)
        ['secret'] for name in ('root', 'leaked'))
    digits = secret[5:50]
    server, client = start_server(env, '--auth', 'required', '--log-level', 'debug')

    def refusal(status, method, path, body=None):
        headers = {'Authorization': f'Bearer {admin}'}
        if method == 'DELETE':
            headers['Idempotency-Key'] = 'once'
        response = client.request(method, path, body, headers)
        check_equal(response.status, status, f'the status of {method} {path}')
        text = f'{response.headers} {response.body}'
        check(digits not in text, f'{method} {path} repeats the secret')
        return text

    def run(token, *words, expect=0):
        return env.ipam(*words, '--server', f'127.0.0.1:{client.port}', '--token', token,
                        expect=expect)

    for given in (secret, secret[:-1], f'Bearer%20{secret}%0A', 'ipam_' * 30 + secret,
                  secret.replace('_', '%5F')):
        for path in ('/tokens/', '/whoami/tokens/', '/people/tokens?user='):
            check('nothing was revoked' in refusal(400, 'DELETE', path + given), path)
        for path in ('/tokens/', '/people/tokens?user=', '/audit?actor=root&actor=',
                     '/audit?resource=', '/history?actor=', '/history?resource=', '/tokens?'):
            refusal(400, 'GET', path + given)
        refusal(404, 'DELETE', f'/token/{given}')
    check('secret' in refusal(400, 'POST', '/tokens', {'name': secret, 'role': 'viewer'}), 'name')
    refusal(403, 'POST', '/whoami/tokens', {'name': secret})
    for words in (('revoke', secret), ('revoke', '--user', secret)):
        error = run(admin, 'token', *words, expect=1).stderr
        check('nothing was revoked' in error and '`ipam whoami`' in error, error)
        check(digits not in error, 'the command repeats the secret')
    for words in (('history', secret), ('audit', '--actor', secret)):
        error = run(admin, *words, expect=1).stderr
        check('`ipam whoami' in error and digits not in error, error)
    check('nothing was revoked' in refusal(404, 'DELETE', '/tokens/' + secret[5:]), 'no prefix')
    client.root = '/api'
    refusal(404, 'DELETE', f'/users/tokens/{secret}/')

    run(admin, 'backup', 'copy.db')
    for file in (Path(env.path('copy.db')), *Path(env.path('ipam-data')).glob('*.db*')):
        check(digits.encode() not in file.read_bytes(), f'{file.name} holds the secret')
    check(digits not in server.log(), 'the log holds the secret')

    name = json.loads(run(secret, 'whoami', '-o', 'json').stdout)['user']
    run(admin, 'token', 'revoke', name)
    run(secret, 'whoami', expect=1)
    for similar in ('ipam_' + 'a1' * 20, 'a1' * 32):
        run(admin, 'token', 'create', similar, '--role', 'viewer')
        run(admin, 'token', 'revoke', similar)


@test()
def secret_in_a_new_value_reaches_no_file(env: Environment) -> None:
    secret = ipam_json(env, 'token', 'create', 'leaked', '--role', 'admin')['secret']
    server, _ = start_server(env, '--log-level', 'debug')
    env.ipam('network', 'add', '10.1.0.0/24')
    for words in (('vrf', 'add'), ('site', 'add'), ('allocate', '10.1.0.5', '--hostname'),
                  ('grant', 'add', '--role', 'viewer'), ('allocate', '10.1.0.5', '--message'),
                  ('network', 'edit', '10.1.0.0/24', '--dry-run', '--description')):
        error = env.ipam(*words, secret, expect=1).stderr
        check("must not contain a token's secret" in error and secret not in error, error)
    Path(env.path('hosts.csv')).write_text(f'IP,Notes\n10.1.0.5,a\n10.1.0.6,see {secret}\n')
    env.ipam('import', 'hosts.csv', '--strict', expect=1)
    check_equal(ipam_json(env, 'list'), [], 'the hosts after a strict import')
    done = env.ipam('import', 'hosts.csv', expect=1)
    check_has(done.stdout, '1 created', 'row 3: description must not contain')
    check(secret not in done.stdout + done.stderr + server.log(), 'the secret is repeated')
    for file in Path(env.path('ipam-data')).glob('*.db*'):
        check(secret.encode() not in file.read_bytes(), f'{file.name} holds the secret')


@test()
def errors_repeat_no_credentials(env: Environment) -> None:
    secret = 'ipam_' + '5e' * 32
    invitation = 'ipam_invitation_1.' + '5e' * 32
    url = 'https://bob:5e5e@/, x@ipam.example.com'
    for words in (('list', f'--tokn={secret}'), ('whoami', secret), ('login', secret), (secret,),
                  ('server', f'--tokn={secret}'), ('list', '--output', f'{secret},{secret}'),
                  ('address', 'show', secret), ('import', secret), ('list', invitation),
                  ('list', '--server', url), ('list', f'--servr={url}'), ('login', url),
                  ('whoami', 'bob:5e5e@ipam.example.com:8080')):
        done = env.ipam(*words, expect=None)
        check(done.returncode != 0 and '5e5e' not in done.stdout + done.stderr, f'{done}')
    for harmless in ('owner:bob@example.com', 'https://example.com:8443/?user=bob@example.com'):
        check_has(env.ipam('whoami', harmless, expect=2).stderr, harmless)
