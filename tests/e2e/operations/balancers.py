"""nginx and HAProxy in front of three nodes, with the files of examples/ of which only the
addresses are changed."""
import glob
import os
import re
import shutil
import signal
import socket
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import ROOT, Client, check, check_equal, free_port, test, wait_until, yaml_shape
from harness.clusters import Cluster
from harness.load import Load, verify_nothing_lost
from harness.netbox import ADDRESSES, PREFIXES, Netbox
from harness.programs import need
from harness.proxies import Names, adapted, private_nginx_folders, start_haproxy
from harness.retrying import RetryingLoad, verify_exactly_once
from harness.sample_data import make_networks


class Balanced:
    """Looks like a node to Load: a port to send requests to."""

    def __init__(self, port):
        self.port = port

    def client(self, **options):
        return Client(self.port, **options)


def one_port(env):
    """A cluster whose nodes have one port and an address each, as on machines of their own."""
    env.variables['IPAM_AUTH'] = 'off'  # Otherwise, a cluster on loopback refuses a proxy.
    cluster = Cluster(env).form()
    for node in cluster.nodes:
        node.host, node.http_port = f'127.0.0.{10 + node.id}', cluster.nodes[0].http_port
    return cluster


def start_nginx(env, cluster, names):
    """(process, port)"""
    program = need('nginx')
    port = free_port()
    path = adapted(env, 'cluster/nginx.conf', [
        private_nginx_folders(env),
        ('listen 80;', f'listen 127.0.0.1:{port};'),
        ('resolver 127.0.0.11 ', f'resolver {names.address} '),
        (':8080', f':{cluster.nodes[0].http_port}')])
    command = [program, '-c', path, '-p', env.directory, '-e', 'stderr', '-g',
               f'daemon off; pid {env.path("nginx.pid")};']
    env.run([*command, '-t'])
    return env.start('nginx', command), port


def wait_for_answer(balancer, port, node=None):
    """Until it answers; by this node, where one is given."""
    def answers():
        check(balancer.alive(), f'it ended with {balancer.popen.returncode}: {balancer.log()}')
        response = Client(port).request('GET', '/cluster/status')
        return response.status == 200 and (not node or response.json()['node_id'] == node.id)
    wait_until(f'the balancer reaches {f"node {node.id}" if node else "a node"}', answers)


def loses_nothing(env, start):
    """Clients without keys, while a node dies and comes back: no request is made twice."""
    cluster, names = one_port(env).start(), Names()
    names.know(cluster.nodes)
    balancer, port = start(env, cluster, names)
    wait_for_answer(balancer, port)
    ids = make_networks(cluster.nodes[0], ['10.0.0.0/16'])
    load = Load([Balanced(port)], ids, clients=8, seed=env.seed)
    # While a node is down, a balancer itself answers for requests that it lost: not known then.
    load.balancer_statuses = (502, 504)
    load.start()
    load.wait_for(200)
    victim = cluster.follower()
    victim.kill()
    load.wait_for(load.count() + 200)
    victim.start()
    victim.wait_healthy()
    load.stop()
    verify_nothing_lost(cluster.nodes, [load], ids)
    env.notes.append(f'{load.count()} acknowledged, {len(load.unknown)} unknown')
    return balancer


def follows_nodes(env, start):
    """It starts while a node has no address yet, finds it later, and again under another address;
    then all nodes are restarted in turn, and clients with keys see nothing but 503."""
    cluster, names = one_port(env), Names()
    first, second, late = cluster.nodes
    for node in (first, second):
        node.start()
    names.know([first, second])
    balancer, port = start(env, cluster, names)
    wait_for_answer(balancer, port)
    late.start()
    names.know(cluster.nodes)
    wait_for_answer(balancer, port, late)
    late.process.stop()
    late.host = '127.0.0.23'
    late.start()
    names.know(cluster.nodes)
    wait_for_answer(balancer, port, late)
    cluster.wait_healthy()
    ids = make_networks(first, ['10.0.0.0/16'])
    load = RetryingLoad([Balanced(port)], ids, clients=8).start()
    for node in cluster.nodes:
        load.wait_for_more(50)
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        load.wait_for_more(50)
        node.start().wait_healthy()
    load.wait_for_more(50)
    load.stop()
    verify_exactly_once(cluster.nodes, [load])
    env.notes.append(f'{load.count()} acknowledged, retries {dict(load.retries)}')
    check(all(why.startswith('503 ') for why in load.retries), f'retries {dict(load.retries)}')


@test()
def nginx(env):
    check_equal(loses_nothing(env, start_nginx).stop(), 0, 'exit code of nginx')


@test()
def haproxy(env):
    loses_nothing(env, start_haproxy)


