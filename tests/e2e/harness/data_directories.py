"""Rolls back, damages, empties and compacts the data of nodes."""
import glob
import os
import re
import shutil

from harness import check, wait_until


def copy_of(node):
    return node.directory + '.copy'


def set_back(node):
    shutil.rmtree(node.directory)
    shutil.copytree(copy_of(node), node.directory)


def flip_a_bit(path, text):
    with open(path, 'r+b') as file:
        places = [found.start() for found in re.finditer(text, file.read())]
        check(places, f'{path} does not contain {text}')
        for place in places:
            file.seek(place)
            file.write(bytes([text[0] ^ 1]))


def remove_databases(node):
    for pattern in ('raft.*', 'state.db*'):
        for path in glob.glob(os.path.join(node.directory, pattern)):
            os.remove(path)


def compact_logs(nodes):
    """Compacts the complete log of each node. It retries, because the leader keeps entries for a
    while if a node has just stopped."""
    def is_compacted(node):
        env = node.env
        env.ipam('cluster', 'snapshot', '--server', f'http://{node.host}:{node.http_port}')
        status = node.status()
        return status['snapshot_index'] == status['last_log_index']
    wait_until('the logs are compacted', lambda: all(is_compacted(node) for node in nodes))


def empty_data_directory(node):
    """As if its disk had been replaced; cluster.json stays."""
    for name in os.listdir(node.directory):
        if name != 'cluster.json' and os.path.isfile(os.path.join(node.directory, name)):
            os.remove(os.path.join(node.directory, name))
