"""Clients decide the same without the words of errors."""
import concurrent.futures

from harness import check, check_equal, test
from harness.clusters import Cluster
from harness.cni_runtime import Runtime
from harness.rewriting_proxy import REPLACED, start_proxy
from harness.servers import start_server

CIDR = '10.5.0.0/24'

# The CLI adds these phrases itself. Each command below must show only the one next to it.
ADVICE = ('printer (alloc-1)', '--ip 10.5.0.9 --force', 'ipam label merge', '--on-conflict skip',
          'ipam allocation show')
REFUSED = (
    (f'allocate {CIDR} --ip 10.5.0.1', 'printer (alloc-1)'),
    (f'allocate {CIDR} --ip 10.6.0.1', None),
    ('adopt 10.5.0.9', '--ip 10.5.0.9 --force'),
    ('label rename site LEEDS Leeds', 'ipam label merge'),
    ('label rename site York Leeds', None),
    ('label edit site York --slug leeds', None),
    ('release alloc-1 --fence 999', 'ipam allocation show'),
    ('import networks.csv', '--on-conflict skip'),
    ('import hosts.csv', None),
)


def both_ways(env, port):
    return {'direct': port, 'without words': start_proxy(env, port)}


def start_with_obstacles(env):
    """Starts a server on which 10.5.0.1 is allocated and 10.5.0.9 is in quarantine."""
    client = start_server(env)[1]
    client.post('/networks', {'cidr': CIDR, 'quarantine_seconds': 3600})
    client.post('/allocations', {'cidr': CIDR, 'hostname': 'printer'})
    client.post('/allocations', {'cidr': CIDR, 'ip': '10.5.0.9'})
    env.ipam('release', 'alloc-2')
    return client


def ipam_at(env, port, line, expect=1):
    return env.ipam(*line.split(), '--server', f'http://127.0.0.1:{port}', expect=expect).stderr


@test()
def reasons_decide_the_advice_of_the_cli(env):
    client = start_with_obstacles(env)
    client.post('/observations', {'hosts': [{'ip': '10.5.0.9'}]}, 200)
    for name in ('York', 'Leeds', 'LEEDS'):
        client.post('/labels', {'kind': 'site', 'name': name})
    for name, text in (('networks', f'cidr,description\n{CIDR},other\n'),
                       ('hosts', 'ip,hostname\n10.5.0.9,late\n')):
        with open(env.path(f'{name}.csv'), 'w', encoding='ascii') as file:
            file.write(text)
    ways = both_ways(env, client.port)
    for line, advice in REFUSED:
        errors = {way: ipam_at(env, port, line) for way, port in ways.items()}
        for way, error in errors.items():
            check_equal([one for one in ADVICE if one in error], [advice] if advice else [],
                        f'the advice of {line}, {way}: {error}')
        check(REPLACED in errors['without words'] or line == 'import networks.csv', f'{errors}')
    warning = ipam_at(env, ways['without words'], 'label add site YORK', expect=0)
    check(REPLACED in warning, f'the warning is missing: {warning}')


@test()
def reasons_tell_the_cli_of_a_wrong_token(env):
    for way, port in both_ways(env, start_server(env, '--auth', 'required')[1].port).items():
        error = ipam_at(env, port, 'list --token ipam_wrong')
        check('revoked, mistyped' in error, f'{way}: {error}')


@test()
def reasons_tell_the_cli_of_a_missing_leader(env):
    cluster = Cluster(env).form().start()
    survivor = cluster.follower()
    for node in cluster.nodes:
        if node is not survivor:
            node.kill()
    ports = both_ways(env, survivor.http_port).values()
    with concurrent.futures.ThreadPoolExecutor() as threads:
        write = threads.submit(ipam_at, env, survivor.http_port, f'allocate {CIDR}')
        for error in threads.map(lambda port: ipam_at(env, port, 'network list'), ports):
            check('add --stale' in error and 'consistency=' not in error, error)
        check('Nothing was changed' in write.result(), write.result())


@test()
def reasons_decide_the_results_of_the_cni_plugin(env):
    client = start_with_obstacles(env)
    client.post('/networks', {'cidr': '10.9.0.0/32'})
    client.post('/allocations', {'cidr': '10.9.0.0/32'})
    errors = {}
    for way, port in both_ways(env, client.port).items():
        runtime = Runtime(env, [port], [CIDR])
        result = runtime.call('ADD', 'a')
        check_equal(runtime.call('ADD', 'a'), result, f'a second ADD, {way}')
        for _ in range(2):
            runtime.call('DEL', 'a', prevResult=result)
        runtime.call('CHECK', 'a', code=100, prevResult=result)
        missing = Runtime(env, [port], ['10.99.0.0/24'])
        missing.call('DEL', 'b')
        errors[way] = [
            missing.call('ADD', 'b', code=7),
            Runtime(env, [port], [CIDR, '10.9.0.0/32']).call('ADD', 'b', code=101),
            *(runtime.call('ADD', 'b', code=102, variables={'CNI_ARGS': f'IP={ip}'})
              for ip in ('10.5.0.1', '10.5.0.9'))]
        check_equal(len(client.get('/allocations').json()), 2, f'the allocations, {way}')
    for direct, wordless in zip(errors['direct'], errors['without words']):
        check(REPLACED in wordless['msg'] and 'force' not in direct['msg'], f'{direct} {wordless}')
        check_equal(wordless['details'], direct['details'], 'the advice')
