"""Makes the disks of nodes full, slow or faulty."""
import os
import shutil
import subprocess

from harness import Skip, private_network
from harness.clusters import Cluster
from harness.preloads import build_preload

DISK_MIB = 96  # its reserve is the least there is: 16 MiB
HANGS_MS = 3_600_000


def mount_small_disks(env, cluster):
    """Each node's directory is a file system of its own. They vanish with the mount namespace."""
    if not private_network():
        raise Skip('no mount namespace of its own')
    for node in cluster.nodes:
        os.makedirs(node.directory)
        command = ['mount', '-t', 'tmpfs', '-o', f'size={DISK_MIB}m', 'tmpfs', node.directory]
        mounted = subprocess.run(command, capture_output=True, text=True)
        if mounted.returncode != 0:
            raise Skip(f'no tmpfs: {mounted.stderr.strip()}')
        env.closers.append(lambda path=node.directory: subprocess.run(['umount', '-l', path]))


def filler(node):
    return os.path.join(node.directory, 'filler')


def fill(node, left_mib=0):
    """Takes what is free on the node's disk, but for so much."""
    with open(filler(node), 'ab', buffering=0) as file:
        while True:
            free = shutil.disk_usage(node.directory).free - (left_mib << 20)
            if free <= 0:
                return
            try:
                file.write(bytes(min(free, 1 << 20)))
            except OSError:
                return


def preload_io_error(env, cluster):
    """Makes each node's disk one that can be told to fail; gives how."""
    library = build_preload(env, 'io_error')
    for node in cluster.nodes:
        node.trigger = env.path(f'fail{node.id}')
        node.variables = {**env.variables, 'LD_PRELOAD': library, 'IPAM_IO_ERROR': node.trigger}

    def begin(node, name):
        with open(node.trigger + '.new', 'w', encoding='utf-8') as file:
            file.write(name)
        os.rename(node.trigger + '.new', node.trigger)
    return begin


def start_with_slow_syncs(env):
    """Returns a cluster whose nodes obey slow_down() and speed_up()."""
    cluster = Cluster(env)
    library = build_preload(env, 'slow_sync')
    for node in cluster.nodes:
        node.trigger = env.path(f'slow{node.id}')
        node.variables = {**env.variables, 'LD_PRELOAD': library, 'IPAM_SLOW_SYNC': node.trigger}
    return cluster.form().start()


def slow_down(node, name, milliseconds):
    with open(node.trigger + '.new', 'w', encoding='utf-8') as file:
        file.write(f'{milliseconds} {name}')
    os.rename(node.trigger + '.new', node.trigger)


def speed_up(node):
    os.remove(node.trigger)