@test()
def own_pages_change_things_behind_the_examples(env):
    """Each passes on the Host with its port, which a page's Origin has."""
    cluster, names = one_port(env).start(), Names()
    names.know(cluster.nodes)
    for number, start in enumerate((start_nginx, start_haproxy)):
        balancer, port = start(env, cluster, names)
        wait_for_answer(balancer, port)
        for origin, status in ((f'http://127.0.0.1:{port + 1}', 403),
                               (f'http://127.0.0.1:{port}', 201)):
            answer = Client(port).request('POST', '/networks', {'cidr': f'10.{number}.0.0/16'},
                                          {'Origin': origin})
            check_equal(answer.status, status, f'a page of {origin} behind {balancer.name}')


@test()
def both_apis_and_the_page_are_behind_the_examples(env):
    cluster, names = one_port(env).start(), Names()
    names.know(cluster.nodes)
    for number, start in enumerate((start_nginx, start_haproxy)):
        balancer, port = start(env, cluster, names)
        wait_for_answer(balancer, port)
        browser, box = Client(port, root='/'), Netbox(port)
        page = browser.request('GET', '', None, {'Accept': 'text/html'})
        files = re.findall(r'"(ui/[^"]+)"', page.body.decode())
        check(page.status == 200 and files, f'the page behind {balancer.name}: {page!r}')
        for file in files:
            browser.get(file)
        prefix = box.post(PREFIXES, {'prefix': f'10.{number}.0.0/24'})
        made = box.post(f'{PREFIXES}{prefix["id"]}/available-ips/', [{'dns_name': 'a'}] * 3)
        box(200, 'PUT', f'{ADDRESSES}{made[0]["id"]}/', made[0], {'Idempotency-Key': str(number)})
        check_equal(box.all(f'{ADDRESSES}?parent={prefix["prefix"]}&limit=1'), made, 'by its links')
        check_equal(Client(port).get(f'/networks/10.{number}.0.0%2F24').json()['id'],
                    f'net-{prefix["id"]}', 'the same network')
        balancer.stop()


def script_of_page(browser):
    page = browser.request('GET', '', None, {'Accept': 'text/html'})
    return re.search(r'src="(ui/[^"]+)"', page.body.decode())[1]


@test()
def web_ui_loads_behind_the_examples_while_versions_differ(env):
    """Node 2 runs a copy of the binary with another version of the web UI."""
    cluster, names = one_port(env), Names()
    names.know(cluster.nodes)

    def serve(node, program):
        node.process = env.start(f'node{node.id}', [
            program, 'server', '--db', f'data{node.id}', '--host', node.host,
            '--port', str(node.http_port), '--auth', 'required'])
        node.wait_healthy()
        return node.client(root='/')
    first, second, third = cluster.nodes
    serve(first, './ipam')
    script = script_of_page(serve(third, './ipam'))
    version, other = script.split('/')[1].encode(), Path(env.path('other'))
    other.write_bytes(Path(env.path('ipam')).read_bytes().replace(version, b'0' * len(version)))
    other.chmod(0o755)
    other_script = script_of_page(serve(second, './other'))
    check(script != other_script, 'the versions are the same')
    for start in (start_haproxy, start_nginx):
        balancer, port = start(env, cluster, names)
        wait_until('the balancer is ready',
                   lambda: Client(port).request('GET', '/health').status == 200)
        if start is start_haproxy:
            wait_until('HAProxy knows all nodes', lambda: len(set(
                re.findall(r'ipam_web/(node.) .*is UP', balancer.log()))) == 3)
        for _ in range(30):
            Client(port, root='/').get(script_of_page(Client(port, root='/')))
    for path in [script, other_script] * 20:
        Client(port, root='/').get(path)


@test()
def haproxy_ends_the_streams_of_a_frozen_node(env):
    env.variables['IPAM_AUTH'] = 'off'
    cluster, names = Cluster(env, 1).form().start(), Names()
    names.know(cluster.nodes)
    balancer, port = start_haproxy(env, cluster, names)
    wait_for_answer(balancer, port)
    with socket.create_connection(('127.0.0.1', port), timeout=20) as stream:
        stream.sendall(b'GET /api/v1/watch HTTP/1.1\r\nHost: localhost\r\n\r\n')
        check(stream.recv(4096).startswith(b'HTTP/1.1 200'), 'the watch has not begun')
        cluster.nodes[0].process.popen.send_signal(signal.SIGSTOP)
        while stream.recv(4096):  # This times out if the stream stays open.
            pass
    cluster.nodes[0].kill()


@test()
def nginx_follows_nodes(env):
    follows_nodes(env, start_nginx)


