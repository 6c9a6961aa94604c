"""Tests nat_inside and nat_outside in the NetBox API, also with pynetbox and Ansible."""
import os

from harness import check_equal, test
from harness.netbox import ADDRESSES, PREFIXES
from harness.netbox_clients import CLIENTS, SYSTEM_PYTHON, need_ansible, need_pynetbox, run_playbook
from netbox.steps import has, start

INSIDE, OUTSIDE = ADDRESSES + '1/', ADDRESSES + '2/'


def with_inside_host(env):
    own, box = start(env)
    box.post(PREFIXES, [{'prefix': '10.0.0.0/24'}, {'prefix': '203.0.113.0/24'}])
    box.post(ADDRESSES, {'address': '10.0.0.5/24'})
    return own, box


def entries(own):
    return [(one['inside_ip'], one['entry']) for one in own.get('/nat').json()]


@test()
def netbox_nat_inside_changes_only_its_own_key(env):
    own, box = with_inside_host(env)
    own.expect(200, 'PATCH', '/allocations/alloc-1', {'metadata': {'nat': '203.0.113.9:80'}})
    by_hand = [('10.0.0.5', '203.0.113.9:80')]
    box.post(ADDRESSES, [{'address': '203.0.113.5/24', 'nat_inside': 1},
                         {'address': '10.0.0.6/24'}])
    inside = box(200, 'GET', INSIDE)
    check_equal([one['id'] for one in inside['nat_outside']], [2], 'nat_outside')
    has(inside, custom_fields={'nat': '203.0.113.9:80'})
    box(200, 'PUT', INSIDE, {**inside, 'nat_outside': []})
    check_equal(box(200, 'GET', OUTSIDE)['nat_inside']['id'], 1, 'after a PUT of the inside host')
    box(200, 'PATCH', OUTSIDE, {'nat_inside': 3})
    check_equal(entries(own), [('10.0.0.6', '203.0.113.5'), *by_hand], 'another inside host')
    has(box(200, 'PATCH', OUTSIDE, {'nat_inside': None}), nat_inside=None)
    check_equal(entries(own), by_hand, 'after null')
    box(200, 'PATCH', OUTSIDE, {'nat_inside': 1})
    box(204, 'DELETE', OUTSIDE)
    check_equal(entries(own), by_hand, 'after the deletion of the outside address')


@test()
def netbox_nat_is_written_once_by_pynetbox(env):
    need_pynetbox(env)
    own, box = with_inside_host(env)
    box.post(ADDRESSES, {'address': '203.0.113.5/24'})
    script = [SYSTEM_PYTHON, os.path.join(CLIENTS, 'nat_with_pynetbox.py'),
              f'http://127.0.0.1:{own.port}']
    for result in 'changed', 'unchanged':
        check_equal(env.run(script).stdout, f'{result}\n10.0.0.5/24 203.0.113.5/24\n', 'the run')
    check_equal(entries(own), [('10.0.0.5', '203.0.113.5')], 'the entries')


@test(600)
def netbox_nat_is_written_once_by_ansible(env):
    need_ansible(env)
    own, _ = with_inside_host(env)
    check_equal([run_playbook(env, 'nat.yml', own.port) for _ in range(2)], [1, 0], 'the changes')
    check_equal(entries(own), [('10.0.0.5', '203.0.113.5')], 'the entries')
