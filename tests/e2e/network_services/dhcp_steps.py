"""Prepares the first synchronization of a DHCP server, and reads what has been synchronized."""
import json
import shutil

from harness import check, check_equal
from harness.dhcp_lab import NETWORK, Lab, add_host, kea_command, start_plan
from harness.sample_data import mac
from harness.servers import local_url, start_server
from harness.stored_data import resume_recording

HOST = {'hw-address': mac(11), 'ip-address': '10.77.0.11'}
REPORT = ('--once', '--expect-every', '1h')


def kea_subnets():
    return kea_command('config-get')['arguments']['Dhcp4']['subnet4']


def gauges(lab):
    return {line.split()[0].removeprefix('ipam_dhcp6_' if lab.family == 6 else 'ipam_dhcp_'):
            int(line.split()[1])
            for line in lab.read('metrics').splitlines() if not line.startswith('#')}


def add_subnet(env, prefix):
    env.ipam('network', 'add', f'{prefix}.0/24', '--gateway', f'{prefix}.1', '-t', 'dhcp')
    env.ipam('reservation', 'add', f'{prefix}.0/24', f'{prefix}.64', f'{prefix}.127', '-t', 'dhcp')


def option(name, data):
    return {'option-data': [{'name': name, 'data': data}]}


def subnet(**members):
    """Returns the subnet of start_plan() with one host, as an administrator would write it."""
    return {'id': 1, 'subnet': NETWORK, 'option-data': [{'name': 'routers', 'data': '10.77.0.1'}],
            'pools': [{'pool': '10.77.0.101/32'}], 'reservations': [dict(HOST)], **members}


def resume_plan(env, server, name):
    """Replaces the server's data and the generated files with those that release 1.6.0 wrote.
    Returns a client of the restarted server."""
    check_equal(server.stop(), 0, 'exit code')
    shutil.rmtree(env.path('ipam-data'))
    resume_recording(env, 'd62fba5', name)
    _, client = start_server(env)
    env.variables['IPAM_SERVER'] = local_url(client.port)
    return client


class Site:
    """A Kea whose subnets were moved into the generated file and the base file."""

    def __init__(self, env, *subnets):
        self.env, self.lab = env, Lab(env, 'kea-dhcp4')
        self.server, self.client = start_plan(env)
        add_host(self.client, 11)
        self.command = [*self.lab.configure_kea(), '--reload-interval', '0', '--base', 'base.json']
        self.declare(*subnets)

    def declare(self, *subnets):
        for name in ('base.json', self.lab.file):
            self.lab.write(name, json.dumps(subnets))

    def configure(self, old, new):
        check(old in self.lab.read('kea.conf'), f'the configuration lacks {old}')
        self.lab.write('kea.conf', self.lab.read('kea.conf').replace(old, new))

    def share(self, others=''):
        self.configure('"subnet4"', others + '"shared-networks": [{"name": "office", "subnet4"')
        self.configure('?>', '?>}]')

    def sync(self, *options, expect=0):
        return self.env.ipam(*self.command, *options, expect=expect)

    def file(self):
        return self.lab.read(self.lab.file)

    def check_report(self, state, *texts):
        self.sync(*REPORT)
        service, = self.client.get('/services').json()
        check_equal(service['state'], state, f'the state of {service}')
        for text in texts:
            check(text in ' '.join(service['messages']), f'{text} is not in {service}')
