"""What the end-to-end tests stand on: real processes, HTTP, and waiting without guessing.

A test is a function `def name(env)` with the decorator @test. Its Environment has a folder of its
own, starts processes there with their output in log files, and ends at the close exactly those that
it started. Nothing sleeps to wait: wait_until() polls a condition up to a deadline, which is an
error.
"""
import collections
import http.client
import json
import os
import random
import shutil
import signal
import socket
import statistics
import subprocess
import tempfile
import time

from harness.faketime import remove_shared_memory
from harness.record import record_response
from harness.sanitizers import Reports

ROOT = os.path.abspath(os.path.join(os.path.dirname(__file__), '..', '..', '..'))
# Optional lists of real prefixes; see data/README.md.
REAL_DATA = os.environ.get('IPAM_TEST_DATA', os.path.join(ROOT, 'tests/e2e/data'))
# Each Environment replaces XDG_CONFIG_HOME, but the tests that compile need these settings.
CCACHE_SETTINGS = os.path.join(os.environ.get('XDG_CONFIG_HOME') or os.path.expanduser('~/.config'),
                               'ccache/ccache.conf')
if os.path.exists(CCACHE_SETTINGS):
    os.environ.setdefault('CCACHE_CONFIGPATH', CCACHE_SETTINGS)

START_SECONDS_MAX = 30
# A client reconnects after this long without a request, before the server closes the connection.
IDLE_SECONDS_MAX = 45
REQUEST_SECONDS_MAX = 30
LOG_TAIL_LINES = 25
# Each deadline is this many times as long. run.py --slower sets it for a sanitized binary.
slower = 1


class Skip(Exception):
    """The test cannot run here; the text says why."""


Test = collections.namedtuple('Test', 'name function seconds_max alone')
TESTS = []


def test(seconds_max=120, alone=False):
    """Registers a function as a test that may take so long. `alone`: no other one runs beside it,
    because it measures."""
    def register(function):
        TESTS.append(Test(function.__name__, function, seconds_max, alone))
        return function
    return register


def check(condition, message):
    if not condition:
        raise AssertionError(message)


def check_equal(found, expected, what):
    if found != expected:
        raise AssertionError(f'{what}: expected {expected!r}, found {found!r}')


def check_has(output, *parts):
    """Checks that a string contains each of the texts, or that a list contains each line."""
    for part in parts:
        check(part in output, f'{part!r} is missing from {output!r}')


def resident_bytes(process):
    with open(f'/proc/{process.popen.pid}/status', encoding='ascii') as file:
        line = next(line for line in file if line.startswith('VmRSS'))
    return int(line.split()[1]) * 1024


def metric(client, name):
    """The sum over all labels."""
    lines = client.get('/metrics').body.decode().split('\n')
    return sum(float(line.rpartition(' ')[2]) for line in lines
               if line.startswith((name + '{', name + ' ')))


def p50_p99(milliseconds):
    cuts = statistics.quantiles(milliseconds, n=100)
    return f'{cuts[49]:.2f}/{cuts[98]:.2f}'


def wait_until(what, condition, seconds_max=START_SECONDS_MAX):
    """Polls until condition() is true and returns its value. Network errors count as not yet."""
    seconds_max *= slower
    deadline = time.monotonic() + seconds_max
    while True:
        try:
            value = condition()
            last = value
            if value:
                return value
        except (OSError, http.client.HTTPException, ValueError, KeyError) as error:
            last = repr(error)
        if time.monotonic() > deadline:
            raise AssertionError(f'not within {seconds_max} s: {what} (last: {str(last)[:300]})')
        time.sleep(0.02)


def private_network():
    """True in the network namespace that run.py made: every port is free and nobody else's."""
    return os.environ.get('IPAM_E2E_PRIVATE') == '1'


_taken_ports = set()


