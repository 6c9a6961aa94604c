"""Runs a browser test. A failure keeps the logs and screenshots, and prints how to repeat it."""
import argparse
import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path
from typing import Any

from harness import ROOT, Environment
from harness.programs import BINARY, copy_of_binary, link_npm_packages, need

LOGS = Path(ROOT, 'build-logs')  # The workflows upload this folder after a failure.
SCRIPTS = sorted(Path(__file__).parent.glob('*.mjs'))


class Failed(Exception):
    """A program failed and has already printed why."""


def argument_parser(description: str | None) -> argparse.ArgumentParser:
    """Returns a parser with the options that every browser test has."""
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument('--binary', default=BINARY, help='the ipam binary to test')
    parser.add_argument('--flow', metavar='TEXT',
                        help='run only the flows whose name contains this text; a flow that needs '
                             'the data of an earlier one then fails')
    return parser


class BrowserRun:
    """A context manager that owns the folders and processes of one browser test."""

    def __init__(self, name: str, arguments: argparse.Namespace) -> None:
        self.binary = copy_of_binary(arguments.binary)
        self.flow = arguments.flow
        self.replay_arguments = sys.argv[1:]
        self.environments: list[Environment] = []
        self.env = self.add_environment(name)  # Node.js runs in this folder.

    def add_environment(self, name: str) -> Environment:
        self.environments.append(Environment(name, self.binary))
        return self.environments[-1]

    def install(self) -> None:
        """Provides the scripts and their npm packages, which may need a download."""
        link_npm_packages(self.env.directory)
        for script in SCRIPTS:
            shutil.copy(script, self.env.directory)

    def browse(self, script: str, servers: dict[str, Any], seconds_max: int | None = None) -> None:
        """Runs the flows of a script, which imports `servers` from browser.mjs."""
        Path(self.env.path('servers.json')).write_text(json.dumps({
            **servers, 'flow': self.flow, 'chromium': need('chromium-headless-shell'),
            'axe': 'node_modules/axe-core/axe.min.js'}))
        done = subprocess.run(['node', script], cwd=self.env.directory, timeout=seconds_max)
        if done.returncode:
            raise Failed(f'{script} failed with exit code {done.returncode}.')

    def failed_parts(self) -> set[str]:
        return {json.loads(path.read_bytes()).get('part')
                for path in Path(self.env.directory).glob('failure-*.json')}

    def __enter__(self) -> 'BrowserRun':
        # The test runner sends SIGTERM to a check that exceeds its time limit.
        signal.signal(signal.SIGTERM, lambda *_: sys.exit('The test was stopped by SIGTERM.'))
        return self

    def __exit__(self, _type: object, error: BaseException | None, _trace: object) -> None:
        try:
            for env in self.environments:
                env.check_sanitizers()
        except AssertionError as report:
            error = report
        try:
            if error and not isinstance(error, KeyboardInterrupt):
                self._report(error)
                sys.exit(1)
        finally:
            for env in self.environments:
                env.end_processes()
                env.remove()

    def _report(self, error: BaseException) -> None:
        if isinstance(error, Failed):
            print(error)
        else:
            for env in self.environments:
                env.print_logs(print)
            traceback.print_exception(error, file=sys.stdout)
        print(f'  kept: {self._keep_evidence()}')
        command = ['python3', os.path.relpath(sys.argv[0]), *self.replay_arguments]
        print(f'  again: {shlex.join(command)}', flush=True)

    def _keep_evidence(self) -> Path:
        """Copies the evidence to a new folder. The data directories are too large to upload."""
        LOGS.mkdir(exist_ok=True)
        kept = Path(tempfile.mkdtemp(prefix=f'{self.env.name}-', dir=LOGS))
        kept.chmod(0o755)
        for path in Path(self.env.directory).glob('failure-*'):
            shutil.copy(path, kept)
        for env in self.environments:
            for path in (*Path(env.directory).glob('*.log'), *env.reports.folder.iterdir()):
                shutil.copyfile(path, kept / f'{env.name}-{path.name}')
        return kept
