"""Tests that `ipam dhcp sync` reads names, options and pools as the real servers do."""
import json
import pathlib

from harness import check, check_equal, check_has, test
from harness.commands import complains
from harness.dhcp_lab import NETWORK, Lab, add_host, start_plan
from harness.kea_pair import Kea
from harness.sample_data import mac
from network_services.dhcp_steps import HOST, REPORT, Site, subnet

# BusyBox passes an option that it does not know as hexadecimal digits.
PRINT_OPTION = '#!/bin/sh\n[ "$1" != bound ] || echo "$ip $opt64"\n'
# These are UTF-8, the escapes of Kea's config-write, Latin-1, and an escaped backslash.
SPELLINGS = {11: ('büro'.encode(), 'büro'.encode()), 12: (rb'b\u00c3\u00bcro', 'büro'.encode()),
             13: (b'b\xfcro', b'b\xfcro'), 14: (rb'b\\u00fcro', None)}


def check_accents(env, version):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, version)
    text = json.dumps([subnet(reservations=[
        {'hw-address': mac(number), 'ip-address': f'10.77.0.{number}', 'hostname': f'TEXT{number}',
         'option-data': [{'name': 'nisplus-domain-name', 'data': f'TEXT{number}'}]}
        for number in SPELLINGS])]).encode()
    for number, (written, _) in SPELLINGS.items():
        text = text.replace(b'TEXT%d' % number, written)
        add_host(client, number)
    text = text.replace(b'"option-data": [', b'"option-data": [%s, ' % json.dumps(
        {'name': 'nis-domain', 'data': 'Küche'}, ensure_ascii=False).encode(), 1)
    for path in (kea.file, env.path('base.json')):
        pathlib.Path(path).write_bytes(text)
    kea.start()
    sync = ('--base', 'base.json', '--reload-interval', '0', '--expect-every', '1h')
    kea.sync_once(*sync)
    check_has(kea.sync_once(*sync).stdout, 'is up to date')
    check_equal(len(kea.loads()), 1, 'loads of the configuration')

    # The commands of Kea 3 send the same bytes as a reload.
    env.ipam('reservation', 'edit', NETWORK, 'res-1', '--end', '10.77.0.110')
    if version == 3:
        kea.forget_hosts()
    check_has(kea.sync_once(*sync).stdout, 'without a reload' if version == 3 else 'reloaded')
    check_equal([one['state'] for one in client.get('/services').json()], ['ok'], 'the status')
    lab.write('bound.sh', PRINT_OPTION)
    for number, (_, sent) in SPELLINGS.items():
        if sent:
            check_equal(lab.lease(mac(number), options=('-O', '64')),
                        f'10.77.0.{number} {sent.hex()}', 'the address and the option')


@test()
def dhcp_kea_stays_in_sync_with_accents(env):
    check_accents(env, 2)


@test()
def dhcp_kea3_stays_in_sync_with_accents(env):
    check_accents(env, 3)


def check_pinned_client(env, version):
    lab = Lab(env, 'kea-dhcp4')
    _, client = start_plan(env)
    kea = Kea(lab, version)
    entries = json.dumps([subnet(reservations=[], pools=[{
        'pool': '10.77.0.101/32', 'option-data': [{'name': 'nisplus-domain-name', 'data': 'A'}]}])])
    for name in (kea.file, 'base.json'):
        lab.write(name, entries)
    kea.start()
    lab.write('bound.sh', PRINT_OPTION)
    sync = ('--base', 'base.json', '--reload-interval', '0')
    kea.sync_once(*sync)
    check_equal(lab.lease(mac(50), options=('-O', '64')), '10.77.0.101 41', 'the dynamic client')

    env.ipam('reservation', 'edit', NETWORK, 'res-1', '--end', '10.77.0.102')
    add_host(client, 101, mac=mac(50), force=True)
    check_has(kea.sync_once(*sync).stdout, 'without a reload' if version == 3 else 'reloaded')
    check_equal(lab.lease(mac(50), options=('-O', '64')), '10.77.0.101 41', 'the pinned client')
    check_equal(lab.lease(mac(51), options=('-O', '64')), '10.77.0.102 41', 'another client')

    # The host's own pool does not hide that nothing is left for other clients.
    env.ipam('allocate', NETWORK, '--ip', '10.77.0.102', '--force')
    complains(kea.sync_once(*sync, expect=1), 1, 'hosts without MAC addresses')


@test()
def dhcp_kea_keeps_the_pool_options_of_a_pinned_client(env):
    check_pinned_client(env, 2)


@test()
def dhcp_kea3_keeps_the_pool_options_of_a_pinned_client(env):
    check_pinned_client(env, 3)


@test()
def dhcp_dnsmasq_is_taken_over_with_full_names(env):
    lab = Lab(env, 'dnsmasq')
    _, client = start_plan(env)
    add_host(client, 11, hostname='web.example.test')
    lab.write(lab.file, f'{mac(11)},10.77.0.11,web.example.test\n')
    sync = lab.start_dnsmasq('10.77.0.100,10.77.0.101', '--domain=lab.test')
    lab.write('bound.sh', '#!/bin/sh\n[ "$1" != bound ] || echo "$ip $hostname $domain"\n')
    check_equal(lab.lease(mac(11)), '10.77.0.11 web lab.test', 'the lease before the takeover')
    env.ipam('allocation', 'edit', '10.77.0.11', '--hostname', 'shop.example.test')
    complains(env.ipam(*sync, '--once', expect=1), 1, 'replaces hostname web with shop')
    env.ipam('allocation', 'edit', '10.77.0.11', '--hostname', 'web.example.test')
    check_has(env.ipam(*sync, '--once').stdout, 'reloaded')
    check_equal(lab.lease(mac(11)), '10.77.0.11 web lab.test', 'the lease after the takeover')


@test()
def dhcp_refusal_is_reported_without_the_values_of_options(env):
    secret = 'https://user:hunter2@pbx.example.com/'
    host = {**HOST, 'option-data': [{'name': 'tftp-server-name', 'data': secret}]}
    site = Site(env, subnet(reservations=[host], **{'user-context': {'pbx': {'key': secret}}}))
    site.lab.write('base.json', json.dumps([subnet()]))
    complains(site.sync(*REPORT, expect=1), 1, secret)
    services = site.client.get('/services')
    check(b'hunter2' not in services.body, f'a value was reported: {services.body}')
    service, = services.json()
    check('Review 2 differences with --dry-run' in service['messages'][0], f'no advice: {service}')
    check_equal(site.sync('--dry-run').stdout.count(secret), 2, 'the values in the dry run')