def free_port():
    """A port that nobody listens on. Below the range from which the kernel gives outgoing
    connections theirs (32768 on): a port that bind(0) finds can be taken by one of those while a
    node is down, and then the node cannot start again."""
    for _ in range(1000):
        port = random.randrange(20000, 32000)
        if port in _taken_ports:
            continue
        with socket.socket() as probe:
            try:
                probe.bind(('127.0.0.1', port))
            except OSError:
                continue
        _taken_ports.add(port)
        return port
    raise AssertionError('no port is free on 127.0.0.1')


def port_is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(('0.0.0.0', port))
            return True
        except OSError:
            return False


# ---- HTTP ----
class Response:
    def __init__(self, status, headers, body):
        self.status = status
        self.headers = headers  # names in lower case
        self.body = body
        self.warning_reasons = ''  # It joins all such headers, whereas `headers` has the last.

    def json(self):
        return json.loads(self.body)

    def reason(self):
        """The "reason" of a problem, or '' where the body is none."""
        try:
            return self.json().get('reason', '')
        except (ValueError, AttributeError):
            return ''

    def __repr__(self):
        return f'{self.status} {self.body[:300]!r}'


class NotSent(OSError):
    """No connection: the server has certainly not seen the request."""


class Broken(OSError):
    """The connection broke or timed out after the request went out: the outcome is not known."""


class Client:
    """One keep-alive connection to one server. For one thread."""

    def __init__(self, port, host='127.0.0.1', seconds_max=REQUEST_SECONDS_MAX, root='/api/v1'):
        self.root = root
        self.host, self.port = host, port
        # A shorter limit imitates an impatient client.
        self.seconds_max = seconds_max * (slower if seconds_max >= REQUEST_SECONDS_MAX else 1)
        self.connection = None
        self.used_at = time.monotonic()

    def close(self):
        if self.connection:
            self.connection.close()
            self.connection = None

    def close_if_idle(self):
        if time.monotonic() - self.used_at > IDLE_SECONDS_MAX:
            self.close()
        self.used_at = time.monotonic()

    def connect(self):
        self.connection = http.client.HTTPConnection(self.host, self.port,
                                                     timeout=self.seconds_max)
        try:
            self.connection.connect()
        except OSError as error:
            self.connection = None
            raise NotSent(str(error)) from error

    def request(self, method, path, body=None, headers=None):
        """`body`: bytes as they are, anything else as JSON. `path` below the root."""
        headers = dict(headers or {})
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        if body is not None:
            headers.setdefault('Content-Type', 'application/json')
        self.close_if_idle()
        if self.connection is None:
            self.connect()
        try:
            self.connection.request(method, self.root + path, body, headers)
            answer = self.connection.getresponse()
            response = Response(answer.status, {name.lower(): value for name, value
                                                in answer.getheaders()}, answer.read())
            response.warning_reasons = answer.getheader('X-Ipam-Warning-Reason', '')
        except (OSError, http.client.HTTPException) as error:
            self.close()
            raise Broken(repr(error)) from error
        if answer.will_close:
            self.close()
        record_response(method, self.root + path, response.status, response.body)
        return response

    def get(self, path, expect=200):
        return self.expect(expect, 'GET', path)

    def post(self, path, body, expect=201):
        return self.expect(expect, 'POST', path, body)

    def delete(self, path, expect=204):
        return self.expect(expect, 'DELETE', path)

    def expect(self, status, method, path, body=None):
        response = self.request(method, path, body)
        check_equal(response.status, status, f'{method} {path} on port {self.port}: {response!r}')
        return response


# ---- processes ----
class Process:
    """One process that we started, with its output in a log file."""

    def __init__(self, name, command, log_path, **options):
        self.name = name
        self.log_path = log_path
        with open(log_path, 'ab') as log:
            self.popen = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log,
                                          stderr=subprocess.STDOUT, **options)

    def alive(self):
        return self.popen.poll() is None

    def kill(self):
        if self.alive():
            self.popen.send_signal(signal.SIGKILL)
        self.popen.wait()

    def catches(self, number):
        """Its own code handles this signal by now; a process that was just started does not."""
        with open(f'/proc/{self.popen.pid}/status', encoding='ascii') as file:
            caught = next(line for line in file if line.startswith('SigCgt')).split()[1]
        return int(caught, 16) >> (number - 1) & 1 == 1

    def stop(self, seconds_max=20):
        """SIGTERM; the exit code."""
        if self.alive():
            self.popen.send_signal(signal.SIGTERM)
        return self.wait(seconds_max)

    def wait(self, seconds_max=20):
        seconds_max *= slower
        try:
            return self.popen.wait(seconds_max)
        except subprocess.TimeoutExpired:
            raise AssertionError(f'{self.name} did not end within {seconds_max} s') from None

    def log(self):
        with open(self.log_path, encoding='utf-8', errors='replace') as file:
            return file.read()


