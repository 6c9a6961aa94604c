"""Builds small input files in the formats that ipam imports."""
import csv
import datetime
import io
import json
import pathlib
import re
import zipfile
from xml.sax.saxutils import escape

from harness import ROOT
from harness.workbook_files import TRANSITIONAL, archive, xlsx

MAC = '00:00:5e:00:53:01'
POOL = '10.0.0.100-10.0.0.109'
POOL_ROW = f'type,range,tags\nreservation,{POOL},dhcp\n'
TESTS = pathlib.Path(ROOT, 'tests')
CORPUS = TESTS / 'fuzz/corpus/transfer'
ROWS = [['ip', 'hostname'], ['10.0.0.9', 'a']]
CSV = b'ip,hostname\n10.0.0.9,a\n'
BOOK = xlsx({'Hosts': ROWS})
ZONE = '$ORIGIN example.com.\n$TTL 60\n'
A_RECORD = 'a.example.com. 60 IN A 10.0.0.9\n'
SUBNET = 'subnet 10.1.0.0 netmask 255.255.255.0 {\n'
DNSMASQ = 'dhcp-range=10.1.0.50,10.1.0.99,255.255.255.0\n'
DECLARED = f'host a {{ hardware ethernet {MAC}; fixed-address 10.0.0.9; }}\n'
SOA = 'example.com. 60 IN SOA ns.example.com. root.example.com. 1 2 3 4 5\n'
ROUTEROS = '/ip address\nadd address=10.1.0.1/24 interface=ether1'
UCI = ("package network\nconfig interface 'lan'\n option proto 'static'\n"
       " option ipaddr '10.1.0.1'\n option netmask '255.255.255.0'\n")
PFSENSE = ('<pfsense><interfaces><lan><enable/><if>em0</if><ipaddr>10.1.0.1</ipaddr>'
           '<subnet>24</subnet><ipaddrv6>track6</ipaddrv6></lan></interfaces>')
SHEET = 'xl/worksheets/sheet1.xml'


def content_of(path):
    return re.sub(rb'\A#format .*\n', b'', path.read_bytes())


def table(*rows: str) -> str:
    lines = [rows[0], re.sub('[^,]+', '---', rows[0]), *rows[1:]]
    return ''.join(f'| {line.replace(",", " | ")} |\n' for line in lines) + '\n'


def with_cells(exported, cells):
    """Returns the CSV export with these cells in the row of 10.0.0.1."""
    rows = list(csv.DictReader(io.StringIO(exported)))
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]))
    writer.writeheader()
    writer.writerows({**row, **cells} if row['ip'] == '10.0.0.1' else row for row in rows)
    return text.getvalue()


def dump(*records: tuple[str, int, dict[str, object]]) -> str:
    return json.dumps([{'model': model, 'pk': number, 'fields': fields}
                       for model, number, fields in records])


def with_xml(pattern: str, text: str, data: bytes = BOOK) -> bytes:
    with zipfile.ZipFile(io.BytesIO(data)) as book:
        return archive({name: re.sub(pattern, text, book.read(name).decode())
                        for name in book.namelist()})


def with_parts(parts: dict[str, str]) -> bytes:
    with zipfile.ZipFile(io.BytesIO(BOOK)) as book:
        return archive({**{name: book.read(name) for name in book.namelist()}, **parts})


STYLED = with_xml('(?=<Relationship Id="rId2")', (
    f'<Relationship Id="s" Type="{TRANSITIONAL[1]}/styles" Target="styles.xml"/>'), with_parts({
        'xl/styles.xml': '<styleSheet><cellXfs><xf/><xf numFmtId="3"/></cellXfs></styleSheet>'}))


def edited_workbook(data, header, edits):
    with zipfile.ZipFile(io.BytesIO(data)) as book:
        parts = {name: book.read(name).decode() for name in book.namelist()}
    for (number, column), value in edits.items():
        index = header.index(column)
        place = f'{"A" * (index // 26)}{chr(ord("A") + index % 26)}{number}'
        row = re.search(f'<row r="{number}">(.*?)</row>', parts[SHEET])[1]
        cells = {cell[1]: cell[0] for cell in re.finditer(r'<c r="(\w+)".*?</c>', row)}
        cells[place] = f'<c r="{place}" ' + (
            f's="1" t="inlineStr"><is><t>{escape(value)}</t></is></c>' if isinstance(value, str)
            else f's="3"><v>{(value - datetime.date(1899, 12, 30)).days}</v></c>')
        places = sorted(cells, key=lambda name: (len(name), name))
        parts[SHEET] = parts[SHEET].replace(row, ''.join(map(cells.get, places)))
    return archive(parts)


def saved_by_libreoffice(env, data, source, target, *options):
    with open(env.path(f'plan.{source}'), 'wb') as file:
        file.write(data)
    env.run(['soffice', '--headless', f'-env:UserInstallation=file://{env.path("profile")}',
             *options, '--convert-to', target, '--outdir', 'saved', f'plan.{source}'],
            seconds_max=90)
    with open(env.path(f'saved/plan.{target.split(":")[0]}'), 'rb') as file:
        return file.read()
