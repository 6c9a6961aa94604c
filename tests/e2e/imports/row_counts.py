"""Compares the rows of a preview with those that Python finds in every table among the fixtures."""
import collections
import csv
import io
import json
import random
import re
import shlex
import struct
import urllib.parse
import zipfile
from xml.etree import ElementTree

from harness import check, check_equal, test
from harness.servers import start_server
from harness.workbook_files import ods, xlsx
from imports.samples import CORPUS, TESTS, content_of
from imports.steps import preview

STATES = ('used', 'unused', 'refused', 'omitted')
DAMAGE = ('', '#2', 'free', '10.0.0.300', 'Total', '10.9.0.0/24', 'IP', 'two\nlines',
          '~~10.0.0.9~~')


def records_in(text):
    """Returns the records of a CSV file by their first line."""
    reader = csv.reader(io.StringIO(text, newline=''), delimiter=max(',;\t', key=text.count))
    records, line = {}, 1
    for cells in reader:
        if not ''.join(cells).startswith('sep='):
            records[line] = cells
        line = reader.line_num + 1
    return records


def filled(records):
    return {position for position, cells in records if ''.join(cells).strip()}


def damaged(rows, choice):
    rows = [list(row) for row in rows[:40]]
    for _ in range(choice.randint(1, 6)):
        row, at = choice.choice(rows), choice.randrange(len(rows))
        if row and choice.random() < 0.6:
            row[choice.choice((0, choice.randrange(len(row))))] = choice.choice(DAMAGE)
        else:
            rows[at:at + choice.randint(0, 1)] = [choice.choice(([], row[1:], row[:1], row[:]))]
    return rows


def files_with(rows):
    """Yields each format with its file and the positions of the nonempty rows."""
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    yield 'csv', 'sep=,\n' + text.getvalue(), filled(records_in('\n' + text.getvalue()).items())
    yield 'ods', ods({'Plan': rows}), filled(enumerate(rows, 1))
    narrow = [row[:10] for row in rows]
    yield 'xlsx', xlsx({'Plan': narrow}), filled(enumerate(narrow, 1))
    lines = ['| ' + ' | '.join(re.sub(r'[|\r\n]', ' ', cell) for cell in row) + ' |'
             for row in rows]
    yield ('markdown', '\n'.join([lines[0], '|---|', *lines[1:]]),
           filled(enumerate([rows[0], [], *rows[1:]], 1)))


def check_rows(report, positions, omitted, what):
    shown = collections.defaultdict(set)
    for table in report['tables']:
        for row in table['rows']:
            shown[row['state']].add(row['position'])
    counts = report['row_counts']
    check_equal(sum(counts[state] for state in STATES), len(positions), f'the sum of {what}')
    check_equal(set().union(*shown.values()), positions, f'the rows of {what}')
    check_equal(shown['omitted'], omitted, f'the omitted rows of {what}')
    listed = {position for run in report['unused'] for position in positions
              if run['position'] <= position <= run.get('last_position', run['position'])}
    check_equal((listed, counts['unused']), (shown['unused'], len(listed)), f'unused in {what}')
    outcomes = {row['position'] for row in report.get('rows', [])}
    check(outcomes <= shown['used'] | shown['refused'], f'an object has no row in {what}')
    return counts


@test()
def rows_of_csv_fixtures_add_up_in_every_format_and_after_damage(env):
    _, client = start_server(env)
    choice, totals = random.Random(env.seed), collections.Counter()
    for path in [*sorted(TESTS.rglob('*.csv')), CORPUS / 'csv', CORPUS / 'stacked-tables']:
        records = records_in(content_of(path).decode('utf-8-sig'))
        report = preview(client, content_of(path), 'on_conflict=skip', 'csv')
        check_rows(report, filled(records.items()), set(), path.name)
        for _ in range(3):
            rows = damaged(list(records.values()), choice)
            for form, body, positions in files_with(rows):
                omitted = set(choice.sample(sorted(positions), min(len(positions), 2)))
                query = urllib.parse.urlencode(
                    {'omit': omitted, 'on_conflict': choice.choice(('fail', 'skip'))}, True)
                report = preview(client, body, query, form)
                if len(report.get('errors', ())) < 100:
                    totals.update(check_rows(report, positions, omitted, f'{form} {query} {rows}'))
    check(all(totals[state] for state in STATES), f'a state did not occur: {totals}')


def zipped_row_count(content):
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        roots = [ElementTree.fromstring(archive.read(name)) for name in archive.namelist()
                 if name.endswith('.xml')]
    return sum(1 for root in roots for one in root.iter()
               if one.tag.endswith(('}row', '}table-row')) and ''.join(one.itertext()).strip())


def xls_rows(content):
    """Returns the sheet and row of each filled cell. phpIPAM writes its stream in one piece."""
    at = re.search(rb'\x09\x08[\x08\x10]\x00', content).start()
    is_biff8, sheet, names, rows = content[at + 2] == 0x10, -2, [], set()
    while True:
        kind, size = struct.unpack_from('<HH', content, at)
        data, at = content[at + 4:at + 4 + size], at + 4 + size
        if kind == 0x85:
            names.append(data[7 + is_biff8:].decode('utf-16le' if data[7] == 1 else 'utf-8'))
        elif kind == 0x809:
            sheet += 1
        elif kind in (0xfd, 0x203) or (kind == 0x204 and data[8:].strip()):
            rows.add((names[sheet], struct.unpack_from('<H', data)[0] + 1))
        elif kind == 0x0a and sheet == len(names) - 1:
            return rows


@test()
def rows_of_workbook_and_markdown_fixtures_add_up(env):
    _, client = start_server(env)
    for name in ('xlsx', 'ods', 'markdown'):
        content = content_of(CORPUS / name)
        count = (zipped_row_count(content) if name != 'markdown' else
                 len(re.findall(rb'(?m)^(\|.*\w|.*\.\d)', content)))
        counts = preview(client, content)['row_counts']
        check_equal(sum(counts[state] for state in STATES), count, name)
    for path in sorted(TESTS.rglob('*.xls')):
        rows = xls_rows(path.read_bytes())
        sheet, row = max(rows, key=lambda place: place[::-1])
        command = ['import', str(path), '--dry-run', '--on-conflict', 'skip', '--output', 'json',
                   '--omit', f'{sheet}:{row}']
        done = env.ipam(*command, expect=None)
        if advice := re.search('the other rows, add (.*)', done.stderr):
            done = env.ipam(*command, *shlex.split(advice[1]), expect=None)
        if not done.stdout:  # The workbook has no recognized table.
            check(f'unused: {len(rows) - 1} rows' in done.stderr, done.stderr)
            continue
        counts = json.loads(done.stdout)['row_counts']
        check_equal(sum(counts[state] for state in STATES), len(rows), str(path))
