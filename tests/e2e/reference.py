#!/usr/bin/env python3
"""docs/cli.md and docs/api.md are what the binary says of itself.

As a program, `tests/e2e/reference.py --write [BINARY]` writes them anew, docs/api.md with the texts
of src/api/reference.md.
"""
import json
import os
import re
import sys
from urllib.parse import quote

from harness import ROOT, Client, check, check_equal, free_port, test, wait_until

HOW = 'Made by `tests/e2e/reference.py --write`, and compared by a test: do not edit by hand.'


def cell(text):
    return str(text).replace('|', '\\|').replace('\n', ' ')


def table(titles, rows):
    """A Markdown table; its last column is left out where it is empty."""
    if not any(row[-1] for row in rows):
        titles, rows = titles[:-1], [row[:-1] for row in rows]
    lines = ['| ' + ' | '.join(titles) + ' |', '|' + '---|' * len(titles)]
    lines += ['| ' + ' | '.join(cell(value) for value in row) + ' |' for row in rows]
    return '\n'.join(lines) + '\n'


def code(text):
    return f'`{text}`' if text else ''


# ---- the command line ----
def usage(command):
    text = f'ipam {command["words"]}'
    for item in command['positionals']:
        name = item['name'] + ('...' if item['repeats'] else '')
        text += f' [{name}]' if item['optional'] else f' {name}'
    return text + ' [options]'


def option_row(option):
    name = f'--{option["name"]}' + (f' {option["value_name"]}' if option['value_name'] else '')
    return (code((f'-{option["short_name"]}, ' if option['short_name'] else '') + name),
            option['help'])


def values_of(setting):
    if 'minimum' in setting:
        return f'{setting["minimum"]} to {setting["maximum"]}'
    return ', '.join(code(word) for word in setting.get('choices', []))


def settings_table(options, settings):
    """The options of `ipam server`: most are settings, which may come from elsewhere, too."""
    known = {row['option'].removeprefix('--'): row for row in settings}
    rows = []
    for option in options:
        name, text = option_row(option)
        row = known.pop(option['name'], None)
        rows.append((name, '', '', '', '', text) if row is None else
                    (name, code(row['variable']), code(row['file_key']), code(row['default']),
                     values_of(row), row['help']))
    check(not known, f'ipam server has no option for {list(known)}')
    return ('Which of them counts where several are given: [configuration](configuration.md).\n\n' +
            table(('option', 'variable', '`cluster.json`', 'default', 'values', 'what'), rows))


def anchor(words):
    return 'ipam-' + words.replace(' ', '-')


def command_line(data, settings):
    commands = data['commands']
    text = f"""# The command line

{HOW}

`ipam COMMAND --help` and `man ipam-COMMAND` say the same. Which server a command speaks to, its exit codes and
its output: [at the end](#what-all-commands-share).

"""
    text += table(('command', 'what it does'),
                  [(f'[{code("ipam " + item["words"])}](#{anchor(item["words"])})', item['summary'])
                   for item in commands])
    for item in commands:
        text += f'\n## ipam {item["words"]}\n\n{item["summary"]}\n\n```\n{usage(item)}\n```\n'
        rows = [(code(part['name']), part['help']) for part in item['positionals']]
        if item['words'] == 'server':
            text += '\n' + settings_table(item['options'], settings)
        else:
            rows += [option_row(option) for option in item['options']]
        if rows:
            text += '\n' + table(('argument', 'what'), rows)
        text += '\n```sh\n' + '\n'.join(item['examples']) + '\n```\n'
    text += '\n## What all commands share\n\n'
    text += table(('option', 'what'), [option_row(option) for option in data['global_options']])
    text += """
**Whom it speaks to**, the first that is given: `--server`, `--config` (cluster commands), `--db`,
`IPAM_SERVER`, `IPAM_CONFIG_FILE` (in cluster mode), `IPAM_DB_PATH`, the default directory. A directory
means the running server that holds it, and where none does, the database itself. Where the default
directory has no database, it is the server that systemd runs on this machine, if there is one.

**A new database** is made by the first change, which says so and where on standard error. A command that
only reads leaves nothing behind.

**Exit codes**: 0 done; 1 failed; 2 wrong usage, found before anything was sent; 3 no connection to
the server. A write that was sent and not answered exits with 1 and says that it may have happened.

**Output**: `--output json` prints the API's answer as it came, `csv` the table's columns uncut, with a
header. On a terminal tables are cut to its width, and drawings have colours unless `NO_COLOR` is set or `TERM`
is `dumb`; elsewhere neither.
"""
    return text


