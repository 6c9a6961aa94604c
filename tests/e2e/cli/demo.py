"""Tests `ipam demo`."""
import datetime
import os
import re
import signal
import socket

from harness import check, check_equal, test
from harness.demo import start_demo
from harness.terminal import on_terminal


@test()
def demo_shows_a_realistic_plan_and_leaves_nothing_behind(env):
    env.ipam('network', 'add', '192.168.0.0/24', '--db', 'real')
    before = env.ipam('export', '--db', 'real').stdout
    demo, client = start_demo(env, IPAM_DB_PATH='real', IPAM_HOST='0.0.0.0', IPAM_CLUSTER_MODE='1')
    check_equal([site['name'] for site in client.get('/labels?kind=site').json()],
                ['London', 'Frankfurt', 'Singapore'], 'sites')
    check_equal(len(client.get('/vlans').json()), 12, 'VLANs')
    check(client.get('/allocations?within=2001:db8::/32').json(), 'there is no IPv6 host')
    summary = client.get('/observations/summary').json()
    check(summary['conflict'] == 1 and summary['unknown'] >= 2, f'findings: {summary}')
    check_equal(client.get('/history?limit=1').json()[0]['action'], 'ip_released', 'last change')
    check_equal(client.get('/networks?cidr=192.168.0.0/24').json(), [], 'real networks')
    check('10.30.30.' in client.get('/export?format=dnsmasq').body.decode(), 'the DHCP export')
    today = datetime.datetime.now(datetime.timezone.utc).date()
    for cidr, counts in (('10.10.10.0/24', [39, 110, 179]), ('10.20.40.0/25', [28, 28, 83]),
                         ('10.10.99.0/24', [24, 24, 24])):
        for days, count in zip((360, 180, 14), counts):
            date = today - datetime.timedelta(days)
            found = len(client.get(f'/allocations?within={cidr}&at={date}').json())
            # Midnight may have passed since the start, which adds one day's hosts.
            check(count <= found <= count + 3, f'{cidr} had {found} hosts on {date}')
    rows = on_terminal(env, 'network', 'fullest', '--server', f'http://127.0.0.1:{client.port}')
    check_equal([' '.join(row[:5]) for row in rows[1:4]],
                ['10.20.40.0/25 105 of 125 (low)',
                 '10.10.20.0/24 57 of 60 DHCP',
                 '10.10.10.0/24 192 of 253 ▂▂▃▄▄▅▆'], 'the most urgent networks')
    check_equal([rows[1][5], rows[2][5]], ['▂▂▂▂▂▂▆', '(low)'], 'the year and the state')
    shown = on_terminal(env, 'network', 'show', rows[3][0], '--server',
                        f'http://127.0.0.1:{client.port}')
    check(['full', 'by', rows[3][5]] in [line[-3:] for line in shown], f'no forecast in {shown}')

    printed = re.findall(r'^  \./ipam (.*)', demo.log(), re.M)
    check(printed, demo.log())
    for command in printed:
        env.ipam(*command.split(), '--server', f'http://127.0.0.1:{client.port}')
    with socket.socket() as other_address:
        check(other_address.connect_ex(('127.0.0.2', client.port)) != 0,
              'the demo listens on more than 127.0.0.1')
    taken = env.ipam('demo', '--port', str(client.port), expect=1,
                     env={**env.variables, 'TMPDIR': env.path('tmp')})
    check('in use' in taken.stderr, taken.stderr)
    check('temporary data' in env.ipam('demo', '--db', 'real', expect=2).stderr, '--db is accepted')

    client.close()
    demo.popen.send_signal(signal.SIGINT)
    check_equal(demo.wait(), 0, 'exit code after Ctrl-C')
    check_equal(os.listdir(env.path('tmp')), [], 'files left behind')
    check_equal(env.ipam('export', '--db', 'real').stdout, before, 'the real data')
