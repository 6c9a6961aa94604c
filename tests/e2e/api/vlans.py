"""Tests VLANs and labels on real processes: the next free VID, and the data of earlier releases."""
import concurrent.futures
import json
import threading

from harness import Broken, NotSent, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.load import same_on_all
from harness.releases import for_each_release
from harness.stored_data import Alone, answers_of, unpacked

REQUESTS, CLIENTS = 200, 50


@test()
def next_free_vlan_is_unique_when_the_leader_is_killed(env):
    cluster = Cluster(env).form().start()
    leader = cluster.leader()
    answered, lock = {}, threading.Lock()

    def create(number):
        name, attempts = f'v{number}', [number]

        def attempt():
            attempts[0] += 1
            client = cluster.nodes[attempts[0] % len(cluster.nodes)].client(seconds_max=10)
            try:
                response = client.request('POST', '/vlans', {'group': 'campus', 'name': name},
                                          {'Idempotency-Key': name})
            except (NotSent, Broken):
                return None
            finally:
                client.close()
            return response.status not in (503, 504) and response
        response = wait_until(f'{name} has a response', attempt, 60)
        check_equal(response.status, 201, repr(response))
        with lock:
            answered[name] = response.json()['vid']
            if len(answered) == REQUESTS // 4:
                leader.kill()

    with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
        list(pool.map(create, range(REQUESTS)))
    check(not leader.process.alive(), 'the leader was not killed')
    check_equal(sorted(answered.values()), list(range(1, REQUESTS + 1)), 'the VIDs')
    leader.start()
    cluster.wait_healthy()
    vlans = json.loads(same_on_all(cluster.nodes, '/vlans'))
    check_equal(sorted((vlan['name'], vlan['vid']) for vlan in vlans), sorted(answered.items()),
                'the stored VLANs')
    entries = leader.get(f'/audit?resource={vlans[0]["id"]}').json()
    check_equal([entry['action'] for entry in entries], ['vlan_created'], 'the audit entries')


@for_each_release()
def released_data_shows_its_labels_without_a_write(env, release):
    facts = unpacked(env, release)
    server = Alone(env, 'alone')

    def read(*paths):
        return [json.loads(body) for _, body in answers_of(server, paths).values()]

    def restart():
        check_equal(server.process.stop(), 0, 'exit code')
        server.start().wait_healthy()

    server.start().wait_healthy()
    labels, vlans, networks, allocations = read('/labels', '/vlans', '/networks', '/allocations')
    used = set()
    for one in networks + allocations:
        used |= {('tag', tag) for tag in one['tags']}
        used |= {('site', site) for key, site in one.get('metadata', {}).items() if key == 'site'}
    check(used, 'the recorded data has no tags or sites')
    shown = {(label['kind'], label['name']) for label in labels}
    check(used <= shown, f'labels are missing: {used - shown}')
    if '/labels' not in facts['alone']:  # The release could not store any labels.
        check(all(label['implicit'] and label['use_count'] > 0 for label in labels), f'{labels}')
    restart()
    check_equal(read('/labels', '/vlans'), [labels, vlans], 'the records after a restart')
    client = server.client()
    client.post('/vrfs', {'name': 'first-write'})
    client.close()
    check_equal(read('/labels', '/vlans'), [labels, vlans], 'the records after the first write')
    restart()
    check_equal(read('/labels', '/vlans'), [labels, vlans], 'the records after the last restart')
    env.notes.append(f'{len(labels)} labels of the kinds {sorted({kind for kind, _ in shown})}')
