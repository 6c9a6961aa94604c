"""Follows the advice to upgrade all nodes and to import again.

A cluster keeps its command version while a member is down, which imitates a node of an old release.
"""
import json
from pathlib import Path
from typing import Any

from harness import ROOT, Environment, check, check_equal, check_has, netbox, test, wait_until
from harness.mock_netbox import NetboxWithFields, defined_fields
from harness.releases import COMMAND_VERSIONS, RELEASES
from harness.rewriting_proxy import start_proxy
from harness.servers import start_server
from harness.stored_data import cluster_of, continue_after_the_recording, unpacked
from imports.results import exported, only_row
from imports.steps import UPDATE


def begin_upgrade(env: Environment, release: str) -> tuple[Any, Any]:
    """Returns the recorded cluster, which the CLI uses from now on, and a NetBox client."""
    continue_after_the_recording(env, unpacked(env, f'{RELEASES}/{release}')['time'])
    cluster = cluster_of(env)
    for node in [node.start() for node in cluster.nodes[:2]]:
        node.wait_healthy()
    env.variables['IPAM_SERVER'] = f'http://127.0.0.1:{cluster.nodes[0].http_port}'
    return cluster, netbox.Netbox(cluster.nodes[0].http_port)


def finish_upgrade(cluster: Any) -> None:
    cluster.nodes[2].start().wait_healthy()
    wait_until('the upgrade is finished', lambda: all(
        node.status()['command_version'] >= max(COMMAND_VERSIONS.values())
        for node in cluster.nodes))


def load(env: Environment, rows: Any, *options: str) -> str:
    Path(env.path('rows')).write_text(json.dumps(rows))
    return str(env.ipam('import', 'rows', *options).stdout)


@test()
def upgrade_remedies_bring_vlans_fields_gateways_and_ids(env: Environment) -> None:
    cluster, box = begin_upgrade(env, 'bb3df2f')
    rows = [{'cidr': '10.98.0.0/24'}, {'type': 'vlan', 'vid': 7, 'name': 'tills'},
            {'type': 'field', 'key': 'rack', 'kinds': ['allocation']}]
    prefixes = [{'id': 77, 'url': '/api/ipam/prefixes/77/', 'prefix': '10.99.0.0/24'}]
    exports = f'{ROOT}/tests/data/peers/phpipam/exports'
    check_has(load(env, rows), 'upgrade all nodes, then import the file again and skip existing')
    check_has(load(env, prefixes, '--dry-run'), 'Keeping them requires that all nodes are upgraded')
    env.ipam('import', f'{exports}/subnets.xls')
    hosts = 'import', f'{exports}/ipaddr.xls', *UPDATE
    check_has(env.ipam(*hosts).stdout, 'gateway mark, until all nodes are upgraded')
    only_row(exported(env), type='network', cidr='10.20.1.0/24', gateway=None)
    finish_upgrade(cluster)
    reports = load(env, rows, '--on-conflict', 'skip'), load(env, prefixes), env.ipam(*hosts).stdout
    check('upgrade' not in str(reports), f'the advice remains: {reports}')
    for fields in {'name': 'tills'}, {'key': 'rack'}, {'gateway': '10.20.1.1'}:
        only_row(exported(env), **fields)
    check_equal(box.get(netbox.PREFIXES + '77/')['prefix'], '10.99.0.0/24', 'the prefix')


def follow_for_fields(env: Environment, release: str, words: str) -> Any:
    cluster, box = begin_upgrade(env, release)
    source = NetboxWithFields(env)
    source.lists.update({path: {} for path in source.lists if 'custom-fields' not in path})
    check_has(source.run('--custom-fields').stdout, words)
    source.lists['dcim/sites'][777] = {'id': 777, 'name': 'Quay', 'url': '/api/dcim/sites/777/'}
    check_has(source.run('--dry-run').stdout, "NetBox's requires that all nodes are upgraded")
    finish_upgrade(cluster)
    check('upgrade' not in source.run('--custom-fields').stdout, 'the advice remains')
    check_equal(box.get('/dcim/sites/777/')['name'], 'Quay', 'the site')
    return cluster.nodes[0]


@test()
def upgrade_remedies_bring_definitions(env: Environment) -> None:
    follow_for_fields(env, '05a12ea', 'custom field, until all nodes are upgraded')
    only_row(defined_fields(env), key='zones', multiple=True)


@test()
def upgrade_remedies_bring_the_flags_of_fields(env: Environment) -> None:
    node = follow_for_fields(env, '7a524b8', 'then set it with PATCH /api/v1/custom-fields/ID')
    field = only_row(defined_fields(env), key='zones', multiple=False)
    with node.connected() as client:
        client.expect(200, 'PATCH', f'/custom-fields/{field["id"]}', {'multiple': True})
    only_row(defined_fields(env), key='zones', multiple=True)


@test()
def upgrade_remedies_bring_definitions_to_a_server_that_had_none(env: Environment) -> None:
    source = NetboxWithFields(env)
    old = start_proxy(env, start_server(env)[1].port, lambda body: body, ['/api/v1/custom-fields'])
    check_has(source.run('--server', f'http://127.0.0.1:{old}').stdout,
              'Upgrade it, and run the command again with --custom-fields')
    check_equal(defined_fields(env), [], 'the fields')
    check('Upgrade' not in source.run('--custom-fields').stdout, 'the advice remains')
    only_row(defined_fields(env), key='zones', multiple=True)
