"""Creates networks, hosts and MAC addresses for tests that need some data."""
import threading

from harness import check, check_equal, wait_until

CIDR = '10.50.0.0/24'


def make_networks(node, prefixes, clients=8):
    """Makes each prefix a network through one node; the ids."""
    todo, ids, failures = list(enumerate(prefixes)), {}, []
    lock = threading.Lock()

    def work():
        with node.connected() as client:
            while True:
                with lock:
                    if not todo:
                        return
                    number, cidr = todo.pop()
                answer = client.request('POST', '/networks', {'cidr': cidr})
                if answer.status != 201:
                    failures.append(f'{cidr}: {answer!r}')
                    return
                ids[number] = answer.json()['id']

    threads = [threading.Thread(target=work) for _ in range(clients)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    check(not failures, f'networks that were not made: {failures[:3]}')
    check_equal(len(ids), len(prefixes), 'networks made')
    return [ids[number] for number in range(len(prefixes))]


def allocate(client, count, prefix='host'):
    names = [f'{prefix}-{number}' for number in range(count)]
    for name in names:
        client.post('/allocations', {'cidr': CIDR, 'hostname': name})
    return set(names)


def hostnames(client):
    return {allocation['hostname'] for allocation in client.get('/allocations').json()}


def make_history(client):
    """Creates and returns a released allocation named `retired`. The server does not read it at
    startup."""
    old = client.post('/allocations', {'cidr': CIDR, 'hostname': 'retired'}).json()
    client.post(f'/allocations/{old["id"]}/release', None, expect=204)
    # Add a later audit entry, because the server reads the last audit entry at startup.
    client.post('/networks', {'cidr': '10.51.0.0/24'})
    return old


def allocate_with_retries(node, network, **fields):
    def made():
        with node.connected() as client:
            answer = client.request('POST', '/allocations', {'network_id': network, **fields})
        return answer.json() if answer.status == 201 else None
    return wait_until('an allocation is made', made)


def mac(number: int) -> str:
    """Returns a MAC address that shows the number in decimal digits, as an IPv4 address does."""
    return f'02:00:00:00:{number // 100:02}:{number % 100:02}'


def hex_mac(number):
    return f'02:00:00:00:{number >> 8:02x}:{number & 255:02x}'
