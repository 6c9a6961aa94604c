"""Runs docs/connect/notifications.md, and the packaged unit, with local receivers."""
import os
import re
import shutil
import signal
import socket

from harness import ROOT, Client, check, check_equal, test, wait_until
from harness.documents import commands_in, read_document
from harness.files import read, replace_file
from harness.guides import with_ipam_in_the_path
from harness.metrics import named_metrics, promtool
from harness.notify_lab import Receiver, allocate, signature, write_script
from harness.programs import need_programs
from harness.servers import make_certificates, start_server
from harness.services import Machine

GUIDE = 'docs/connect/notifications.md'
RULES = 'docs/reference/notification-rules.md'
ALERTS = 'docs/reference/alerts.md'
EXAMPLE = 'examples/notifications'


def without_origin(line):
    """Removes what differs between runs: the time, the event ID and the user."""
    return re.sub(r'^\S+Z (rev-\S+ )?| by \S+:', '', line.strip('`\n '))


def run_examples(env, commands):
    """Runs the guide's commands. Commands with --state follow changes indefinitely, so they are
    left running in the background."""
    for command in commands:
        state = re.search(r'--state (\S+)', command)
        if not state:
            env.run(['bash', '-e', '-c', command])
            continue
        shell = env.start(state[1], ['bash', '-c', command], start_new_session=True)
        env.closers.append(lambda shell=shell: kill_group(shell.popen.pid))
        wait_until(f'{command} has started', lambda: os.path.exists(env.path(state[1])))


def kill_group(group):
    try:
        os.killpg(group, signal.SIGKILL)
    except ProcessLookupError:
        pass  # The shell has replaced itself with its only command, which has ended.


@test()
def notify_guide_examples_reach_their_receivers(env):
    need_programs(env, 'logger', 'openssl')
    _, client = start_server(env)
    env.ipam('network', 'add', '10.1.0.0/24', '--site', 'London')
    certificates = make_certificates(env, 'certificates')
    chat, cmdb = Receiver(env), Receiver(env, certificates)
    replace_file(env, 'slack.url', chat.url + '/services/T0/B0/key\n')
    write_script(env, 'mail', 'echo "$*" >> mails; cat >> mails')
    write_script(env, 'logger', f'exec {shutil.which("logger")} --socket syslog "$@"')
    syslog = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    env.closers.append(syslog.close)
    syslog.bind(env.path('syslog'))
    syslog.settimeout(30)
    with_ipam_in_the_path(env)
    env.variables.update(SSL_CERT_FILE=f'{certificates}/ca.pem', NO_PROXY='127.0.0.1')
    run_examples(env, commands_in(GUIDE, 'Tell our chat channel when a subnet is nearly full'))
    run_examples(env, [command.replace('https://cmdb.example.com', cmdb.url)
                       for command in commands_in(GUIDE, 'Other receivers')])

    allocate(client, 204)
    env.ipam('release', '10.1.0.2', '--message', 'CHG-1234')
    formats = read_document(RULES).partition('\n## Formats\n')[2]
    shown_chat, shown_text = re.findall(r'```text\n(.*?)```', read_document(GUIDE) + formats, re.S)
    chat.wait_for(2)
    check('This is a test' in chat.events()[0]['text'], chat.events())
    check_equal(without_origin(chat.events()[1]['text']), without_origin(shown_chat), 'chat')
    post = cmdb.wait_for(204)
    check_equal(post.headers['webhook-signature'], signature(read(env, 'cmdb.secret'), post),
                'signature')
    wait_until('the release is mailed', lambda: without_origin(shown_text) in map(
        without_origin, read(env, 'mails').splitlines()))
    check(read(env, 'mails').startswith('-s ipam noc@example.com\n'), 'arguments of mail')
    check(syslog.recv(100_000).endswith(b' ipam-audit: ' + cmdb.posts[0].body),
          'syslog does not have the complete first event')


@test()
def notify_unit_delivers_and_its_alerts_fit_its_metrics(env):
    machine, chat = Machine(env), Receiver(env)
    shutil.copytree(os.path.join(ROOT, EXAMPLE), f'/usr/share/doc/ipam/{EXAMPLE}',
                    dirs_exist_ok=True)
    replace_file(env, 'slack.url', chat.url)
    machine.start('ipam')
    machine.follow(read_document(GUIDE).partition('\n## Run it as a service\n')[2])
    wait_until('the service has a position',
               lambda: os.path.exists('/var/lib/ipam-notify-chat/state'))
    client = Client(8080)
    client.post('/networks', {'cidr': '10.1.0.0/24', 'threshold_percent': 1})
    allocate(client, 3)
    check(b'threshold_reached' in chat.wait_for(1).body, chat.posts)
    name = f'notify-{socket.gethostname()}-chat'
    wait_until('the service is listed', lambda: [
        (one['name'], one['state']) for one in client.get('/services').json()] == [(name, 'ok')])

    # The exporter runs as another user.
    metrics = env.run(['setpriv', '--reuid=daemon', 'cat',
                       '/run/ipam-notify-chat/ipam-notify.prom']).stdout
    check(f'{{name="{name}"}}' in metrics, metrics)
    promtool('check', 'metrics', stdin=metrics)
    alerts = read_document(f'{EXAMPLE}/ipam-notify-alerts.yml')
    check_equal(named_metrics(alerts), named_metrics(metrics), 'metrics with an alert')
    check_equal(machine.services['ipam-notify@chat'].stop(), 0, 'exit code on SIGTERM')


@test()
def notify_alerts_pass_their_tests(env):
    promtool('test', 'rules', os.path.join(ROOT, EXAMPLE, 'ipam-notify-alerts-test.yml'))
    for alert in re.findall(r'alert: (\w+)', read_document(f'{EXAMPLE}/ipam-notify-alerts.yml')):
        check(f'`{alert}`' in read_document(ALERTS), f'{ALERTS} does not explain {alert}')
