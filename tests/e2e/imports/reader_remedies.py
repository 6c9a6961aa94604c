"""Follows the remedies that an import proposes for the files of other programs.

A remedy that needs the other program, such as a new export, is imitated by an edit of the file.
"""
import bz2
import gzip
import json
import lzma
import re

from harness import Environment, test
from harness.workbook_files import archive, compound_file, ods, record, xls, xlsx
from imports.remedies import END, NINE, Remedy, follow, follow_all
from imports.samples import (A_RECORD, BOOK, CSV, DECLARED, DNSMASQ, MAC, PFSENSE, ROUTEROS, ROWS,
                             SOA, STYLED, SUBNET, UCI, ZONE, dump, with_xml)

IN_LAB = '"vrf":"lab"'


def replaced(words: str, before: bytes, after: bytes = BOOK, result: str = NINE) -> Remedy:
    """Returns a remedy that replaces the complete file."""
    return Remedy(words, before.decode('latin-1'), result,
                  ('(?s).+', after.decode('latin-1').replace('\\', r'\\')))


def dumped_too(model: str, number: int, /, **fields: object) -> tuple[str, str]:
    return r'\]\Z', ',' + dump((model, number, fields))[1:]


def page(*lasts: int, count: int = 1, link: str | None = None) -> str:
    return json.dumps({'count': count, 'next': link, 'results': [
        {'id': last, 'url': f'/api/ipam/ip-addresses/{last}/', 'address': f'10.0.0.{last}/24',
         'parent': {'namespace': {'id': last // 100}}} for last in lasts]}) + '\n'


PREFIX: dict[str, object] = {'prefix': '10.1.0.0/24', 'status': 'active'}
ADDRESSES = 'IP Address,VRF,Status,Tenant,Assigned,ID,Tags,Comments\n'
SECTIONS = 'Section,Subnet,Mask,VRF\nmain,10.1.0.0,24,\nlab,10.1.0.0,24,\n'
NETWORKS = 'header-network,address*,netmask*,network_view\n'
VIEWS = NETWORKS + 'network,10.1.0.0,255.255.255.0,default\nnetwork,10.1.0.0,255.255.255.0,lab\n'
OF_OTHER_MANAGERS = [
    Remedy('add dcim.site', dump(('ipam.prefix', 1, {**PREFIX, 'site': 2})), '"site":"Leeds"',
           dumped_too('dcim.site', 2, name='Leeds', slug='leeds')),
    Remedy('add contenttypes', dump(
        ('ipam.prefix', 1, PREFIX), ('extras.tag', 1, {'name': 'red', 'slug': 'red'}),
        ('extras.taggeditem', 1, {'content_type': 7, 'object_id': 1, 'tag': 1})), '"tags":["red"]',
        dumped_too('contenttypes.contenttype', 7, app_label='ipam', model='prefix')),
    Remedy('add contenttypes, dcim and virtualization', dump(
        ('ipam.prefix', 1, PREFIX), ('ipam.ipaddress', 1, {
            'address': '10.1.0.9/24', 'assigned_object_type': 7, 'assigned_object_id': 2})),
        '"interface":"eth0"', (r'\]\Z', ',' + dump(
            ('contenttypes.contenttype', 7, {'app_label': 'dcim', 'model': 'interface'}),
            ('dcim.interface', 2, {'name': 'eth0'}),
            ('virtualization.vminterface', 2, {'name': 'ens3'}))[1:])),
    Remedy('rename that VRF', dump(('ipam.vrf', 1, {'name': 'default'}),
                                   ('ipam.prefix', 1, {**PREFIX, 'vrf': 1})),
           IN_LAB, ('default', 'lab')),
    Remedy('append each response', page(5, count=2, link='?offset=1'), NINE,
           (END, page(9, count=2))),
    Remedy('download the file again', page(5) + '{"detail":"Invalid token"}', NINE,
           ('{"detail.*', page(9))),
    Remedy('each namespace separately', page(9, 109, count=2), IN_LAB, ('.+', page(9)),
           '--vrf lab --create-subnets 24'),
    Remedy('export All Data', 'IP Address,VRF,Status,Tenant,Assigned\n10.0.0.9/24,,Active,,\n',
           '"tags":["red"]', ('.*\n(.*)\n', ADDRESSES + r'\1,1,red,\n')),
    Remedy('rename one of the VRFs', 'Prefix,VRF,Tenant,Role\n10.1.0.0/24,a (1:1),,\n'
           '10.1.0.0/24,a (1:2),,\n', IN_LAB, (r'a \(1:2', 'lab (1:2')),
    Remedy('enter different names in a column VRF', SECTIONS, IN_LAB, (r'\n\Z', 'lab\n')),
    Remedy('map the column Section', SECTIONS, IN_LAB, options='--column Section=vrf'),
    Remedy('with the column network_view', re.sub(r',\w+\n', '\n', VIEWS), IN_LAB,
           ('(?s).+', VIEWS)),
    Remedy('fill in their column network_view', VIEWS.replace('default', ''), '"vrf":"shop"',
           (',\n', ',shop\n')),
    Remedy('network_view for host addresses', VIEWS + 'header-hostrecord,fqdn*,network_view\n'
           'hostrecord,a.test,default\nhostrecord,a.test,lab\n'
           'header-hostaddress,address*,parent*\nhostaddress,10.1.0.9,a.test\n', '"ip":"10.1.0.9"',
           (r'(parent\*)(\n.*)', r'\1,network_view\2,lab')),
    Remedy('import the zone files', 'header-arecord,fqdn*,address*\n'
           'arecord,a.example.com,10.0.0.9\n', NINE, ('(?s).+', ZONE + A_RECORD)),
]

RANGE = 'range 10.1.0.50 10.1.0.99;\n'
POOL = '"end":"10.1.0.99"'
TWINS = DECLARED + DECLARED.replace('host a', 'host b').replace(':01', ':02')
NETSH = ('Dhcp Server \\\\a add scope 10.1.0.0 255.255.255.0 "Lab"\n'
         'Dhcp Server \\\\a Scope 10.1.0.0 ')
NEW_NETWORK = '"cidr":"10.1.0.0/24"'
OF_DHCP_SERVERS = [
    Remedy('whether the file is truncated', SUBNET + RANGE, POOL, (END, '}\n')),
    Remedy('missing semicolon or quotation', SUBNET + RANGE + '}\nauthoritative', POOL, (END, ';')),
    Remedy('a semicolon is missing', SUBNET + 'range 10.1.0.5 10.1.0.9\n' + RANGE + '}',
           POOL, ('9\n', '9;\n')),
    Remedy('check for a missing semicolon', SUBNET + RANGE[:-2] + ' ddns-updates off;}',
           POOL, ('99 ', '99; ')),
    Remedy('the lease file of the server', 'lease {\n  fixed-address 10.0.0.9;\n}\n', NINE,
           ('(?s).+', 'lease 10.0.0.9 {\n  ends never;\n  binding state active;\n}\n')),
    Remedy('whether the file is truncated', '{"Dhcp4": {"subnet4": [{"subnet": "10.1.0.0/24"}',
           NEW_NETWORK, (END, ']}}')),
    Remedy('check that they are one device', TWINS, '"ip":"10.0.0.8"', ('(02;.*)9', r'\g<1>8')),
    Remedy('check that they are one device', TWINS, '53:02', ('host b', 'host a')),
    Remedy('Import an ARP table as neighbors', f'10.0.0.9 {MAC}\n', MAC,
           options='--format neighbors', first_options='--format hosts'),
    Remedy('import them separately', DNSMASQ + 'addn-hosts=more\n', NINE,
           ('(?s).+', '127.0.0.1 localhost\n10.0.0.9 a\n')),
    Remedy('import it separately', SUBNET + '}\ninclude "absent";\n', NINE, ('(?s).+', DECLARED)),
    Remedy('add a header row', '127.0.0.1 localhost\n10.0.0.5 b\n10.0.0.9 255.255.255.0 a\n', NINE,
           ('(?s).+', 'ip,mask,hostname\n10.0.0.9,255.255.255.0,a\n'), '--format csv'),
    Remedy('netsh dhcp server dump', NETSH + 'delete reservedip 10.1.0.9 00005e005301\n', POOL,
           ('delete.*', 'Add iprange 10.1.0.50 10.1.0.99')),
]

DIG = '; <<>> DiG 9.18.1 <<>> example.com AXFR\n'
TRANSFERRED = ('(?s).+', DIG + SOA + A_RECORD + SOA)
OF_ZONES = [
    Remedy('whether the file is complete', ZONE + 'a IN A (\n', NINE, (END, '10.0.0.9 )\n')),
    Remedy('$ORIGIN 2.0.192.in-addr.arpa.', '$TTL 60\n9 IN PTR a.example.com.\n', NINE,
           (r'\A', '$ORIGIN 0.0.10.in-addr.arpa.\n')),
    Remedy('such as $ORIGIN example.com. or', '$TTL 60\nipmi.node1 IN A 10.0.0.9\n',
           '"ipmi.node1.example.com"', (r'\A', '$ORIGIN example.com.\n')),
    Remedy('if its names are complete', '$TTL 60\na.example.com IN A 10.0.0.9\n',
           '"a.example.com"', (r'\A', '$ORIGIN .\n')),
    Remedy('the final dots', ZONE + 'b IN A 10.0.0.5\n9.0.0.10.in-addr.arpa IN PTR a\n', NINE,
           ('arpa', 'arpa.')),
    Remedy('must have a form such as', ZONE + '$GENERATE 9 host-$ A 10.0.0.$\n', NINE,
           (' 9', ' 8-9')),
    Remedy('remove it or split', ZONE + A_RECORD + '$GENERATE 1-99999999 h$ A 10.0.0.$\n', NINE,
           (r'\$GEN.*', '')),
    Remedy('TCP port 53', DIG + ';; no servers could be reached\n', NINE, TRANSFERRED),
    Remedy('check the name of the zone', DIG, NINE, TRANSFERRED),
    Remedy('allow transfers', DIG + '; Transfer failed.\n', NINE, TRANSFERRED),
    Remedy('import its complete output', DIG + SOA + A_RECORD, NINE, TRANSFERRED),
]

WITH_VRF = '/ip vrf\nadd interfaces=ether1 name=lab\n' + ROUTEROS + '\n'
UCI_POOL = ("package dhcp\nconfig dhcp 'lan'\n option interface 'lan'\n option start '50'\n"
            " option limit '50'\nconfig host\n option name 'a'\n option ip '10.0.0.9'\n")
ARP = f'? (10.0.0.5) at {MAC} [ether] on eth0\n'
OF_ROUTERS = [
    Remedy('repeat the scan', '<?xml version="1.0"?><nmaprun scanner="nmap"><host><status '
           'state="up" reason="echo-reply"/><address addr="10.0.0.9" addrtype="ipv4"/></host>',
           NINE, (END, '</nmaprun>')),
    Remedy('use `arp -n`', 'Address HWtype HWaddress Flags Mask Iface\n'
           f'10.0.0.5 ether {MAC} C eth0\nbox ether 00:00:5e:00:53:02 C eth0\n', NINE,
           ('box', '10.0.0.9')),
    Remedy('list each VRF separately', f'VRF: main\n{ARP}VRF: lab\n{ARP}', IN_LAB,
           ('VRF: main\n.*\n', ''), '--vrf lab --create-subnets 24'),
    Remedy('the file has all subnets', '{"Subnets":[{"VpcId":"a","SubnetId":"s",'
           '"CidrBlock":"10.2.0.0/24"}],"NextToken":"x"}', NEW_NETWORK,
           (r'\].*', ',{"VpcId":"a","SubnetId":"t","CidrBlock":"10.1.0.0/24"}]}')),
    Remedy('check its quotes', ROUTEROS + ' comment="a\n', NEW_NETWORK, ('"a', '"a"')),
    Remedy('whether the file is complete', ROUTEROS + ' \\\n', NEW_NETWORK, (END, ' comment=a\n')),
    *(Remedy('with only its addresses', f'{WITH_VRF}add address={other}/24 interface=ether2\n',
             IN_LAB, ('/ip vrf\n.*\n|.*ether2\n', ''), '--vrf lab')
      for other in ('10.1.0.2', '10.2.0.1')),
    Remedy('whether the file is complete', UCI[:-2], NEW_NETWORK, (END, "'\n")),
    Remedy('remove it, or check the quotes', UCI + 'stray\n', NEW_NETWORK, ('stray', '')),
    Remedy('uci export network; uci export dhcp', UCI_POOL, POOL, (r'\A', UCI)),
    Remedy('whether the file is complete', PFSENSE, NEW_NETWORK, (END, '</pfsense>')),
    Remedy('download it without encryption', '---- BEGIN config.xml ----\nAAAA\n', NEW_NETWORK,
           ('(?s).+', PFSENSE + '</pfsense>')),
]


def with_cell(cell: str) -> bytes:
    """Returns the workbook with this XML in place of its hostname."""
    return with_xml('<c r="B2".*?</c>', cell)


CALCULATED = with_cell('<c r="B2" t="str"><f>LOWER("B")</f><v>b</v></c>'), '"hostname":"b"'
TWO_SHEETS = xlsx({'First': [ROWS[0], ['10.0.0.5', 'b']], 'Hosts': ROWS})
OF_WORKBOOKS = [
    replaced('unhide it', with_xml('"Hosts"', '"Hosts" state="hidden"', TWO_SHEETS), TWO_SHEETS),
    replaced('fix its formula', with_cell('<c r="B2" t="e"><f>X</f><v>#NAME?</v></c>'),
             *CALCULATED),
    replaced('recalculate it', with_cell('<c r="B2"><f>LOWER("B")</f></c>'), *CALCULATED),
    replaced('move or delete it', with_cell('<c r="XFD2"><v>1</v></c>')),
    replaced('shorten it', xlsx({'Hosts': [ROWS[0], ['10.0.0.9', 'a' * 70_000]]})),
    replaced('add a row of column names', xlsx({'Hosts': [['a', 'at 10.0.0.9 now']]})),
    replaced('format addresses as text',
             with_xml('<c r="A2".*?</c>', '<c r="A2" s="1"><v>192168100109</v></c>', STYLED),
             xlsx({'Hosts': [ROWS[0], ['192.168.100.109', 'a']]}), '"ip":"192.168.100.109"'
             )._replace(options='--create-subnets 24', first_options='--create-subnets 24'),
    replaced('save it again as .xlsx', with_cell('<c r="B2" t="s"><v>99</v></c>')),
    replaced('(.xlsb): save it as .xlsx', with_xml('workbook.xml', 'workbook.bin')),
    replaced('save it as .ods', with_xml('office:spreadsheet', 'office:text', ods({})),
             ods({'Hosts': ROWS})),
    replaced('copy it again', BOOK[:-30]),
    replaced('remove its password', compound_file('EncryptedPackage', b'secret')),
    replaced('save a copy without the password', xls({'Hosts': ROWS}, record(0x2f)),
             xls({'Hosts': ROWS})),
    replaced('save the workbook as .xlsx', xls({'Hosts': ROWS}, record(0x06, bytes(22))),
             *CALCULATED),
    replaced('save it again as .xlsx', xls({'Hosts': ROWS}, record(0xfd, bytes(6) + b'\x63' * 4))),
    replaced('save it as .xlsx', compound_file('PowerPoint Document', b'slides')),
    replaced('save it as .xlsx or .ods', b'<?xml version="1.0"?><office:document/>'),
    replaced('export its data as CSV', b'\x7fELF' + bytes(range(256)), CSV),
    replaced('import the original table', b'\x89PNG\r\n'),
    replaced('save it as plain text', b'{\\rtf1 ' + CSV + b'}', CSV),
    replaced('omit the format', CSV, CSV)._replace(first_options='--format xlsx'),
    replaced('copy its table', archive({'word/document.xml': '<document/>'})),
    replaced('export it as an Excel workbook', archive({'Index/Document.iwa': ''})),
    replaced('import the spreadsheet', b'%PDF-1.7\n'),
    replaced('save it as .xlsx', b'<html><table><tr><td>10.0.0.9</td></tr></table></html>'),
    *(replaced('unpack it', packed, CSV) for packed in (
        archive({'hosts.csv': CSV}), gzip.compress(CSV), bz2.compress(CSV), lzma.compress(CSV))),
    # Python cannot write these formats, and ipam reads only their signatures.
    replaced('with zstd: unpack it', b'\x28\xb5\x2f\xfd' + CSV, CSV),
    replaced('7-Zip archive: unpack it', b'7z\xbc\xaf\x27\x1c' + CSV, CSV),
    replaced('RAR archive: unpack it', b'Rar!\x1a\x07\x01\x00' + CSV, CSV),
]

CYRILLIC = 'ip,description\n10.0.0.9,Сервер\n'.encode('windows-1251').decode('latin-1')
OF_VALUES = [
    Remedy('check the file and its format', '{"ip":"10.0.0.9"}\n', NINE, options='--format json',
           first_options='--format netbox'),
    Remedy('remove the leading zeros', 'ip\n010.0.0.011\n', '"ip":"10.0.0.11"', ('01', '1')),
    Remedy('leave one of them out', 'cidr,mask\n10.1.0.0/24,255.255.0.0\n', NEW_NETWORK,
           ('255.*', '')),
    Remedy('remove the prefix length', 'ip\n10.0.0.8/30\n', '"ip":"10.0.0.8"', ('/30', '')),
    Remedy('remove this row',
           'type,ip,status\nallocation,10.0.0.9,\nallocation,10.0.0.5,released\n',
           NINE, ('.*released\n', '')),
    Remedy('remove one of the two values', '{"ip":"10.0.0.9","address":"10.0.0.8"}\n', NINE,
           (',.*"', '')),
    Remedy('whether it is truncated', '[{"ip":"10.0.0.9"}', NINE, (END, ']')),
    Remedy('save the file as UTF-8', CYRILLIC, 'Сервер',
           ('[\xc0-\xff]+', 'Сервер'.encode().decode('latin-1'))),
    Remedy('windows-1251 for Cyrillic', CYRILLIC, 'Сервер', options='--encoding windows-1251'),
    Remedy('correct this line', 'ip,description\n10.0.0.8,Z\xc3\xbcrich\n10.0.0.9,K\xf6ln\n',
           'Zürich', ('\xf6', '\xc3\xb6')),
    Remedy('specify its encoding', CYRILLIC, 'Сервер', options='--encoding windows-1251',
           first_options='--encoding shift_jis'),
    Remedy('remove the encoding', 'ip,description\n10.0.0.8,Z\xc3\xbcrich\n', 'Zürich',
           options='--format csv', first_options='--encoding windows-1252'),
    replaced('save the file again', CSV.decode().encode('utf-16')[:-1],
             CSV.decode().encode('utf-16')),
    Remedy('add a line of column names', 'a,at 10.0.0.9 now\n', NINE, ('.+', CSV.decode()),
           first_options='--format csv'),
    Remedy('or metadata.KEY', 'ip,Place\n10.0.0.9,R1\n', '"rack":"R1"',
           options='--column Place=metadata.rack', first_options='--column Place=rack'),
    Remedy('write the prefix length instead', '{"cidr":"0.0.0.0 0.0.0.0"}', '"cidr":"0.0.0.0/0"',
           (' 0.0.0.0', '/0')),
    Remedy('add a header line', 'a is at 10.0.0.9 now\n', NINE, ('.+', CSV.decode())),
    Remedy('copy its addresses into such a table', '# Shop\n\n- Till: 10.0.0.9\n', NINE,
           ('(?s).*- (.*): ', r'hostname,ip\n\1,')),
    Remedy('add a table with', '| A | B |\n|---|---|\n| x | y |\n', NINE,
           (END, '\n| IP address |\n|---|\n| 10.0.0.9 |\n')),
    Remedy('convert it to CSV', '<?xml version="1.0"?><hosts><ip>10.0.0.9</ip></hosts>', NINE,
           ('.+', CSV.decode())),
]


@test()
def remedies_of_each_reader_solve_its_problems(env: Environment) -> None:
    follow_all(env, follow, [*OF_OTHER_MANAGERS, *OF_DHCP_SERVERS, *OF_ZONES, *OF_ROUTERS,
                             *OF_WORKBOOKS, *OF_VALUES])
