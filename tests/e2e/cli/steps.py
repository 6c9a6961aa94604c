"""Starts servers with small address plans, and checks what commands report about them."""
from harness import check
from harness.commands import ipam_json, ipam_line
from harness.files import write
from harness.servers import start_server

PLAN = """Site,VLAN,VLAN Name,Subnet,Description
York,,,10.30.0.0/16,York
York,10,MGMT,10.30.10.0/24,Switches
York,140,VOICE,10.30.14.0/24,Phones
"""
MAC = '02:00:00:00:00:05'


def add_networks(env):
    start_server(env, '--idle-timeout-ms', '2m', '--history-retention', '30d')
    env.ipam('network', 'add', '10.0.10.0/28', '--metadata', 'site=London,vlan=120')
    env.ipam('network', 'add', '10.0.9.0/24')
    env.ipam('reservation', 'add', '10.0.10.0/28', '10.0.10.5', '10.0.10.14')
    env.ipam('allocate', '10.0.10.0/28', '-k', '4', '-H', 'web', '--metadata', 'rack=7')


def start_with_plan(env):
    _, client = start_server(env)
    env.ipam('import', write(env, 'plan.csv', PLAN))
    env.ipam('allocate', '10.30.14.0/24', '--ip', '10.30.14.77', '-H', 'desk', '--owner', 'sales')
    env.ipam('allocate', '10.30.14.0/24', '--ip', '10.30.14.9', '-H', 'lobby')
    return client


def addresses(env, *options):
    return [row['ip'] for row in ipam_json(env, 'list', '--subnets', *options)]


def start_with(env, *lines):
    _, client = start_server(env)
    for line in lines:
        ipam_line(env, line)
    return client


def reports(env, line, text, expect=0):
    """Checks that the standard error has the text, or is empty if the text is."""
    error = ipam_line(env, line, expect=expect).stderr
    check(text in error if text else not error, f'{line}: {error}')
