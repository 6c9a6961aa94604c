"""Tests what `ipam notify` delivers. tests/notifications/ also kills processes, and verifies
signatures with a real library."""
import json
import re
import socket
import time

from harness import check, check_equal, free_port, test, wait_until
from harness.commands import complains
from harness.files import read, replace_file
from harness.notify_lab import (Receiver, allocate, follow, history, ids_in, import_hosts,
                                new_secret, once, printed, signature, start_with_network,
                                write_script)
from harness.programs import need_programs
from harness.schema import complaint
from harness.servers import make_certificates, start_server

ARRIVAL_SECONDS_MAX = 3


@test()
def notify_posts_signed_events_over_one_tls_connection(env):
    _, client = start_with_network(env)
    certificates = make_certificates(env, 'certificates')
    receiver, secret = Receiver(env, certificates), new_secret()
    path = '/a%2Fb//c/?sig=x%2By&v=1'
    options = ('--url-file', replace_file(env, 'url', f'{receiver.url}{path}\n'),
               '--secret-file', replace_file(env, 'secret', secret + '\n'),
               '--header-file', replace_file(env, 'headers', 'Authorization: Bearer of-receiver\n'))
    ids = allocate(client, 30)
    env.ipam('release', '10.1.0.1', '--message', 'CHG-1 "é" <b>\nnext')
    complains(once(env, *options, expect=None), 1, '--receiver-ca-file')
    once(env, *options, '--receiver-ca-file', f'{certificates}/ca.pem')

    check_equal(receiver.ids()[:-1], ids, 'IDs')
    check_equal(len({post.port for post in receiver.posts}), 1, 'connections')
    items = history(client, '&objects=true')[-31:]
    document = client.get('/openapi.json').json()
    for post, event, item in zip(receiver.posts, receiver.events(), items):
        check_equal(complaint(document, {'$ref': '/Notification'}, event), '', 'schema')
        del event['data']['cursor']
        check_equal(event, {'type': item['action'], 'timestamp': item['timestamp'], 'data': item},
                    'event')
        check_equal((post.path, post.headers['Authorization'], post.headers['webhook-signature']),
                    (path, 'Bearer of-receiver', signature(secret, post)), 'request')
    released = receiver.events()[-1]['data']
    check_equal((released['message'], released['before']['ip'], released['network']['cidr']),
                ('CHG-1 "é" <b>\nnext', '10.1.0.1', '10.1.0.0/24'), 'the release')
    for form in ('text', 'slack'):
        text = once(env, '--since', ids[-1], '--format', form, state=form).stdout
        check_equal(text.count('\n'), 1, f'lines in {text!r}')
        check(('é" <b> next)' if form == 'text' else 'b&gt; next)') in text, text)


@test()
def notify_connects_through_a_proxy(env):
    need_programs(env, 'tinyproxy')
    certificates, port = make_certificates(env, 'certificates'), free_port()
    receiver = Receiver(env, certificates)
    replace_file(env, 'proxy.conf', f'Listen 127.0.0.1\nPort {port}\nTimeout 30\nLogLevel Connect\n'
                                    f'ConnectPort {receiver.port}\n')
    proxy = env.start('tinyproxy', ['tinyproxy', '-d', '-c', 'proxy.conf'])
    wait_until('the proxy listens', lambda: socket.create_connection(('127.0.0.1', port))).close()
    env.variables.update(HTTPS_PROXY=f'http://127.0.0.1:{port}', NO_PROXY='', no_proxy='')
    env.ipam('notify', '--test', '--url', receiver.url, '--receiver-ca-file',
             f'{certificates}/ca.pem')
    check(f'CONNECT 127.0.0.1:{receiver.port} ' in proxy.log(), proxy.log())


@test()
def notify_sends_nothing_for_a_dry_run_or_a_failed_transaction(env):
    _, client = start_with_network(env)
    create = {'op': 'allocation.create', 'network_id': 'net-1', 'ip': '10.1.0.9'}
    env.ipam('allocate', 'net-1', '--dry-run')
    client.post('/transactions', {'operations': [create, create]}, 409)
    check_equal(once(env).stdout, '', 'events')
    ids = allocate(client)
    check_equal(ids_in(printed(once(env))), ids, 'events of a committed write')


