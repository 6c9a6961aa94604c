"""Imitates a container runtime for the tests of the CNI plugin."""
import base64
import json
import os
import subprocess

from harness import check, check_equal
from harness.programs import need_root
from harness.servers import local_url

VERSIONS = ('0.1.0', '0.2.0', '0.3.0', '0.3.1', '0.4.0', '1.0.0', '1.1.0')
REFERENCE_PLUGINS = '/usr/lib/cni'


def addresses_of(result):
    """Returns the addresses of a result of any version, with their prefix lengths."""
    return ([one['address'] for one in result.get('ips', [])]
            + [result[family]['ip'] for family in ('ip4', 'ip6') if family in result])


class Runtime:
    """One node with one CNI network. `section` holds the fields of the `ipam` section in the CNI
    configuration."""

    def __init__(self, env, ports, networks, version='1.0.0', node='worker-1', **section):
        self.env = env
        self.plugins = env.path('plugins')
        if not os.path.exists(self.plugins):
            os.mkdir(self.plugins)
            os.symlink(env.binary, os.path.join(self.plugins, 'ipam-cni'))
        self.program = os.path.join(self.plugins, 'ipam-cni')
        self.config = {'cniVersion': version, 'name': 'pods', 'type': 'bridge', 'ipam': {
            'type': 'ipam-cni', 'server': [local_url(port) for port in ports], 'node': node,
            'networks': [{'cidr': one} if isinstance(one, str) else one for one in networks],
            **section}}

    def variables(self, command, container):
        return {**self.env.variables, 'CNI_COMMAND': command, 'CNI_CONTAINERID': container,
                'CNI_IFNAME': 'eth0', 'CNI_NETNS': f'/run/netns/{container}',
                'CNI_PATH': f'{REFERENCE_PLUGINS}:{self.plugins}'}

    def call(self, command, container='', code=0, variables=None, **fields):
        """Runs the plugin and returns its parsed output. `code` is the expected CNI error code, or
        0 for success."""
        done = subprocess.run(
            [self.program], input=json.dumps({**self.config, **fields}), capture_output=True,
            text=True, timeout=60, env={**self.variables(command, container), **(variables or {})})
        output = json.loads(done.stdout) if done.stdout else None
        what = f'{command} of {container!r}: {done.stdout} {done.stderr}'
        check_equal(output['code'] if output and done.returncode else done.returncode, code, what)
        check(code or (output is not None) == (command in ('ADD', 'VERSION')), what)
        return output

    def add(self, container, **options):
        return addresses_of(self.call('ADD', container, **options))

    def cache(self, directory, container, **fields):
        """Writes the entry that libcni writes after an ADD."""
        os.makedirs(directory, exist_ok=True)
        name = self.config['name']
        with open(os.path.join(directory, f'{name}-{container}-eth0'), 'w') as file:
            json.dump({'kind': 'cniCacheV1', 'containerId': container, 'ifName': 'eth0',
                       'networkName': name, **fields,
                       'config': base64.b64encode(json.dumps(self.config).encode()).decode()}, file)

    def save(self):
        path = self.env.path(self.config['ipam']['node'] + '.conf')
        with open(path, 'w') as file:
            json.dump(self.config, file)
        return path


def need_namespaces(env):
    need_root()
    env.variables['PATH'] += ':/usr/sbin:/sbin'


class Host:
    """A node whose configuration file, cache and namespaces are in the test's folder."""

    def __init__(self, env, port, networks, **section):
        self.env, self.cache = env, env.path('results')
        for folder in (self.cache, env.path('netns')):
            os.makedirs(folder, exist_ok=True)
        self.configure(port, networks, **section)

    def configure(self, port, networks, **section):
        self.runtime = Runtime(self.env, [port], networks, '1.1.0', **section)
        self.file = self.runtime.save()

    def start(self, name):
        """Runs ADD for a new container and writes its cache entry. Returns the container's first
        address."""
        netns = self.env.path('netns', name)
        open(netns, 'w').close()
        result = self.runtime.call('ADD', name, variables={'CNI_ARGS': f'K8S_POD_NAME={name}'})
        self.runtime.cache(self.cache, name, netns=netns, result=result,
                           cniArgs=[['K8S_POD_NAME', name]])
        return addresses_of(result)[0].partition('/')[0]

    def kill(self, name):
        """Simulates a container that ends without a DEL, so its cache entry remains."""
        os.remove(self.env.path('netns', name))

    def gc(self, *options, min_age=0, expect=0):
        """Runs `ipam cni gc`, and returns the action for each address. The finished process is
        stored in `self.done`."""
        self.done = self.env.ipam('cni', 'gc', self.file, '--cache-dir', self.cache, '--min-age',
                                  str(min_age), '--output', 'json', *options, expect=expect)
        rows = json.loads(self.done.stdout)
        check_equal(len({row['ip'] for row in rows}), len(rows), f'different addresses in {rows}')
        return {row['ip']: row['action'] for row in rows}
