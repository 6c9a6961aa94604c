"""A bridge with hosts to probe, for the tests and the benchmark of `ipam scan`.

Every host is in a network namespace that the lab creates. The caller must be root in empty network
and mount namespaces of its own, so that no probe can reach another network.
"""

from harness import check_equal
from harness.programs import need_root

OWN_MAC = '02:00:00:00:ff:01'
PROXY_MAC = '02:00:00:00:ff:fe'


class Lab:
    """A bridge named `lan`, on which the scanning machine has the address `own`."""

    def __init__(self, env, own='10.77.0.1/24'):
        need_root()
        env.variables['PATH'] += ':/usr/sbin:/sbin'
        self.env, self.own, self.ports = env, own, 0
        check_equal(env.run(['ip', '-4', 'route']).stdout, '', 'routes in the namespace')
        self.sysctl('conf/default/accept_dad', 0, family='ipv6')
        self.ip('link add lan type bridge', f'link set lan address {OWN_MAC} up',
                f'address add {own} dev lan')
        self.add_namespace('hosts')

    def ip(self, *commands, namespace=None):
        with open(self.env.path('ip.batch'), 'w', encoding='ascii') as file:
            file.write('\n'.join(commands) + '\n')
        self.env.run(['ip', *(['-n', namespace] if namespace else []), '-batch', 'ip.batch'])

    def sysctl(self, name, value, namespace=None, family='ipv4'):
        self.env.run([*(['ip', 'netns', 'exec', namespace] if namespace else []),
                      'sh', '-c', f'echo {value} >/proc/sys/net/{family}/{name}'])

    def add_namespace(self, name):
        self.ip(f'netns add {name}')
        self.ip('link set lo up', namespace=name)
        self.sysctl('conf/default/accept_dad', 0, name, 'ipv6')
        # Each interface answers ARP only for its own addresses, so it acts as a separate host.
        self.sysctl('conf/all/arp_ignore', 1, name)
        for scope in ('all', 'default'):
            self.sysctl(f'conf/{scope}/rp_filter', 0, name)

    def add_host(self, mac, *addresses, namespace='hosts'):
        """Adds a host to the bridge, and returns the name of its interface. Each address must
        include its prefix length."""
        self.ports += 1
        port, name = f'port{self.ports}', f'eth{self.ports}'
        self.ip(f'link add {port} type veth peer name {name} address {mac} netns {namespace}',
                f'link set {port} master lan up')
        self.ip(f'link set {name} up', *(f'address add {ip} dev {name}' for ip in addresses),
                namespace=namespace)
        return name

    def add_proxy(self, ip, network):
        """Adds a router in the namespace `router`, which answers ARP for the entire network."""
        self.add_namespace('router')
        name = self.add_host(PROXY_MAC, f'{ip}/32', namespace='router')
        self.ip('link add d0 up type veth peer name d1', 'link set d1 up',
                f'route add {self.own.partition("/")[0]}/32 dev {name}',
                f'route add {network} dev d0', namespace='router')
        self.sysctl('ip_forward', 1, 'router')
        self.sysctl(f'conf/{name}/proxy_arp', 1, 'router')
