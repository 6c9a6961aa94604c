"""Tests custom fields as the columns of a spreadsheet that is exported, edited and imported."""
import csv
import datetime
import io
import json
import os
import random
import re
import shutil
import zipfile

from harness import Skip, check, check_equal, check_has, test
from imports.samples import SHEET, edited_workbook, saved_by_libreoffice
from imports.steps import UPDATE, Plan

KINDS = ['network', 'allocation', 'reservation', 'vlan']
TYPES = {'asset_tag': 'text', 'units': 'integer', 'managed': 'boolean', 'warranty': 'date',
         'tier': 'choice', 'zone': 'text'}
VALUES = {'asset_tag': ['00742', '3/4', '2E5', '1.10', 'true', "'007", '=1+1', 'Größe; "2"'],
          'units': ['0', '-7', '1500', '9007199254740993'], 'managed': ['true', 'false'],
          'warranty': ['2027-03-31', '2027-03-04', '2028-02-29', '2031-11-12'],
          'tier': ['gold', 'silver', '01'], 'zone': ['dmz', 'office', 'lab'],
          'tags': ['red', 'green', 'blue']}
INVALID = {'units': 'many', 'managed': 'perhaps', 'warranty': '2027-02-30', 'tier': 'goldd'}
# A user must begin these with an apostrophe in a CSV file.
FRAGILE = {*VALUES['asset_tag'][:-1], '9007199254740993', '01'}
# The date format, the decimal separator, TRUE and FALSE, and the separator of CSV files.
LOCALES = {'en-US': ('%m/%d/%Y', '.', 'TRUE', 'FALSE', ','),
           'de-DE': ('%d.%m.%Y', ',', 'WAHR', 'FALSCH', ';')}


def column_of(key):
    return f'metadata.{key}' if key in TYPES else key


def rows_of(text):
    return list(csv.DictReader(io.StringIO(text)))


def csv_of(rows, separator=','):
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]), delimiter=separator)
    writer.writeheader()
    writer.writerows(rows)
    return text.getvalue()


def typed(key, value, locale, form):
    """Returns what a user enters for a valid value."""
    date, point, true, false, _ = LOCALES[locale]
    if key == 'warranty':
        day = datetime.date.fromisoformat(value)
        is_ambiguous = locale == 'en-US' and day.day <= 12
        return day if form == 'xlsx' else value if is_ambiguous else day.strftime(date)
    if key == 'managed':
        return true if value == 'true' else false
    if value in FRAGILE:
        return value if form == 'xlsx' and value[0] != "'" else "'" + value
    return f'{value}{point}0' if key == 'units' else value


def value_in(record, key):
    return record['metadata'].get(key, '') if key in TYPES else ''.join(record['tags'])


def set_value(record, key, value):
    if key not in TYPES:
        record['tags'] = [value] if value else []
    elif value:
        record['metadata'][key] = value
    else:
        del record['metadata'][key]


