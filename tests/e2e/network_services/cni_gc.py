"""Tests `ipam cni gc` when networks, configurations and containers change after an ADD.

A plain file stands for each network namespace. cni_podman.py uses real ones.
"""
import http.server
import os
import shutil
import threading
import time

from harness import Client, Environment, check, check_equal, free_port, test, wait_until
from harness.cni_runtime import Host, Runtime, addresses_of
from harness.commands import complains
from harness.servers import start_server
from harness.terminal import terminal_output

OLD, NEW = '10.88.0.0/24', '10.89.0.0/24'
HOUR_SECONDS = 3600


def held(client):
    return {one['ip']: one for one in client.get('/allocations').json()}


def release(client, address):
    client.post(f'/allocations/{held(client)[address]["id"]}/release', {}, expect=204)


def set_remaining(client: Client, address: str, seconds: int) -> int:
    """Makes a lease end after this time, and returns its new revision."""
    client.post(f'/allocations/{held(client)[address]["id"]}/renew', {'ttl': seconds}, expect=200)
    return held(client)[address]['revision']


def with_network(env, **fields):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': OLD, **fields})
    return client


def later_proxy(env, port):
    """Starts a proxy whose Date header is an hour ahead. The proxy calls its `before_release`
    attribute before it forwards a release request."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def forward(self):
            body = self.rfile.read(int(self.headers.get('Content-Length', 0)))
            if self.path.endswith('/release'):
                proxy.before_release()
            headers = {name: self.headers[name] for name in ('If-Match',) if name in self.headers}
            response = Client(port, root='').request(self.command, self.path, body or None, headers)
            self.send_response_only(response.status)
            self.send_header('Date', self.date_time_string(time.time() + HOUR_SECONDS))
            self.send_header('Content-Length', str(len(response.body)))
            self.end_headers()
            self.wfile.write(response.body)
        do_GET = do_POST = do_PATCH = forward
    proxy = http.server.ThreadingHTTPServer(('127.0.0.1', 0), Handler)
    proxy.before_release = lambda: None
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    env.closers.append(proxy.shutdown)
    return proxy


@test()
def cni_gc_keeps_the_address_of_a_repeated_add(env):
    client = with_network(env)
    proxy = later_proxy(env, client.port)
    host = Host(env, proxy.server_port, [OLD])
    host.start('running')
    first, second = host.start('first'), host.start('second')
    host.kill('second')
    host.kill('first')
    os.remove(os.path.join(host.cache, 'pods-first-eth0'))
    check_equal(host.gc('--dry-run', min_age=300),
                {first: 'would release', second: 'would release'}, 'an hour after the first ADDs')
    check_equal(host.runtime.add('first'), [f'{first}/24'], 'an ADD before gc')
    # This ADD arrives after gc has decided to release its address.
    added = []
    proxy.before_release = lambda: added.extend(host.runtime.add('second'))
    check_equal(host.gc(min_age=300), {first: 'too recent', second: 'too recent'}, 'the actions')
    check_equal(added, [f'{second}/24'], 'an ADD during gc')
    check_equal(len(held(client)), 3, 'the number of addresses')


@test()
def cni_renews_only_leases_that_are_not_fresh(env: Environment) -> None:
    client = with_network(env)
    host = Host(env, client.port, [OLD], ttl=100 * HOUR_SECONDS)
    address = host.start('pod')
    result = host.runtime.call('ADD', 'pod')
    valid = {'cni.dev/valid-attachments': [{'containerID': 'pod', 'ifname': 'eth0'}]}
    calls = {'ADD': lambda: host.runtime.call('ADD', 'pod'),
             'CHECK': lambda: host.runtime.call('CHECK', 'pod', prevResult=result),
             'GC': lambda: host.runtime.call('GC', **valid),
             'ipam cni gc': host.gc}

    def renewals() -> int:
        return len(client.get('/audit?action=ip_renewed').json())

    for name, call in calls.items():
        for hours, expected in ((100, 0), (91, 0), (89, 1), (101, 1)):
            set_remaining(client, address, hours * HOUR_SECONDS)
            before = renewals()
            call()
            call()
            check_equal(renewals() - before, expected, f'renewals by {name} with {hours} h left')


@test()
def cni_finds_addresses_after_their_network_was_resized(env):
    client = with_network(env)
    host = Host(env, client.port, [OLD], ttl=600)
    running, deleted, dead = (host.start(name) for name in ('running', 'deleted', 'dead'))
    client.expect(200, 'PATCH', '/networks/net-1', {'cidr': '10.88.0.0/23'})
    host.kill('dead')
    before = set_remaining(client, running, 300)
    check_equal(host.gc(), {dead: 'released'}, 'the actions')
    check(f'{OLD} does not exist' in host.done.stderr, f'no warning in {host.done.stderr!r}')
    check(held(client)[running]['revision'] > before, 'the lease was not renewed')
    result = host.runtime.call('ADD', 'running')
    check_equal(addresses_of(result), [f'{running}/23'], 'a repeated ADD')
    host.runtime.call('CHECK', 'running', prevResult=result)
    host.runtime.call('ADD', 'new', code=7)
    host.runtime.call('DEL', 'deleted')
    check_equal(list(held(client)), [running], 'after a DEL without prevResult')
    # The runtime has not yet removed the cache entry, so gc reports the address as lost.
    check_equal(host.gc(expect=1), {deleted: 'lost'}, 'without a network for the address')
    host.configure(client.port, ['10.88.0.0/23'], ttl=600)
    check_equal(host.gc(), {deleted: 'reclaimed'}, 'with the corrected file')
    host.runtime.call('GC', **{'cni.dev/valid-attachments': []})
    check_equal(held(client), {}, 'after GC')


@test()
def cni_finds_addresses_after_the_configuration_changed(env):
    client = with_network(env)
    client.post('/networks', {'cidr': NEW})
    host = Host(env, client.port, [OLD])
    permanent = host.start('permanent')
    host.configure(client.port, [OLD], ttl=600)
    leased = host.start('leased')
    leaked = host.runtime.add('leaked')[0].partition('/')[0]
    host.configure(client.port, [NEW], ttl=900)
    before = held(client)
    check_equal(host.gc(), {leaked: 'released'}, 'after a move to another network')
    check(held(client)[leased]['expires_at'] > before[leased]['expires_at'], 'no renewal')
    check_equal(held(client)[permanent], before[permanent], 'the permanent allocation')

    host.configure(client.port, [NEW])
    before = set_remaining(client, leased, 300)
    host.gc()
    after = held(client)[leased]
    check(after['revision'] > before and after['expires_at'], f'without ttl in the file: {after}')
    host.runtime.call('CHECK', 'leased', prevResult={'ips': [{'address': f'{leased}/24'}]})
    check_equal(held(client)[leased]['expires_at'], None, 'the expiry after a CHECK without ttl')


@test()
def cni_gc_fails_only_if_no_server_confirms_an_address(env):
    server, client = start_server(env)
    client.post('/networks', {'cidr': OLD})
    host = Host(env, client.port, [OLD], timeout=1)
    address = host.start('running')
    server.stop()
    host.gc(expect=3)
    client = start_server(env)[1]
    host.configure(client.port, [OLD])
    check_equal(host.gc(), {}, 'with a new URL in the file and the old one in the cache')
    release(client, address)
    host.gc(expect=3)
    shutil.rmtree(host.cache)
    os.mkdir(host.cache)
    host.configure(client.port, [NEW])
    host.gc(expect=1)
    complains(host.done, 1, f'{NEW} does not exist')
    host.configure(free_port(), [OLD], timeout=1)
    host.gc(expect=3)


@test()
def cni_gc_reclaims_addresses_after_a_restore(env):
    server, client = start_server(env)
    client.post('/networks', {'cidr': OLD})
    host = Host(env, client.port, [OLD])
    early = host.start('early')
    env.ipam('backup', env.path('backup.db'))
    late, taken, dead = (host.start(name) for name in ('late', 'taken', 'dead'))
    host.kill('dead')
    server.stop()
    env.ipam('restore', env.path('backup.db'), '--db', 'restored')
    client = start_server(env, '--db', 'restored')[1]
    client.post('/allocations', {'cidr': OLD, 'ip': taken, 'owner': 'printer'})
    moved = ('--server', f'http://127.0.0.1:{client.port}')
    check_equal(host.gc(*moved, '--dry-run', expect=1), {late: 'would reclaim', taken: 'lost'},
                'the dry run')
    check_equal(sorted(held(client)), [early, taken], 'after the dry run')
    check_equal(host.gc(*moved, expect=1), {late: 'reclaimed', taken: 'lost'}, 'the actions')
    complains(host.done, 1, f'the container taken has {taken}')
    complains(host.done, 1, '"printer"')
    check_equal({ip: (one['owner'], one['hostname']) for ip, one in held(client).items()},
                {early: ('cni/worker-1/pods/early/eth0', 'early'), taken: ('printer', ''),
                 late: ('cni/worker-1/pods/late/eth0', 'late')}, f'the holders, without {dead}')


@test()
def cni_gc_reclaims_only_inside_the_configured_reservation(env):
    client = start_server(env)[1]
    env.ipam('network', 'add', '10.5.0.0/24')
    env.ipam('reservation', 'add', '10.5.0.200-10.5.0.209', '--reason', 'pods')
    host = Host(env, client.port, [{'cidr': '10.5.0.0/24', 'reservation': 'pods'}])
    inside, outside = (host.start(name) for name in ('inside', 'outside'))
    for address in inside, outside:
        release(client, address)
    env.ipam('reservation', 'edit', 'net-1', 'pods', '--end', inside)
    check_equal(host.gc(expect=1), {inside: 'reclaimed', outside: 'lost'}, 'the actions')


@test()
def cni_ends_only_the_quarantine_of_its_own_address(env):
    client = with_network(env, quarantine_seconds=HOUR_SECONDS)
    host = Host(env, client.port, [OLD], ttl=600)
    expired, foreign, fixed = (host.start(name) for name in ('expired', 'foreign', 'fixed'))
    client.post(f'/allocations/{held(client)[expired]["id"]}/renew', {'ttl': 1}, expect=200)
    release(client, foreign)
    client.post('/allocations', {'cidr': OLD, 'ip': foreign, 'owner': 'printer', 'force': True})
    release(client, foreign)
    wait_until('the lease has expired', lambda: expired not in held(client))
    for options, action in ((('--dry-run',), 'would reclaim'), ((), 'reclaimed')):
        check_equal(host.gc(*options, expect=1), {expired: action, foreign: 'lost'}, 'the actions')
    check(held(client)[expired]['expires_at'], 'the reclaimed address is not a lease')
    check_equal(client.get(f'/addresses/{foreign}').json()['status'], 'quarantined', 'the status')

    host.runtime.call('DEL', 'fixed')
    wish = {'runtimeConfig': {'ips': [fixed]}}
    error = host.runtime.call('ADD', 'another', code=102, **wish)
    check('quarantine' in error['details'] and 'force' not in error['msg'], f'advice in {error}')
    check_equal(host.runtime.add('fixed', **wish), [f'{fixed}/24'], 'a restarted container')


@test()
def cni_gc_releases_a_cached_address_only_if_its_namespace_is_gone(env):
    client = with_network(env)
    host = Host(env, client.port, [OLD])
    running, dead, lost = (host.start(name) for name in ('running', 'dead', 'lost'))
    host.kill('dead')
    for name in os.listdir(host.cache):
        # Make all cache entries older than the last boot.
        os.utime(os.path.join(host.cache, name), (0, 0))
    # Simulate gc in a container that lacks the mount of the namespace directory. The directory is
    # then missing, empty, or has unrelated namespaces.
    os.rename(env.path('netns'), env.path('hidden'))
    for change in (lambda: None, lambda: os.mkdir(env.path('netns')),
                   lambda: open(env.path('netns', 'unrelated'), 'w').close()):
        change()
        check_equal(host.gc('--force'), {}, 'without a view of the namespaces')
        check(f'Warning: network pods: {running} and 2 more' in host.done.stderr, host.done.stderr)
    release(client, lost)
    check_equal(host.gc(expect=1), {lost: 'lost'}, 'an entry that may be stale')
    shutil.rmtree(env.path('netns'))
    os.rename(env.path('hidden'), env.path('netns'))
    check_equal(host.gc(min_age=300), {dead: 'too recent', lost: 'reclaimed'}, 'after an ADD')
    check_equal(host.gc(), {dead: 'released'}, 'with a view of the namespaces')
    check_equal((host.gc(), host.done.stderr), ({}, ''), 'with the stale entry left behind')
    check_equal(sorted(held(client)), [running, lost], 'what is left')


@test()
def cni_gc_leaves_a_node_of_the_same_name_in_another_vrf_alone(env):
    client = with_network(env)
    client.post('/vrfs', {'name': 'blue'})
    client.post('/networks', {'cidr': NEW, 'vrf': 'blue'})
    Runtime(env, [client.port], [NEW]).add('theirs')
    host = Host(env, client.port, [OLD])
    host.start('running')
    check_equal(host.gc('--force'), {'10.89.0.1': 'other VRF'}, 'the actions')
    host.runtime.call('GC', **{'cni.dev/valid-attachments': []})
    check_equal(list(held(client)), ['10.89.0.1'], 'after GC')


@test()
def cni_gc_reads_all_pages(env):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.88.0.0/16'})
    client.post('/allocations', {'network_id': 'net-1', 'count': 1000, 'contiguous': False,
                                 'owner': 'cni/worker-1/pods/leaked/eth0'})
    client.post('/allocations', {'network_id': 'net-1', 'owner': 'not cni/worker-1/pods/a/eth0'})
    host = Host(env, client.port, ['10.88.0.0/16'])
    address = host.start('last')
    os.remove(os.path.join(host.cache, 'pods-last-eth0'))
    actions = host.gc('--dry-run', '--force')
    check_equal((len(actions), address in actions), (1001, True), 'the actions')


@test()
def cni_gc_needs_no_memory_for_stale_entries(env):
    client = with_network(env)
    host = Host(env, client.port, [OLD])
    host.start('running')

    def peak_kib():
        process = env.start('gc', ['./ipam', 'cni', 'gc', host.file, '--cache-dir', host.cache])
        _, status, usage = os.wait4(process.popen.pid, 0)
        check_equal(status, 0, f'the exit status after {process.log()}')
        return usage.ru_maxrss
    before = peak_kib()
    for number in range(1000):
        host.runtime.cache(host.cache, f'stale{number}', netns=env.path('netns', 'gone'),
                           result={'ips': [{'address': '10.88.0.9/24'}]}, padding='x' * 100_000)
    growth = peak_kib() - before
    env.check_memory(growth < 30_000, f'100 MB of cache entries took {growth} KiB')


@test()
def cni_gc_report_fits_a_terminal(env: Environment) -> None:
    host = Host(env, with_network(env).port, [OLD])
    host.start('running')
    address = host.start('w' * 60)
    host.kill('w' * 60)
    lines = terminal_output(env, ['cni', 'gc', host.file, '--cache-dir', host.cache, '--dry-run',
                                  '--min-age', '0'], 80).splitlines()
    check_equal(lines[1].split()[:3], [address, 'would', 'release'], 'the row')
    check(max(map(len, lines)) <= 80, '\n'.join(lines))
