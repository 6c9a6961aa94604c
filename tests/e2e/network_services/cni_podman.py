"""Runs the CNI plugin and `ipam cni gc` under Podman, through an outage of ipam and a reboot.

The node has its own mount, process and hostname namespaces. Its /var/lib and /etc/cni are folders
of the test, which survive a reboot. The containers need no image and no cgroups.
"""
import json
import os
import re
import shutil

from harness import Client, Skip, check, check_equal, free_port, test, wait_until
from harness.cni_runtime import REFERENCE_PLUGINS, Runtime, need_namespaces
from harness.servers import start_server

NETWORK = '10.88.0.0/24'
SETTINGS = '''
[containers]
cgroups = "disabled"
default_sysctls = []
default_ulimits = []
[network]
network_backend = "cni"
cni_plugin_dirs = {plugins}
[engine]
cgroup_manager = "cgroupfs"
events_logger = "none"
runtime = "crun"
'''
# The empty /sys/fs/cgroup keeps Podman away from the machine's cgroups.
BOOT = '''
hostname node-1
for folder in /run /dev/shm /sys/fs/cgroup; do mount -t tmpfs none $folder; done
mount --bind var /var/lib
mount --bind cni /etc/cni
touch booted
while true; do sleep 3600; done
'''


class PodmanNode:
    def __init__(self, env, port, section):
        self.env = env
        runtime = Runtime(env, [port], [NETWORK], node='', timeout=5, **section)
        for folder in ('var', 'cni/net.d', 'root'):
            os.makedirs(env.path(folder))
        with open(env.path('cni/net.d/pods.conflist'), 'w') as file:
            json.dump({'cniVersion': '1.0.0', 'name': 'pods', 'plugins': [
                {'type': 'bridge', 'bridge': 'cni0', 'isGateway': True,
                 'ipam': runtime.config['ipam']}]}, file)
        with open(env.path('containers.conf'), 'w') as file:
            file.write(SETTINGS.format(plugins=json.dumps([REFERENCE_PLUGINS, runtime.plugins])))
        env.variables['CONTAINERS_CONF'] = env.path('containers.conf')
        # A container's files are the machine's /usr, which has busybox.
        for name in ('bin', 'lib', 'lib64'):
            os.symlink(f'usr/{name}', env.path('root', name))
        self.container = ('--volume', '/usr:/usr:ro', '--rootfs', env.path('root'), 'busybox')
        self.boot()

    def boot(self):
        self.init = self.env.start('node', ['unshare', '--mount', '--uts', '--pid', '--fork',
                                            '--kill-child', '--mount-proc', 'bash', '-ec', BOOT])
        wait_until('the node has booted',
                   lambda: os.path.exists(self.env.path('booted')) or not self.init.alive())
        if not self.init.alive():
            raise Skip(f'the namespaces of a node cannot be created: {self.init.log().strip()}')
        os.remove(self.env.path('booted'))

    def reboot(self):
        self.init.kill()
        wait_until('the interfaces of all containers are gone',
                   lambda: not self.env.run(['ip', 'link', 'show', 'master', 'cni0']).stdout)
        self.boot()

    def run(self, *command, expect=0):
        folder = f'/proc/{self.init.popen.pid}/ns'
        return self.env.run(['nsenter', f'--mount={folder}/mnt', f'--uts={folder}/uts',
                             f'--pid={folder}/pid_for_children', *command], expect=expect)

    def podman(self, *arguments, expect=0):
        return self.run('podman', '--storage-driver', 'vfs', *arguments, expect=expect)

    def start(self, name, expect=0):
        return self.podman('run', '--detach', '--name', name, '--network', 'pods', *self.container,
                           'sleep', '3600', expect=expect)

    def address_of(self, name):
        """Returns the address that the container's interface really has."""
        shown = self.podman('exec', name, 'busybox', 'ip', '-4', 'address', 'show', 'eth0').stdout
        return re.search(r'inet ([\d.]+)/', shown)[1]

    def gc(self, min_age=0, expect=0, prefix=()):
        """Runs `ipam cni gc`. Returns the action for each address, and the standard error
        output."""
        done = self.run(*prefix, self.env.binary, 'cni', 'gc', '--min-age', str(min_age),
                        '--output', 'json', expect=expect)
        return {row['ip']: row['action'] for row in json.loads(done.stdout)}, done.stderr


def in_container(commands):
    """Returns a command prefix that runs a command with a private /run, as in a container. The
    node's real /run is then mounted at /dev/shm."""
    return ('unshare', '--mount', 'sh', '-ec',
            f'mount --rbind /run /dev/shm; mount -t tmpfs none /run; {commands}; exec "$@"', '-')


