#!/usr/bin/env python3
"""Checks what the tree promises (who may include what, pure code, sizes).

`test_style.py` first checks itself: each rule must find its canary, a line that breaks it, and must
let a good line pass. Then it reads every .hpp and .cpp of the tree. Prints one line a violation.
"""
import functools
import os
import re
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

# ---- who may include what ----
# A folder's own files, the standard library, base and fmt (text only) are always allowed.
# Otherwise: folders of ours, and libraries by the first part of their include path.
LAYERS = {
    'src/base': {'openssl'},
    'src/metrics': set(),
    'src/sqlite': {'sqlite3'},
    'src/net': {'asio', 'openssl'},
    'raft/core': set(),
    'raft/storage': {'raft/core', 'sqlite', 'sqlite3'},
    'raft/transport': {'raft/core', 'net', 'asio'},
    'raft/node': {'raft/core', 'raft/storage', 'raft/transport', 'raft/node', 'asio'},
    'raft/replica': {'raft/core', 'raft/storage', 'raft/transport', 'raft/node', 'sqlite', 'asio'},
    'src/ipam': {'absl', 'boost/unordered'},
    'src/state': {'ipam', 'sqlite', 'sqlite3'},
    'src/transfer': {'ipam', 'boost/json', 'utf8proc'},
    'src/http': {'net', 'asio', 'boost/url'},
    'src/api': {'ipam', 'transfer', 'http', 'boost/json', 'utf8proc'},
    'src/netbox': {'api', 'ipam', 'http', 'transfer', 'boost/json'},
    'src/page': {'http'},
    'src/client': {'api', 'ipam', 'http', 'net', 'boost/json', 'boost/url'},
    'src/oidc': {'client', 'http', 'net', 'ipam', 'boost/json', 'openssl'},
    'src/ldap': {'client', 'net'},
    'src/cli': {'client', 'api', 'ipam', 'transfer', 'http', 'net', 'asio', 'boost/json',
                'boost/program_options', 'utf8proc'},
    'src/syncer/follow': {'syncer/follow', 'cli/client', 'cli/common', 'api/services', 'client',
                          'http', 'boost/json'},
    'src/syncer': {'cli', 'client', 'ipam', 'transfer', 'http', 'metrics', 'boost/json', 'ldns',
                   'net', 'openssl', 'gssapi', 'krb5'},
    'src/scan': {'cli', 'client', 'api', 'ipam', 'transfer', 'boost/json', 'ldns', 'syncer/follow'},
    'src/cni': {'cli', 'client', 'ipam', 'http', 'net', 'boost/json', 'openssl'},
    'src/server': {'api', 'cli/common', 'http', 'ipam', 'metrics', 'net', 'netbox', 'page', 'sqlite',
                   'state', 'raft/core', 'raft/node', 'raft/storage', 'raft/transport', 'asio',
                   'boost/json', 'openssl', 'client', 'oidc', 'ldap'},
    # None: everything. It wires all the others.
    'src/app': None,
    'src/precompiled': None,
}
# The subfolders of a layer, lowest first. A file may not include one of a later subfolder. A deeper
# folder has the position of the subfolder that contains it.
SUBFOLDERS = {
    'ipam': ('model', 'index', 'keys', 'rules', 'undo'),
    'state': ('tables', 'history', 'checks', 'database', 'copies'),
    'transfer': ('text', 'rows', 'syntax', 'export', 'documents', 'inventory', 'dhcp', 'tables',
                 'workbook', 'sightings', 'devices'),
    'api': ('capacity', 'core', 'auth', 'filter', 'query', 'catalog', 'review', 'discovery', 'history',
            'watch', 'export', 'import', 'services', 'demo', 'openapi', 'routes', 'router'),
    'netbox': ('core', 'addresses', 'catalog'),
    'cli': ('common', 'piped', 'client', 'lists', 'support', 'commands'),
    'app': ('demo', 'settings', 'recovery'),
    'syncer': ('follow', 'dns', 'dhcp', 'notify'),
    'server': ('config', 'replica', 'datadir', 'status', 'requests'),
}
ALWAYS = {'base', 'fmt'}
LIBRARIES = ('asio', 'openssl', 'sqlite3', 'boost/json', 'boost/program_options', 'fmt', 'doctest',
             'boost/url', 'utf8proc')

