"""Tests each failure that docs/reference/notification-rules.md lists for `ipam notify`."""
import json
import os
import re
import shlex
import shutil
import subprocess
import types

from harness import Client, check, check_equal, free_port, test, wait_until
from harness.clocks import HOUR, set_clock
from harness.commands import complains
from harness.files import read, replace_file
from harness.notify_lab import (Receiver, allocate, follow, gauges, history, ids_in, new_secret,
                                once, printed, signature, start_with_network)
from harness.preloads import preload_of_faketime
from harness.servers import start_server

LAG, LAST_SUCCESS = 'ipam_notify_lag_seconds', 'ipam_notify_last_success_timestamp_seconds'
SPEED = 15


def with_fast_clock(env):
    """Returns the environment variables that make a process's clock run `SPEED` times as fast."""
    return {**env.variables, 'LD_PRELOAD': preload_of_faketime(), 'FAKETIME': f'+0 x{SPEED}'}


def states(client):
    return [service['state'] for service in client.get('/services').json()]


@test()
def notify_retries_in_order_and_shows_the_failure(env):
    _, client = start_with_network(env)
    ids = allocate(client, 3)
    receiver, old, new = Receiver(env), new_secret(), new_secret()
    responses = [(200, {}, b''), (307, {'Location': '/elsewhere'}, b''),
                 (429, {'Retry-After': '3'}, b'no /private-path for private-header')]
    receiver.respond = lambda handler: responses.pop(0) if responses else (200, {}, b'')
    process = follow(env, '--url', f'{receiver.url}/private-path', '--metrics-file', 'metrics.prom',
                     '--secret-file', replace_file(env, 'secret', old), '--expect-every', '1',
                     '--header-file', replace_file(env, 'headers', 'X-Key: private-header'))
    receiver.wait_for(2)
    replace_file(env, 'secret', f'{old}\n{new}\n')
    receiver.wait_for(3)
    replace_file(env, 'secret', new)
    wait_until('the service is failing', lambda: states(client) == ['failing'])
    report = client.get('/services').body.decode()
    wait_until('the lag grows', lambda: gauges(env)[LAG] >= 2)
    check(ids[0] in read(env, 'state'), 'the position before the failing event is not saved')

    receiver.wait_for(5)
    check_equal(receiver.ids(), [ids[0], *[ids[1]] * 3, ids[2]], 'IDs')
    attempts = receiver.posts[1:4]
    check_equal([post.headers['webhook-signature'] for post in attempts],
                [' '.join(signature(secret, post) for secret in secrets)
                 for post, secrets in zip(attempts, ([old], [old, new], [new]))], 'signatures')
    check_equal(len({post.headers['webhook-timestamp'] for post in attempts}), 3, 'timestamps')
    check_equal({post.path for post in receiver.posts}, {'/private-path'}, 'paths')
    check(attempts[1].time - attempts[0].time >= 1 and attempts[2].time - attempts[1].time >= 3,
          f'attempts at {[post.time for post in attempts]}')
    wait_until('all is well', lambda: states(client) == ['ok'] and gauges(env)[LAG] == 0)
    success = gauges(env)[LAST_SUCCESS]
    wait_until('an idle process succeeds too', lambda: gauges(env)[LAST_SUCCESS] > success)
    check('status 429: no [hidden]' in process.log(), process.log())
    check_equal(re.findall('private|whsec_', process.log() + report), [], 'secrets')


@test()
def notify_names_the_command_that_skips_a_rejected_event(env):
    _, client = start_with_network(env)
    ids = allocate(client, 3)
    receiver = Receiver(env)
    receiver.respond = lambda handler: (
        (422, {}, b'bad host') if handler.headers['webhook-id'] == ids[1] else (200, {}, b''))
    options = ('--url-file', replace_file(env, 'the url', receiver.url))
    for _ in range(2):
        done = once(env, *options, expect=None)
        complains(done, 1, f'the event {ids[1]} to 127.0.0.1:{receiver.port}: status 422: bad host')
    env.ipam(*shlex.split(done.stderr.partition('run: ipam ')[2]))
    check_equal(receiver.ids(), [ids[0], ids[1], ids[1], ids[2]], 'IDs')

    ids = allocate(client)
    receiver.reply(410)
    complains(env.ipam('notify', '--state', 'state', *options, expect=None), 2, 'status 410')
    check_equal(ids_in(printed(once(env))), ids, 'events that are still waiting')


