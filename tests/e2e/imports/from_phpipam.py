"""Tests `ipam import --from-phpipam` against a server that replays responses of phpIPAM 1.8.2."""
import json
import re
import ssl

from harness import check, check_equal, test
from harness.documents import read_document
from harness.guides import matches
from harness.servers import make_certificates
from imports.mock_phpipam import CODE, COMMUNITY, PASSWORD, Phpipam, recorded, success
from imports.results import check_no_database, counts_of, exported, only_row


def filled(**fields):
    return {key: value if isinstance(value, dict) else str(value).replace('\r\n', '\n')
            for key, value in fields.items() if value}


def expected_rows(source):
    def name(path, number, field='name'):
        return source.find(path, number).get(field)

    def group(vlan):
        return name('l2domains', vlan['domainId']).replace('default', '')

    def shared(one):
        return filled(tag=name('tools/tags', one['tag'], 'type'),
                      tenant=name('tools/customers', one['customer_id'], 'title'))

    for one in source.lists['vrf']:
        yield filled(type='vrf', name=one['name'],
                     description='; '.join(filter(None, [one['description'], f'rd {one["rd"]}'])))
    for one in source.lists['vlan']:
        yield filled(type='vlan', vid=one['number'], name=one['name'], group=group(one),
                     description=one['description'], metadata=filled(zone=one['custom_Zone']))
    for one in source.lists['subnets']:
        place = {'cidr': f'{one["subnet"]}/{one["mask"]}', 'vrf': name('vrf', one['vrfId'])}
        hosts = source.addresses[str(one['id'])]
        metadata = filled(
            **shared(one), section=name('sections', one['sectionId']).replace('R&', 'Zürich / R&'),
            folder={18: 'Europe / North', 19: 'Europe / North', 21: 'Europe'}.get(one['id']),
            site=one['location'] and one['location']['name'], custom_site=one['custom_Site'],
            nameservers=one['nameserverId'] and '10.20.2.53 10.20.2.54',
            cost_centre=one['custom_Cost_Centre'])
        if vlan := source.find('vlan', one['vlanId']):
            metadata.update(vlan=str(vlan['number']), vlan_group=group(vlan))
        yield filled(
            type='network', **place, description=one['description'], metadata=metadata,
            status='container' if one['id'] in (9, 18, 24) else one['tag'] == 3 and 'reserved',
            gateway=next((host['ip'] for host in hosts if host['is_gateway']), None),
            pool=one['isPool'] and 'true', threshold_percent=one['threshold'])
        for host in hosts:
            metadata = filled(
                **shared(host), mac=host['mac'], port=host['port'],
                device=name('devices', host['deviceId'], 'hostname'),
                site=name('tools/locations', host['location']), warranty=host['custom_Warranty'],
                gateway=host['is_gateway'] and 'Yes', asset_number=host['custom_Asset_Number'],
                monitored=host['custom_Monitored'] is not None and str(host['custom_Monitored']))
            yield filled(type='allocation', **place, comments=host['note'], metadata=metadata,
                         **{key: host[key] for key in ('ip', 'hostname', 'description', 'owner')})
    yield filled(type='reservation', start='10.20.3.0', end='10.20.3.255',
                 reason='Marked as full in phpIPAM')
    for one in source.lists['tools/locations']:
        yield filled(type='label', kind='site', name=one['name'])
    for one in source.lists['l2domains'][1:]:
        yield filled(type='label', kind='vlan_group', name=one['name'],
                     description=one['description'])
    yield filled(type='label', kind='tenant', name='Example Retail', metadata={'status': 'Active'})


@test()
def phpipam_arrives_field_by_field(env):
    source = Phpipam(env)
    source.run('--dry-run')
    check_no_database(env)
    env.variables['IPAM_SOURCE_SECRET'] = PASSWORD
    output = source.run('--source-user', 'reader').stdout
    shown = re.search(r'```text\n(.*?)```', read_document('docs/use/phpipam.md'), re.S)[1]
    check(matches(shown, output), f'the guide does not show this report:\n{output}')
    rows = [{key: row[key] for key in row.keys() - {'revision', 'slug'}} for row in exported(env)
            if row['type'] != 'field']
    expected = list(expected_rows(source))
    check_equal([row for row in rows if row not in expected],
                [row for row in expected if row not in rows], 'the rows that differ')
    check('no available' in env.ipam('allocate', '10.20.3.0/24', expect=1).stderr, 'a full subnet')
    check('IP: 198.51.100.8\n' in env.ipam('allocate', '198.51.100.8/29').stdout, 'a pool')


