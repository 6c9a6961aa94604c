"""Tests that a search does not silently miss what a filter or another output format finds."""
import re

from cli.steps import start_with_plan
from harness import check, check_equal, test
from harness.commands import complains, ipam_json
from harness.servers import start_server
from harness.terminal import in_pipe, on_terminal


def add_hosts(env):
    client = start_server(env)[1]
    client.post('/networks', {'cidr': '10.1.0.0/24', 'metadata': {'site': 'London'}})
    for number in range(1, 12):
        client.post('/allocations', {'network_id': 'net-1', 'hostname': f'db-{number}'})


@test()
def search_reads_several_addresses(env):
    add_hosts(env)
    for words in (['10.1.0.1', '10.1.0.3'], ['10.1.0.1, 10.1.0.3,10.1.0.99'],
                  ['10.1.0.1\n10.1.0.3'], ['site=london', '10.1.0.1', '10.1.0.3']):
        found = re.findall(r'db-\d+', env.ipam('search', *words).stdout)
        check_equal(found, ['db-1', 'db-3'], repr(words))
    for word, cidr in (('10.1.0.*', '10.1.0.0/24'), ('10.2.*.*', '10.2.0.0/16')):
        complains(env.ipam('search', word), 0, f"Try 'within={cidr}'")


@test()
def only_a_terminal_shows_exact_matches_first(env):
    add_hosts(env)
    env.ipam('allocate', 'net-1', '--hostname', 'db')
    others = [f'db-{number}' for number in range(1, 12)]

    def names(lines):
        return [word for line in lines for word in line if word.startswith('db')]

    check_equal(names(on_terminal(env, 'search', 'db')), ['db', *others], 'on a terminal')
    check_equal(names(on_terminal(env, 'search', 'db', '--limit', '1')), ['db', 'db-1'], 'one page')
    check_equal(names(in_pipe(env, 'search', 'db')), [*others, 'db'], 'in a pipe')


@test()
def search_says_if_the_format_changes_its_results(env):
    add_hosts(env)
    for output in ('csv', 'json'):
        for text in ('hostname~db-*', 'site!=Paris', 'site=london', '10.1.0.1 10.1.0.3'):
            complains(env.ipam('search', text, '--output', output), 0, '--broad')
        for words in (['site=London'], ['db-3'], ['site=london', '--exact']):
            check_equal(env.ipam('search', *words, '--output', output).stderr, '', repr(words))


@test()
def search_finds_observed_addresses_and_inherited_sites(env):
    client = start_server(env)[1]
    client.post('/vrfs', {'name': 'lab'})
    for vrf, site in (('default', 'London'), ('lab', 'Paris')):
        place = {'vrf': vrf, 'cidr': '10.1.0.0/24'}
        client.post('/networks', {**place, 'metadata': {'site': site, 'tenant': 'Acme'}})
        client.post('/allocations', {**place, 'hostname': f'printer-{vrf}'})
        client.post('/observations', {'vrf': vrf, 'hosts': [
            {'ip': '10.1.0.1', 'hostname': 'printer-again'},
            {'ip': '10.1.0.50', 'hostname': f'printer-seen-{vrf}'}]}, expect=200)
    client.post('/allocations', {'network_id': 'net-1', 'hostname': 'printer-moved',
                                 'metadata': {'site': 'Leeds'}})
    for words, expected in (
            (['10.1.0.50'], ['seen-default', 'seen-lab']),
            (['10.1.0.50', '--where', 'vrf=lab'], ['seen-lab']),
            (['10.1.0.5'], []),
            (['10.1.0.1'], ['default', 'lab']),
            (['printer', 'london'], ['default', 'seen-default']),
            (['acme', 'printer', 'paris'], ['lab', 'seen-lab']),
            (['printer', 'london', '--exact'], []),
            (['printer', 'rome'], [])):
        result = env.ipam('search', *words)
        check_equal(re.findall(r'printer-([\w-]+)', result.stdout), expected, repr(words))
        check_equal('q=' in result.stderr, False, result.stderr)


@test()
def searches_find_vlans_mentions_and_the_other_addresses_of_a_host(env):
    start_with_plan(env)
    found = env.ipam('search', 'VLAN', '140').stdout
    check('10.30.14.0/24' in found and 'VOICE' in found and '10.30.10.0' not in found, found)
    env.ipam('allocation', 'edit', '10.30.14.9', '--metadata', 'nat=198.51.100.7')
    check('lobby' in env.ipam('search', '198.51.100.7').stdout, 'the mention')
    check('lobby' not in env.ipam('search', '198.51.100.7', '--exact').stdout, 'with --exact')
    check_equal(ipam_json(env, 'search', '198.51.100.7')['results'], [], 'JSON without --broad')
    check_equal(len(ipam_json(env, 'search', '198.51.100.7', '--broad')['results']), 1, 'with it')

    env.ipam('network', 'add', '2001:db8::/64')
    env.ipam('allocate', '2001:db8::/64', '-H', 'desk')
    env.ipam('vrf', 'add', 'guests')
    env.ipam('network', 'add', '192.0.2.0/24', '--vrf', 'guests')
    env.ipam('allocate', '192.0.2.0/24', '--vrf', 'guests', '-H', 'desk')
    shown = env.ipam('address', 'show', '10.30.14.77').stdout
    check('Other addresses of this host: 2001:db8::1 (alloc-3)\n' in shown, shown)
    done = env.ipam('allocate', '10.30.14.0/24', '-H', 'front desk')
    check('no DNS record' in done.stderr, done.stderr)
