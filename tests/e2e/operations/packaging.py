"""The Debian package that scripts/package.sh makes, and the systemd units in it."""
import gzip
import hashlib
import json
import os
import pathlib
import re
import shutil
import subprocess

from harness import ROOT, Skip, check, check_equal, free_port, test, wait_until
from harness.demo import start_demo
from harness.programs import meson_setup, need
from operations.package_files import files_below, links_lead_somewhere, made

EXPOSURE_MAX = '20'  # of systemd-analyze security: 2.0 of 10
# The DHCP synchronization reloads its server as root, and runs Kea's check as another user.
ROOT_EXPOSURE_MAX = '25'
SYNC_UNITS = ('ipam-dns-sync.service', 'ipam-dhcp-sync.service')
UNITS = ('ipam.service', 'ipam-cluster@.service', *SYNC_UNITS, 'ipam-scan.service',
         'ipam-backup.service', 'ipam-notify@.service', 'ipam-scan@.service',
         'ipam-dhcp-sync@.service')


@test(600)
def debian_package(env):
    package = made(env, 'one')
    with open(package, 'rb') as one, open(made(env, 'other'), 'rb') as other:
        check(hashlib.sha256(one.read()).digest() == hashlib.sha256(other.read()).digest(),
              'two packages of the same binary differ')
    tree, control = env.path('tree'), env.path('control')
    env.run(['dpkg-deb', '-x', package, tree])
    env.run(['dpkg-deb', '-e', package, control])
    env.run(['md5sum', '--quiet', '-c', os.path.join(control, 'md5sums')], cwd=tree)

    version = env.ipam('--version').stdout
    check_equal(env.run([os.path.join(tree, 'usr/bin/ipam'), '--version']).stdout, version,
                'version of the binary in the package')
    fields = subprocess.run(['dpkg-deb', '-f', package], capture_output=True, text=True,
                            check=True).stdout
    check(f'\nVersion: {version.split()[1]}\n' in fields, fields)
    check(re.search(r'\nDepends: .*libc6 \(>= 2\.34\)', fields), fields)
    check_equal(re.findall(r'(\w+): .*libgssapi-krb5-2', fields), ['Suggests'], 'use of Kerberos')

    plugin = env.run([os.path.join(tree, 'usr/lib/cni/ipam-cni')])
    check('CNI IPAM plugin' in plugin.stderr, plugin.stderr)

    commands = json.loads(env.ipam('man', '--output', 'json').stdout)['commands']
    wanted = {f'usr/share/man/man1/{page}.1.gz'
              for page in ['ipam', *(command['page'] for command in commands)]}
    wanted |= {'usr/bin/ipam', 'etc/ipam/ipam.env', 'usr/share/doc/ipam/copyright',
               'usr/share/doc/ipam/changelog.gz', 'usr/share/doc/ipam/docs/start/tutorial.md',
               'usr/share/doc/ipam/README.md',
               'usr/share/doc/ipam/examples/ansible/tasks/present.yml',
               'usr/share/doc/ipam/examples/terraform/main.tf',
               'usr/share/doc/ipam/examples/haproxy/haproxy.cfg',
               'usr/share/doc/ipam/examples/discovery/scan.env',
               'usr/share/doc/ipam/examples/discovery/snmp.conf',
               'usr/share/doc/ipam/examples/notifications/notify.env',
               'lib/systemd/system/ipam-scan@.timer',
               'lib/systemd/system/ipam-scan.timer', 'lib/systemd/system/ipam-backup.timer',
               'usr/share/doc/ipam/examples/backup/backup.env',
               'usr/share/bash-completion/completions/ipam',
               'usr/share/zsh/vendor-completions/_ipam',
               'usr/share/fish/vendor_completions.d/ipam.fish',
               *(f'lib/systemd/system/{unit}' for unit in UNITS)}
    found = files_below(tree)
    check_equal(wanted - set(found), set(), 'missing in the package')
    with gzip.open(os.path.join(tree, 'usr/share/man/man1/ipam-network-add.1.gz'), 'rt') as page:
        check_equal(page.read(), env.ipam('man', 'network', 'add').stdout, 'a man page')
    with open(os.path.join(control, 'conffiles'), encoding='ascii') as file:
        check_equal(file.read(), '/etc/ipam/ipam.env\n', 'conffiles')
    with gzip.open(os.path.join(tree, 'usr/share/doc/ipam/third-party-notices.txt.gz')) as file:
        notices = file.read()
    for holder in b'OpenSSL Project', b'Google Inc', b'Victor Zverovich', b'Boost Software License':
        check(holder in notices, f'the third-party notices lack {holder}')
    libraries_are_declared(env, notices.decode(errors='replace'), fields)
    for script in ('postinst', 'prerm', 'postrm'):
        env.run(['sh', '-n', os.path.join(control, script)])
    sync_units_are_opt_in(tree, control)
    links_lead_somewhere(tree)
    starts_with_its_settings(env, tree)
    demo, client = start_demo(env, binary=os.path.join(tree, 'usr/bin/ipam'))
    check(client.get('/networks').json(), 'the demo of the package has no networks')
    check_equal(demo.stop(), 0, 'exit code of the demo')
    # The maintainer's address is whoever's builds it, in IPAM_MAINTAINER.
    tags = 'bogus-mail-host,bogus-mail-host-in-debian-changelog'
    complaints = env.run([need('lintian'), '--allow-root', '--suppress-tags', tags, package],
                         seconds_max=300).stdout
    check_equal(complaints, '', 'what lintian says')
    env.notes.append(f'{len(found)} files, {os.path.getsize(package)} bytes')


