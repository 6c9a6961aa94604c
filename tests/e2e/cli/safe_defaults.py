"""Tests that a write with default options protects an address, or is refused."""
import datetime
import time

from cli.steps import reports, start_with
from harness import check, check_equal, test
from harness.commands import hints_in, ipam_line, result_of, shell
from harness.files import write

HOUR, DAY = 3600, 86400
POOL = 'reservation add 10.1.0.0/24 10.1.0.1 10.1.0.200 --tags dhcp --reason DHCP'
POOL_EXITS = ('reservation edit 10.1.0.0/24 DHCP --start 10.1.0.100',
              'reservation edit 10.1.0.0/24 DHCP --remove-tag dhcp',
              'reservation edit --where tag=dhcp --remove-tag dhcp --yes',
              'reservation delete 10.1.0.0/24 DHCP', 'reservation delete --where tag=dhcp --yes')


def hours_until(end):
    """Returns the whole hours until a time of the API, or 0 for null."""
    if end is None:
        return 0
    left = datetime.datetime.fromisoformat(end) - datetime.datetime.now(datetime.timezone.utc)
    return round(left.total_seconds() / HOUR)


def quarantine_hours(client, address='10.1.0.1'):
    return hours_until(client.get(f'/addresses/{address}').json()['quarantine_ends_at'])


def undo(env, client):
    return env.ipam('undo', client.get('/networks').headers['x-ipam-revision'])


def vacated_days(client, address='10.1.0.1'):
    """Returns the whole days after today for which the address is vacated, or None."""
    vacated = client.get(f'/addresses/{address}').json()['vacated']
    written = client.get('/audit?limit=1').json()[0]['timestamp'][:10]
    return vacated and (datetime.date.fromisoformat(vacated['last_day']) -
                        datetime.date.fromisoformat(written)).days


@test()
def addresses_that_leave_a_pool_wait_for_their_leases(env):
    client = start_with(env, 'network add 10.1.0.0/16', 'network add 10.1.0.0/24', POOL)
    for network, change, days, forced_days in (
            ('10.1.0.0/24', '--description plain', 30, None),
            ('10.1.0.0/16', f'--metadata dhcp.lease={40 * DAY}', 40, None),
            ('10.1.0.0/24', '--quarantine 2d', 40, 2),
            ('10.1.0.0/24', f'--metadata dhcp.lease={1000 * DAY}', 365, 2)):
        ipam_line(env, f'network edit {network} {change}')
        for line in POOL_EXITS:
            reports(env, line, 'are vacated through')
            check_equal(vacated_days(client), days, f'the days after {line}')
            check_equal(undo(env, client).stderr, '', 'the warnings of the restored pool')
            reports(env, line + ' --force', 'are vacated through' if forced_days else '')
            check_equal(vacated_days(client), forced_days, f'the days after {line} --force')
            undo(env, client)


@test()
def an_imported_lease_ends_in_a_vacated_range(env):
    client = start_with(env, 'network add 10.1.0.0/24', POOL)
    write(env, 'dnsmasq.leases', f'{int(time.time()) + HOUR} 02:00:00:00:00:0a 10.1.0.1 lap *\n')
    ipam_line(env, 'import dnsmasq.leases')
    reports(env, POOL_EXITS[0], '10.1.0.1-10.1.0.99 leave a DHCP pool')
    ipam_line(env, 'import ' + write(env, 'hosts.csv', 'ip,hostname\n10.1.0.2,server\n'))
    check_equal([one['hostname'] for one in client.get('/allocations').json()], ['lap', 'server'],
                'the hosts')
    ipam_line(env, 'release 10.1.0.1')
    check_equal(result_of(env, 'allocate 10.1.0.0/24')['ip'], '10.1.0.201', 'the next address')


@test()
def the_printed_command_frees_only_what_its_write_has_vacated(env):
    start_with(env, 'network add 10.1.0.0/24', 'network add 10.2.0.0/24',
               'reservation add 10.1.0.100-199 --tags dhcp', 'reservation delete net-1 res-1',
               *(f'allocate 10.1.0.{last}' for last in (*range(10, 55, 5), 210, 220)))
    moved = ipam_line(env, 'move 10.1.0.0/24 --to net-2 --yes')
    [hint] = hints_in(moved.stderr, 'observation forget')
    check('Forgot 11 vacated addresses' in shell(env, './' + hint).stdout, hint)
    check_equal(result_of(env, 'address show 10.1.0.150')['status'], 'vacated', 'the former pool')