@test()
def notify_gives_up_on_a_hanging_receiver_and_program(env):
    _, client = start_with_network(env)
    ids = allocate(client, 2)
    receiver = Receiver(env)

    def hang(handler):
        if handler.headers['webhook-id'] == ids[0]:
            return 200, {}, b''
        receiver.closing.wait()
    receiver.respond = hang
    process = follow(env, '--url', receiver.url)
    wait_until('the first event is saved meanwhile', lambda: ids[0] in read(env, 'state'), 5)
    receiver.wait_for(2)
    check_equal(process.stop(10), 0, 'exit code on SIGTERM')

    shutil.copy(env.path('state'), env.path('copy'))
    runs = {'no response within 30 seconds': ('--state', 'state', '--url', receiver.url),
            'did not finish within 60 seconds': ('--state', 'copy', '--', 'tail', '-f', 'copy')}
    processes = [env.start(f'run{number}', ['./ipam', 'notify', '--once', *options],
                           env=with_fast_clock(env))
                 for number, options in enumerate(runs.values())]
    for process, message in zip(processes, runs):
        check_equal(process.wait(), 1, 'exit code')
        check(message in process.log() and ids[1] in process.log(), process.log())


@test()
def notify_survives_endless_responses_and_closed_connections(env):
    _, client = start_with_network(env)
    ids = allocate(client, 5)
    receiver = Receiver(env)

    def endless(status):
        def respond(handler):
            handler.wfile.write(f'HTTP/1.1 {status} X\r\n\r\n'.encode())
            while True:
                handler.wfile.write(b'x' * 65536)
        return respond

    def stalled(handler):
        handler.wfile.write(b'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx')
        receiver.closing.wait()

    def close_afterwards(handler):
        handler.wfile.write(b'HTTP/1.1 204 No Content\r\n\r\n')

    steps = [endless(500), endless(200), stalled, close_afterwards]
    receiver.respond = lambda handler: steps.pop(0)(handler) if steps else (200, {}, b'')
    done = once(env, '--url', receiver.url, expect=None)
    complains(done, 1, 'status 500: xxx')
    check(len(done.stderr) < 1000, f'the error has {len(done.stderr)} bytes')
    once(env, '--url', receiver.url)
    check_equal(receiver.ids(), [ids[0], *ids], 'IDs')


@test()
def notify_finishes_its_delivery_when_it_is_stopped(env):
    _, client = start_with_network(env)
    ids = allocate(client, 3)
    receiver = Receiver(env)
    processes = []

    def stop_first(handler):
        wait_until('the process is known', lambda: processes)[0].popen.terminate()
        return 200, {}, b''
    receiver.respond = stop_first
    processes.append(follow(env, '--url', receiver.url))
    check_equal(processes[0].wait(), 0, 'exit code on SIGTERM')
    check_equal(receiver.ids() + ids_in(printed(once(env))), ids, 'events of both runs')

    ids = allocate(client)
    reader, writer = os.pipe()
    os.close(reader)
    done = subprocess.run(['./ipam', 'notify', '--state', 'state'], cwd=env.directory, text=True,
                          env=env.variables, stdout=writer, stderr=subprocess.PIPE, timeout=30)
    os.close(writer)
    complains(done, 1, 'Broken pipe')
    check_equal(ids_in(printed(once(env))), ids, 'events after a closed pipe')


@test()
def notify_pauses_while_its_state_cannot_be_saved(env):
    _, client = start_with_network(env)
    receiver = Receiver(env)
    os.mkdir(env.path('folder'))
    process = follow(env, '--url', receiver.url, state='folder/state')
    complains(once(env, state='folder/state', expect=None), 2, 'another process')
    os.rename(env.path('folder'), env.path('away'))
    ids = allocate(client)
    wait_until('the failure is logged', lambda: 'Delivery is paused' in process.log())
    ids += allocate(client)
    # Start a second process as a reference. Once it has delivered a change, the first process has
    # had enough time to deliver that change too.
    witness = Receiver(env)
    follow(env, '--url', witness.url, state='witness')
    allocate(client)
    witness.wait_for(1)
    check_equal(receiver.ids(), ids[:1], 'events during the pause')
    os.rename(env.path('away'), env.path('folder'))
    receiver.wait_for(3)
    check_equal(receiver.ids(), ids + witness.ids(), 'events')


@test()
def notify_waits_for_ipam_and_ends_if_its_token_is_rejected(env):
    env.ipam('network', 'add', '10.1.0.0/24')
    token = json.loads(env.ipam('token', 'create', 'hook', '--role', 'viewer',
                                '--output', 'json').stdout)['secret']
    complains(once(env, expect=None), 3, 'requires a running server')
    once(env, '--db', 'ipam-data')
    receiver, port = Receiver(env), free_port()
    options = ('--url', receiver.url, '--token', token,
               '--server', f'http://127.0.0.1:{free_port()},http://127.0.0.1:{port}')
    complains(once(env, *options, expect=None), 3, 'cannot reach')
    process = follow(env, *options)
    wait_until('the outage is logged', lambda: 'cannot reach' in process.log())
    env.ipam('allocate', 'net-1')
    start_server(env, '--auth', 'required', port=port)
    wait_until('the change arrives',
               lambda: 'ip_allocated' in [event['type'] for event in receiver.events()])
    env.ipam('token', 'revoke', 'hook')
    check_equal(process.wait(), 2, 'exit code')
    check(token not in process.log(), 'the token is logged')