class Environment:
    """The folder, processes and settings of one test."""

    def __init__(self, name, binary, full=False):
        self.name = name
        self.binary = binary
        self.built_binary = binary  # The original, if `binary` is a copy.
        self.timed = False
        self.full = full  # the real sizes rather than CI's
        self.seconds = self.nodes = None  # what torture is asked for on the command line
        self.directory = tempfile.mkdtemp(prefix=f'ipam-{name}-')
        self.processes = []
        self.closers = []
        # As in the repository after a build; nothing of the caller's settings reaches a test.
        os.symlink(binary, os.path.join(self.directory, 'ipam'))
        self.reports = Reports()
        os.environ.update(self.reports.variables)
        self.variables = {key: value for key, value in os.environ.items()
                          if not key.startswith('IPAM_')}
        # No process may use or replace the developer's `ipam login`, even if it is started
        # without these variables.
        self.variables['XDG_CONFIG_HOME'] = os.environ['XDG_CONFIG_HOME'] = self.path('.config')
        self.seed = 1
        self.notes = []  # shown on the line of a passed test

    def path(self, *parts):
        return os.path.join(self.directory, *parts)

    def start(self, name, command, **options):
        options.setdefault('cwd', self.directory)
        options.setdefault('env', self.variables)
        process = Process(name, command, self.path(f'{name}.log'), **options)
        self.processes.append(process)
        return process

    def run(self, command, expect=0, seconds_max=60, **options):
        """Runs a command to its end. `expect`: the exit code, or None for any."""
        options.setdefault('cwd', self.directory)
        options.setdefault('env', self.variables)
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              errors='replace', timeout=seconds_max * slower, **options)
        if expect is not None:
            check(done.returncode == expect,
                  f'{command} gave exit code {done.returncode}, expected {expect}\n'
                  f'stdout: {done.stdout[-2000:]}\nstderr: {done.stderr[-2000:]}')
        return done

    def ipam(self, *arguments, expect=0, **options):
        return self.run(['./ipam', *arguments], expect=expect, **options)

    def check_time(self, is_in_time, message):
        """Checks a limit on time. A busy machine can miss it, so only --timed enforces it."""
        check(is_in_time or not self.timed, message)
        if not is_in_time:
            self.notes.append(f'over a limit that --timed enforces: {message}')

    def check_memory(self, is_within_limit, message):
        """Checks a limit on memory, except under a sanitizer, which pads and keeps each block."""
        check(is_within_limit or slower > 1, message)

    def check_sanitizers(self):
        report = self.reports.first({process.log_path for process in self.processes})
        check(not report, report)

    def end_processes(self):
        for process in reversed(self.processes):
            if os.path.basename(process.popen.args[0]) == 'nginx':
                process.stop()  # a kill would leave its workers
            process.kill()
            remove_shared_memory(process.popen.pid)
        for closer in self.closers:
            closer()
        self.closers = []

    def print_logs(self, out):
        latest = {process.log_path: process for process in self.processes}  # restarts share a log
        for process in latest.values():
            state = 'running' if process.alive() else f'ended with {process.popen.returncode}'
            lines = process.log().rstrip('\n').split('\n')[-LOG_TAIL_LINES:]
            out(f'  --- {process.name} ({state}), the end of {process.log_path}')
            for line in lines:
                out(f'  | {line[:400]}')
        if report := self.reports.first(()):
            out(report)

    def remove(self):
        shutil.rmtree(self.directory, ignore_errors=True)
        self.reports.remove()
