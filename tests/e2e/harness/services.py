"""Runs documented administrator commands and systemd units without changing this machine.

The test's mount namespace gets writable overlays of /etc, /usr and /var, so commands use their real
paths. No systemd runs. A unit's command is started with the unit's user, capabilities, environment,
credentials and read-only file system, but without its system call filter and other restrictions.
"""
import os
import re
import shlex
import shutil
import socket

from harness import ROOT, Client, Skip, check, wait_until
from harness.files import write_private_file
from harness.guides import STEP, matches
from harness.programs import need_programs, need_root

SYSTEM_COMMAND = re.compile(r'^((?:apt-get|systemctl) .*)\n', re.M)
OVERLAYS = ('/etc', '/usr', '/var')
# These options keep BIND from contacting the root servers, which it does by default.
BIND_OPTIONS = ('options { directory "/var/cache/bind"; recursion no; dnssec-validation no; '
                'notify no; };\n')


class Unit:
    def __init__(self, name):
        template, at, instance = name.partition('@')
        path = os.path.join(ROOT, 'examples/systemd', f'{template}{at}.service')
        with open(path if os.path.exists(path) else f'/lib/systemd/system/{name}.service',
                  encoding='utf-8') as file:
            self.text = file.read().replace('\\\n', ' ')
        self.credentials = f'/run/credentials/{name}.service'
        for specifier, value in (('%d', self.credentials), ('%i', instance),
                                 ('%H', socket.gethostname())):
            self.text = self.text.replace(specifier, value)
        self.name = name
        dynamic = self.words('DynamicUser') == ['yes']
        self.user = 'nobody' if dynamic else (self.words('User') or ['root'])[0]

    def words(self, key):
        return shlex.split(' '.join(re.findall(rf'^{key}=(.*)', self.text, re.M)))

    def variables(self):
        assignments = self.words('Environment')
        assignments += [f'RUNTIME_DIRECTORY=/run/{name}'
                        for name in self.words('RuntimeDirectory')[:1]]
        for path in self.words('EnvironmentFile'):
            if not path.startswith('-') or os.path.exists(path[1:]):
                with open(path.lstrip('-'), encoding='utf-8') as file:
                    assignments += shlex.split(file.read(), comments=True)
        return dict(assignment.split('=', 1) for assignment in assignments)

    def command(self):
        """Returns the unit's command line. Like systemd, it splits $NAME into words and keeps
        ${NAME} as one word."""
        variables, command = self.variables(), []
        for word in self.words('ExecStart'):
            if word.startswith('${'):
                command.append(variables.get(word[2:-1], ''))
            else:
                command += shlex.split(variables.get(word[1:], '')) if word[0] == '$' else [word]
        return command

    def confined(self, env):
        """Creates the unit's directories, and returns the command that runs the unit with its
        restrictions."""
        writable = [f'/run/{name}' for name in self.words('RuntimeDirectory')]
        writable += [f'/var/lib/{name}' for name in self.words('StateDirectory')]
        for path in writable:
            env.run(['install', '-d', '-o', self.user, path])
        for name, source in (word.split(':') for word in self.words('LoadCredential')):
            files = {name: source}
            if os.path.isdir(source):
                files = {f'{name}_{file}': f'{source}/{file}' for file in os.listdir(source)}
            for credential, path in files.items():
                env.run(['install', '-D', '-m', '400', '-o', self.user, path,
                         f'{self.credentials}/{credential}'])
        script = [f'umask {(self.words("UMask") or ["022"])[0]}', 'cd /']
        if self.words('ProtectSystem') == ['strict']:
            writable += filter(os.path.exists,
                               (word.lstrip('-') for word in self.words('ReadWritePaths')))
            script += [f'mount --bind {path} {path}' for path in writable]
            script += [f'mount -o remount,bind,ro {path}' for path in (*OVERLAYS, '/run')]
        privileges = ['setpriv', f'--reuid={self.user}', '--regid=nogroup', '--clear-groups']
        for key, options in (('CapabilityBoundingSet', ['--bounding-set']),
                             ('AmbientCapabilities', ['--inh-caps', '--ambient-caps'])):
            if f'\n{key}=' in self.text:
                names = ''.join(f',+{word[4:].lower()}' for word in self.words(key))
                privileges += [f'{option}=-all{names}' for option in options]
        script.append('exec ' + shlex.join([*privileges, *self.command()]))
        return ['unshare', '-m', 'sh', '-e', '-c', '\n'.join(script)]