def libraries_are_declared(env, notices, fields):
    """Each library of the binary has a version, a license and a source that exists."""
    lines = env.ipam('version', '--verbose').stdout.partition('Libraries:\n')[2].splitlines()
    check(len(lines) >= 10, f'too few libraries: {lines}')
    built_using = re.search(r'\nStatic-Built-Using: (.*)', fields)[1].split(', ')
    installed = env.run(['dpkg-query', '-W', '-f', '${source:Package} (= ${source:Version})\n'])
    check_equal(set(built_using) - set(installed.stdout.splitlines()), set(), 'unknown packages')
    for line in lines:
        name, version = line.split()
        check(re.fullmatch(r'\d+(\.\d+)+', version), f'{name} has the version {version}')
        notice = re.search(rf'= {re.escape(name)} =+\n\nLicense: .+\nSource (\w+): (.+)', notices)
        check(notice, f'the notices lack {name}')
        if notice[1] == 'release' and name in ('libgcc', 'libstdc++'):
            check(notice[2].startswith(f'GCC {version}, '), f'{name} {version} is from {notice[2]}')
        else:
            check(notice[2] in built_using, f'the package does not declare {name}')


def sync_units_are_opt_in(tree, control):
    """The package does not enable the units, but it stops and disables them when it is removed."""
    def read(*parts):
        with open(os.path.join(*parts), encoding='utf-8') as file:
            return file.read()
    found = files_below(tree)
    check(not [name for name in found if '.wants/' in name], 'the package enables a unit')
    for unit in (*SYNC_UNITS, 'ipam-scan.timer', 'ipam-backup.timer', 'ipam-notify@*.service',
                 'ipam-scan@*.timer', 'ipam-dhcp-sync@*.service'):
        check(unit not in read(control, 'postinst'), f'the installation starts {unit}')
        for script in ('prerm', 'postrm'):
            check(unit in read(control, script), f'{script} forgets {unit}')
    for unit in SYNC_UNITS:
        text = read(tree, 'lib/systemd/system', unit)
        check('--token' not in text, f'{unit} has the token on its command line')
        settings = re.search(r'^EnvironmentFile=/etc/ipam/(.*)', text, re.M)[1]
        page = re.search(r'^Documentation=man:(.*)\(1\)', text, re.M)[1]
        for name in (f'doc/ipam/examples/dns-dhcp/{settings}', f'man/man1/{page}.1.gz'):
            check(f'usr/share/{name}' in found, f'the package lacks {name}')


def starts_with_its_settings(env, tree):
    """Each line of ipam.env, switched on, is a setting with its default; and the server of the
    package starts with them."""
    settings = {}
    with open(os.path.join(tree, 'etc/ipam/ipam.env'), encoding='utf-8') as file:
        for line in file:
            match = re.fullmatch(r'#(IPAM_[A-Z_]+)=(.*)\n', line)
            if match and match[2]:
                settings[match[1]] = match[2]
    check(len(settings) >= 8, f'only {settings} in ipam.env')
    environment = {**env.variables, **settings, 'HOME': env.directory}
    shown = env.run([os.path.join(tree, 'usr/bin/ipam'), 'server', '--explain-config', '--output',
                     'json'], env=environment).stdout
    for row in json.loads(shown)['settings']:
        if row['variable'] in settings:
            listed = 'required' if row.get('remembered') else row['default']
            check_equal((row['value'], row['source']), (listed, 'environment'),
                        row['variable'])
    port = free_port()
    environment.update(IPAM_PORT=str(port), IPAM_HOST='127.0.0.1')
    server = env.start('packaged', [os.path.join(tree, 'usr/bin/ipam'), 'server', '--db',
                                    env.path('data')], env=environment)
    listing = [os.path.join(tree, 'usr/bin/ipam'), 'list', '--server', f'http://127.0.0.1:{port}']
    wait_until('the server of the package is healthy', lambda: env.run(
        [*listing, '--token', pathlib.Path(env.path('data/local.token')).read_text().strip()],
        expect=None).returncode == 0)
    env.run(listing, expect=1)
    check_equal(server.stop(), 0, 'exit code on SIGTERM')


