"""Runs the installed NetBox clients, pynetbox and Ansible, against the NetBox-compatible API."""
import collections
import json
import os

from harness import check_equal, test
from harness.clusters import Cluster
from harness.netbox import ADDRESSES, NETBOX, PREFIXES, TAGS, Netbox, column
from harness.netbox_clients import CLIENTS, SYSTEM_PYTHON, need_ansible, need_pynetbox, run_playbook
from harness.servers import start_server
from netbox.steps import has, start


def run_pynetbox(env, *options):
    need_pynetbox(env)
    _, own = start_server(env, '--auth', 'required', *options)
    env.ipam('vrf', 'add', 'blue')
    token = env.ipam('token', 'create', 'script', '--role', 'editor', '--output', 'json')
    done = env.run([SYSTEM_PYTHON, os.path.join(CLIENTS, 'with_pynetbox.py'),
                    f'http://127.0.0.1:{own.port}', json.loads(token.stdout)['secret']])
    env.notes.append(done.stdout.strip())


@test()
def netbox_serves_pynetbox(env):
    run_pynetbox(env)


@test()
def netbox_serves_pynetbox_in_strict_mode(env):
    run_pynetbox(env, '--netbox-strict')


def run_address_playbook_twice(env, first_port, second_port):
    box = Netbox(first_port)
    box.post(PREFIXES, {'prefix': '192.0.2.0/24', 'tags': [{'name': 'Web Tier'}]})
    box.post(ADDRESSES, [{'address': '192.0.2.1/24'}, {'address': '192.0.2.2/24'}])
    check_equal(run_playbook(env, 'playbook.yml', first_port), 6, 'tasks that changed something')
    prefixes, addresses = box.all(PREFIXES), box.all(ADDRESSES)
    check_equal(column(prefixes), ['192.0.2.0/24', '10.0.0.0/16', '10.0.0.0/24'], 'prefixes')
    check_equal([(it['address'], it['dns_name'], column(it['tags'])) for it in addresses],
                [('192.0.2.1/24', 'gw', []), ('10.0.0.1/24', 'next', ['not-used-before']),
                 ('10.0.0.9/32', 'vip', ['Web Tier'])], 'addresses')
    check_equal(run_playbook(env, 'playbook.yml', second_port), 0,
                'tasks that changed something the second time')
    check_equal((box.all(PREFIXES), box.all(ADDRESSES)), (prefixes, addresses), 'the plan')


@test(600)
def netbox_playbook_changes_nothing_the_second_time(env):
    need_ansible(env)
    one, two, _ = Cluster(env).form().start().nodes
    one.post('/vrfs', {'name': 'blue'})
    run_address_playbook_twice(env, one.http_port, two.http_port)


@test(600)
def netbox_playbook_changes_nothing_the_second_time_in_strict_mode(env):
    need_ansible(env)
    own, box = start(env, '--netbox-strict')
    box.post(TAGS, {'name': 'not-used-before'})  # As in NetBox, Ansible finds only existing tags.
    run_address_playbook_twice(env, own.port, own.port)


def run_site_script_twice(env, change_of_tag, *options):
    need_pynetbox(env)
    own, _ = start(env, *options)
    script = [SYSTEM_PYTHON, os.path.join(CLIENTS, 'sites_with_pynetbox.py'),
              f'http://127.0.0.1:{own.port}']
    created = ('tenants', 'sites', 'roles', 'vlan-groups', 'vlans', 'prefixes', 'ip-addresses',
               'VLAN 2')
    check_equal(env.run(script).stdout.splitlines(),
                [change_of_tag] + [f'created {name}' for name in created], 'the first run')
    check_equal(env.run(script).stdout, '', 'the changes of the second run')


@test()
def netbox_pynetbox_creates_a_site_once(env):
    # A lookup always finds a tag, so the script creates its tag by updating it.
    run_site_script_twice(env, 'updated tags')


@test()
def netbox_pynetbox_creates_a_site_once_in_strict_mode(env):
    run_site_script_twice(env, 'created tags', '--netbox-strict')


def run_site_playbook_twice(env, *options):
    need_ansible(env)
    own, box = start(env, *options)
    check_equal(run_playbook(env, 'sites.yml', own.port), 9, 'tasks that changed something')
    (prefix,), (address,) = box.all(PREFIXES), box.all(ADDRESSES)
    check_equal([prefix[field]['name'] for field in ('site', 'tenant', 'role', 'vlan', 'vrf')],
                ['London', 'Acme Ltd', 'Servers', 'web', 'red'], 'the references of the prefix')
    has(address, tenant=prefix['tenant'], dns_name='web.example.com.')
    check_equal(run_playbook(env, 'sites.yml', own.port), 0,
                'tasks that changed something the second time')
    group, = box.all('/ipam/vlan-groups/')
    path = f'/ipam/vlan-groups/{group["id"]}/'
    has(box(200, 'PATCH', path, {'max_vid': 150}), vid_ranges=[[100, 150]], min_vid=100)
    box.refuses('min_vid', 'PATCH', path, {'min_vid': 151})


@test(600)
def netbox_playbook_creates_a_site_once(env):
    run_site_playbook_twice(env)


@test(600)
def netbox_playbook_creates_a_site_once_in_strict_mode(env):
    run_site_playbook_twice(env, '--netbox-strict')


@test()
def netbox_demo_vlans_keep_their_references(env):
    of = collections.defaultdict(dict)
    with open(NETBOX, encoding='utf-8') as file:
        for record in json.load(file):
            of[record['model']][record['pk']] = record['fields']
    _, box = start(env)
    env.ipam('import', '--format', 'netbox', NETBOX)
    models = {'site': 'dcim.site', 'tenant': 'tenancy.tenant', 'role': 'ipam.role'}

    def in_file(vlan):
        """Returns the expected fields of a VLAN from the file. The file has no site records, so the
        import names each site after its ID."""
        return (vlan['vid'], vlan['name'], vlan['status'], *(
            vlan[key] and of[model].get(vlan[key], {'name': f'#{vlan[key]}'})['name']
            for key, model in models.items()))
    returned = {vlan['id']: (vlan['vid'], vlan['name'], vlan['status']['value'],
                             *(vlan[key] and vlan[key]['name'] for key in models))
                for vlan in box.all('/ipam/vlans/')}
    check_equal(collections.Counter(returned.values()),
                collections.Counter(map(in_file, of['ipam.vlan'].values())), 'the VLANs')
    check_equal({it['prefix']: returned[it['vlan']['id']]
                 for it in box.all(PREFIXES) if it['vlan']},
                {it['prefix']: in_file(of['ipam.vlan'][it['vlan']])
                 for it in of['ipam.prefix'].values() if it['vlan']}, 'the VLAN of each prefix')
