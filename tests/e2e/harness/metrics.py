"""Reads the metrics of a node, and checks the monitoring examples with promtool."""
import os
import re
import subprocess
import urllib.request

from harness import ROOT, check
from harness.programs import need

EXAMPLES = os.path.join(ROOT, 'examples', 'monitoring')
LAST_BACKUP = 'ipam_last_backup_timestamp_seconds'


def scrape(node, path='/api/v1/metrics'):
    """The text of the page; it is below /api/v1, and where Prometheus looks by itself."""
    with urllib.request.urlopen(f'http://127.0.0.1:{node.http_port}{path}', timeout=10) as answer:
        check(answer.headers['Content-Type'].startswith('text/plain; version=0.0.4'),
              f'content type {answer.headers["Content-Type"]}')
        return answer.read().decode()


def value(page, sample):
    """Of a line; 0 where there is none."""
    found = re.search(f'^{re.escape(sample)} (\\S+)$', page, re.M)
    return float(found.group(1)) if found else 0.0


def named_metrics(text):
    return set(re.findall(r'\b(?:ipam|process)_[a-z_]+\b', text))


def promtool(*arguments, stdin=None):
    done = subprocess.run([need('promtool'), *arguments], input=stdin, capture_output=True,
                          text=True, cwd=EXAMPLES)
    check(done.returncode == 0, f'promtool {arguments}: {done.stdout} {done.stderr}')
    check(not done.stderr.strip(), f'promtool {arguments}: {done.stderr}')