@test()
def phpipam_second_run_changes_only_what_changed(env):
    source = Phpipam(env)
    source.run()
    source.find('addresses', 13)['tag'] = 2
    source.find('subnets', 12)['isFull'] = 0
    source.copy('addresses', 16, id=50, ip='10.20.1.50')
    source.lists['addresses'].remove(source.find('addresses', 25))
    # These settings of the API change only the notation.
    for objects in source.lists.values():
        for one in objects:
            one.update({key: str(value) for key, value in one.items() if isinstance(value, int)})
            nested = {key: one.pop(key) for key in list(one) if key.startswith('custom_')}
            one.update(custom_fields=nested or None, links=[{'rel': 'self'}])
    report = source.report()
    check_equal((report['created'], report['updated']), (1, 1), 'created and updated')
    check_equal(sorted(one['type'] for one in report['only_in_ipam']),
                ['allocation', 'reservation'], 'what only ipam has')
    rows = exported(env)
    only_row(rows, ip='10.20.1.11', metadata={'tag': 'Used'})
    only_row(rows, ip='10.20.2.53')
    only_row(rows, start='10.20.3.0')


@test()
def phpipam_overlaps_folders_and_unusual_text_arrive(env):
    source = Phpipam(env)
    source.copy('subnets', 20, id=60, subnet='10.20.1.0')
    source.copy('addresses', 16, id=60, subnetId=60, hostname='Other host')
    source.copy('addresses', 16, id=61, subnetId=8, ip='172.16.0.9')
    source.copy('addresses', 16, id=62, subnetId=7, ip='10.32.1.9')
    source.copy('addresses', 16, id=63, subnetId=7, ip='10.20.2.53')
    source.copy('vlan', 3, vlanId=60, name='twice')
    source.copy('vlan', 3, vlanId=61, number=5000)
    source.copy('vrf', 3, vrfId=60, name='default')
    source.find('subnets', 18)['isFull'] = 1
    source.find('subnets', 14)['location'] = 2
    source.find('addresses', 16).update(description='=> &amp; 🙂', owner='a\x0bb', note='ü' * 3000,
                                        custom_Warranty='w' * 300)
    report = source.report()
    counts = counts_of(report)
    check_equal([counts[kind] for kind in ('subnets', 'addresses', 'VLANs')],
                [(18, 18), (32, 33), (5, 7)], 'the counts')
    check_equal(sorted((one['source'], one['position']) for one in report['warnings']),
                [('VLANs', 60), ('VLANs', 61), ('VRFs', 60), ('addresses', 61), ('addresses', 63),
                 ('subnets', 60)], 'the warnings')
    rows = exported(env)
    only_row(rows, ip='10.20.1.14', vrf='Branches', name='Other host')
    only_row(rows, ip='10.20.1.14', vrf=None, description='=> &amp; 🙂', owner='a b',
             comments='ü' * 3000 + '\n\nwarranty: ' + 'w' * 300)
    only_row(rows, ip='172.16.0.9', cidr='172.16.0.9/32',
             metadata={'folder': 'Europe / North', 'section': 'Branches', 'tag': 'Used'})
    only_row(rows, ip='10.32.1.9', cidr='10.32.1.0/24')
    only_row(rows, type='vrf', name='default (60)')
    check_equal([(row['start'], row['end']) for row in rows if row.get('start')],
                [('10.20.3.0', '10.20.3.255'), ('10.30.0.0', '10.30.0.255'),
                 ('10.30.2.0', '10.30.3.255')], 'the reservations')
    check_equal(len(json.loads(env.ipam('vlan', 'list', '--output', 'json').stdout)), 5,
                'the VLANs')
    check_equal(source.report()['only_in_ipam'], [], 'what only ipam has')
    check_equal(exported(env), rows, 'the address plan after a second run')


@test()
def phpipam_nat_rules_arrive_or_are_counted(env):
    source = Phpipam(env)
    inside = source.find('addresses', 13)['ip']
    public = next(one for one in source.lists['addresses'] if one['ip'] == '198.51.100.9')

    def rule(kind, src, dst, src_port=None, dst_port=None):
        source.lists['tools/nat'].append({
            'id': len(source.lists['tools/nat']) + 1, 'type': kind, 'src': json.dumps(src),
            'dst': json.dumps(dst), 'src_port': src_port, 'dst_port': dst_port, 'policy': 'No'})
    private, outside = {'ipaddresses': ['13']}, {'ipaddresses': [str(public['id'])]}
    rule('destination', outside, private, 443, 8443)
    rule('destination', private, outside, '22', '2222')  # Its author has confused the sides.
    rule('source', private, outside)
    rule('static', {'subnets': ['12']}, outside)
    ignored = json.dumps(source.report()['ignored'])
    for words in 'source NAT rules', 'NAT rules without exactly one address':
        check(words in ignored, ignored)
    check_equal(only_row(exported(env), ip=inside)['metadata']['nat'],
                '198.51.100.9:443:8443 198.51.100.9:2222:22', 'the entries')
    check_equal(source.report()['updated'], 0, 'the changes of a second run')