class SharedPlan(Plan):
    """A plan that one user edits in a spreadsheet while a colleague uses the API."""

    def __init__(self, env):
        super().__init__(env)
        self.random = random.Random(env.seed)
        for key, kind in TYPES.items():
            choices = {'choices': VALUES[key]} if kind == 'choice' else {}
            self.client.post('/custom-fields', {'key': key, 'kinds': KINDS, 'type': kind,
                                                'inherited': key == 'zone', **choices})
        self.paths = {'net-1': '/networks/net-1'}
        for number in (1, 2, 3):
            self.create('/vlans', vid=number, name=f'floor {number}')
            network = self.create('/networks', cidr=f'10.0.{number}.0/24')
            self.create(f'/networks/{network}/reservations', start=f'10.0.{number}.80',
                        end=f'10.0.{number}.89')
            for name in 'abc':
                self.create('/allocations', network_id=network, hostname=f'{name}{number}')
        self.create('/allocations', network_id='net-1', ttl=3600)

    def create(self, path, **fields):
        values = {key: self.random.choice(VALUES[key]) for key in TYPES
                  if self.random.random() < 0.7}
        name = self.client.post(path, {**fields, 'metadata': values}).json()['id']
        self.paths[name] = f'{path}/{name}'
        return name

    def records(self):
        rows = [json.loads(line) for line in self.export().splitlines()]
        return {row.pop('revision').split('@')[0]: {'metadata': {}, 'tags': [], **row}
                for row in rows if 'revision' in row}

    def other_value(self, key, old):
        return self.random.choice([value for value in VALUES[key] if value != old])

    def let_colleague_work(self, exported):
        for name, key in self.random_cells(20):
            value = self.other_value(key, value_in(exported[name], key))
            patch = {'metadata': {key: value}} if key in TYPES else {'tags': [value]}
            check_equal(self.client.request('PATCH', self.paths[name], patch).status, 200, name)
        self.run('lease', 'renew', '10.0.0.1', '--ttl', '1h')

    def random_cells(self, count):
        return self.random.sample([(name, key) for name in self.paths for key in VALUES], count)

    def send(self, data, clears, is_strict):
        """Returns the report of an import through the CLI or the API."""
        if self.random.random() < 0.5:
            query = f'clear_empty={clears}&strict={is_strict}'.lower()
            response = self.client.request(
                'POST', f'/import?format=auto&on_conflict=update&{query}', data,
                {'Content-Type': 'application/octet-stream'})
            check_equal(response.status, 200, response.body.decode())
            return response.json()
        with open(self.env.path('edited'), 'wb') as file:
            file.write(data)
        return json.loads(self.env.ipam(
            'import', 'edited', *UPDATE, *['--clear-empty'] * clears, *['--strict'] * is_strict,
            '--output', 'json', '--server', f'http://127.0.0.1:{self.client.port}').stdout)

    def play_round(self, form, locale, edit_count, save=lambda data, form, locale: data):
        rows, exported = rows_of(self.export('csv')), self.records()
        workbook = self.client.get('/export?format=xlsx').body
        numbers = {row['revision'].split('@')[0]: number for number, row in enumerate(rows, 2)}
        self.let_colleague_work(exported)
        expected, clears = self.records(), self.random.random() < 0.5
        edits, lost = {}, set()
        for name, key in self.random_cells(edit_count):
            number, old = numbers[name], value_in(exported[name], key)
            value, way = self.other_value(key, old), self.random.randrange(6)
            if way == 0 and key in INVALID and old:
                edits[number, column_of(key)] = INVALID[key]
                lost.add((number, key))
                continue
            if way == 1 and key in TYPES:
                set_value(exported[name], key, value)
                edits[number, 'metadata'] = json.dumps(exported[name]['metadata'])
            elif way == 2 and clears and old:
                edits[number, column_of(key)] = value = ''
            else:
                edits[number, column_of(key)] = typed(key, value, locale, form)
            if value_in(expected[name], key) in (old, value):
                set_value(expected[name], key, value)
            else:
                lost.add((number, key))
        for (number, column), text in edits.items():
            rows[number - 2][column] = text
        data = (edited_workbook(workbook, list(rows[0]), edits) if form == 'xlsx'
                else csv_of(rows, LOCALES[locale][-1]).encode())
        report = self.send(save(data, form, locale), clears, not lost)
        context = f'{form} in {locale} with clear_empty={clears} and the edits {edits}'
        records = self.records()
        for name in {*records, *expected}:
            check_equal(records.get(name), expected.get(name),
                        f'row {numbers.get(name)} of {context}')
        reported = {(one['position'], next((key for key in VALUES if key in one['detail']), None))
                    for one in report['warnings']}
        check_equal(reported ^ lost, set(), f'wrong or missing in {report} for {context}')
        check_equal((report['refused'], report['ignored']), ([], []), context)


@test()
def field_columns_merge_random_edits(env):
    plan = SharedPlan(env)
    for edit_count in (0, 3, 20, 60):
        for form in ('csv', 'xlsx'):
            for locale in LOCALES:
                plan.play_round(form, locale, edit_count)


