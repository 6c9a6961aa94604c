"""Tests the CNI plugin with direct calls, with the reference plugins, and under failures."""
import concurrent.futures
import http.server
import json
import os
import re
import socket
import textwrap
import threading

from harness import Client, Skip, check, check_equal, free_port, test, wait_until
from harness.clusters import Cluster
from harness.cni_runtime import REFERENCE_PLUGINS, VERSIONS, Runtime, addresses_of, need_namespaces
from harness.commands import complains
from harness.documents import commands_in, read_document
from harness.guides import with_ipam_in_the_path
from harness.load import same_on_all
from harness.probes import without_probes
from harness.servers import TlsServer, local_url, make_certificates, start_server

V4, V6 = '10.88.0.0/16', 'fd00:88::/64'


def with_networks(client):
    client.post('/networks', {'cidr': V4, 'gateway': '10.88.0.1'})
    client.post('/networks', {'cidr': V6})
    return client


def containers(client):
    """Returns NODE/CONTAINER for each active allocation."""
    parts = [one['owner'].split('/') for one in client.get('/allocations').json()]
    return sorted(f'{part[1]}/{part[3]}' for part in parts)


def lossy_proxy(env, port):
    """Starts a proxy that forwards all requests, but closes the connection instead of returning the
    response to a write."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            response = Client(port, root='').request('GET', self.path)
            self.send_response(response.status)
            self.send_header('Content-Length', str(len(response.body)))
            self.end_headers()
            self.wfile.write(response.body)

        def do_POST(self):
            body = self.rfile.read(int(self.headers['Content-Length']))
            server.statuses.append(Client(port, root='').request(
                'POST', self.path, body,
                {'Idempotency-Key': self.headers['Idempotency-Key']}).status)

        def log_message(self, *_):
            pass
    server = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    server.statuses = []
    threading.Thread(target=server.serve_forever, daemon=True).start()
    env.closers.append(server.shutdown)
    return server


@test()
def cni_calls_behave_as_specified_in_every_version(env):
    client = with_networks(start_server(env)[1])
    client.post('/networks', {'cidr': '10.9.0.0/32'})
    client.post('/allocations', {'cidr': '10.9.0.0/32', 'owner': 'cni/other/pods/full/eth0'})
    proxy, spare = lossy_proxy(env, client.port), without_probes(env, client.port)
    for version in VERSIONS:
        runtime = Runtime(env, [client.port], [V4, V6], version)
        result = runtime.call('ADD', 'a')
        check_equal((result['cniVersion'], addresses_of(result)),
                    (version, ['10.88.0.2/16', 'fd00:88::1/64']), 'the result')
        check_equal(runtime.call('ADD', 'a'), result, 'a second ADD')
        runtime.call('CHECK', 'a', code=0 if version >= '0.4.0' else 1, prevResult=result)
        for command in ('STATUS', 'GC'):
            runtime.call(command, code=0 if version == '1.1.0' else 1)
        runtime.call('DEL', 'a', prevResult=result)
        check_equal(runtime.add('b'), addresses_of(result), 'the released addresses')
        runtime.call('DEL', 'a', prevResult=result)
        runtime.call('CHECK', 'a', code=100 if version >= '0.4.0' else 1, prevResult=result)
        check_equal(containers(client), ['other/full', 'worker-1/b', 'worker-1/b'], 'after DEL')
        for _ in range(2):
            runtime.call('DEL', 'b', variables={'CNI_NETNS': ''})

        full = Runtime(env, [client.port], [V6, '10.9.0.0/32'], version)
        check('10.9.0.0/32' in full.call('ADD', 'c', code=101)['msg'], 'the network is not named')
        check_equal(containers(client), ['other/full'], 'after an ADD in a full network')
        full.call('DEL', 'c')

        lossy = Runtime(env, [proxy.server_port, spare], [V4, V6], version)
        proxy.statuses.clear()
        check_equal(lossy.add('d'), addresses_of(result), 'an ADD whose response was lost')
        check_equal(proxy.statuses, [200], 'the lost responses')
        check_equal(containers(client), ['other/full', 'worker-1/d', 'worker-1/d'], 'the retry')
        lossy.call('DEL', 'd')

        away = Runtime(env, [free_port()], [V4], version)
        for command in ('ADD', 'DEL'):
            error = away.call(command, 'e', code=11)
            check(away.config['ipam']['server'][0] in error['msg'], f'no server in {error}')
        Runtime(env, [free_port()], [V4], version, ttl=60, del_best_effort=True).call('DEL', 'e')
        check_equal(containers(client), ['other/full'], f'at the end of {version}')
    check_equal(runtime.call('VERSION')['supportedVersions'], list(VERSIONS), 'the versions')
    Runtime(env, [proxy.server_port], [V4], timeout=1).call('ADD', 'f', code=11)
    runtime.call('DEL', 'f')
    check_equal(containers(client), ['other/full'], 'after an ADD without any response')


@test()
def cni_add_takes_requested_addresses_and_gateways(env):
    client = with_networks(start_server(env)[1])
    runtime = Runtime(env, [client.port], [V4, {'network': 'net-2', 'gateway': 'fd00:88::1'}],
                      ttl=600)
    arguments = {'CNI_ARGS': 'K8S_POD_NAMESPACE=shop;K8S_POD_NAME=web-0;IP=10.88.0.9'}
    result = runtime.call('ADD', 'a', variables=arguments, isGateway=True)
    check_equal(result['ips'], [{'address': '10.88.0.9/16', 'gateway': '10.88.0.1'},
                                {'address': 'fd00:88::2/64', 'gateway': 'fd00:88::1'}], 'ips')
    made = client.get('/allocations/alloc-1').json()
    check_equal((made['hostname'], made['metadata'], made['owner']),
                ('web-0', {'namespace': 'shop', 'pod': 'web-0'}, 'cni/worker-1/pods/a/eth0'), 'pod')
    runtime.call('CHECK', 'a', prevResult=result)
    for address, code in (('10.88.0.9', 102), ('10.88.0.1', 102), ('10.1.0.1', 7)):
        runtime.call('ADD', 'b', code=code, runtimeConfig={'ips': [address]})
    Runtime(env, [client.port], [V6]).call('ADD', 'b', code=7, isDefaultGateway=True)
    missing = Runtime(env, [client.port], ['10.1.0.0/24'])
    missing.call('ADD', 'b', code=7)
    missing.call('DEL', 'b')
    Runtime(env, [client.port], [V4]).call('DEL', 'a', prevResult=result)
    check_equal(containers(client), [], 'after a DEL whose configuration lost a network')


@test()
def cni_keeps_containers_in_a_reservation_of_a_shared_lan(env):
    client = start_server(env)[1]
    env.ipam('network', 'add', '192.168.20.0/24', '--gateway', 'first')
    env.ipam('reservation', 'add', '192.168.20.224-192.168.20.225', '--reason', 'Pods')
    env.ipam('reservation', 'add', '192.168.20.10-192.168.20.19', '--reason', 'printers')

    def runtime(reservation):
        return Runtime(env, [client.port], [{'network': 'net-1', 'reservation': reservation}],
                       '1.1.0', status='server')
    pods = runtime('pods')
    for address in '192.168.20.9', '192.168.20.10':
        pods.call('ADD', 'a', code=7, runtimeConfig={'ips': [address]})
    results = [pods.call('ADD', 'a', runtimeConfig={'ips': ['192.168.20.225']})]
    pods.call('STATUS')
    results.append(runtime('res-1').call('ADD', 'b'))
    check_equal([result['ips'] for result in results],
                [[{'address': f'192.168.20.{host}/24', 'gateway': '192.168.20.1'}]
                 for host in (225, 224)], 'the addresses')
    pods.call('ADD', 'c', code=101)
    message = pods.call('STATUS', code=50)['msg']
    check('reservation pods of net-1 is full' in message, message)
    for name in '', 'servers':
        runtime(name).call('ADD', 'c', code=7)
    env.ipam('reservation', 'delete', 'net-1', 'res-1')
    for container in 'a', 'b':
        pods.call('DEL', container)
    check_equal(containers(client), [], 'after the reservation was deleted')


@test()
def cni_status_asks_the_server_only_if_configured(env):
    client = with_networks(start_server(env)[1])
    client.post('/networks', {'cidr': '10.9.0.0/32'})
    with socket.create_server(('127.0.0.1', 0)) as silent:
        port = silent.getsockname()[1]
        Runtime(env, [port], [V4], '1.1.0').call('STATUS')
        Runtime(env, [port], [V4], '1.1.0', status='server').call('STATUS', code=50)
        Runtime(env, [port, client.port], [V4], timeout=2).add('failover')
    Runtime(env, [client.port], [V4], '1.1.0', token_file=env.path('none')).call('STATUS', code=50)
    small = Runtime(env, [client.port], [V6, '10.9.0.0/32'], '1.1.0', status='server')
    small.call('STATUS')
    small.add('a')
    small.call('STATUS', code=50)


@test()
def cni_needs_only_a_token_for_one_vrf(env):
    certificates = make_certificates(env, 'certificates', '127.0.0.1')
    for command in ('vrf add blue', f'network add {V4}', f'network add {V4} --vrf blue'):
        env.ipam(*command.split(), '--db', 'data')
    made = env.ipam('token', 'create', 'cni', '--role', 'editor', '--vrf', 'blue', '--db', 'data',
                    '--output', 'json')
    with open(env.path('token'), 'w') as file:
        file.write(json.loads(made.stdout)['secret'] + '\r\n')
    server = TlsServer(env, certificates, '--auth', 'required')

    def runtime(network, **section):
        return Runtime(env, [], [network], '1.1.0', server=server.url, status='server',
                       **{'ca_cert': server.ca, 'token_file': env.path('token'), **section})
    blue = runtime({'cidr': V4, 'vrf': 'blue'}, ttl=600)
    results = {name: blue.call('ADD', name) for name in 'abc'}
    blue.call('STATUS')
    blue.call('CHECK', 'a', prevResult=results['a'])
    for _ in range(2):
        blue.call('DEL', 'a', prevResult=results['a'])
    blue.call('GC', **{'cni.dev/valid-attachments': [{'containerID': 'b', 'ifname': 'eth0'}]})
    left = json.loads(env.ipam('list', '--db', 'data', '--output', 'json').stdout)
    check_equal([one['owner'] for one in left], ['cni/worker-1/pods/b/eth0'], 'what is left')
    runtime({'network': 'net-1'}).call('ADD', 'd', code=7)
    check('token_file' in runtime(V4, token_file='').call('DEL', 'b', code=7)['details'], 'advice')
    check('certificate' in runtime(V4, ca_cert='').call('ADD', 'd', code=11)['msg'], 'the cause')


@test()
def cni_gc_releases_only_what_this_node_no_longer_uses(env):
    client = with_networks(start_server(env)[1])
    own = Runtime(env, [client.port], [V4], '1.1.0', 'node')
    other = Runtime(env, [client.port], [V4], '1.1.0', 'node-2')
    for name in ('used', 'multus', 'half-written', 'leaked'):
        own.add(name)
    other.add('leaked')
    everything = containers(client)
    results, multus = env.path('results'), env.path('multus')
    os.mkdir(results)

    def gc(*options, expect=0):
        return env.ipam('cni', 'gc', '--cache-dir', results, '--output', 'json', *options,
                        expect=expect)
    complains(gc(own.save(), '--min-age', '0', expect=None), 1, '--force')
    complains(gc(own.save(), '--force', '--cache-dir', multus, expect=None), 1, multus)
    own.cache(results, 'used')
    own.cache(multus, 'multus')
    open(os.path.join(results, 'pods-half-written-eth0'), 'w').close()
    for options, action in (((), 'too recent'), (('--min-age', '0', '--dry-run'), 'would release')):
        rows = json.loads(gc(own.save(), '--cache-dir', multus, *options).stdout)
        check_equal([(row['action'], row['ip']) for row in rows], [(action, '10.88.0.5')], 'rows')
    own.call('GC')
    own.call('GC', code=7, **{'cni.dev/valid-attachments': [{'container': 'used'}]})
    check_equal(containers(client), everything, 'before anything may be released')
    gc(own.save(), '--cache-dir', multus, '--min-age', '0')
    check_equal(containers(client), [one for one in everything if one != 'node/leaked'], 'after gc')
    own.call('GC', **{'cni.dev/attachments': [{'containerID': 'used', 'ifname': 'eth0'}]})
    check_equal(containers(client), ['node-2/leaked', 'node/used'], 'after GC with a list')
    own.call('GC', **{'cni.dev/valid-attachments': None})
    check_equal(containers(client), ['node-2/leaked'], 'after GC with null')


@test(300)
def cni_500_concurrent_adds_survive_a_killed_leader(env):
    cluster = Cluster(env).form().start()
    leader = with_networks(cluster.leader())
    survivors = [node for node in cluster.nodes if node is not leader]
    ports = [node.http_port for node in cluster.nodes]
    hosts = [Runtime(env, ports[i:] + ports[:i], [V4, V6], '1.1.0', f'host{i}', timeout=60)
             for i in range(3)]
    calls = [(hosts[number % 3], f'c{number}') for number in range(500)]
    ready, finished = threading.Barrier(len(calls)), []

    def add(host, name):
        ready.wait()
        addresses = host.add(name)
        finished.append(name)
        if finished.index(name) == 50:
            leader.kill()
            env.notes.append(f'{len(finished)} ADDs had finished when the leader died')
        return addresses
    with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
        results = list(pool.map(lambda call: add(*call), calls))
        given = sorted(address.partition('/')[0] for result in results for address in result)
        check_equal(len(set(given)), 1000, 'the number of different addresses')
        held = survivors[0].get('/allocations').json()
        check_equal(sorted(one['ip'] for one in held), given, 'the addresses in ipam')
        list(pool.map(lambda call: call[0].call('DEL', call[1]), calls[:400]))
    check_equal(len(survivors[0].get('/allocations').json()), 200, 'addresses after the DELs')
    for host in hosts:
        host.call('GC', **{'cni.dev/valid-attachments': []})
    same_on_all(survivors, '/allocations')
    check_equal(survivors[0].get('/allocations').json(), [], 'what is left')


@test()
def cni_guide_connects_namespaces_with_bridge_and_macvlan(env):
    need_namespaces(env)
    if not os.path.exists(f'{REFERENCE_PLUGINS}/bridge'):
        raise Skip('containernetworking-plugins is missing: scripts/setup.sh ci installs it')
    _, client = start_server(env)
    with_ipam_in_the_path(env)
    for command in commands_in('docs/connect/cni.md', 'Prepare ipam'):
        env.run(['bash', '-ec', command])
    listed = json.loads(re.search(r'```json\n(.*?)```', read_document('docs/connect/cni.md'),
                                  re.S)[1])
    multus = read_document('examples/kubernetes/multus-network.yaml').partition('config: |')[2]
    env.run(['sh', '-ec', 'ip link add eth1 up type veth peer name wire; ip link set wire up'])
    for config in ({**listed, **listed['plugins'][0]}, json.loads(multus)):
        runtime = Runtime(env, [], [])
        runtime.program = f'{REFERENCE_PLUGINS}/{config["type"]}'
        runtime.config = config
        config['ipam'].update(server=local_url(client.port), token_file=env.path('cni.token'),
                              node='n')
        results = {}
        for name in ('one', 'two'):
            env.run(['ip', 'netns', 'add', name])
            results[name] = runtime.call('ADD', name)
        check_equal(len(addresses_of(results['two'])), len(config['ipam']['networks']), 'addresses')
        for name, peer in (('one', 'two'), ('two', 'one')):
            for address in addresses_of(results[peer]):
                ping = ['ip', 'netns', 'exec', name, 'busybox', 'ping', '-c1', '-W1',
                        address.partition('/')[0]]
                wait_until(f'{name} reaches {address}',
                           lambda ping=ping: env.run(ping, expect=None).returncode == 0)
        runtime.call('CHECK', 'one', prevResult=results['one'])
        runtime.call('DEL', 'one', prevResult=results['one'])
        env.run(['sh', '-ec', 'ip netns delete one; ip netns delete two'])
        runtime.call('DEL', 'two', variables={'CNI_NETNS': ''})
        check_equal(containers(client), [], f'after the DELs of {config["type"]}')


@test()
def cni_daemonset_installs_the_plugin_and_finds_cached_networks(env):
    need_namespaces(env)
    client = with_networks(start_server(env)[1])
    runtime = Runtime(env, [client.port], [V4])
    runtime.add('used')
    runtime.add('leaked')
    runtime.cache(env.path('var/cni/multus/results'), 'used')
    for folder in ('secret', 'opt/cni/bin', 'etc/ipam-cni'):
        os.makedirs(env.path(folder))
    with open(env.path('secret/token'), 'w') as file:
        file.write('secret')
    script = textwrap.dedent(re.search(r'- \|\n((?: {14}.*\n)+)', read_document(
        'examples/kubernetes/cni-daemonset.yaml'))[1])
    script = re.sub(r'(?<=[ "])/(?=secret|opt|etc)', '', script).replace('/usr/bin/ipam', 'ipam')
    script = script.replace('sleep 600', 'break').replace('cni gc', 'cni gc --min-age 0')
    with_ipam_in_the_path(env)
    # The mounts hide the machine's own CNI files from the command.
    env.run(['unshare', '-m', 'sh', '-ec',
             'mount --bind var /var/lib; [ ! -d /etc/cni ] || mount -t tmpfs none /etc/cni\n'
             + script])
    check_equal(containers(client), ['worker-1/used'], 'after the script')
    check_equal(os.listdir(env.path('etc/ipam-cni')), ['token'], 'the installed credentials')
    runtime.program = env.path('opt/cni/bin/ipam-cni')
    check_equal(runtime.add('next'), ['10.88.0.3/16'], 'an ADD of the installed plugin')