class Machine:
    """A Debian machine on which the ipam package and BIND are installed."""

    def __init__(self, env, *programs, starts_bind=True):
        need_programs(env, 'named', 'rndc', 'dig', 'setpriv', *programs)
        need_root()
        self.env, self.services = env, {}
        for path in OVERLAYS:
            upper, work = f'/run/overlays{path}/upper', f'/run/overlays{path}/work'
            os.makedirs(upper)
            os.makedirs(work)
            done = env.run(['mount', '-t', 'overlay', 'overlay', path, '-o',
                            f'lowerdir={path},upperdir={upper},workdir={work}'], expect=None)
            if done.returncode != 0:
                raise Skip(f'cannot mount an overlay on {path}: {done.stderr.strip()}')
        env.run(['mount', '--bind', env.binary, write_private_file('/usr/bin/ipam', '')])
        shutil.copytree(os.path.join(ROOT, 'examples/dns-dhcp'),
                        '/usr/share/doc/ipam/examples/dns-dhcp', dirs_exist_ok=True)
        os.makedirs('/etc/ipam', exist_ok=True)
        env.variables['HOME'] = env.directory
        if not starts_bind:
            return
        for name, text in (('named.conf.options', BIND_OPTIONS), ('named.conf.local', '')):
            with open(f'/etc/bind/{name}', 'w', encoding='ascii') as file:
                file.write(text)
        env.run(['rndc-confgen', '-a', '-u', 'bind'])
        named = env.start('named', ['named', '-g', '-u', 'bind'])
        wait_until('BIND is running', lambda: ' running\n' in named.log())

    def start(self, name):
        """Starts the service unless it is running."""
        unit = Unit(name)
        for path in unit.words('AssertPathExists'):
            check(os.path.exists(path), f'{name} requires {path}')
        if name in self.services and self.services[name].alive():
            return
        self.services[name] = self.env.start(
            name, unit.confined(self.env),
            env={'PATH': '/usr/sbin:/usr/bin', **self.env.reports.variables, **unit.variables()})
        if name == 'ipam':
            wait_until('ipam is ready', lambda: os.path.exists('/run/ipam/server/server.json')
                       and Client(8080).request('GET', '/health').status == 200)

    def follow(self, text):
        """Runs the shell blocks of a document, and returns the number of outputs compared."""
        steps = STEP.findall(text)
        for commands, expected in steps:
            output = self.run_block(commands)
            if expected and commands.startswith(('dig ', 'cat ')):  # The services need a moment.
                wait_until(f'{commands} prints {expected}', lambda: matches(
                    expected, self.run_block(commands)))
            elif expected:
                check(matches(expected, output), f'{commands}printed\n{output}and not\n{expected}')
        return sum(bool(expected) for _, expected in steps)

    def run_block(self, commands):
        output = ''
        for part in SYSTEM_COMMAND.split(commands):
            if part.startswith('systemctl '):
                action, names = re.fullmatch(
                    r'systemctl (enable --now|disable --now|restart) (.*)', part).groups()
                for name in names.split():
                    if action != 'enable --now' and name in self.services:
                        self.services[name].stop()
                    if action != 'disable --now':
                        self.start(name)
            elif part and not part.startswith('apt-get install '):
                output += self.env.run(['bash', '-e', '-c', part]).stdout
        return output