@test(240)
def field_columns_merge_edits_from_libreoffice(env):
    if not shutil.which('soffice'):
        raise Skip('needs LibreOffice')

    def save(data, form, locale):
        os.makedirs(env.path('profile/user'), exist_ok=True)
        with open(env.path('profile/user/registrymodifications.xcu'), 'w') as file:
            file.write('<oor:items xmlns:oor="http://openoffice.org/2001/registry"><item oor:path='
                       '"/org.openoffice.Setup/L10N"><prop oor:name="ooSetupSystemLocale">'
                       f'<value>{locale}</value></prop></item></oor:items>')
        if form == 'xlsx':
            return saved_by_libreoffice(env, data, form, 'ods' if locale == 'de-DE' else 'xlsx')
        # The last option detects dates and truth values, as Excel does.
        options = f'{ord(LOCALES[locale][-1])},34,76,1,,0,false,true'
        saved = saved_by_libreoffice(env, data, form, f'csv:Text - txt - csv (StarCalc):{options}',
                                     f'--infilter=CSV:{options}')
        # It shortens the year of each date that its locale recognizes.
        check(not re.search(rb'[,;]\d\d[./]\d\d[./]\d{4}', saved), 'a date was not converted')
        return saved

    plan = SharedPlan(env)
    for locale in LOCALES:
        for form in ('csv', 'xlsx'):
            plan.play_round(form, locale, 60, save)


@test()
def field_columns_have_own_values_and_real_dates(env):
    plan = Plan(env, metadata={'zone': 'dmz'})
    plan.run('field', 'add', 'zone', '--for', 'network,allocation', '--inherited')
    plan.run('field', 'add', 'until', '--for', 'allocation', '--type', 'date')
    plan.run('field', 'add', 'until', '--for', 'vlan')
    plan.run('field', 'add', 'serial', '--for', 'allocation')
    host = plan.allocate(metadata={'until': '2027-03-31', 'serial': '007'}).json()
    plan.run('field', 'add', 'hostname', '--for', 'allocation', '--required')
    exported = plan.export('csv')
    check_has(exported, ',revision,metadata.zone,metadata.until,metadata.serial\n', ',dmz,,\n',
              ",,2027-03-31,'007\n")
    check_has(plan.export('csv&raw=true'), ',007\n')
    plan.allocate(hostname='quoted', metadata={'serial': "'008"})
    with zipfile.ZipFile(io.BytesIO(plan.client.get('/export?format=xlsx').body)) as book:
        check_has(book.read(SHEET).decode(), '<v>46477</v>', '<t>007</t>', "<t>''008</t>")
    plan.run('field', 'delete', 'serial')
    check_equal(plan.export(f'csv&at={host["revision"]}'), exported, 'the earlier export')


@test()
def field_columns_can_be_added_and_repair_older_values(env):
    plan = Plan(env)
    plan.allocate(metadata={'cost_center': '4100', 'rack': 'a', 'managed': 'Yes',
                            'until': '3/31/2027'})
    plan.run('field', 'add', 'cost_center', '--for', 'allocation', '--choices', '4100,4200')
    plan.run('field', 'add', 'managed', '--for', 'allocation', '--type', 'boolean')
    plan.run('field', 'add', 'until', '--for', 'allocation', '--type', 'date')
    plan.load(plan.export('csv'), '--on-conflict', 'skip', '--strict')
    row = rows_of(plan.export('csv'))[-1]
    plan.load(csv_of([{**row, 'Cost center': '4200', 'Rack': 'b'}]), *UPDATE, '--strict')
    plan.load('ip,Until\n10.0.0.1,3/31/2027\n', *UPDATE)
    check_equal(plan.host()['metadata'],
                {'cost_center': '4200', 'rack': 'b', 'managed': 'true', 'until': '2027-03-31'},
                'the metadata')
