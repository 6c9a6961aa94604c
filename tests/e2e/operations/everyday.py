"""Runs the manual's daily tasks and its answers to common questions."""
import re
from pathlib import Path

from harness import Environment, check, check_equal, test, wait_until
from harness.documents import blocks, read_document, secret_in
from harness.guides import STEP, follow
from harness.servers import need_ports
from harness.tokens import recorder
from operations.deployed import Deployment

QUESTIONS = '../start/questions'


def one_node(env: Environment) -> Deployment:
    """Starts the first node of the deployment guide, and logs the workstation in."""
    cluster = Deployment(env)
    env.variables['HOME'] = env.directory
    cluster.follow('deployment', '1. Create the first node', 1)
    cluster.wait_until_secured(1)
    secret = secret_in(cluster.follow('deployment', '2. Create the first token', 1))
    cluster.at_client(f'echo {secret} | ipam login https://node1.example.com:8080 --ca-cert ca.pem')
    return cluster


@test()
def everyday_tasks_print_what_they_show(env: Environment) -> None:
    env.variables['TMPDIR'] = env.directory
    check_equal(follow(env, 'docs/use/command-line.md'), 5, 'outputs that were compared')


@test(120)
def everyday_examples_leave_the_cluster_of_a_login_alone(env: Environment) -> None:
    cluster = one_node(env)
    env.variables['TMPDIR'] = env.directory
    follow(env, 'docs/use/command-line.md')
    section = read_document('README.md').partition('\n## A first allocation\n')[2]
    cluster.at_client(STEP.findall(section)[0][0])
    check_equal(cluster.at_client('ipam network list --output json').strip(), '[]', 'networks')


@test(120)
def everyday_token_is_replaced_without_an_outage(env: Environment) -> None:
    cluster = one_node(env)
    create, revoke = blocks(QUESTIONS, 'How do I replace a token without an outage?')
    secrets = [secret_in(cluster.at_client(command))
               for command in ('ipam token create provisioning --role editor', create)]

    def statuses() -> list[int]:
        return [cluster.request(1, 'GET', '/networks', None,
                                {'Authorization': f'Bearer {secret}'}).status for secret in secrets]
    check_equal(statuses(), [200, 200], 'the old and the new token during the switch')

    def load(site: str, secret: str, option: str = '--strict') -> str:
        Path(env.path(f'{site}.csv')).write_text(f'cidr,site\n10.5.0.0/24,{site}\n')
        return f'ipam import {site}.csv --on-conflict update --token {secret} {option}'
    old, new = secrets
    cluster.at_client(load('Oslo', old), '! ' + load('Rome', new), load('Rome', new, ''),
                      load('Bern', new))
    cluster.at_client(revoke)
    check_equal(statuses(), [401, 200], 'the old and the new token afterward')


@test(120)
def everyday_second_login_keeps_the_first(env: Environment) -> None:
    cluster = one_node(env)
    script = (f'ipam login {recorder(env).url} --ca-cert lab-ca.pem\n'
              'ipam network list --server https://node1.example.com:8080')
    second = cluster.at_client(f'exec <<< lab\n{script}\nipam whoami --output json')
    check('"alice"' in second, second)
    first = cluster.at_client('ipam whoami --server https://node1.example.com:8080 --output json')
    check('"root"' in first, first)


@test(120)
def everyday_repairs_use_the_local_node_despite_a_login(env: Environment) -> None:
    cluster = one_node(env)
    secret = secret_in(cluster.at_client('ipam token create former --role admin'))
    cluster.on(1, f'echo {secret} | ipam login https://node1.example.com:8080 --ca-cert ca.pem')
    cluster.at_client('ipam token revoke former')  # Any use of that login now fails.
    check('leader' in cluster.follow('troubleshooting', 'Check a node', 1), 'no status')
    cluster.on(1, blocks('recovery', 'Choose a history')[0], 'ipam backup verify other-history.db')


@test(120)
def everyday_lease_job_reaches_a_secured_cluster(env: Environment) -> None:
    cluster = one_node(env)
    secret = secret_in(cluster.at_client('ipam token create leases --role editor',
                                         'ipam network add 10.77.0.0/24'))
    Path(env.path('leases')).write_text('0 02:00:00:00:00:09 10.77.0.109 laptop *\n')
    crontab = re.findall(r'```crontab\n(.*?)```', read_document('docs/connect/dhcp.md'), re.S)[0]
    job = re.sub(r'(?m)^(?:[*/\d]+ ){5}root ', '', crontab).replace('ipam_SECRET', secret)
    cluster.on(4, 'cp ca.pem /etc/ipam/ca.pem',
               'set -a\n' + job.replace('/var/lib/kea/kea-leases4.csv', 'leases'))
    check('10.77.0.109' in cluster.at_client('ipam observation list 10.77.0.0/24'),
          'the lease was not recorded')


@test()
def everyday_drop_in_opens_port_443(env: Environment) -> None:
    """setpriv stands in for systemd, and leaves the node only the drop-in's capabilities."""
    need_ports(443, 5000)
    drop_in, = blocks(QUESTIONS, 'How does the packaged service use port 443?', 'ini')
    settings = dict(re.findall(r'^(\w+)=(.*)', drop_in, re.M))
    bounding, ambient = ('-all,+' + settings[key].removeprefix('CAP_').lower()
                         for key in ('CapabilityBoundingSet', 'AmbientCapabilities'))
    env.ipam('cluster', 'create', 'localhost', '--data-dir', 'node', '--api-addr', '127.0.0.1:8080')
    env.start('node', ['setpriv', '--securebits=+noroot', f'--bounding-set={bounding}',
                       f'--inh-caps={ambient}', f'--ambient-caps={ambient}', 'env',
                       settings['Environment'], './ipam', 'server', '--cluster', '--db', 'node'])
    wait_until('the node serves port 443', lambda: '"healthy"' in env.run(
        ['curl', '--cacert', 'node/ca.pem', 'https://localhost/api/v1/health'], expect=None).stdout)