@test()
def systemd_units_are_valid_and_confined(env):
    analyze = shutil.which('systemd-analyze')
    if not analyze:
        raise Skip('systemd-analyze is not installed')
    exposures = []
    for unit in UNITS:
        with open(os.path.join(ROOT, 'examples/systemd', unit), encoding='utf-8') as file:
            text = file.read()
        check('/usr/bin/ipam' in text, f'{unit} starts something else')
        name = unit.replace('@.', '@1.')
        path = env.path(name)
        with open(path, 'w', encoding='utf-8') as file:
            file.write(text.replace('/usr/bin/ipam', '/bin/true'))
        done = env.run([analyze, 'verify', '--man=no', path], expect=None)
        complaints = [line for line in done.stderr.split('\n') if name in line]
        check(not complaints, f'{unit}: {complaints}')
        threshold = ROOT_EXPOSURE_MAX if unit.startswith('ipam-dhcp-sync') else EXPOSURE_MAX
        done = env.run([analyze, 'security', '--offline=true', f'--threshold={threshold}',
                        '--no-pager', path], expect=None)
        line = next((line for line in done.stdout.split('\n') if 'Overall exposure' in line),
                    done.stderr)
        check(done.returncode == 0, f'{unit} is exposed: {line}')
        exposures.append(f'{unit} {re.search(r": ([0-9.]+)", line)[1]}')
    env.notes.append(', '.join(exposures))


@test()
def own_code_is_hardened(env):
    """Debian's static libraries make any finished binary look hardened, so this reads ours."""
    binary = os.path.realpath(env.built_binary)
    build = binary.removesuffix('/src/server/ipam')
    try:
        with open(os.path.join(build, 'meson-info/intro-buildoptions.json'), 'rb') as file:
            options = {option['name']: option['value'] for option in json.load(file)}
    except OSError:
        raise Skip('the binary is not in its build directory') from None
    if options['optimization'] in ('0', 'plain') or options['b_sanitize'] not in ('none', []):
        raise Skip('this is not a release build')
    with open(os.path.join(build, 'compile_commands.json'), 'rb') as file:
        for unit in json.load(file):
            for flag in ('-fstack-protector-strong', '-fstack-clash-protection',
                         '-D_FORTIFY_SOURCE=2', '-D_GLIBCXX_ASSERTIONS'):
                check(flag in unit['command'], f'{unit["file"]} is compiled without {flag}')
    imported = {name: env.run(['nm', '--undefined-only', os.path.join(build, name)]).stdout
                for name in ('src/http/libhttp.a', 'src/api/libapi.a', 'src/transfer/libtransfer.a',
                             'raft/transport/libraft_transport.a')}
    for name, symbols in imported.items():
        for symbol in ('__stack_chk_fail', '__glibcxx_assert_fail'):
            check(symbol in symbols, f'{name} never calls {symbol}')
    check(re.search(r'__\w+_chk$', ''.join(imported.values()), re.M), 'no call is fortified')
    check('BIND_NOW' in env.run(['readelf', '--dynamic', binary]).stdout, 'RELRO is only partial')


@test()
def dockerfile_copies_what_is_there(env):
    """Building it takes too long for a test, so scripts/check-image.sh does that."""
    with open(os.path.join(ROOT, 'Dockerfile'), encoding='utf-8') as file:
        lines = file.read().replace('\\\n', ' ').split('\n')
    copied = [line.split()[1:-1] for line in lines
              if line.startswith('COPY ') and '--from=' not in line]
    check(len(copied) >= 3, f'{copied}')
    for path in [path for paths in copied for path in paths]:
        check(os.path.exists(os.path.join(ROOT, path)), f'Dockerfile: {path} is not there')
    for script in re.findall(r'scripts/\S+\.sh', '\n'.join(line for line in lines
                                                          if line.startswith('RUN '))):
        check(os.access(os.path.join(ROOT, script), os.X_OK), f'Dockerfile: {script}')
    env.run(['bash', '-n', os.path.join(ROOT, 'scripts/check-image.sh')])


@test(120)
def dockerfile_copies_only_the_inputs_of_the_build(env):
    """The copied files suffice to plan the build and to load the training script."""
    with open(os.path.join(ROOT, 'Dockerfile'), encoding='utf-8') as file:
        stage = file.read().replace('\\\n', ' ').split('\nFROM ')[1]
    inputs = ' '.join(re.findall(r'^COPY (?!--from)(.*) \S+$', stage, re.M)).split()
    check(not {'.', 'docs', 'examples'} & {path.split('/')[0] for path in inputs}, f'{inputs}')
    os.mkdir(env.path('image'))
    env.run(['env', '-C', ROOT, 'cp', '-r', '--parents', *inputs, env.path('image')])
    env.run(['find', 'image', '-name', '*.md', '-delete'])
    meson_setup(env, 'image/build', 'image')
    env.run(['image/scripts/third-party-notices.sh', '--built-using'])
    env.run(['ninja', '-C', 'image/build', '-n', 'src/server/ipam'])
    env.run(['image/tools/train.py', '--help'])
