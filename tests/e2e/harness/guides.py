"""Runs the commands of the guides verbatim, and compares their output with what is shown."""
import contextlib
import os
import re
import shutil
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

from harness import ROOT, check, check_equal
from harness.documents import commands_of, read_document
from harness.servers import need_ports
from harness.terminal import open_terminal, read_terminal

STEP = re.compile(r'^```(?:bash|sh)\n(.*?)^```\n(?:```text\n(.*?)^```\n)?', re.M | re.S)
SCRIPT = 'scripts/3-node-cluster.sh'
PORTS = (8081, 8082, 8083, 5001, 5002, 5003)


def with_ipam_in_the_path(env):
    env.variables['PATH'] = env.directory + ':' + env.variables['PATH']
    env.variables['HOME'] = env.directory


def start_command(env, command, prefix=()):
    name = f'server{len(env.processes) + 1}'
    return env.start(name, [*prefix, 'bash', '-c', 'exec ' + command])


def run_commands(env, commands, prefix=()):
    """Runs each one to its end, but servers, which are returned as started processes."""
    servers = []
    for command in commands:
        if ' server ' in command:
            servers.append(start_command(env, command, prefix))
        else:
            env.run([*prefix, 'bash', '-c', command])
    return servers


def curl(env, command):
    """Runs a curl command of the guide, as it stands: (status, body)."""
    with open(env.path('.curlrc'), 'w', encoding='utf-8') as file:
        file.write('silent\nshow-error\nmax-time = 20\nwrite-out = "\\n%{http_code}"\n')
    done = env.run(['bash', '-c', command], env={**env.variables, 'CURL_HOME': env.directory})
    body, _, status = done.stdout.rpartition('\n')
    return int(status), body


def expected_status(command, first=True):
    """What the contract says of a curl command of the guide."""
    if 'cluster/nodes' in command:
        return 204
    if '-X POST' in command and '/networks' in command:
        return 201 if first else 409  # the same CIDR once more
    if '-X POST' in command and '/allocations' in command:
        return 404  # there is no net-123
    return 200


def run_curl_commands(env, port, first=True):
    for section in ('Membership', 'Status', 'Requests', 'Diagnosis'):
        for command in commands_of(section):
            if not command.startswith('curl'):
                continue
            command = command.replace('localhost:8080', f'localhost:{port}')
            status, body = curl(env, command)
            check_equal(status, expected_status(command, first), f'{command}\n{body}')


def matches(expected, output):
    def squeezed(text):
        return '\n'.join(' '.join(line.split()) for line in text.strip().split('\n'))
    pattern = '.*'.join(re.escape(part.strip()) for part in squeezed(expected).split('...'))
    return re.fullmatch(pattern, squeezed(output), re.S) is not None


def shell_step(commands: str, expected: str) -> str:
    """Returns the commands, preceded by a form feed that separates their output."""
    step = f'printf "\\f"\n{{\n{commands}}}'
    if re.search('^Error: ', expected, re.M):
        return f'if {step} 2>&1; then exit 1; fi\n'
    return f'{step} 2>&1\n' if re.search('^Warning: ', expected, re.M) else f'{step}\n'


def follow(env, page, text=None):
    """Runs the commands of a page, or of this part of its text, and checks their output. Returns
    the number of outputs that were compared."""
    with_ipam_in_the_path(env)
    steps = STEP.findall(read_document(page) if text is None else text)
    screen, device = open_terminal(80)
    # The trace of the commands stays in the log if a step redirects its standard error.
    script = f'exec >&{device} 9>&2; BASH_XTRACEFD=9\n' + ''.join(
        shell_step(*step) for step in steps)
    shell = env.start('shell', ['bash', '-e', '-x', '-c', script], start_new_session=True,
                      env={**env.variables, 'TERM': 'dumb'}, pass_fds=[device])
    os.close(device)
    with ThreadPoolExecutor() as threads:
        shown = threads.submit(read_terminal, screen)
        try:
            code = shell.wait(100)
        finally:
            # Kill the servers that the page started, because a failure leaves them running.
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.popen.pid, signal.SIGKILL)
    outputs = shown.result().split('\f')[1:]
    check_equal(code, 0, f'exit code of the commands of {page} after {outputs[-1:]}')
    compared = 0
    for (commands, expected), output in zip(steps, outputs, strict=True):
        if not expected:
            continue
        check(matches(expected, output),
              f'{page}:\n{commands}printed:\n{output}\nbut the page shows:\n{expected}')
        compared += 1
    return compared


def prepare_cluster_script(env):
    """Copies the script next to the binary under test. Its set-up and build are replaced, because
    they would change the repository's binary. scripts/test.sh runs the real ones."""
    need_ports(*PORTS)
    os.mkdir(env.path('scripts'))
    for name in (SCRIPT, 'scripts/failover.py'):
        shutil.copy(os.path.join(ROOT, name), env.path(name))
    for name in ('setup', 'build'):
        with open(env.path(f'scripts/{name}.sh'), 'w', encoding='ascii') as file:
            file.write(f'#!/bin/sh\necho {name} "$@" >>calls\n')
        os.chmod(file.name, 0o755)
    variables = {**env.variables, 'IPAM_CLUSTER_DATA': env.path('data')}
    env.closers.append(lambda: subprocess.run([env.path(SCRIPT), 'stop'], env=variables,
                                              capture_output=True))
    return variables
