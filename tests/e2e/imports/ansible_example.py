"""Runs the playbook and the inventory of examples/ansible with real Ansible."""
import json
import os
import re
import shutil
from pathlib import Path
from typing import Any

from harness import ROOT, Environment, check, check_equal, test, wait_until
from harness.clusters import Cluster
from harness.commands import ipam_json, shell
from harness.netbox_clients import need_ansible
from harness.secured_clusters import create_secured, wait_until_secured
from harness.servers import start_server
from imports.results import read_inventory

TEMPLATE = '{{ 7*7 }}'
# Kills the leader between the first and the second address of the first run.
KILLING_WRAPPER = '''#!/bin/sh
case "$*" in *--hostname=web-02*) mkdir killed 2>/dev/null && kill -9 {pid};; esac
exec {binary} "$@"
'''


def install_example(env: Environment) -> None:
    need_ansible(env)
    shutil.copytree(Path(ROOT, 'examples/ansible'), env.directory, dirs_exist_ok=True)
    env.variables['PATH'] = os.pathsep.join((env.path('bin'), env.directory, env.variables['PATH']))


def guide_commands(beginning: str) -> list[str]:
    guide = Path(ROOT, 'docs/use/ansible-terraform.md').read_text(encoding='utf-8')
    return [line for line in guide.splitlines() if line.startswith(beginning)]


def changes_of(env: Environment, command: str) -> int:
    done = env.run(['sh', '-c', command], seconds_max=180)
    check_equal(done.stderr, '', f'warnings of {command}')
    return int(re.findall(r'changed=(\d+)', done.stdout)[-1])


def log_in_to_secured_cluster(env: Environment) -> Any:
    """Returns the leader, whose URL the client tries first."""
    cluster = Cluster(env)
    create_secured(cluster.nodes[0])
    for node in cluster.nodes[1:]:
        shell(env, f'ipam cluster invite {node.id} {node.address} --db node1 | '
                   f'ipam cluster join --invitation - --data-dir node{node.id}')
        wait_until_secured(node.start())

    def status() -> Any:
        return ipam_json(env, 'cluster', 'status', '--db', 'node1')
    wait_until('all nodes vote', lambda: all(one['voter'] for one in status()['members']))
    leader = cluster.node(status()['leader_id'])
    token = ipam_json(env, 'token', 'create', 'ansible', '--role', 'editor', '--cluster',
                      '--db', 'node1')
    urls = [f'https://localhost:{node.http_port}'
            for node in sorted(cluster.nodes, key=lambda node: node is not leader)]
    env.ipam('login', ','.join(urls), '--ca-cert', 'node1/ca.pem', '--token', token['secret'])
    return leader


@test(360)
def ansible_example_survives_a_killed_leader(env: Environment) -> None:
    install_example(env)
    leader = log_in_to_secured_cluster(env)
    shell(env, '\n'.join(guide_commands('ipam ')))
    preview, provision, release = guide_commands('ansible-playbook ')
    env.ipam('network', 'add', '10.20.0.0/24', '-d', 'shop', '--site', '{{ 1/0 }}')
    env.ipam('field', 'add', 'note', '--for', 'allocation')
    note = TEMPLATE + ' $HOME, "a\' \\'
    with open(env.path('vars.yml'), 'a', encoding='utf-8') as file:
        file.write(f'      note: !unsafe {json.dumps(note)}\n')

    def check_without_effect(command: str, changes: int) -> None:
        before = env.ipam('export').stdout
        check_equal(changes_of(env, command), changes, f'changes of {command}')
        check_equal(env.ipam('export').stdout, before, f'the data after {command}')

    def hosts() -> list[tuple[str, str]]:
        return [(one['hostname'], one['ip']) for one in ipam_json(env, 'list')]

    check_without_effect(preview, 1)
    wrapper = Path(env.path('bin/ipam'))
    wrapper.parent.mkdir()
    wrapper.write_text(KILLING_WRAPPER.format(pid=leader.process.popen.pid, binary=env.binary))
    wrapper.chmod(0o755)
    check_equal(changes_of(env, provision), 2, 'changes of the first run')
    check(not leader.process.alive(), 'the leader was not killed')
    check_equal(hosts(), [('web-01', '10.20.1.2'), ('web-02', '10.20.1.3'), ('db-01', '10.20.1.4')],
                'the addresses')
    # Ansible would fail if it evaluated these parts of the responses.
    env.ipam('network', 'edit', '10.20.1.0/24', '--tenant', '{{ 1/0 }}', '-d', 'renamed')
    env.ipam('allocation', 'edit', '10.20.1.2', '--description', '{{ 1/0 }}')
    check_without_effect(provision, 0)

    selection, = guide_commands('ansible -i')
    check_equal(shell(env, selection).stdout.split()[2:], ['web-01', 'db-01'], selection)
    shown = shell(env, 'ansible -i inventory.py db-01 -m debug -a "msg={{ ipam_field_note }}"')
    check(json.dumps(note) in shown.stdout, shown.stdout)

    env.ipam('release', '10.20.1.3')
    check_without_effect(preview, 1)
    check_without_effect(f'{release} --check', 2)
    env.ipam('allocate', '10.20.1.9', '--hostname', 'other')
    check_equal((changes_of(env, release), hosts()), (1, [('other', '10.20.1.9')]), 'the release')
    env.ipam('release', '10.20.1.9')
    check_equal(changes_of(env, release), 1, 'changes in an empty subnet')
    check_equal([one['cidr'] for one in ipam_json(env, 'network', 'list')],
                ['10.20.0.0/16', '10.20.0.0/24'], 'the remaining networks')
    env.ipam('network', 'add', '10.20.2.0/24', '-d', 'shop')
    check_without_effect(release, 0)


