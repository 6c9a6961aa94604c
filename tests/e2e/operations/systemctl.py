#!/usr/bin/env python3
"""Stands in for systemctl on the machines of deployed.py, whose files are below $MACHINE_ROOT.

It runs a packaged unit's command with its drop-ins, settings and credentials, and lays out the
state directory as DynamicUser= does. It applies neither the unit's user nor its sandbox.
"""
import contextlib
import os
import re
import select
import shlex
import shutil
import signal
import subprocess
import sys
from pathlib import Path

UNITS = Path(__file__).resolve().parents[3] / 'examples/systemd'


def below(root, text):
    """Moves the system paths in the text below the root of one machine."""
    return re.sub(r'/(?:etc|var/lib)/', lambda path: f'{root}{path[0]}', text)


def read_unit(root, name):
    template, at, instance = name.partition('@')
    file = f'{template}{at}.service'
    text = below(root, (UNITS / file).read_text())
    # The commands that wrote the drop-ins already had their paths moved.
    text += ''.join(path.read_text() for path in root.glob(f'etc/systemd/system/{file}.d/*.conf'))
    return (text.replace('\\\n', ' ').replace('%i', instance).replace('/usr/bin/ipam', 'ipam')
            .replace('%d', f'{root}/credentials'))


def make_state_directory(root, name):
    public, private = root / 'var/lib' / name, root / 'var/lib/private' / name
    if public.is_dir() and not public.is_symlink():
        if private.exists():
            sys.exit(f'238/STATE_DIRECTORY: both {public} and {private} exist')
        public.rename(private)
    private.mkdir(mode=0o700, exist_ok=True)
    if not public.is_symlink():
        public.symlink_to(f'private/{name}')
    if os.readlink(public) != f'private/{name}':
        sys.exit(f'238/STATE_DIRECTORY: {public} is another link')


def start(root, name):
    unit = read_unit(root, name)

    def words(key):
        return shlex.split(' '.join(re.findall(rf'^{key}=(.*)', unit, re.M)))
    required = [Path(word.lstrip('|')) for word in words('AssertPathExists')]
    if required and not any(path.exists() for path in required):
        sys.exit(f'Assertion failed on job for {name}')
    fallbacks = dict(re.findall(r'^SetCredential=(.*?):(.*)', unit, re.M))
    for credential, source in (word.split(':') for word in words('LoadCredential')):
        copy = root / 'credentials' / credential
        if credential in fallbacks and not Path(source).exists():
            copy.write_text(fallbacks[credential].replace('\\n', '\n'))
        else:
            shutil.copy(source, copy)
    settings = [f'PATH={os.environ["PATH"]}', *words('Environment'),
                *(f'RUNTIME_DIRECTORY=/run/{folder}' for folder in words('RuntimeDirectory'))]
    for path in words('EnvironmentFile'):
        if not path.startswith('-') or Path(path[1:]).exists():
            settings += re.findall(r'^\w+=.*', Path(path.lstrip('-')).read_text(), re.M)
    variables = dict(setting.split('=', 1) for setting in settings)
    variables |= {key: value for key, value in os.environ.items() if key.endswith('SAN_OPTIONS')}
    command = [variables[word[2:-1]] if word.startswith('${') else word
               for word in words('ExecStart')]
    make_state_directory(root, *words('StateDirectory'))
    if words('Type') == ['oneshot']:
        subprocess.run(command, env=variables, check=True)
        return
    journal = root / 'journal'
    with journal.open('ab') as log:
        process = subprocess.Popen(command, env=variables, cwd=root, stdout=log, stderr=log)
    (root / f'{name}.pid').write_text(str(process.pid))
    # Like the unit's ExecStartPost=, wait until commands can find the server.
    published = Path('/run', *words('RuntimeDirectory'), 'server.json')
    while not published.exists() or f'"pid":{process.pid}' not in published.read_text():
        with contextlib.suppress(subprocess.TimeoutExpired):
            sys.exit(f'{name} ended with {process.wait(0.05)}:\n{journal.read_text()}')


def stop(root, name, signal_number=signal.SIGTERM):
    file = root / f'{name}.pid'
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        with open(os.pidfd_open(int(file.read_text())), 'rb') as process:
            signal.pidfd_send_signal(process.fileno(), signal_number)
            select.select([process], [], [])
    file.unlink(missing_ok=True)


def reload(root, name):
    os.kill(int((root / f'{name}.pid').read_text()), signal.SIGHUP)


def main():
    *verb, name = sys.argv[1:]
    if name == 'daemon-reload' or (name.endswith('.timer') and (UNITS / name).exists()):
        return
    steps = {'start': [start], 'enable --now': [start], 'restart': [stop, start],
             'stop': [stop], 'disable --now': [stop], 'reload': [reload]}
    for step in steps[' '.join(verb)]:
        step(Path(os.environ['MACHINE_ROOT']), name)


if __name__ == '__main__':
    main()