@test()
def notify_reports_a_threshold_a_conflict_and_an_unknown_host_once(env):
    _, client = start_with_network(env)
    env.ipam('network', 'edit', 'net-1', '--threshold', '1')
    env.ipam('allocate', 'net-1', '--ip', '10.1.0.7')
    receiver = Receiver(env)
    actions = ['threshold_reached', 'conflict_found', 'unknown_hosts_found', 'vrf_created']
    process = follow(env, '--url', receiver.url, '--action', ','.join(actions))

    def scan(*hosts):
        client.post('/observations', {'hosts': hosts}, 200)
    causes = (lambda: allocate(client, 3),
              lambda: scan(*({'ip': '10.1.0.7', 'mac': f'02:00:00:00:00:0{n}'} for n in (1, 2))),
              lambda: scan({'ip': '10.1.0.99'}))
    for count, cause in enumerate(causes, 1):
        began = time.monotonic()
        cause()
        seconds = receiver.wait_for(count).time - began
        env.check_time(seconds < ARRIVAL_SECONDS_MAX, f'{actions[count - 1]} took {seconds:.1f} s')
    for cause in causes:
        cause()
    client.post('/vrfs', {'name': 'last'})
    receiver.wait_for(4)
    check_equal(process.stop(), 0, 'exit code on SIGTERM')
    check_equal([event['type'] for event in receiver.events()], actions, 'events')


@test()
def notify_applies_filters_and_its_start(env):
    _, client = start_server(env)
    env.ipam('vrf', 'add', 'blue')
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'London', '--tenant', 'Sales')
    env.ipam('network', 'add', '10.2.0.0/24', '--site', 'London')
    env.ipam('network', 'add', '10.3.0.0/24', '--vrf', 'blue')
    for network in ('net-1', 'net-2', 'net-3'):
        allocate(client, network=network)
    first = history(client, '&action=ip_allocated')[0]

    def names(start, *filters):
        return [item['name'] for item in printed(once(
            env, '--reset', '--since', start, '--action', 'ip_allocated', *filters))]
    hosts = ['10.1.0.1', '10.2.0.1', '10.3.0.1']
    check_equal(names('start', '--site', 'London'), hosts[:2], 'site')
    check_equal(names('start', '--site', 'London', '--tenant', 'Sales'), hosts[:1], 'tenant')
    check_equal(names('start', '--within', '10.2.0.0/16'), hosts[1:2], 'within')
    check_equal(names('start', '--vrf', 'blue'), hosts[2:], 'VRF')
    check_equal(names(first['timestamp']), hosts, 'since a time')
    check_equal(names(first['event_id']), hosts[1:], 'since an event')
    check_equal(names('now'), [], 'since now')
    check_equal(once(env, '--since', 'start').stdout, '', '--since with an existing state file')


@test()
def notify_continues_after_a_restore(env):
    server, client = start_with_network(env)
    allocate(client, 2)
    env.ipam('backup', 'backup.db')
    allocate(client, 3)
    before = printed(once(env, '--action', 'ip_allocated'))
    check_equal(server.stop(), 0, 'exit code of the server')
    env.ipam('restore', 'backup.db', '--data-dir', 'restored')
    _, client = start_server(env, '--db', 'restored')
    later = allocate(client, 5)
    after = printed(once(env, '--action', 'ip_allocated', '--db', 'restored'))
    check_equal((after[0]['action'], ids_in(after[1:])), ('gap_end', later), 'events')
    check(after[0]['timestamp'] > before[-1]['timestamp'], 'gap_end has the time of the backup')
    check_equal(len(set(ids_in(before + after))), 11, 'different IDs')
    kept = {item['event_id'] for item in history(client)}
    check_equal([one in kept for one in ids_in(before)], [True] * 2 + [False] * 3,
                'IDs that the restored database uses')


@test()
def notify_with_a_limited_token_shows_no_other_vrf(env):
    for name in ('blue', 'hidden'):
        env.ipam('vrf', 'add', name)
    token = json.loads(env.ipam('token', 'create', 'team', '--role', 'viewer', '--vrf', 'blue',
                                '--output', 'json').stdout)['secret']
    _, client = start_server(env, '--auth', 'required')
    for command in ('network add 10.1.0.0/24 --vrf blue', 'network add 10.2.0.0/24 --vrf hidden',
                    'network add 10.66.0.0/24 --vrf hidden', 'allocate net-3 -H hidden',
                    'allocate net-1 -H before-leaving', 'allocate net-2 -H moved',
                    'network edit net-1 --vrf hidden --message hidden', 'allocate net-1 -H hidden',
                    'network edit net-2 --vrf blue --site Leeds --message hidden',
                    'allocate net-2 -H after-arriving --message shown'):
        env.ipam(*command.split())
    env.variables['IPAM_TOKEN'] = token
    done = once(env, '--since', 'start', '--expect-every', '60')
    check_equal([item['after']['hostname'] for item in printed(done)
                 if item['action'] == 'ip_allocated'], ['before-leaving', 'after-arriving'],
                'hosts')
    text = once(env, '--since', 'start', '--format', 'text', state='text').stdout
    check('(message: shown)' in text, text)
    check_equal(once(env, '--site', 'Leeds', state='site').stderr, '', 'warnings for its own site')
    check_equal(re.findall(r'hidden|vrf-3|10\.66\.', done.stdout + text), [], 'the other VRF')
    services = client.request('GET', '/services', None, {'Authorization': f'Bearer {token}'}).json()
    check_equal([(one['kind'], one['vrf']) for one in services], [('notify', 'blue')], 'services')


