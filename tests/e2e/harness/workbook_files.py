"""Builds workbooks with the structure that Excel, LibreOffice and phpIPAM give them.

A workbook is a dictionary of sheets by name. A sheet is a list of rows, and a row is a list of
strings and integers. A row with a single value is a title that is merged across three columns.
In xlsx and ods, a `Pair` is merged with the empty string after it.
"""
import io
import struct
import zipfile
from xml.sax.saxutils import escape

TRANSITIONAL = ('http://schemas.openxmlformats.org/spreadsheetml/2006/main',
                'http://schemas.openxmlformats.org/officeDocument/2006/relationships')
STRICT = ('http://purl.oclc.org/ooxml/spreadsheetml/main',
          'http://purl.oclc.org/ooxml/officeDocument/relationships')
PACKAGE = 'http://schemas.openxmlformats.org/package/2006'


class Pair(str):
    """A cell that is merged across two columns."""


def archive(parts):
    file = io.BytesIO()
    with zipfile.ZipFile(file, 'w', zipfile.ZIP_DEFLATED) as zipped:
        for name, text in parts.items():
            zipped.writestr(name, text, zipfile.ZIP_STORED if name == 'mimetype' else None)
    return file.getvalue()


def xlsx_sheet(rows, strings):
    lines, merges = [], []
    for number, row in enumerate(rows, 1):
        cells = ''
        for letter, value in zip('ABCDEFGHIJKLMNOPQRSTUVWXYZ', row):
            if isinstance(value, int):
                cells += f'<c r="{letter}{number}"><v>{value}</v></c>'
            elif value:
                index = strings.setdefault(value, len(strings))
                cells += f'<c r="{letter}{number}" t="s"><v>{index}</v></c>'
            if isinstance(value, Pair):
                merges.append(f'<mergeCell ref="{letter}{number}:{chr(ord(letter) + 1)}{number}"/>')
        if len(row) == 1:
            cells += f'<c r="B{number}" s="0"/><c r="C{number}" s="0"/>'
            merges.append(f'<mergeCell ref="A{number}:C{number}"/>')
        if row:
            lines.append(f'<row r="{number}" spans="1:{len(row)}">{cells}</row>')
    return (f'<sheetData>{"".join(lines)}</sheetData>' +
            (f'<mergeCells count="{len(merges)}">{"".join(merges)}</mergeCells>' if merges else ''))


def xlsx(sheets, namespaces=TRANSITIONAL):
    main, relation = namespaces

    def relations(targets):
        return f'<Relationships xmlns="{PACKAGE}/relationships">' + ''.join(
            f'<Relationship Id="rId{i}" Type="{relation}/{kind}" Target="{target}"/>'
            for i, (kind, target) in enumerate(targets, 1)) + '</Relationships>'

    # Number the sheet files in reverse order, as happens after a user has reordered the sheets.
    targets = [('worksheet', f'worksheets/sheet{i}.xml') for i in range(len(sheets), 0, -1)]
    strings = {}
    parts = {f'xl/{target}': f'<worksheet xmlns="{main}">{xlsx_sheet(rows, strings)}</worksheet>'
             for (_, target), rows in zip(targets, sheets.values())}
    targets.append(('sharedStrings', 'sharedStrings.xml'))
    types = ''.join(
        f'<Override PartName="/xl/{target}" ContentType="application/vnd.openxmlformats-'
        f'officedocument.spreadsheetml.{kind}+xml"/>'
        for kind, target in [('sheet.main', 'workbook.xml'), *targets])
    names = ''.join(f'<sheet name="{escape(name)}" sheetId="{i}" r:id="rId{i}"/>'
                    for i, name in enumerate(sheets, 1))
    items = ''.join(f'<si><t xml:space="preserve">{escape(text)}</t></si>' for text in strings)
    return archive({
        '[Content_Types].xml': f'<Types xmlns="{PACKAGE}/content-types">{types}</Types>',
        '_rels/.rels': relations([('officeDocument', 'xl/workbook.xml')]),
        'xl/workbook.xml':
            f'<workbook xmlns="{main}" xmlns:r="{relation}"><sheets>{names}</sheets></workbook>',
        'xl/_rels/workbook.xml.rels': relations(targets),
        'xl/sharedStrings.xml': f'<sst xmlns="{main}">{items}</sst>', **parts})


