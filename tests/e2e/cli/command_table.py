"""Lists the commands, with an example of each one that reads or has a dry run."""
import json

# Maps each read-only command to its arguments and to a text that it must print.
READS = {
    'vrf list': ('', 'default'),
    'network list': ('', '10.77.0.0/16'),
    'network show': ('10.77.1.0/24', '10.77.1.0/24'),
    'network children': ('10.77.0.0/16', '10.77.1.0/24'),
    'network free': ('10.77.0.0/16', '10.77.2.0/23'),
    'network fullest': ('', '10.77.1.0/24'),
    'tree': ('', '10.77.1.0/24'),
    'map': ('10.77.1.0/24', '10.77.1.0'),
    'vlan list': ('', '120'),
    'vlan show': ('120', '10.77.1.0/24'),
    'vlan free': ('', '120'),
    'nat list': ('', '203.0.113.7'),
    'label list': ('', 'Lyon'),
    'label show': ('site Lyon', 'Lyon'),
    'field list': ('', 'warranty'),
    'field show': ('warranty', 'date'),
    'site show': ('Lyon', '10.77.1.0/24'),
    'totals': ('', 'Lyon'),
    'list': ('--limit 5', 'mail'),
    'allocation show': ('10.77.1.1', 'mail'),
    'reservation list': ('10.77.1.0/24', '10.77.1.200'),
    'search': ('mail', '10.77.1.1'),
    'address show': ('10.77.1.1', 'mail'),
    'stats': ('', '10.77.1.0/24'),
    'audit': ('', '10.77.1.1'),
    'audit verify': ('', 'Intact'),
    'history': ('', '10.77.1.1'),
    'observation list': ('10.77.1.0/24', 'unseen'),
    'export': ('', 'mail'),
    'backup': ('saved.db --force', 'Revision'),
    'cluster status': ('', 'Role'),
    'watch': ('--since 1 --count 1', 'node'),
    'token list': ('', 'robot'),
    'grant list': ('', 'operators'),
    'whoami': ('--network 10.77.1.0/24', 'admin'),
    'service list': ('', 'No services found'),
    'dns status': ('', 'No services found'),
    'dhcp status': ('', 'No services found'),
}

SETUP = ('network add 10.0.1.0/24', 'network add 10.0.2.0/24', 'network add 10.0.3.0/24',
         'allocate -n net-1 -T 3600', 'reservation add net-1 10.0.1.90')

WRITES = (
    'network add 10.0.4.0/24', 'network edit net-1 -d new', 'network edit net-1 --add-tag new',
    'network carve net-2 -p 26', 'network split net-2 -p 25', 'network merge net-2 net-3',
    'network release net-1', 'network release net-1 --yes', 'network delete 10.0.2.0/24',
    'allocate -n net-1', 'allocate -n net-1 -k 2 --scattered', 'allocation edit alloc-1 -H new',
    'allocation edit alloc-1 --add-tag new', 'lease renew alloc-1 -T 60', 'release 10.0.1.1',
    'reservation add net-1 10.0.1.50', 'reservation edit net-1 res-1 -r new',
    'reservation edit net-1 res-1 --add-tag new', 'reservation delete net-1 res-1',
)


def specifications(env):
    return json.loads(env.ipam('man', '--output', 'json').stdout)


def line_of(command):
    return [*command.split(), *READS[command][0].split()]


def fill(env, *target):
    for line in ('network add 10.77.0.0/16',
                 'network add 10.77.1.0/24 --metadata site=Lyon,vlan=120',
                 'allocate -c 10.77.1.0/24 -H mail --metadata nat=203.0.113.7',
                 'reservation add 10.77.1.0/24 10.77.1.200',
                 'token create robot --role viewer', 'grant add operators --role editor',
                 'field add warranty --for allocation --type date'):
        env.ipam(*line.split(), *target)