# ---- the API ----
def type_of(schema):
    """A type in a few words: "integer, 1 to 100", "list of Network"."""
    if '$ref' in schema:
        name = schema['$ref'].rsplit('/', 1)[1]
        return f'[{name}](#{name.lower()})'
    for word in ('anyOf', 'oneOf'):
        if word in schema:
            return ' or '.join(dict.fromkeys(type_of(part) for part in schema[word]))
    if 'const' in schema:
        return code(json.dumps(schema['const']))
    if 'enum' in schema:
        return ', '.join(code(str(word)) for word in schema['enum'] if word is not None)
    kind = schema.get('type', 'any')
    kinds = kind if isinstance(kind, list) else [kind]
    text = ' or '.join(kinds)
    if 'array' in kinds and 'items' in schema:
        items = type_of(schema['items'])
        text = text.replace('array', 'list of ' + (f'({items})' if ',' in items else items))
    if 'minimum' in schema and 'maximum' in schema:
        text += f', {schema["minimum"]} to {schema["maximum"]}'
    elif 'minimum' in schema:
        text += f', at least {schema["minimum"]}'
    if 'maxLength' in schema:
        text += f', at most {schema["maxLength"]} characters'
    if 'maxItems' in schema:
        text += f', at most {schema["maxItems"]}'
    if 'default' in schema:
        text += f', default {code(json.dumps(schema["default"]))}'
    return text


def field_rows(schema):
    required = schema.get('required', [])
    return [(code(name) + (' (required)' if name in required else ''), type_of(field),
             field.get('description', '')) for name, field in schema.get('properties', {}).items()]


def example_of(schema):
    if 'examples' in schema:
        return schema['examples'][0]
    if 'example' in schema:
        return schema['example']
    return None


EXAMPLE_IDS = {'/networks/': 'net-1', '/allocations/': 'alloc-1', '/vrfs/': 'red', '/tokens/': 'ci',
               '/cluster/nodes/': '4', '/addresses/': '192.168.1.1'}
# Of bodies that are not JSON, which have no examples in the document.
EXAMPLE_TEXTS = {'text/plain': '10.9.0.0/16', 'text/csv': 'cidr,description'}
# Where a request says something only with a parameter that is not required by itself.
EXAMPLE_QUERIES = {'/import': 'format=prefixes', '/search': 'q=192.168.1.1'}


def curl(method, path, operation):
    """A request as the examples in the document have it: what is required, and no more."""
    path = path.replace('{reservation_id}', 'res-1')
    if (method, path) == ('delete', '/networks/{id}'):
        path = '/networks/net-2'  # without allocations
    for prefix, name in EXAMPLE_IDS.items():
        if path.startswith(prefix):
            path = path.replace('{id}', name)
    query = [f'{item["name"]}={quote(str(item["example"]), safe="/:")}'
             for item in operation.get('parameters', [])
             if item['in'] == 'query' and item.get('required') and 'example' in item]
    url = f'http://localhost:8080/api/v1{path if path != "/" else ""}'
    if path in EXAMPLE_QUERIES and not query:
        query = [EXAMPLE_QUERIES[path]]
    url += '?' + '&'.join(query) if query else ''
    words = ['curl'] + ([] if method == 'get' else ['-X', method.upper()]) + [f'"{url}"']
    for kind, media in operation.get('requestBody', {}).get('content', {}).items():
        body = example_of(media)
        if body is None:
            schema = media.get('schema', {})
            body = {name: example_of(field) for name, field in schema.get('properties', {}).items()
                    if name in schema.get('required', []) and example_of(field) is not None}
        if not kind.endswith('json'):
            body = EXAMPLE_TEXTS.get(kind, '')
        words.append(f'-H "Content-Type: {kind}"')
        text = body if isinstance(body, str) else json.dumps(body)
        words.append("-d '" + text.replace("'", "'\\''") + "'")
        break
    return ' '.join(words)


def role_of(operation):
    security = operation.get('security', [])
    if not security:
        return 'nobody needs a token'
    return f'role `{security[0]["bearer"][0]}`'


def read(path):
    with open(os.path.join(ROOT, path), encoding='utf-8') as file:
        return file.read()


def texts_by_hand():
    """The head of docs/api.md, and {heading: text} of what it says of single routes and shapes."""
    text = read('src/api/reference.md')
    text = text.replace('](../../docs/api.md#', '](#').replace('](../../docs/', '](')
    head, _, rest = text.partition('\n# Routes and shapes\n')
    sections = [part.partition('\n') for part in rest.split('\n## ')[1:]]
    return (head[head.index('\n## ') + 1:].strip() + '\n',
            {heading: f'{words.strip()}\n\n' for heading, _, words in sections})


def reasons_table():
    """All errors, also those that no route names."""
    rows = re.findall(r'ProblemRow\{P::\w+,\s*(\d+),\s*"(\w+)",\s*"([^"]+)"',
                      read('src/api/core/problems.cpp'))
    check(len(rows) > 50, 'the table of problems is not where it was')
    rows.sort(key=lambda row: row[0])
    return table(('status', '`reason`', '`title`'),
                 [(status, code(reason), title) for status, reason, title in rows])


def metrics_table():
    """All metrics, also those that a server alone does not have."""
    rows = re.findall(r'\("((?:ipam|process)_\w+)",\s*(?:Type::\w+,\s*)?"([^"]+)"',
                      read('src/server/status/metrics_page.cpp'))
    check(len(rows) > 40, 'the metrics are not where they were')
    return table(('metric', 'what'), [(code(name), text) for name, text in rows])


