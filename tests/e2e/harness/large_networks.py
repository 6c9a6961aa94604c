"""Fills a network with millions of allocations."""
import threading
import time

from harness import Client, check, check_equal

PER_REQUEST = 1000      # the most that one request may scatter
CLIENTS = 4
NETWORK, USABLE = '10.0.0.0/8', (1 << 24) - 2
FREE_PERCENT = 1


def in_parallel(port, work, items):
    """work(client, item) for each item, by CLIENTS threads. Raises the first failure."""
    todo, failures, lock = list(reversed(items)), [], threading.Lock()

    def run():
        client = Client(port, seconds_max=600)
        try:
            while not failures:
                with lock:
                    if not todo:
                        return
                    item = todo.pop()
                work(client, item)
        except Exception as error:  # a thread's exception would be lost
            failures.append(repr(error))
        finally:
            client.close()
    threads = [threading.Thread(target=run) for _ in range(CLIENTS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    check(not failures, f'failed: {failures[:3]}')


def ask(client, path, body, status):
    """Asks again after a 503: so many changes wait for state.db, and nothing was done."""
    while (response := client.request('POST', path, body)).status == 503:
        time.sleep(0.1)
    check_equal(response.status, status, f'POST {path}: {response!r}')


def fill(port, network, records):
    """`records` allocations of one address each, and one block of what else is not to be free."""
    rest = USABLE - records - records * FREE_PERCENT // 100
    Client(port).post('/allocations', {'network_id': network, 'count': rest})
    body = {'network_id': network, 'count': PER_REQUEST, 'contiguous': False,
            'hostname': 'host-of-the-scale-test'}
    in_parallel(port, lambda client, _: ask(client, '/allocations', body, 201),
                list(range(records // PER_REQUEST)))