@test()
def the_printed_command_frees_vacated_addresses(env):
    start_with(env, "vrf add 'my lab'", "network add 10.1.0.0/29 --gateway first --vrf 'my lab'",
               'network add 10.2.0.0/24', 'allocate net-1 --count 5 --scattered')
    moved = ipam_line(env, 'move alloc-1 alloc-2 --to net-2')
    [hint] = hints_in(moved.stderr, 'observation forget')
    for line in ('allocate net-1', 'allocate net-1 --strategy last', 'network carve net-1 -p 31'):
        refusal = ipam_line(env, line, expect=1).stderr
        check('2 addresses are vacated through' in refusal, refusal)
        check_equal(hints_in(refusal, 'observation forget'), [hint], f'the advice of {line}')
    check('Forgot 2 vacated addresses' in shell(env, './' + hint).stdout, hint)
    check_equal(result_of(env, 'allocate net-1')['ip'], '10.1.0.2', 'the next address')


@test()
def a_subnet_takes_the_quarantine_of_its_parent(env):
    client = start_with(env, 'network add 10.1.0.0/16 --status container --quarantine 1d')
    for line, number, hours in (('network carve 10.1.0.0/16 --prefix-length 24', 0, 24),
                                ('network add 10.1.1.0/24', 1, 24),
                                ('network add 10.1.2.0/24 --quarantine 0', 2, 0)):
        reports(env, line, '')
        ipam_line(env, f'allocate 10.1.{number}.0/24')
        ipam_line(env, f'release 10.1.{number}.1')
        check_equal(quarantine_hours(client, f'10.1.{number}.1'), hours, f'the hours after {line}')


@test()
def a_host_expires_only_on_request(env):
    client = start_with(env, 'network add 10.1.0.0/24', 'allocate net-1 -H database')

    def hours():
        return hours_until(result_of(env, 'allocation show alloc-1')['expires_at'])
    for undoing in ('allocation edit 10.1.0.1 --permanent', 'allocate net-1 -H database --reuse',
                    'allocation edit --where hostname=database --yes --permanent'):
        renewal = ipam_line(env, 'lease renew 10.1.0.1 --ttl 2h')
        check_equal(hours(), 0, 'the expiry after a renewal')
        shell(env, './' + hints_in(renewal.stderr, 'allocation edit')[0])
        check_equal(hours(), 2, 'the expiry after the advised edit')
        reports(env, 'lease renew 10.1.0.1 --ttl 3h', '')
        check_equal(hours(), 3, 'the expiry after the renewal of a lease')
        reports(env, undoing, '')
        check_equal(hours(), 0, f'the expiry after {undoing}')
    past = {'expires_at': '2020-01-01T00:00:00Z'}
    check_equal(client.request('PATCH', '/allocations/alloc-1', past).status, 400, 'a past expiry')
    client.post('/transactions', {'operations': [
        {'op': 'allocation.update', 'id': 'alloc-1', **past}]}, expect=400)
    check_equal(hours(), 0, 'the expiry after the refusals')


@test()
def a_filter_does_not_choose_between_vrfs(env):
    start_with(env, 'vrf add blue', 'network add 10.5.0.0/24 --role servers',
               'allocate --where role=servers -H old',
               'network add 10.1.0.0/24 --role servers --vrf blue',
               'network add 10.6.0.0/16 --role block --status container',
               'network add 10.2.0.0/16 --role block --status container --vrf blue')
    for line, expected in (('allocate --where role=servers', '10.5.0.2'),
                           ('network carve --where role=block -p 24', '10.6.0.0/24')):
        reports(env, line, '--vrf', expect=1)
        check(expected in ipam_line(env, line + ' --vrf default').stdout, line)
    check_equal(result_of(env, 'allocate --where role=servers -H old --reuse')['ip'], '10.5.0.1',
                'the reused address')


@test()
def no_filter_or_move_divides_a_lan(env):
    start_with(env, 'network add 10.1.0.0/24 --site Hosts', 'allocate 10.1.0.200',
               'network add 10.2.0.0/24 --site Gateway --gateway last',
               'network add 10.2.0.0/28', 'vrf add acquired',
               'network add 10.2.0.64/26 --vrf acquired')
    for site in ('Hosts', 'Gateway'):
        reports(env, f'network carve --where site={site} -p 28', 'only LANs match', expect=1)
    ipam_line(env, 'network carve 10.1.0.0/24 -p 28')
    move = 'network edit 10.2.0.64/26 --from-vrf acquired --vrf default'
    reports(env, move, 'part of the LAN 10.2.0.0/24', expect=1)
    ipam_line(env, 'network edit 10.2.0.0/24 --status container')
    ipam_line(env, move)