@test()
def nginx_avoids_a_node_that_is_not_ready(env):
    """The second node has no leader, because its peers never start."""
    env.variables['IPAM_AUTH'] = 'off'
    cluster, names = Cluster(env, 1).form().start(), Names()
    ready, unready = cluster.nodes[0], Cluster(env).nodes[1]
    unready.host, unready.http_port = '127.0.0.12', ready.http_port
    unready.form(unready.cluster.members)
    unready.start()
    wait_until('the second node responds', lambda: unready.get('/health', expect=503))
    names.know([ready, unready])
    balancer, port = start_nginx(env, cluster, names)
    wait_for_answer(balancer, port, unready)
    network, = make_networks(ready, ['10.0.0.0/16'])

    def send(number):
        client = Client(port, seconds_max=60)
        if number % 2:
            return client.request('GET', '/networks').status
        return client.request('POST', '/allocations', {'network_id': network},
                              {'Idempotency-Key': str(number)}).status
    with ThreadPoolExecutor(30) as pool:
        check_equal(list(pool.map(send, range(30))), [201, 200] * 15, 'statuses')
    check_equal(len(ready.get('/allocations').json()), 15, 'allocations')


@test()
def haproxy_follows_nodes(env):
    follows_nodes(env, start_haproxy)


@test()
def example_files_are_well_formed(env):
    """tests/containers/ runs the files for Docker and Kubernetes."""
    for path in glob.glob(os.path.join(ROOT, 'examples/**/*.sh'), recursive=True):
        env.run(['bash', '-n', path])
        check(os.access(path, os.X_OK), f'{path} is not executable')
    for path in glob.glob(os.path.join(ROOT, 'examples/**/*.y*ml'), recursive=True):
        yaml_shape.check_file(path)


@test()
def compose_example_builds_its_image_once(env):
    with open(os.path.join(ROOT, 'examples/cluster/docker-compose.yml'), encoding='utf-8') as file:
        shared, services = file.read().split('\nservices:\n')
    check('build:' not in shared, 'all nodes inherit the build')
    check_equal(re.findall(r'^    (build:|pull_policy: never)', services, re.M),
                ['build:', 'pull_policy: never', 'pull_policy: never'], 'sources of the image')


@test()
def kubernetes_pods_have_a_temporary_directory(env):
    """A backup through a pipe needs one, and the root file system is read-only."""
    for name in ('statefulset.yaml', 'rescue.yaml'):
        with open(os.path.join(ROOT, 'examples/kubernetes', name), encoding='utf-8') as file:
            check('mountPath: /tmp}' in file.read(), f'{name} does not mount /tmp')


@test()
def kubernetes_backup_volume_holds_every_copy(env):
    node, backup = (Path(ROOT, 'examples/kubernetes', name).read_text()
                    for name in ('statefulset.yaml', 'backup.yaml'))
    copy, volume = (int(re.search(r'storage: (\d+)Gi', text)[1]) for text in (node, backup))
    kept = int(re.search(r'--keep, "(\d+)"', backup)[1])
    check(volume >= (kept + 1) * copy, f'{volume} GiB for {kept} backups of {copy} GiB')


@test()
def docker_entrypoint_forms_a_node(env):
    """The image's entry point, with the image's folder replaced by the test's."""
    with open(os.path.join(ROOT, 'examples/cluster/docker-entrypoint.sh'), encoding='utf-8') as file:
        text = file.read()
    check('data=/data\n' in text, 'the entry point names its folder otherwise')
    entry = env.path('entrypoint.sh')
    with open(entry, 'w', encoding='utf-8') as file:
        file.write(text.replace('data=/data\n', f'data={env.path("data")}\n'))
    os.chmod(entry, 0o755)
    health = os.path.join(ROOT, 'examples/cluster/docker-healthcheck.sh')

    def start(name, **variables):
        port = str(free_port())
        environment = {**env.variables, 'PATH': f'{env.directory}:{os.environ["PATH"]}',
                       'IPAM_PORT': port, 'IPAM_HOST': '127.0.0.1', **variables}
        process = env.start(name, [entry], env=environment)

        def healthy():
            check(process.alive(), f'it ended with {process.popen.returncode}: {process.log()}')
            return env.run([health], expect=None, env=environment).returncode == 0
        wait_until('the health check passes', healthy)
        check_equal(process.stop(), 0, 'exit code on SIGTERM')
        check(env.run([health], expect=None, env=environment).returncode != 0,
              'the health check passes without a server')

    start('standalone')
    shutil.rmtree(env.path('data'))
    node = {'IPAM_NODE_ID': '1', 'IPAM_CLUSTER_ID': '100',
            'IPAM_RAFT_ADDR': f'localhost:{free_port()}'}
    start('alone', **node)
    start('alone', **node)  # again, on the data that is there
    shutil.rmtree(env.path('data'))
    os.makedirs(env.path('data/lost+found'))  # as a volume with a file system of its own has it
    start('member', **node, IPAM_INITIAL_MEMBERS='1:' + node['IPAM_RAFT_ADDR'])