def podman_node(env, port, section):
    need_namespaces(env)
    for program in ('podman', 'crun', 'busybox', 'nsenter', f'{REFERENCE_PLUGINS}/bridge'):
        if not shutil.which(program, path=env.variables['PATH']):
            raise Skip(f'{program} is missing: scripts/setup.sh ci installs it')
    node = PodmanNode(env, port, section)
    # This probe container does not use the plugin, so a bug in the plugin can never cause the test
    # to be skipped.
    probe = node.podman('run', '--rm', '--network', 'none', *node.container, 'true', expect=None)
    if probe.returncode != 0:
        raise Skip(f'Podman cannot run a container here: {probe.stderr.strip()[-300:]}')
    return node


def live_through_an_outage_and_a_reboot(env, **section):
    port = free_port()
    node, client = podman_node(env, port, section), Client(port)

    def start_ipam():
        return start_server(env, port=port)[0]

    def held():
        return {one['hostname']: one for one in client.get('/allocations').json()}

    def check_held(expected, what):
        check_equal({name: one['ip'] for name, one in held().items()}, expected, what)

    server = start_ipam()
    client.post('/networks', {'cidr': NETWORK, 'gateway': '10.88.0.1'})
    for name in ('web', 'db', 'job'):
        node.start(name)
    web, db, job = (node.address_of(name) for name in ('web', 'db', 'job'))
    check_held({'web': web, 'db': db, 'job': job}, 'after the first ADDs')
    if 'ttl' in section:
        client.post(f'/allocations/{held()["db"]["id"]}/renew', {'ttl': 300}, expect=200)
    before = held()['db']
    check_equal(node.gc(), ({}, ''), 'gc while all containers run')
    check_equal(held()['db']['revision'] > before['revision'], 'ttl' in section, 'a renewal')

    # Make ipam lose the allocation of the container `web`. If a TTL is configured, the lease
    # expires during the outage.
    path = f'/allocations/{held()["web"]["id"]}'
    if 'ttl' in section:
        client.post(f'{path}/renew', {'ttl': 1}, expect=200)
    else:
        client.post(f'{path}/release', {}, expect=204)
    server.kill()
    node.podman('rm', '--force', '--time', '0', 'job', expect=None)
    refused = node.start('refused', expect=None)
    check(refused.returncode != 0 and 'no ipam server' in refused.stderr, refused.stderr)
    node.gc(expect=3)
    start_ipam()
    wait_until('ipam has lost the address of web', lambda: 'web' not in held())
    check_equal(node.gc(), ({web: 'reclaimed', job: 'released'}, ''), 'gc after the outage')
    check_held({'web': web, 'db': db}, 'after the outage')

    def check_blind(what, prefix=()):
        """Checks that gc warns and releases nothing. In this situation, gc cannot tell whether the
        cache entry of the dead container `job` belongs to a running container."""
        actions, messages = node.gc(expect=1, prefix=prefix)
        check(actions == {job: 'lost'} and 'Warning' in messages, f'{what}: {actions} {messages}')
        check_held({'web': web, 'db': db}, what)

    node.reboot()
    check_blind('before /run/netns exists')
    node.podman('rm', 'db')
    node.podman('start', 'web')
    check_equal(node.address_of('web'), web, 'the address of a container that started again')
    check_blind('in a container without the mount', in_container('mkdir /run/netns'))
    check_equal(node.gc(), ({db: 'released'}, ''), 'gc after the reboot')
    node.start('next')
    node.podman('exec', 'next', 'busybox', 'ping', '-c1', '-w20', web)
    check_held({'web': web, 'next': node.address_of('next')}, 'after the reboot')

    # No network namespace exists after this reboot, so gc cannot verify that it sees the host's
    # namespace directory.
    node.reboot()
    node.podman('start', 'web')
    node.podman('rm', '--force', '--time', '0', 'web')
    check_equal(list(held()), ['next'], 'after a DEL')
    mounted = in_container('mkdir /run/netns; mount --rbind -o ro /dev/shm/netns /run/netns')
    for options in ({'min_age': 300}, {'min_age': 300, 'prefix': mounted}):
        check_equal(list(node.gc(**options)[0].values()), ['too recent'], f'gc with {options}')
    check_equal(list(node.gc()[0].values()), ['released'], 'gc after the last container')
    check_held({}, 'at the end')


@test(240)
def cni_podman_survives_an_outage_and_a_reboot(env):
    live_through_an_outage_and_a_reboot(env)


@test(240)
def cni_podman_survives_an_outage_and_a_reboot_with_ttl(env):
    live_through_an_outage_and_a_reboot(env, ttl=600)
