"""Sets the wall clocks of nodes."""
import datetime
import os

from harness.clusters import Cluster
from harness.preloads import own_wall_clock

HOUR = 3600


def set_clock(node, seconds):
    """Sets the node's wall clock, even while it runs. Its monotonic clock is unaffected."""
    path = node.env.path(f'clock-{node.id}')
    with open(path + '.new', 'w', encoding='ascii') as file:
        file.write(f'{seconds:+d}\n')
    os.replace(path + '.new', path)
    node.variables = {**node.env.variables, **own_wall_clock(node.env),
                      'FAKETIME_TIMESTAMP_FILE': path, 'FAKETIME_NO_CACHE': '1'}


def form_with_clocks(env, size=3, seconds=0):
    cluster = Cluster(env, size).form()
    for node in cluster.nodes:
        set_clock(node, seconds)
        node.start()
    cluster.wait_healthy()
    network = cluster.nodes[0].post('/networks', {'cidr': '10.9.0.0/24'}).json()['id']
    return cluster, network


def seconds_off(record):
    """Returns how far the record's timestamp is from the real time."""
    made = datetime.datetime.fromisoformat(record['allocated_at'].replace('Z', '+00:00'))
    return (made - datetime.datetime.now(datetime.timezone.utc)).total_seconds()