def operation_text(method, path, operation, by_hand):
    heading = f'{method.upper()} {path}'
    text = f'\n## {heading}\n\n{operation["summary"]}. With `--auth required`: '
    text += f'{role_of(operation)}.\n\n{by_hand.pop(heading, "")}'.rstrip('\n') + '\n'
    if heading == 'GET /metrics':
        text += '\n' + metrics_table()
    rows = [(code(item['name']) + (' (required)' if item.get('required') else ''), item['in'],
             type_of(item['schema']), item.get('description', ''))
            for item in operation.get('parameters', [])]
    if rows:
        text += '\n' + table(('parameter', 'in', 'values', 'what'), rows)
    for kind, media in operation.get('requestBody', {}).get('content', {}).items():
        schema = media.get('schema', {})
        text += f'\nBody, `{kind}`:' + ('' if 'properties' in schema else ' ' + type_of(schema))
        text += '\n'
        if field_rows(schema):
            text += '\n' + table(('field', 'values', 'what'), field_rows(schema))
    rows = []
    for status, answer in operation['responses'].items():
        shapes = [f'{code(kind)}: {type_of(media["schema"])}' if 'schema' in media else code(kind)
                  for kind, media in answer.get('content', {}).items()
                  if kind != 'application/problem+json']
        rows.append((status, answer['description'], '; '.join(shapes)))
    rows.sort(key=lambda row: (row[0] == 'default', row[0]))
    text += '\n' + table(('status', 'what', 'body'), rows)
    return text + f'\n```sh\n{curl(method, path, operation)}\n```\n'


def operations(document):
    return [(method, path, operation) for path, item in document['paths'].items()
            for method, operation in item.items() if 'responses' in operation]


def api(document):
    head, by_hand = texts_by_hand()
    text = f"""# The HTTP API

{HOW}
Its texts are in `src/api/reference.md`. `GET /api/v1/openapi.json` has the routes and shapes as OpenAPI
{document['openapi']}.

{document['info']['description']}

All paths are below `/api/v1`. First comes what holds for all routes, then the [routes](#routes),
then the [shapes](#shapes) of what they answer.

{head}
# Routes

"""
    text += table(('route', 'role', 'what'), [
        (f'[{code(method.upper() + " " + path)}](#'
         f'{(method + " " + path).lower().translate(str.maketrans(" ", "-", "/{}."))})',
         role_of(operation).replace('role ', '').replace('nobody needs a token', '-'),
         operation['summary']) for method, path, operation in operations(document)])
    for method, path, operation in operations(document):
        text += operation_text(method, path, operation, by_hand)
    text += '\n# Shapes\n'
    for name, schema in document['components']['schemas'].items():
        text += f'\n## {name}\n\n{by_hand.pop(name, "")}'
        if schema.get('description'):
            text += schema['description'] + '\n\n'
        rows = field_rows(schema)
        text += table(('field', 'values', 'what'), rows) if rows else type_of(schema) + '\n'
        if name == 'Problem':
            text += '\n' + reasons_table()
    check(not by_hand, f'src/api/reference.md: there is no route or shape {list(by_hand)}')
    return text


# ---- all of them ----
def made(env):
    """{path: text} of the two documents, by what the binary says."""
    port = free_port()
    server = env.start('server', ['./ipam', 'server', '-a', f'127.0.0.1:{port}'])
    client = Client(port)
    wait_until('the server serves', lambda: client.request('GET', '/health').status == 200)
    document = client.get('/openapi.json').json()
    client.close()
    check_equal(server.stop(), 0, 'exit code on SIGTERM')
    settings = json.loads(env.ipam('server', '--explain-config', '--output', 'json').stdout)
    commands = json.loads(env.ipam('man', '--output', 'json').stdout)
    return {os.path.join(ROOT, 'docs/cli.md'): command_line(commands, settings['settings']),
            os.path.join(ROOT, 'docs/api.md'): api(document)}


@test()
def reference_is_what_the_binary_says(env):
    for path, text in made(env).items():
        with open(path, encoding='utf-8') as file:
            written = file.read()
        name = os.path.relpath(path, ROOT)
        check(written == text, f'{name} is out of date: tests/e2e/reference.py --write')


def main():
    import harness
    arguments = sys.argv[1:]
    if not arguments or arguments[0] != '--write' or len(arguments) > 2:
        print(__doc__.strip(), file=sys.stderr)
        return 2
    binary = arguments[1] if len(arguments) == 2 else os.path.join(ROOT, 'build/src/server/ipam')
    env = harness.Environment('reference', os.path.abspath(binary), False)
    try:
        for path, text in made(env).items():
            with open(path, 'w', encoding='utf-8') as file:
                file.write(text)
    finally:
        env.end_processes()
        env.remove()
    return 0


if __name__ == '__main__':
    sys.exit(main())
