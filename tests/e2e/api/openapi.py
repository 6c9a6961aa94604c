"""The OpenAPI document against the server that serves it."""
from harness import check, check_equal, test
from harness.random_requests import Requests
from harness.schema import complaint
from harness.servers import start_server

REQUESTS, REQUESTS_FULL = 3000, 100000
# For an operation that the random ones did not get accepted: as the document's examples have it.
EXAMPLES_MAX = 50
# Where a server alone, on which nothing was done before, cannot accept one.
NEVER_ACCEPTED = {('get', '/cluster/status'), ('post', '/cluster/nodes'),
                  ('delete', '/cluster/nodes/{id}'), ('patch', '/cluster/nodes/{id}'),
                  ('post', '/cluster/transfer-leader'),
                  # These need a provider. sessions.py compares their successes with the document.
                  ('post', '/sign-in/start'), ('post', '/sign-in'), ('post', '/sign-out'),
                  ('get', '/whoami/tokens'), ('post', '/whoami/tokens'),
                  ('delete', '/whoami/tokens/{id}'), ('delete', '/people/tokens'),
                  ('post', '/sign-in/password')}  # directory.py compares this one.


def numbers(counts):
    """'GET /networks 120/87' for each operation: how many were sent, and how many accepted."""
    return ', '.join(f'{method.upper()} {pattern} {sent}/{accepted}'
                     for (method, pattern), (sent, accepted) in sorted(counts.items()))


def unlike_the_document(document, operation, answer):
    """What of this answer the document says otherwise, or does not say."""
    kind = answer.headers.get('content-type', '').split(';')[0]
    content = operation['responses'].get(str(answer.status), {}).get('content', {})
    declared = operation['responses'].get(str(answer.status), {}).get('headers', {})
    for name in 'Link', 'Location', 'ETag', 'Warning', 'X-Total-Count', 'Idempotent-Replayed':
        if answer.status < 300 and name.lower() in answer.headers and name not in declared:
            return f'the header {name} is not declared'
    if answer.status >= 400:
        schema = {'$ref': '#/components/schemas/Problem'}
    elif kind == 'application/json' and kind in content:
        schema = content[kind]['schema']
    else:
        return ''
    return complaint(document, schema, answer.json())


@test(120)
def random_requests_find_no_500(env):
    """Every answer is one that the document describes, with the fields that it names."""
    _, client = start_server(env, '--auth', 'off')
    document = client.get('/openapi.json').json()
    requests = Requests(document, env.seed)
    statuses = {}
    counts = {(method, pattern): [0, 0] for method, pattern, _ in requests.operations}

    def send(method, path, pattern, body, headers, operation):
        answer = client.request(method.upper(), path, body, headers)
        statuses[answer.status] = statuses.get(answer.status, 0) + 1
        counts[method, pattern][0] += 1
        counts[method, pattern][1] += 200 <= answer.status < 300
        requests.known.learn(pattern, answer)
        what = f'--seed {env.seed}: {method.upper()} {path} {body!r} {headers}: {answer!r}'
        check(answer.status != 500, what)
        if answer.status >= 400:
            problem = answer.json()
            check(problem['code'] == answer.status and problem['reason'], what)
        else:
            check(str(answer.status) in operation['responses'], what)
        check_equal(unlike_the_document(document, operation, answer), '', what)

    def make_objects():
        """A network, an allocation, a reservation and a VRF that nothing else uses; they are the
        newest ones."""
        fresh = sum(sent for sent, _ in counts.values())
        for field in client.get('/custom-fields').json():  # It may be required.
            client.delete(f'/custom-fields/{field["id"]}')
        for path, body in (('/vrfs', {'name': f'empty-{fresh}'}), ('/vrfs', {'name': f'fresh-{fresh}'}),
                           ('/vlans', {'group': f'fresh-{fresh}'}),
                           ('/labels', {'kind': 'role', 'name': f'fresh-{fresh}'}),
                           ('/tokens', {'name': f'fresh-{fresh}', 'role': 'viewer'}),
                           ('/grants', {'group': f'fresh-{fresh}', 'role': 'viewer'}),
                           ('/networks', {'cidr': '192.168.7.0/24', 'vrf': f'fresh-{fresh}'}),
                           ('/networks', {'cidr': '172.16.7.0/25', 'vrf': f'fresh-{fresh}'}),
                           ('/networks', {'cidr': '172.16.7.128/25', 'vrf': f'fresh-{fresh}'}),
                           ('/networks', {'cidr': '192.168.1.0/24', 'vrf': f'fresh-{fresh}'})):
            answer = client.post(path, body)
            requests.known.learn(path, answer)
        network = answer.json()['id']
        answer = client.post('/custom-fields', {'key': f'fresh-{fresh}', 'kinds': ['vlan']})
        requests.known.learn('/custom-fields', answer)
        answer = client.request('PUT', '/services/fresh', {'kind': 'dns', 'state': 'ok'})
        requests.known.learn('/services', answer)
        answer = client.post('/allocations', {'network_id': network, 'ttl': 600})
        requests.known.learn('/allocations', answer)
        answer = client.post(f'/networks/{network}/reservations', {'start': '192.168.1.9'})
        requests.known.learn('/networks/{id}/reservations', answer)

    make_objects()
    for _ in range(REQUESTS_FULL if env.full else REQUESTS):
        send(*requests.next())
    # What was not accepted yet is sent as the document's examples have it, of objects that are there.
    for method, pattern, operation in requests.operations:
        for _ in range(EXAMPLES_MAX):
            if counts[method, pattern][1] > 0 or (method, pattern) in NEVER_ACCEPTED:
                break
            make_objects()
            path, body = requests.example(method, pattern, operation)
            send(method, path, pattern, body, {}, operation)
    missing = [f'{method.upper()} {pattern}' for (method, pattern), (_, accepted) in counts.items()
               if accepted == 0 and (method, pattern) not in NEVER_ACCEPTED]
    check(not missing, f'--seed {env.seed}: never accepted: {missing}')
    env.notes.append(f'sent/accepted: {numbers(counts)}')
    env.notes.append(' '.join(f'{status}: {count}' for status, count in sorted(statuses.items())))
