"""Collects the reports of sanitizers from all processes of a test.

A test may not notice that a sanitizer has ended a process, because a cluster survives the loss of a
node and a pipeline hides an exit code. Each process therefore writes its report to a file.
"""
import os
import pathlib
import re
import shutil
import tempfile
from typing import Iterable

REPORT = re.compile(r'(?:ERROR|WARNING): \w+Sanitizer: |:\d+: runtime error: ')
REPORT_CHARACTERS_MAX = 6000
# Otherwise, the allocator reads the clock while libfaketime is still starting, which crashes.
OPTIONS = 'allocator_release_to_os_interval_ms=-1'


class Reports:
    def __init__(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix='ipam-reports-'))
        self.folder.chmod(0o1777)  # Services run as other users.
        self.variables = {
            name: f'{os.environ.get(name, "")}:{OPTIONS}:log_path={self.folder}/report'
            for name in ('ASAN_OPTIONS', 'UBSAN_OPTIONS', 'TSAN_OPTIONS')}

    def first(self, logs: Iterable[str]) -> str:
        """Returns a report or ''. A process without the variables reports in one of the logs."""
        for path in filter(os.path.isfile, (*sorted(self.folder.iterdir()), *logs)):
            text = pathlib.Path(path).read_text(errors='replace')
            if report := REPORT.search(text):
                start = text.rfind('\n', 0, report.start()) + 1
                return f'{path}: {text[start:start + REPORT_CHARACTERS_MAX]}'
        return ''

    def remove(self) -> None:
        shutil.rmtree(self.folder, ignore_errors=True)
