"""What a server answers does not change when it is killed, nor from node to node: whatever the
OpenAPI document can ask for, after random requests made every kind of object."""
from harness import check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.random_requests import Requests
from harness.stored_data import Made, essence, paths_of_data

REQUESTS, REQUESTS_FULL = 1500, 30000
RESERVATIONS = 20


def reserve_first_addresses(client, made):
    """Random addresses seldom belong to a network, so random reservations are usually refused."""
    for network in client.get('/networks').json()[:RESERVATIONS]:
        path = f'/networks/{network["id"]}/reservations'
        body = {'start': network['cidr'].split('/')[0], 'reason': 'kept', 'tags': ['a']}
        made.note('POST', path, body, {}, client.request('POST', path, body))


def make_random_things(env, node, made):
    """Random requests of the document through one node; every third write has a key."""
    with node.connected() as client:
        requests = Requests(client.get('/openapi.json').json(), env.seed)
        # A random request may define a required field, which refuses all later objects of its kind.
        body = {'cidr': '172.16.0.0/24'}
        made.note('POST', '/networks', body, {}, client.post('/networks', body))
        reserve_first_addresses(client, made)
        for number in range(REQUESTS_FULL if env.full else REQUESTS):
            method, path, pattern, body, headers, operation = requests.next()
            if pattern.startswith('/cluster'):
                continue
            method = method.upper()
            takes_key = any(parameter['name'] == 'Idempotency-Key'
                            for parameter in operation.get('parameters', ()))
            headers.pop('Idempotency-Key', None)
            if takes_key and number % 3 == 0:
                headers['Idempotency-Key'] = f'key-{number}'
            answer = client.request(method, path, body, headers)
            requests.known.learn(pattern, answer)
            made.note(method, path, body, headers, answer)
        reserve_first_addresses(client, made)
        return requests.document


def answers_of(node, paths):
    with node.connected() as client:
        return {path: essence(client.request('GET', path)) for path in paths}


def check_same(what, before, found, after):
    """A lease or a quarantine may have ended meanwhile: then it is as before, or as after it."""
    for path, answer in before.items():
        if found[path] != after[path]:
            check_equal(found[path], answer, f'{what}: GET {path}')


@test(150)
def answers_outlive_restarts_and_are_those_of_all_nodes(env):
    cluster = Cluster(env).form().start()
    made = Made()
    document = make_random_things(env, cluster.leader(), made)
    paths = paths_of_data(document, made)
    check(len(paths) > 20 and made.replies and made.reservations, f'too little was made, --seed {env.seed}: {paths}')

    expected = answers_of(cluster.leader(), paths)
    for node in cluster.nodes:
        found, now = answers_of(node, paths), answers_of(cluster.leader(), paths)
        check_same(f'node {node.id}, --seed {env.seed}', expected, found, now)
        expected = now
    for node in cluster.nodes:
        node.kill()
    for node in cluster.nodes:
        node.start()
    cluster.wait_healthy()
    # Leases that end meanwhile and the election itself are news: all but those must be as it was.
    changed = {path for path, answer in answers_of(cluster.nodes[0], paths).items()
               if answer != expected[path] and not path.startswith(('/audit', '/history'))}
    for path in changed:
        check('expires_at":"' in expected[path][1].decode() or 'stats' in path,
              f'--seed {env.seed}: GET {path} was {expected[path]}')
    expected = answers_of(cluster.nodes[0], paths)
    for node in cluster.nodes[1:]:
        wait_until(f'node {node.id} answers as node 1', lambda: answers_of(node, paths) ==
                   answers_of(cluster.nodes[0], paths))

    with cluster.nodes[1].connected() as client:
        for method, path, body, headers, answer in made.replies:
            again = client.request(method, path, body, headers)
            if b'LOCAL_TOKEN_NEEDED' in answer[1]:  # Each node names its own data directory.
                check_equal(again.json().get('cause'), 'LOCAL_TOKEN_NEEDED', f'{method} {path}')
                continue
            check_equal(essence(again), answer, f'--seed {env.seed}: {method} {path} again')
            if again.status < 300 or again.status == 409:  # others may not have reached the state
                check_equal(again.headers.get('idempotent-replayed'), 'true', f'{method} {path}')
    env.notes.append(f'{len(paths)} paths, {len(made.replies)} keys, {len(changed)} changed by time')