def ods_row(row, count=1):
    cells = ''
    for value in row:
        kind = f'"float" office:value="{value}"' if isinstance(value, int) else '"string"'
        span = ' table:number-columns-spanned="3"' if len(row) == 1 else ''
        if isinstance(value, Pair):
            span = ' table:number-columns-spanned="2"'
        cells += ('<table:table-cell/>' if value == '' else
                  f'<table:table-cell office:value-type={kind}{span}>'
                  f'<text:p>{escape(str(value))}</text:p></table:table-cell>')
    if len(row) == 1:
        cells += '<table:covered-table-cell table:number-columns-repeated="2"/>'
    return (f'<table:table-row table:number-rows-repeated="{count}">{cells}'
            '<table:table-cell table:number-columns-repeated="16000"/></table:table-row>')


def ods(sheets):
    namespaces = ' '.join(f'xmlns:{name}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"'
                          for name in ('office', 'table', 'text'))
    tables = ''.join(f'<table:table table:name="{escape(name)}">{"".join(map(ods_row, rows))}'
                     f'{ods_row([], 1_048_576 - len(rows))}</table:table>'
                     for name, rows in sheets.items())
    return archive({
        'mimetype': 'application/vnd.oasis.opendocument.spreadsheet',
        'content.xml': f'<office:document-content {namespaces}><office:body><office:spreadsheet>'
                       f'{tables}</office:spreadsheet></office:body></office:document-content>'})


def record(kind, data=b''):
    return struct.pack('<HH', kind, len(data)) + data


def xls_stream(sheets, more_records):
    def begin(kind):
        return record(0x809, struct.pack('<HHHHII', 0x600, kind, 0, 1997, 0, 6))

    strings, bodies = {}, []
    for rows in sheets.values():
        body = begin(0x10) + record(0x200, struct.pack('<IIHHH', 0, len(rows), 0, 10, 0))
        for y, row in enumerate(rows):
            for x, value in enumerate(row):
                if isinstance(value, int):
                    body += record(0x203, struct.pack('<HHHd', y, x, 0, value))
                elif value:
                    index = strings.setdefault(value, len(strings))
                    body += record(0xfd, struct.pack('<HHHI', y, x, 0, index))
            if len(row) == 1:
                body += record(0xe5, struct.pack('<5H', 1, y, y, 0, 2))
        bodies.append(body + more_records + record(0x0a))
    items = [struct.pack('<HB', len(text), 1) + text.encode('utf-16-le') for text in strings]
    table = record(0xfc, struct.pack('<II', len(items), len(items)) + b''.join(items[:100]))
    for at in range(100, len(items), 100):
        table += record(0x3c, b''.join(items[at:at + 100]))
    head = begin(5) + record(0x42, struct.pack('<H', 1200))
    offset = len(head) + sum(12 + 2 * len(name) for name in sheets) + len(table) + 4
    for name, body in zip(sheets, bodies):
        head += record(0x85, struct.pack('<IHBB', offset, 0, len(name), 1) +
                       name.encode('utf-16-le'))
        offset += len(body)
    return head + table + record(0x0a) + b''.join(bodies)


def compound_file(name, stream):
    """Returns an OLE compound file with one stream, in the layout that PHP's OLE package writes. A
    small stream is stored in short sectors."""
    end, free = 0xfffffffe, 0xffffffff

    def padded(data, size, filler=b'\0'):
        return data + filler * (-len(data) % size)

    def chain(first, count):
        return struct.pack(f'<{count}I', *range(first + 1, first + count), end)

    def entry(text, kind, child, start, size):
        return struct.pack('<64sHBBIII36xII4x', text.encode('utf-16-le'), 2 * len(text) + 2, kind,
                           0, free, free, child, start, size)

    is_small = len(stream) < 4096
    short = padded(stream, 64) if is_small else b''
    data = padded(chain(0, len(short) // 64), 512, b'\xff') if is_small else b''
    data += padded(stream, 512)
    count = len(data) // 512
    table = chain(0, 1) + chain(1, count - 1) if is_small else chain(0, count)
    table_count = count // 126 + 1
    table += struct.pack('<I', end) + struct.pack('<I', 0xfffffffd) * table_count
    header = struct.pack('<8s16xHHHHH10xII4xIIIII', bytes.fromhex('d0cf11e0a1b11ae1'), 0x3b, 3,
                         0xfffe, 9, 6, table_count, count, 4096, 0, 1, end, 0)
    header += struct.pack(f'<{table_count}I', *range(count + 1, count + 1 + table_count))
    directory = (entry('Root Entry', 5, 1, int(is_small), len(short)) +
                 entry(name, 2, free, 0, len(stream)))
    return (padded(header, 512, b'\xff') + data + padded(directory, 512) +
            table.ljust(512 * table_count, b'\xff'))


def xls(sheets, more_records=b''):
    return compound_file('Workbook', xls_stream(sheets, more_records))
