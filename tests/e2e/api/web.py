"""Tests how the web UI is served. tests/web tests its behavior in a browser."""
import gzip
import http.client
import re
from urllib.parse import urljoin

from harness import check, check_equal, test
from harness.servers import start_server

BROWSER = {'Accept': 'text/html,application/xhtml+xml,*/*;q=0.8', 'Accept-Encoding': 'gzip, br'}


def ask(client, path, headers):
    """Returns the status, headers and body for a path outside /api/v1."""
    connection = http.client.HTTPConnection(client.host, client.port, timeout=client.seconds_max)
    connection.request('GET', path, headers=headers)
    answer = connection.getresponse()
    result = answer.status, {name.lower(): value for name, value in answer.getheaders()}, \
        answer.read()
    connection.close()
    return result


@test()
def page_is_served_to_browsers(env):
    """The web UI needs no token, because its files contain no data."""
    _, client = start_server(env, '--auth', 'required')
    status, headers, body = ask(client, '/', BROWSER)
    check_equal((status, headers['content-type'], headers['cache-control']),
                (200, 'text/html; charset=utf-8', 'no-cache'), 'the page')
    check("default-src 'none'" in headers['content-security-policy'], headers)
    page = gzip.decompress(body).decode()
    files = re.findall(r'(?:src|href)="(ui/[^"]+)"', page)
    check_equal(len(files), 3, f'files of {page}')
    check_equal(ask(client, '/', {**BROWSER, 'If-None-Match': headers['etag']})[::2], (304, b''),
                'the same page again')
    check_equal(ask(client, '/?code=c&state=s', BROWSER)[1]['cache-control'], 'no-store',
                'the page after a sign-in')

    asked, size = set(), len(body)
    while files:
        path = files.pop()
        if path in asked:
            continue
        asked.add(path)
        status, headers, body = ask(client, f'/{path}', BROWSER)
        check_equal((status, 'immutable' in headers['cache-control']), (200, True), path)
        size += len(body)
        text = gzip.decompress(body).decode()
        check_equal(ask(client, f'/{path}', {})[2].decode(), text, f'{path} as it is')
        files += [urljoin(path, name) for name in re.findall(r"\bfrom ?'(\.[^']+)'", text)]
    check(any(path.endswith('/core/addresses.js') for path in asked),
          f'indirect imports were not followed: {asked}')
    check(len(asked) < 30 and size < 120_000, f'{len(asked) + 1} files, {size} bytes')
    env.notes.append(f'{len(asked) + 1} files, {size} bytes')

    # A client that requests JSON still gets JSON.
    check_equal(ask(client, '/', {'Accept': 'application/json'})[0], 401, 'the list of routes')
    status, headers, _ = ask(client, '/ui/0123456789ab/main.js', BROWSER)
    check_equal((status, headers['cache-control']), (404, 'no-store'), 'another version')


@test()
def page_can_be_left_out(env):
    _, client = start_server(env, '--web', 'off')
    status, headers, _ = ask(client, '/', BROWSER)
    check_equal((status, headers['content-type']), (200, 'application/json'), 'in its place')


@test()
def page_may_change_things_behind_a_proxy(env):
    """A same-origin write is accepted even if a proxy has changed the Host header, because the
    browser's Sec-Fetch-Site header decides."""
    _, client = start_server(env, '--auth', 'off')

    def made(site):
        headers = {'Origin': 'http://ipam.example.com:8080', 'Host': 'ipam.example.com',
                   'Sec-Fetch-Site': site}
        return client.request('POST', '/networks', {'cidr': '10.0.0.0/8'}, headers).status

    check_equal([made('cross-site'), made('same-site'), made('same-origin')], [403, 403, 201],
                'pages of others, and ours')
