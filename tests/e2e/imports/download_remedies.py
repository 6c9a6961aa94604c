"""Follows the remedies for a download that fails or lacks something.

A change of the source's settings is imitated by a mock that stops sending the recorded error.
"""
import re
import ssl
from typing import Any

from harness import Environment, check, check_equal, check_has, netbox, test
from harness.mock_netbox import ADDRESS_LIST, MockNetbox, NetboxWithFields, defined_fields
from harness.servers import make_certificates, start_server
from imports.mock_phpipam import Phpipam, recorded
from imports.results import exported, only_row


def check_arrival(source: Any, database: str, *options: str) -> None:
    source.run('--db', database, *options)
    only_row(exported(source.env, '--db', database), ip='10.20.1.14')


def redirecting(source: Any, origin: str) -> Any:
    source.reply = lambda target, _: (301, '', {'Location': origin + target})
    return source


@test()
def download_remedies_follow_a_redirect(env: Environment) -> None:
    for kind in MockNetbox, Phpipam:
        source = redirecting(kind(env), f'http://127.0.0.1:{(final := kind(env)).server_port}')
        (url, path), = re.findall(r'"(http.*?)".* the part of the final URL before (\S+/)',
                                  source.run(expect=1).stderr)
        final.url = url.partition(path)[0]
        check_arrival(final, kind.__name__)


@test()
def download_remedies_repeat_an_import_from_netbox(env: Environment) -> None:
    source = MockNetbox(env)
    for status, body, words in (
            (200, {'count': 3, 'next': None, 'results': []}, 'try again, and check any proxy'),
            (403, {}, 'permission to view this list'), (500, {}, 'log, and try again')):
        source.before_later_page[ADDRESS_LIST] = lambda: (status, body, {})
        check_has(source.run('--db', f'plan-{status}', expect=1).stderr, words)
        check_arrival(source, f'plan-{status}')


@test()
def download_remedies_repeat_an_import_from_phpipam(env: Environment) -> None:
    source, late = Phpipam(env), 'subnets/25/addresses'
    for number, (path, event, words) in enumerate((
            ('subnets', lambda: recorded('API switched off (the default)'), 'enable the API'),
            (late, lambda: (500, '', {}), 'memory_limit'),
            (late, lambda: source.copy('subnets', 20, id=60, subnet='10.60.0.0'),
             'run the command again'))):
        source.before[path] = event
        check_has(source.run('--db', f'plan-{number}', expect=1).stderr, words)
        check_arrival(source, f'plan-{number}')
    only_row(exported(env, '--db', 'plan-2'), cidr='10.60.0.0/24')


@test()
def download_remedies_correct_the_url_of_phpipam(env: Environment) -> None:
    source = Phpipam(env)
    for status, words in (404, 'ends with /api/ and the ID'), (200, 'so check the URL'):
        source.url = source.url.removesuffix('/api/move')
        source.before['/subnets'] = lambda: (status, '<html></html>', {})
        check_has(source.run(expect=1).stderr, words)
        source.url += '/api/move'
        check_arrival(source, f'plan-{status}')
    certificates = make_certificates(env, 'certs')
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(f'{certificates}/server.pem', f'{certificates}/server.key')
    secure, trust = Phpipam(env, tls), ('--source-ca-file', f'{certificates}/ca.pem')
    for one in source, secure:
        one.before['subnets'] = lambda: recorded('application code over plain HTTP')
    check_has(source.run(expect=1).stderr, 'use an https URL')
    check_has(secure.run(expect=1).stderr, '--source-ca-file')
    check_has(secure.run(*trust, expect=1).stderr, 'let it send X-Forwarded-Proto')
    check_arrival(secure, 'secure', *trust)


@test()
def download_remedies_bring_definitions_and_separate_their_values(env: Environment) -> None:
    box = netbox.Netbox(start_server(env)[1].port)
    source: Any = NetboxWithFields(env)

    def zones() -> Any:
        return box.get(netbox.PREFIXES + '108/')['custom_fields'].get('zones')

    source.forbidden = 'custom-fields'
    check_has(source.run().stdout, 'permission to view this list', 'as a multiple selection')
    check(not isinstance(zones(), list), 'the values are already separate')
    source.forbidden = 'choices'
    check_has(source.run().stdout, 'run the command again with --custom-fields')
    check_has(source.run('--custom-fields').stdout, 'permission to view this list')
    source.forbidden = None
    check('permission' not in source.run('--custom-fields').stdout, 'the warning remains')
    only_row(defined_fields(env), key='environment', choices=['prod', 'test', 'dev'])
    check_equal(zones(), ['pci', 'dmz, outer'], 'the values')


@test()
def download_remedies_find_objects_with_other_ids(env: Environment) -> None:
    box, source = netbox.Netbox(start_server(env)[1].port), MockNetbox(env)
    env.ipam('network', 'add', '10.30.1.0/24')
    source.copy('ipam/aggregates', 1, 50, prefix='10.20.1.0/24')
    report = source.run().stdout
    number, = re.findall(r'10.30.1.0/24 has the ID (\d+) here.* update the clients', report)
    check_equal(box.get(f'{netbox.PREFIXES}{number}/')['prefix'], '10.30.1.0/24', 'the prefix')
    check(re.search('look them up as prefixes: .*10.20.1.0/24', report), report)
    only_row(box.all(netbox.PREFIXES), prefix='10.20.1.0/24')