@test()
def notify_outlasts_the_errors_of_a_proxy(env):
    _, client = start_with_network(env)
    ids = allocate(client)
    proxy, receiver = Receiver(env), Receiver(env)
    options = ('--server', proxy.url, '--url', receiver.url)
    for status in (200, 400, 401, 403, 410, 404):
        proxy.reply(status, b'[]')
        once(env, *options, expect=3)
    process = follow(env, *options)
    wait_until('the error is logged', lambda: 'returned 404' in process.log())

    def forward(handler):
        response = client.get(handler.path.removeprefix('/api/v1'))
        return 200, {name: value for name, value in response.headers.items()
                     if name.startswith(('x-ipam', 'link'))}, response.body
    proxy.respond = forward
    receiver.wait_for(1)
    check_equal(receiver.ids(), ids, 'events')


@test()
def notify_refuses_a_damaged_or_foreign_state_file(env):
    _, client = start_with_network(env)
    state = read(env, 'state')
    complains(once(env, '--reset', '--since', 'rev-99-audit-99', expect=None), 2, '--since')
    check_equal(read(env, 'state'), state, 'the state file after a wrong --reset')
    for number in range(3):
        env.ipam('network', 'add', f'10.9.{number}.0/24', '--db', 'other')
    complains(once(env, '--db', 'other', expect=None), 2, '--reset')
    for text in ('', state[:20], re.sub('rev-', 'ver-', state), 'x' * 10000):
        replace_file(env, 'state', text)
        complains(once(env, expect=None), 2, '--reset')
        check_equal(read(env, 'state'), text, 'the refused state file')
    check_equal(ids_in(printed(once(env, '--reset', '--since', 'start'))), ids_in(history(client)),
                'events after a reset')


@test()
def notify_reports_events_that_a_retention_has_deleted(env):
    for retention, command, message in (
            ('audit', (), 'events were lost'),
            ('history', ('--site', 'London'), '--history-retention')):
        node = types.SimpleNamespace(env=env, id=retention)
        options = ('--db', retention, *command)
        env.ipam('network', 'add', '10.1.0.0/24', '--site', 'London', '--db', retention)
        once(env, *options, state=f'{retention}.state')
        for words in ('allocate net-1', 'release 10.1.0.1') * 2:
            env.ipam(*words.split(), '--db', retention)
        # These runs fail at their first delivery, so their state files hold only the starting
        # position.
        starts = ('start', '2000-01-01') if retention == 'audit' else ()
        for start in starts:
            once(env, *options, '--since', start, '--', 'false', state=start, expect=1)
        set_clock(node, 72 * HOUR)
        client = Client(free_port())
        env.start(retention, ['./ipam', 'server', '--host', '127.0.0.1', '--port', str(client.port),
                              '--db', retention, f'--{retention}-retention', '1'],
                  env=node.variables)
        wait_until('a write has moved the clock', lambda: client.request(
            'POST', '/vrfs', {'name': 'later'}).status == 201)
        wait_until('old data is deleted', lambda: client.request(
            'GET', '/allocations?at=3').status == 410, 90)
        done = env.ipam('notify', '--state', f'{retention}.state', *options, expect=None)
        complains(done, 2, message)
        env.ipam(*shlex.split(done.stderr.partition('run: ipam ')[2]))
        for start in starts:
            complains(once(env, *options, '--since', start, state=start, expect=None), 2, message)


@test()
def notify_refuses_wrong_usage(env):
    start_server(env)
    url = f'--url http://127.0.0.1:{free_port()}/private'
    replace_file(env, 'short', 'whsec_private')
    for options, message in (
            ('--action ip_relased', "did you mean 'ip_released'"),
            ('--site ""', '--site must not be empty'),
            ('--format xml', '--format must be'),
            ('--since yesterday', '--since must be'),
            ('--since 9999-01-01', 'in the future'),
            ('--reset', '--reset requires --once'),
            ('--vrf missing', 'missing'),
            ('--within nonsense', 'nonsense'),
            ('--url ftp://127.0.0.1/private', '--url does not begin with'),
            ('--url-file short', '--url-file short does not begin with'),
            (f'{url} -- cat', 'one receiver'),
            ('--secret-file short', 'requires --url'),
            (f'{url} --secret-file short', '24 to 64 bytes'),
            (f'{url} --header-file missing', 'cannot read --header-file missing'),
            ('-- "cat -n"', 'without a shell')):
        done = env.ipam('notify', '--state', 'state', *shlex.split(options), expect=None)
        complains(done, 2, message)
        check('private' not in done.stderr, done.stderr)
    complains(env.ipam('notify', expect=None), 2, '--state is required')
    for state in ('ipam-data', 'missing/state'):
        complains(once(env, state=state, expect=None), 2, 'cannot use the state file')
    check(not os.path.exists(env.path('state')), 'a refused command has created a state file')