# Files without clocks, threads, sockets, files and randomness of their own. The shell of http is in
# the files named; they alone see asio there.
PURE = re.compile(r'^(raft/core/|raft/node/driver|src/ipam/|src/transfer/|src/api/|src/page/|src/metrics/|'
                  r'src/netbox/|'
                  r'src/client/(?:attempts|endpoint|event_stream|json|problem|proxy|request|resend)\.|'
                  r'src/client/secrets\.|'
                  r'src/server/status/(?:cluster_judge|node_report)\.|'
                  r'src/server/(?:requests/directory_round|status/provider_health)\.|'
                  r'src/oidc/(?!cached|provider|transport)|'
                  r'src/ldap/(?!directory|lockout_guard)|'
                  r'src/cni/(?:call|config|output|runtime_cache)\.|'
                  r'src/scan/(?:findings|lookups|packets|ptr_messages|sweep|targets)\.|'
                  r'src/syncer/dhcp/(?:config_text|decisions|guard|kea_base|subnet_merger)\.|'
                  r'src/syncer/dhcp/(?:kea_commands|kea_config|kea_placement|reload_timing)\.|'
                  r'src/syncer/dhcp/(?:kea_host|option_screen|subnet_interfaces|subnet_text)\.|'
                  r'src/syncer/dhcp/comparison/|'
                  r'src/syncer/dns/(?!api_source|command|dns_connection|gssapi|kerberos|runner)|'
                  r'src/syncer/follow/(?:backoff|refusal|required_fields|service_schedule)\.|'
                  r'src/syncer/notify/(?:batch|events|options|webhook)\.|'
                  r'raft/transport/(?:address|codec|frame|handshake|introduction|refusal)\.|'
                  r'src/http/(?!session|server|spawn|handler))')

# A call of a C function: not a member, not of another namespace than std or the global one.
CALL = r'(?:(?<![\w.:>])|\bstd::|(?<![\w:])::)'
IMPURE = [
    ('a clock', re.compile(r'\b(?:system|steady|high_resolution|file|utc|tai|gps)_clock\b|' + CALL +
                           r'(?:time|clock|gettimeofday|clock_gettime|localtime|gmtime)\s*\(')),
    ('a thread', re.compile(r'\bstd::(?:j?thread|(?:\w+_)?mutex|condition_variable\w*|async|promise|'
                            r'future|atomic\w*|this_thread)\b|\bpthread_|'
                            r'#\s*include\s*<(?:thread|mutex|shared_mutex|condition_variable|future|'
                            r'atomic|pthread\.h)>')),
    ('a socket', re.compile(r'#\s*include\s*<(?:sys/socket\.h|netinet/\w+\.h|arpa/inet\.h|netdb\.h|'
                            r'poll\.h|sys/epoll\.h)>|\basio::|' + CALL +
                            r'(?:socket|connect|accept|getaddrinfo)\s*\(\s*AF_')),
    ('a file', re.compile(r'\bfstream\b|\b[io]fstream\b|\bstd::filesystem\b|'
                          r'#\s*include\s*<(?:filesystem|cstdio|stdio\.h|fcntl\.h|unistd\.h)>|'
                          r'#\s*include\s*[<"](?:src/)?base/file(?:_descriptor)?\.hpp|' + CALL +
                          r'fopen\s*\(|(?<!\w)::(?:open|openat|creat)\s*\(')),
    ('randomness', re.compile(CALL + r's?rand\s*\(|\brandom_device\b|\bmt19937|\bgetrandom\b|'
                              r'\bbase::fresh_')),
]
TEST_SLEEP = re.compile(r'\bsleep_(?:for|until)\b|' + CALL + r'(?:usleep|sleep|nanosleep)\s*\(')
# After a fork, a lock of the allocator that another thread held stays locked in the child.
FORK = re.compile(CALL + r'v?fork\s*\(')
# A command describes its view, and cli/view or the list printer chooses the format.
DESCRIBES_VIEWS = re.compile(r'src/cli/(?:piped|commands|support)/')
CHOOSES_FORMAT = re.compile(r'\bOutputFormat::|\bis_(?:for_)?terminal\b')