@test()
def phpipam_supernet_keeps_children_of_other_vrfs_used(env):
    source = Phpipam(env)
    source.copy('subnets', 20, id=60, subnet='10.60.0.0', mask='16', vrfId=None)
    for third, vrf in enumerate((3, None, 3)):
        source.copy('subnets', 20, id=61 + third, subnet=f'10.60.{third}.0', masterSubnetId=60,
                    vrfId=vrf)
        check('space is reserved' in source.run().stdout, 'the warning is missing')
    check_equal(source.report()['only_in_ipam'], [], 'what only ipam has')
    carved = env.ipam('network', 'carve', '10.60.0.0/16', '-p', '24').stdout
    check('10.60.3.0/24' in carved, carved)


@test()
def phpipam_hosts_stay_in_their_own_overlapping_subnets(env):
    source = Phpipam(env)
    for number, second, mask in (60, 60, 24), (61, 60, 25), (62, 62, 25), (63, 62, 24):
        source.copy('subnets', 20, id=number, subnet=f'10.{second}.0.0', mask=str(mask),
                    sectionId=source.lists['sections'][number % 2]['id'])
        source.copy('addresses', 16, id=number, subnetId=number, ip=f'10.{second}.0.{number}')
    check_equal([one['position'] for one in source.report()['warnings']], [61, 63], 'the warnings')
    rows = exported(env)
    only_row(rows, ip='10.60.0.60', cidr='10.60.0.0/24')
    only_row(rows, ip='10.62.0.63', cidr='10.62.0.0/24')


@test()
def phpipam_behind_a_tls_proxy_gets_advice(env):
    certificates = make_certificates(env, 'certs')
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f'{certificates}/server.pem', f'{certificates}/server.key')
    source = Phpipam(env, tls)
    source.before['subnets'] = lambda: recorded('application code over plain HTTP')
    error = source.run('--source-ca-file', f'{certificates}/ca.pem', expect=1).stderr
    check('$trust_x_forwarded_headers' in error, error)


@test()
def phpipam_failed_download_imports_nothing(env):
    source = Phpipam(env)
    late = 'subnets/25/addresses'
    for path, reply, cause in (
            ('subnets', recorded('API switched off (the default)'), 'enable the API'),
            ('subnets', recorded('unknown application'), 'Invalid application id'),
            ('subnets', recorded('application code over plain HTTP'), 'https URL'),
            ('vlan', (404, '<html>Not Found</html>', {}), 'status 404'),
            ('devices', (200, f'{{"data":[{{"snmp_community":"{COMMUNITY}"', {}), 'incomplete'),
            (late, recorded('wrong token'), 'Unauthorized'),
            (late, (403, {'message': f'Invalid token {CODE}'}, {}), 'Invalid token'),
            (late, recorded('unknown id'), 'changed during the download'),
            (late, (500, '', {}), 'memory_limit'),
            (late, success([7]), 'incomplete'),
            (late, success([{'id': 70, 'ip': 'nowhere'}]), 'nowhere')):
        source.before[path] = lambda: reply
        error = source.run(expect=1).stderr
        check(cause in error and 'nothing was imported' in error, f'{cause} is not in {error}')
    source.before[late] = lambda: source.copy('subnets', 20, id=60, mask='25')
    check('changed during the download' in source.run(expect=1).stderr, 'a split subnet')
    check('Invalid username or password' in source.run('--source-user', 'x', expect=1).stderr,
          'a wrong password')
    del env.variables['IPAM_SOURCE_SECRET']
    check('--source-secret-file' in source.run(expect=1).stderr, 'no secret')
    check_no_database(env)


@test()
def phpipam_empty_lists_are_not_errors(env):
    source = Phpipam(env)
    for path in source.lists.keys() - {'sections', 'l2domains', 'devices'}:
        source.lists[path].clear()
    counts = counts_of(source.report())
    check_equal({kind: count for kind, count in counts.items() if count != (0, 0)},
                {'sections': (0, 4), 'L2 domains': (3, 3), 'devices': (0, 1)}, 'the counts')


@test(seconds_max=300)
def phpipam_70000_addresses_arrive_with_progress(env):
    source = Phpipam(env)
    template, hosts = source.find('addresses', 16), []
    for number in range(350):
        start = f'10.{100 + number // 256}.{number % 256}'
        source.copy('subnets', 20, id=100 + number, subnet=f'{start}.0')
        for last in range(1, 201):
            hosts.append({**template, 'id': len(hosts) + 1, 'subnetId': 100 + number,
                          'ip': f'{start}.{last}', 'hostname': f'host-{len(hosts)}'})
    source.lists['addresses'] = hosts
    done = source.run()
    check('addresses: 70000 of 70000 arrived' in done.stdout, done.stdout)
    for progress in ('objects downloaded so far', 'rows processed'):
        check(done.stderr.count(progress) > 5, done.stderr)
    check({row['ip']: row['hostname'] for row in exported(env) if 'ip' in row}
          == {host['ip']: host['hostname'] for host in hosts}, 'the addresses differ')
