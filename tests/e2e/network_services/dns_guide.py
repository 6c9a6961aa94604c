"""Runs docs/connect/dns.md and examples/dns-dhcp/ with the packaged units of the sync processes."""
import os
import re

from harness import ROOT, check, check_equal, test, wait_until
from harness.documents import read_document
from harness.files import write_private_file
from harness.metrics import named_metrics, promtool
from harness.services import Machine, Unit

EXAMPLE = os.path.join(ROOT, 'examples/dns-dhcp')
METRICS_FILES = ('/run/ipam-dns-sync/ipam-dns.prom', '/run/ipam-dhcp-sync/ipam-dhcp.prom')
# The guide's zone already has another address for ns1.
BOOKMARK_AND_CONFLICT = '''
```sh
dig @127.0.0.1 +short _ipam-vrf-1.example.com TXT
```
```text
"v=1 revision=... sum=... time=..."
```
```sh
ipam allocate 10.20.0.0/24 --ip 10.20.0.53 --hostname ns1
ipam dns sync example.com --dns-server 127.0.0.1 --key-file /etc/bind/ipam.key --dry-run
```
```text
...
example.com  conflict  ns1.example.com  A     10.20.0.53  ...
```
'''


@test()
def dns_guide_leads_to_a_resolving_name(env):
    machine = Machine(env)
    check_equal(machine.follow(read_document('docs/connect/dns.md') + BOOKMARK_AND_CONFLICT), 6,
                'outputs that were compared')
    check_equal(machine.services['ipam-dns-sync'].stop(), 0, 'exit code on SIGTERM')


def lease(env, mac):
    """Returns the address, router and DNS server that a DHCP client with this MAC address gets."""
    env.run(['ip', '-n', 'client', 'link', 'set', 'eth0', 'address', mac])
    return env.run(['ip', 'netns', 'exec', 'client', 'busybox', 'udhcpc', '-i', 'eth0', '-f', '-n',
                    '-q', '-t', '2', '-T', '1', '-s', env.path('bound')],
                   expect=None).stdout.split()


@test()
def dns_and_dhcp_example_serves_a_new_host(env):
    machine = Machine(env, 'kea-dhcp4', 'busybox')
    os.chmod(write_private_file(env.path('bound'),
                                '#!/bin/sh\nif [ "$1" = bound ]; then echo $ip $router $dns; fi\n'),
             0o755)
    for command in ('netns add client', 'link add eth1 type veth peer name eth0 netns client',
                    'address add 10.77.0.2/24 dev eth1', 'link set eth1 up',
                    '-n client link set eth0 up'):
        env.run(['ip', *command.split()])
    wait_until('the link is up',
               lambda: 'state UP' in env.run(['ip', 'link', 'show', 'eth1']).stdout)
    check_equal(machine.follow(read_document('examples/dns-dhcp/README.md')), 1,
                'outputs that were compared')

    def served():
        with open('/etc/kea/ipam.json', encoding='utf-8') as file:
            installed = '02:00:00:00:00:01' in file.read()
        return installed and not os.path.exists('/etc/kea/ipam.json.reload')
    wait_until('Kea has loaded the reservation', served)
    check_equal(lease(env, '02:00:00:00:00:01'), ['10.77.0.20', '10.77.0.1', '10.77.0.2'],
                'lease of the printer')
    check_equal(lease(env, '02:00:00:00:00:99')[:1], ['10.77.0.100'], 'lease of an unknown client')

    # The exporter runs as another user.
    metrics = env.run(['setpriv', '--reuid=daemon', 'cat', *METRICS_FILES]).stdout
    promtool('check', 'metrics', stdin=metrics)
    alerts = read_document('examples/dns-dhcp/ipam-sync-alerts.yml')
    check_equal(named_metrics(alerts) - named_metrics(metrics), set(), 'metrics that do not exist')

    for name in ('ipam-dns-sync', 'ipam-dhcp-sync'):
        unit = Unit(name)
        check_equal(machine.services[name].stop(), 0, f'exit code of {name} on SIGTERM')
        write_private_file(unit.words('EnvironmentFile')[0], '')
        machine.start(name)
        check_equal([str(machine.services[name].wait())], unit.words('RestartPreventExitStatus'),
                    f'exit code of {name} without settings')


@test()
def dns_and_dhcp_alerts_pass_their_tests(env):
    promtool('test', 'rules', os.path.join(EXAMPLE, 'ipam-sync-alerts-test.yml'))
    documented = read_document('docs/reference/alerts.md')
    for alert in re.findall(r'alert: (\w+)',
                            read_document('examples/dns-dhcp/ipam-sync-alerts.yml')):
        check(f'`{alert}`' in documented, f'docs/reference/alerts.md does not explain {alert}')