# Code that sees command versions names a rule of versions.hpp. Only that table and the code for
# stored formats compare versions.
NAMES_RULES = re.compile(
    r'src/(?!ipam/model/(?:versions\.hpp|(?:command|command_header|outcome_codec)\.cpp)|'
    r'server/replica/node_files\.cpp)(?:ipam|api|netbox|server|transfer)/')
REPLAYS_OLD_ENTRIES = re.compile(r'src/(?:ipam/|server/replica/lease_expiry\.cpp)')
VERSION = r'\b(?:(?:command_|deciding_)?version_?|command_version_\w+)\b(?:\(\))?'
VERSION_COMPARISON = re.compile(
    VERSION + r' (?:[<>]=?(?: |$)|[=!]= \d)|'
    r'(?: [<>]=?|\d [=!]=) (?:\w+(?:\.|->|::))*' + VERSION + r'(?![.-])|'
    r'[=!]= (?:ipam::)?command_version_')

LINES_MAX = 800
COLUMNS_MAX = 100
# Split, so that this file does not break its own rule.
MACHINE_PATH = re.compile(r'(?<![\w.~$}])/(?:wo' r'rk|ro' r'ot|ho' r'me)/')
LEFT_OVER = re.compile(r'\bTO' r'DO\b|\bFIX' r'ME\b|\bX' r'XX\b')
INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]')


def without_comments_and_strings(text):
    """The code alone, with every line kept; include lines keep their names."""
    pattern = re.compile(r'//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'
                         r"(?<![0-9a-fA-F])'(?:\\.|[^'\\\n])+'", re.S)

    def blank(match):
        found = match.group(0)
        if found.startswith('"'):
            start = text.rfind('\n', 0, match.start()) + 1
            if INCLUDE.match(text[start:match.end()]):
                return found
        return '""' + '\n' * found.count('\n') if found[0] in '"R' else '\n' * found.count('\n')

    return pattern.sub(blank, text)


def layer_of(path):
    for layer in LAYERS:
        if path.startswith(layer + '/'):
            return layer
    return None


def target_of(included, quoted):
    """The folder or library that an include names; None for the standard library or the system."""
    for library in LIBRARIES:
        if included == library or included.startswith((library + '/', library + '.')):
            return library
    if included.startswith('boost/'):
        return '/'.join(included.split('/')[:2])
    if included.startswith('raft/'):
        return '/'.join(included.split('/')[:2])
    if included.startswith('src/'):
        return included.split('/')[1]
    if quoted:
        return included.split('/')[0] if '/' in included else '.'
    return None


def is_upward(path, included):
    """Whether both are in subfolders of one layer, and the included one comes later."""
    (layer, own, *_), (_, other, *_) = path.split('/'), included.split('/')
    order = SUBFOLDERS.get(layer, ())
    return own in order and other in order and order.index(other) > order.index(own)