@test(360)
def ansible_example_finds_a_changed_subnet(env: Environment) -> None:
    install_example(env)
    _, client = start_server(env, '--auth', 'required')
    shell(env, '\n'.join(guide_commands('ipam ')))
    _, provision, release = guide_commands('ansible-playbook ')
    provision += """ -e '{"addresses": [{"hostname": "web-01"}]}'"""
    # This subnet has no mark, and has grown since an earlier playbook created it.
    env.ipam('network', 'add', '10.20.0.0/23', '-d', 'shop', '--site', 'London')
    token = ipam_json(env, 'token', 'create', 'team', '--role', 'allocator')['secret']
    allocator = f'IPAM_SERVER=http://127.0.0.1:{client.port} IPAM_TOKEN={token}'
    check_equal(changes_of(env, f'{allocator} {provision}'), 1, 'changes of an allocator')
    check_equal(changes_of(env, provision), 1, 'changes that mark the subnet')
    env.ipam('network', 'edit', '10.20.0.0/23', '--cidr', '10.20.0.0/22', '-d', '{{ 1/0 }}')
    env.ipam('site', 'edit', 'London', '--name', 'Docklands')
    output = env.run(['sh', '-c', provision], seconds_max=180).stdout
    for expected in ('changed=0', '"10.20.0.0/22"', '"web-01": "10.20.0.1"', '"prefix_length"'):
        check(expected in output, f'{expected} is not in {output}')
    refused = env.run(['sh', '-c', release], seconds_max=180, expect=2).stdout
    check("net-2 has this playbook's mark" in refused, refused)
    env.ipam('site', 'edit', 'Docklands', '--name', 'London')
    check_equal(changes_of(env, release), 2, 'changes of the release')
    check_equal([one['cidr'] for one in ipam_json(env, 'network', 'list')], ['10.20.0.0/16'],
                'the remaining networks')


@test(360)
def ansible_inventory_keeps_text_literal(env: Environment) -> None:
    install_example(env)
    _, client = start_server(env)
    templates = [TEMPLATE, '{% if 1 %}a{% endif %}', '{# a #}', '["{{ 7*7 }}"]',
                 '#jinja2:variable_start_string:"<",variable_end_string:">"\n<7*7>']
    texts = ['007', 'True', 'None', 'a # b', '#', '\' ansible_user="x', '\\x7b\\', 'Zürich 🙂',
             'a\n[all:vars]\nb=c', 'a\u2028b']
    values = {f'text{number}': text for number, text in enumerate(templates + texts)}
    client.post('/networks', {'cidr': '2001:db8::/64', 'gateway': '2001:db8::1',
                              'metadata': {'role': 'six'}})
    client.post('/networks', {'cidr': '10.0.0.0/24', 'gateway': '10.0.0.1', 'metadata': {
        'site': TEMPLATE, 'tenant': TEMPLATE, 'zone': TEMPLATE, 'rack': 'not inherited'}})
    client.post('/allocations', {'network_id': 'net-1', 'hostname': 'web'})
    client.post('/allocations', {'network_id': 'net-2', 'hostname': 'web', 'metadata': {
        **values, 'a-b': '-7', 'a b': 'false', 'misfit': TEMPLATE, '{{ é }}x': 'y', 'free': 'z'}})
    client.post('/allocations', {'network_id': 'net-2', 'hostname': '---'})
    fields: dict[str, dict[str, Any]] = {
        'a-b': {'type': 'integer'}, 'a b': {'type': 'boolean'}, 'misfit': {'type': 'integer'},
        'zone': {'kinds': ['network'], 'inherited': True, 'choices': [TEMPLATE]},
        'rack': {'kinds': ['network', 'allocation']}, '{{ é }}x': {}, **{key: {} for key in values}}
    for key, field in fields.items():
        client.post('/custom-fields', {'key': key, 'kinds': ['allocation'], **field})
    expected = {
        'ansible_host': '10.0.0.2', 'ipam_prefix_length': 24, 'ipam_gateway': '10.0.0.1',
        'ipam_site': TEMPLATE, 'ipam_tenant': TEMPLATE, 'ipam_field_zone': TEMPLATE,
        'ipam_field_misfit': TEMPLATE, 'ipam_field_a_b': -7, 'ipam_field_a_b_2': False,
        'ipam_field_x': 'y', **{f'ipam_field_{key}': text for key, text in values.items()}}
    groups = ['field_zone_7_7', 'role_six', 'site_7_7', 'tenant_7_7']

    in_file = {name: None if value in templates else value for name, value in expected.items()}
    check_equal(read_inventory(env), (
        dict.fromkeys(groups, ['web']),
        {'web': {**in_file, 'ipam_role': None, 'ipam_field_rack': None}}), 'the exported file')

    expected['group_names'] = groups
    # Without the filter, older versions convert any string that looks like a list or a Boolean.
    copies = {name: '{{ %s%s }}' % (name, ' | string' if isinstance(value, str) else '')
              for name, value in expected.items()}
    Path(env.path('show.yml')).write_text(json.dumps([{
        'hosts': 'all', 'gather_facts': False, 'tasks': [
            {'set_fact': {'copied': copies}},
            {'debug': {'var': 'copied'}}]}]))
    command = ['ansible-playbook', '-i', 'inventory.py', 'show.yml']
    shown = env.run(command).stdout.partition('"copied": ')[2]
    check_equal(json.JSONDecoder().raw_decode(shown)[0], expected, 'the variables in a playbook')

    env.variables['IPAM_INVENTORY_OPTIONS'] = '--vrf missing'
    failed = env.run(command, expect=None)
    check(failed.returncode != 0 and 'missing' in failed.stderr, repr(failed))