@test(300)
def notify_combines_an_import_and_paces_messages_for_people(env):
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.128.0.0/9'})
    import_hosts(env, 2500)
    receiver = Receiver(env)
    options = ('--since', 'start', '--action', 'ip_allocated')
    replace_file(env, 'runs', '')
    mail = write_script(env, 'mail', 'echo $(date +%s) $(wc -l) >> runs')
    follow(env, *options, '--format', 'text', '--', mail, state='mail.state')
    follow(env, *options, '--url', receiver.url, '--format', 'slack')

    def runs():
        return [tuple(map(int, line.split())) for line in read(env, 'runs').splitlines()]
    first = receiver.wait_for(1)
    text = receiver.events()[0]['text']
    check(len(text) <= 2000, text)
    check(f'more: {2500 - text.count(" by ")} ip_allocated\n' in text, text)
    wait_until('the import is mailed', lambda: len(runs()) == 3)
    client.post('/allocations', {'network_id': 'net-1'})
    check(receiver.wait_for(2).time - first.time >= 15, 'the second message came too early')
    wait_until('the next event is mailed', lambda: len(runs()) == 4)
    times, counts = zip(*runs())
    check_equal(counts, (1000, 1000, 500, 1), 'lines of the mails')
    check(times[3] - times[2] >= 15, f'times: {times}')


@test()
def notify_reports_an_unknown_label_and_keeps_its_events(env):
    _, client = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'Old', '--tenant', 'Old')

    def run(kind, name):
        done = once(env, f'--{kind}', name, '--action', 'ip_allocated', '--name', kind,
                    '--expect-every', '60', state=kind)
        service, = [one for one in client.get('/services').json() if one['name'] == kind]
        warning = f"{kind} '{name}' is unknown"
        check_equal(warning in done.stderr, service['state'] == 'failing', done.stderr)
        check_equal(warning in service['messages'][0], service['state'] == 'failing', service)
        return ids_in(printed(done)), service['state']
    for kind in ('site', 'tenant'):
        check_equal(run(kind, 'old'), ([], 'failing'), 'a misspelled name')
        before = allocate(client)
        env.ipam('label', 'edit', kind, 'Old', '--name', 'New')
        after = allocate(client)
        check_equal(run(kind, 'Old'), (before, 'failing'), 'the former name')
        check_equal(run(kind, 'Old'), ([], 'failing'), 'a second run')
        check_equal(run(kind, 'New'), (after, 'ok'), 'the new name')


@test()
def notify_runs_a_program_without_a_shell_or_the_token(env):
    env.variables['IPAM_TOKEN'] = json.loads(env.ipam(
        'token', 'create', 'all', '--role', 'editor', '--output', 'json').stdout)['secret']
    _, client = start_server(env)
    client.post('/networks', {'cidr': '10.1.0.0/16'})
    once(env)
    ids = allocate(client, 1003)
    failing = write_script(env, 'failing', 'echo out of paper >&2; exit 7')
    done = once(env, '--', failing, 'private-argument', expect=None)
    complains(done, 1, 'exited with code 7: out of paper')
    check('private-argument' not in done.stderr, done.stderr)
    program = write_script(env, 'program',
                           'echo "$1 ${IPAM_TOKEN-unset} $(tee -a lines | wc -l)" >> runs')
    once(env, '--format', 'text', '--', program, '$HOME;*')
    check_equal(read(env, 'runs'), '$HOME;* unset 1000\n$HOME;* unset 3\n', 'runs')
    check_equal([line.split()[1] for line in read(env, 'lines').splitlines()], ids, 'events')


@test()
def notify_test_needs_no_server_and_changes_no_state(env):
    receiver = Receiver(env)
    receiver.reply(200, b'thank you')
    replace_file(env, 'state', 'unchanged')
    command = ('notify', '--test', '--state', 'state', '--url', receiver.url)
    check('status 200: thank you' in env.ipam(*command).stdout, 'the response is not shown')
    check_equal([event['type'] for event in receiver.events()], ['test'], 'events')
    receiver.reply(410, b'no such channel')
    complains(env.ipam(*command, '--format', 'teams', expect=None), 1, '410: no such channel')
    check_equal(receiver.events()[1]['attachments'][0]['content']['type'], 'AdaptiveCard', 'card')
    check_equal(read(env, 'state'), 'unchanged', 'the state file')
