"""Tests NetBox clients: the installed pynetbox and Ansible, and the requests of Terraform."""
import json
import os
import re
import shutil

from harness import Cluster, Skip, check_equal, test
from netbox import ADDRESSES, PREFIXES, TAGS, Netbox, column, has, start
from standalone import start_server

CLIENTS = os.path.join(os.path.dirname(os.path.abspath(__file__)), 'clients')
SYSTEM_PYTHON = '/usr/bin/python3'


def need_pynetbox(env):
    if env.run([SYSTEM_PYTHON, '-c', 'import pynetbox'], expect=None).returncode != 0:
        raise Skip('pynetbox is not installed')
    env.variables['no_proxy'] = '127.0.0.1'


@test()
def netbox_takes_the_requests_of_terraform(env):
    _, box = start(env)
    check_equal(box.get('/status/')['netbox-version'], '4.6.5', 'the version')
    box.post(PREFIXES, {'prefix': '10.0.0.0/16', 'status': 'container', 'vrf': 2, 'tags': []})
    parent, = box.all(PREFIXES + '?prefix=10.0.0.0%2F16&limit=2')
    tag, = box.all(TAGS + '?name=Terraform&limit=2')
    common = {'tenant': None, 'vrf': 2, 'tags': [{'name': tag['name'], 'slug': tag['slug']}]}

    made = box.post(f'{PREFIXES}{parent["id"]}/available-prefixes/', {'prefix_length': 26})
    prefix = f'{PREFIXES}{made["id"]}/'
    box(200, 'PUT', prefix, {**common, 'prefix': made['prefix'], 'description': ' ',
                             'status': 'active', 'is_pool': False, 'mark_utilized': False})
    has(box.get(prefix), prefix='10.0.0.0/26', description='', tags=[tag])

    made, = box.post(prefix + 'available-ips/', [{'vrf': {'name': None}}])
    address = f'{ADDRESSES}{made["id"]}/'
    box(200, 'PUT', address, {**common, 'address': made['address'], 'assigned_object_type': '',
                              'role': '', 'nat_inside': None, 'status': 'reserved',
                              'dns_name': 'web', 'description': 'd'})
    has(box.get(address), address='10.0.0.1/26', dns_name='web', description='d', tags=[tag],
        status={'value': 'reserved', 'label': 'Reserved'}, vrf=parent['vrf'])
    check_equal(box.all(ADDRESSES + '?address=10.0.0.1%2F26'), [box.get(address)], 'data source')
    for path in (address, prefix):
        box(204, 'DELETE', path)
        box(404, 'GET', path)
        box(404, 'DELETE', path)


@test()
def netbox_serves_pynetbox(env):
    need_pynetbox(env)
    _, own = start_server(env, '--auth', 'required')
    env.ipam('vrf', 'add', 'blue')
    token = env.ipam('token', 'create', 'script', '--role', 'editor', '--output', 'json')
    done = env.run([SYSTEM_PYTHON, os.path.join(CLIENTS, 'with_pynetbox.py'),
                    f'http://127.0.0.1:{own.port}', json.loads(token.stdout)['secret']])
    env.notes.append(done.stdout.strip())


@test(300)
def netbox_playbook_changes_nothing_the_second_time(env):
    need_pynetbox(env)
    if not shutil.which('ansible-playbook'):
        raise Skip('ansible is not installed')
    one, two, _ = Cluster(env).form().start().nodes
    one.post('/vrfs', {'name': 'blue'})
    box = Netbox(one.http_port)
    box.post(PREFIXES, {'prefix': '192.0.2.0/24', 'tags': [{'name': 'Web Tier'}]})
    box.post(ADDRESSES, [{'address': '192.0.2.1/24'}, {'address': '192.0.2.2/24'}])
    env.variables.update(ANSIBLE_HOME=env.path('ansible'), ANSIBLE_REMOTE_TEMP=env.path('remote'),
                         ANSIBLE_PIPELINING='1', LC_ALL='C.UTF-8')

    def changes_at(node):
        done = env.run(['ansible-playbook', '-i', 'localhost,', '-e',
                        f'url=http://127.0.0.1:{node.http_port} '
                        f'ansible_python_interpreter={SYSTEM_PYTHON}',
                        os.path.join(CLIENTS, 'playbook.yml')], seconds_max=140)
        return int(re.search(r'changed=(\d+)', done.stdout).group(1))
    check_equal(changes_at(one), 6, 'tasks that changed something')
    prefixes, addresses = box.all(PREFIXES), box.all(ADDRESSES)
    check_equal(column(prefixes), ['192.0.2.0/24', '10.0.0.0/16', '10.0.0.0/24'], 'prefixes')
    check_equal([(it['address'], it['dns_name'], column(it['tags'])) for it in addresses],
                [('192.0.2.1/24', 'gw', []), ('10.0.0.1/24', 'next', ['not-used-before']),
                 ('10.0.0.9/32', 'vip', ['Web Tier'])], 'addresses')
    check_equal(changes_at(two), 0, 'tasks that changed something the second time')
    check_equal((box.all(PREFIXES), box.all(ADDRESSES)), (prefixes, addresses), 'the plan')