def documented_folders(guide):
    """Returns the folders of the indented tree in src/README.md, such as src/api/core."""
    folders, parents = set(), []
    for indent, names in re.findall(r'^( *)((?:\w+/ ?)+)(?:\s|$)', guide.split('```')[1], re.M):
        del parents[len(indent) // 2:]
        folders.update(''.join(parents) + name.rstrip('/') for name in names.split())
        parents.append(names.split()[0])
    return folders


def check_folders(paths, guide):
    """Every folder under src has a place among the layers and is in the guide."""
    folders = {os.path.dirname(path) for path in paths
               if path.startswith('src/') and path.endswith(('.hpp', '.cpp'))}
    documented = documented_folders(guide)
    for folder in sorted(folders):
        _, layer, *below = folder.split('/')
        if f'src/{layer}' not in LAYERS:
            yield f'{folder}: add src/{layer} to LAYERS in tests/style/test_style.py'
        if below and below[0] not in SUBFOLDERS.get(layer, ()):
            yield f'{folder}: add {below[0]} to SUBFOLDERS in tests/style/test_style.py'
        if folder not in documented:
            yield f'{folder}: add it to the tree of folders in src/README.md'


def check_includes(path, lines):
    layer = layer_of(path)
    if layer is None or LAYERS[layer] is None:
        return
    own = layer.removeprefix('src/')
    for number, line in enumerate(lines, 1):
        match = INCLUDE.match(line)
        if not match:
            continue
        target = target_of(match.group(2), match.group(1) == '"')
        if target == own and is_upward(path.removeprefix('src/'), match.group(2)):
            yield number, f'{os.path.dirname(path)} may not include {match.group(2)}'
        elif match.group(1) == '"' and os.path.dirname(match.group(2)) in LAYERS[layer]:
            pass
        elif target in (None, '.', own) or target in ALWAYS and layer != 'src/base':
            pass
        elif layer == 'src/base' and target == 'fmt':
            pass
        elif target == 'asio' and PURE.match(path):
            yield number, 'pure code may not include asio'
        elif target not in LAYERS[layer]:
            yield number, f'{layer} may not include {target}'


def check_pure(path, lines):
    if not PURE.match(path):
        return
    for number, line in enumerate(lines, 1):
        for what, pattern in IMPURE:
            if pattern.search(line):
                yield number, f'pure code names {what}: {line.strip()}'


@functools.cache
def replay_rules():
    """Matches the rules of all versions up to the floor, which every new command follows."""
    def read(name):
        with open(os.path.join(ROOT, 'src/ipam/model', name)) as file:
            return file.read()
    floor = int(re.search(r'command_version_floor = (\d+)', read('command_version.hpp'))[1])
    rules = re.findall(r'bool (\w+) = version >= (\d+)', read('versions.hpp'))
    return re.compile(r'\.(?:%s)\b' % '|'.join(name for name, n in rules if int(n) <= floor))


def check_versions(path, lines):
    if path.startswith('src/') and not REPLAYS_OLD_ENTRIES.match(path):
        for number, line in enumerate(lines, 1):
            if replay_rules().search(line):
                yield number, 'this rule always holds, except in the replay of old entries'
    if not NAMES_RULES.match(path):
        return
    for number, line in enumerate(lines, 1):
        if VERSION_COMPARISON.search(line):
            yield number, 'a comparison of versions; name a rule in src/ipam/model/versions.hpp'


def check_cpp(path, text):
    """All that is asked of one .hpp or .cpp: (line, message) for each violation."""
    lines = text.split('\n')
    code = without_comments_and_strings(text).split('\n')
    yield from check_includes(path, code)
    yield from check_pure(path, code)
    yield from check_versions(path, code)
    if len(lines) - 1 > LINES_MAX:
        yield len(lines), f'{len(lines) - 1} lines; the limit is {LINES_MAX}'
    if path.endswith('.hpp') and '#pragma once' not in text:
        yield 1, 'a header without #pragma once'
    for number, line in enumerate(lines, 1):
        if len(line) > COLUMNS_MAX:
            yield number, f'{len(line)} columns; the limit is {COLUMNS_MAX}'
    if path.startswith('tests/'):
        for number, line in enumerate(code, 1):
            if TEST_SLEEP.search(line):
                yield number, 'a test sleeps'
    if path.startswith(('src/', 'raft/')):
        for number, line in enumerate(code, 1):
            if FORK.search(line):
                yield number, 'a fork can deadlock in a program with threads; use posix_spawn'
            if DESCRIBES_VIEWS.match(path) and CHOOSES_FORMAT.search(line):
                yield number, 'describe a cli::View instead of testing the format or the terminal'


def check_text(path, text):
    """What is asked of every text file."""
    for number, line in enumerate(text.split('\n'), 1):
        if MACHINE_PATH.search(line):
            yield number, f'a path of one machine: {line.strip()[:80]}'
        if LEFT_OVER.search(line):
            yield number, f'left over: {line.strip()[:80]}'


def files_of_tree():
    try:
        listed = subprocess.run(
            ['git', 'ls-files', '-co', '--exclude-standard'], cwd=ROOT, capture_output=True,
            check=True, text=True).stdout.split('\n')
        return sorted({name for name in listed if name and os.path.isfile(os.path.join(ROOT, name))})
    except (OSError, subprocess.CalledProcessError):  # an unpacked archive
        found = []
        for folder, folders, names in os.walk(ROOT):
            folders[:] = [f for f in folders if not f.startswith(('build', '.git', '.cache'))]
            found += [os.path.relpath(os.path.join(folder, name), ROOT) for name in names]
        return sorted(found)


def violations_of_tree():
    with open(os.path.join(ROOT, 'src/README.md'), encoding='utf-8') as guide:
        yield from check_folders(files_of_tree(), guide.read())
    for path in files_of_tree():
        if path.startswith('tests/fuzz/corpus/'):
            continue
        with open(os.path.join(ROOT, path), 'rb') as file:
            raw = file.read()
        try:
            text = raw.decode()
        except UnicodeDecodeError:
            continue
        for number, message in check_text(path, text):
            yield f'{path}:{number}: {message}'
        if path.endswith(('.hpp', '.cpp')):
            for number, message in check_cpp(path, text):
                yield f'{path}:{number}: {message}'


# ---- the canaries: path, text, and how many violations it must give ----
CANARIES = [
    ('src/cli/a.cpp', 'const pid_t child = ::fork();', 1),
    ('src/cli/commands/a.cpp', 'if (context.format == OutputFormat::csv) return;', 1),
    ('src/cli/lists/a.cpp', 'if (context.format == OutputFormat::csv) return;', 0),
    ('src/cli/piped/a.cpp', '#include "cli/support/records.hpp"', 1),
    ('src/cli/a.cpp', 'Random other = random.fork();', 0),
    ('raft/core/a.cpp', '#include "ipam/model/address.hpp"', 1),
    ('raft/core/a.cpp', '#include <sqlite3.h>', 1),
    ('raft/core/a.cpp', '#include "base/bytes.hpp"\n#include "raft/core/types.hpp"\n#include <map>', 0),
    ('raft/storage/a.cpp', '#include "sqlite/statement.hpp"\n#include "raft/core/types.hpp"', 0),
    ('raft/storage/a.cpp', '#include <asio/ip/tcp.hpp>', 1),
    ('raft/transport/a.cpp', '#include "raft/storage/log_store.hpp"', 1),
    ('raft/transport/a.cpp', '#include <asio.hpp>', 0),
    ('raft/transport/introduction.cpp', '#include <asio.hpp>', 1),
    ('raft/transport/handshake.cpp', 'getrandom(nonce.data(), 32, 0);', 1),
    ('raft/node/node.cpp', '#include <asio.hpp>\n#include "raft/storage/log_store.hpp"', 0),
    ('raft/node/driver.cpp', '#include <asio.hpp>', 1),
    ('src/base/a.cpp', '#include "ipam/model/model.hpp"', 1),
    ('src/ipam/a.cpp', '#include "state/state_store.hpp"', 1),
    ('src/http/parser.cpp', '#include <asio/buffer.hpp>', 1),
    ('src/http/session.cpp', '#include <asio/buffer.hpp>', 0),
    ('src/net/a.cpp', '#include <openssl/ssl.h>\n#include <asio/ip/tcp.hpp>', 0),
    ('src/http/session.cpp', '#include <openssl/ssl.h>', 1),
    ('src/http/session.cpp', '#include "net/stream.hpp"', 0),
    ('src/ipam/a.cpp', '#include "net/stream.hpp"', 1),
    ('src/api/a.cpp', '#include <boost/json.hpp>\n#include "http/message.hpp"', 0),
    ('src/api/a.cpp', '#include <boost/asio.hpp>', 1),
    ('src/api/a.cpp', '#include "server/main.hpp"', 1),
    ('src/cli/a.cpp', '#include "state/state_store.hpp"', 1),
    ('src/server/a.cpp', '#include "state/state_store.hpp"\n#include <asio.hpp>', 0),
    ('src/server/config/a.cpp', '#include "cli/common/output.hpp"', 0),
    ('src/server/a.cpp', '#include "cli/client/client.hpp"', 1),
    ('src/syncer/follow/a.cpp', '#include "cli/commands.hpp"', 1),
    ('src/syncer/follow/a.cpp', '#include "syncer/dns/plan.hpp"', 1),
    ('src/server/a.cpp', '#include "app/embedded.hpp"', 1),
    ('src/app/a.cpp', '#include "cli/run.hpp"\n#include "server/instance.hpp"', 0),
    ('src/ipam/model/a.cpp', '#include "ipam/rules/limits.hpp"', 1),
    ('src/ipam/rules/a.cpp', '#include "ipam/model/model.hpp"', 0),
    ('raft/core/a.cpp', 'auto t = std::chrono::steady_clock::now();', 1),
    ('raft/core/a.cpp', 'auto t = time(nullptr);', 1),
    ('raft/core/a.cpp', 'auto t = command.time(); auto u = election_time(3); fmt::time(x);', 0),
    ('src/ipam/a.cpp', 'std::thread t;', 1),
    ('src/ipam/a.cpp', 'std::ifstream in(path);', 1),
    ('src/ipam/a.cpp', 'int f = ::open(path, 0);', 1),
    ('src/ipam/a.cpp', '#include "base/file.hpp"', 1),
    ('src/ipam/a.cpp', '#include "base/text.hpp"', 0),
    ('src/net/a.cpp', '#include "base/file.hpp"', 0),
    ('src/ipam/a.cpp', 'void begin() { open(1); }', 0),
    ('src/ipam/a.cpp', 'int r = std::rand();', 1),
    ('src/ipam/a.cpp', 'std::random_device device;', 1),
    ('src/ipam/a.cpp', '// no rand() and no random_device here\nauto s = "open(x) steady_clock";', 0),
    ('src/http/limits.hpp', '#pragma once\n#include <chrono>\nstd::chrono::milliseconds t{1};', 0),
    ('src/http/session.cpp', 'auto t = std::chrono::steady_clock::now();', 0),
    ('src/ipam/rules/a.cpp', 'if (decision.version >= 4) return;', 1),
    ('src/server/a.cpp', 'if (replica_.command_version() < with_undo) return;', 1),
    ('src/api/a.cpp', 'if (with_undo <= steps.version()) return;', 1),
    ('src/netbox/a.cpp', 'if (item.version == 1) return;', 1),
    ('src/api/a.cpp', 'if (v != ipam::command_version_latest) return;', 1),
    ('src/ipam/a.cpp', 'if (rules_of(version).has_evidence && at < version.until) return;', 0),
    ('src/api/a.cpp', 'if (rules_of(version).has_evidence) return;', 1),
    ('src/server/a.cpp', 'if (rules.copies_move_end_groups) return;', 1),
    ('src/ipam/model/command_header.cpp', 'if (in.version() >= 4) return;', 0),
    ('src/base/a.hpp', 'int x;', 1),
    ('src/base/a.cpp', 'x' * (COLUMNS_MAX + 1), 1),
    ('src/base/a.cpp', 'é' * COLUMNS_MAX, 0),
    ('src/base/a.cpp', 'x;\n' * (LINES_MAX + 1), 1),
    ('tests/unit/a.cpp', 'std::this_thread::sleep_for(1s);', 1),
    ('tests/unit/a.cpp', 'usleep(10);', 1),
]
TEXT_CANARIES = [
    ('a.md', 'see /wo' 'rk/main', 1),
    ('a.sh', 'cd "/ho' 'me/me"', 1),
    ('a.md', 'examples/wo' 'rk/x and https://a.b/x', 0),
    ('a.cpp', '// TO' 'DO: later', 1),
]
CANARY_GUIDE = '```\nsrc/\n  api/   the API\n    core/ new/   parts\n  new/   a layer\n```'
FOLDER_CANARIES = [
    (['src/api/core/a.cpp', 'src/api/a.hpp'], 0),
    (['src/api/new/a.cpp'], 1),
    (['src/new/a.cpp'], 1),
    (['src/api/auth/a.cpp'], 1),
    (['src/api/core/deeper/a.cpp'], 1),
]


def broken_canaries():
    for paths, expected in FOLDER_CANARIES:
        problems = list(check_folders(paths, CANARY_GUIDE))
        if len(problems) != expected:
            yield f'canary {paths[0]!r}: expected {expected}, found {problems}'
    for check, canaries in ((check_cpp, CANARIES), (check_text, TEXT_CANARIES)):
        for path, text, expected in canaries:
            found = [message for _, message in check(path, text)]
            if len(found) != expected:
                yield f'canary {path!r} {text[:60]!r}: expected {expected}, found {found}'


def main():
    broken = list(broken_canaries())
    found = list(violations_of_tree())
    for line in broken + found:
        print(line)
    print(f'{len(CANARIES + TEXT_CANARIES + FOLDER_CANARIES)} canaries, {len(broken)} broken; '
          f'{len(found)} violations in the tree')
    return 1 if broken or found else 0


if __name__ == '__main__':
    sys.exit(main())
