"""Follows a guide of docs/run in a private copy of an example."""
import json
import os
import pathlib
import shutil
import subprocess
import time

from harness import ROOT, check, check_equal, wait_until
from harness.documents import blocks

STEP_SECONDS_MAX = 600
NETWORK = '100.64.0.0/14'


class Reader:
    """A subclass defines ipam(node, arguments), which runs a command in that node's container."""

    def __init__(self, folder, example, page):
        self.page = page
        self.folder = pathlib.Path(folder, example)
        shutil.copytree(os.path.join(ROOT, 'examples', example), self.folder,
                        ignore=shutil.ignore_patterns('.env', '*.db', '*.override.*'))
        self.name = f'ipam-test-{os.urandom(4).hex()}'
        self.prelude = ''
        self.followed = set()

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        check(old in text, f'{name} does not contain {old!r}')
        (self.folder / name).write_text(text.replace(old, new))

    def attempt(self, script, seconds_max=STEP_SECONDS_MAX):
        return subprocess.run(['timeout', str(seconds_max), 'bash', '-eo', 'pipefail', '-c',
                               self.prelude + script], cwd=self.folder, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True)

    def run(self, script, **options):
        done = self.attempt(script, **options)
        check(done.returncode == 0, f'{script}\nexited with {done.returncode}:\n'
                                    f'{done.stdout[-3000:]}{done.stderr[-3000:]}')
        return done.stdout

    def block(self, section, number=0):
        print(f'{time.strftime("%T")} {section}', flush=True)
        text = blocks(self.page, section)[number]
        self.followed.add(text)
        return text

    def follow(self, section, number=0, **options):
        return self.run(self.block(section, number), **options)

    def check_all_followed(self):
        text = pathlib.Path(ROOT, 'docs/run', f'{self.page}.md').read_text()
        check_equal(len(self.followed), text.count('```') // 2, 'blocks that were run')

    def check_refuses_damaged_backup(self, section):
        backup = self.folder / 'ipam.db'
        intact = backup.read_bytes()
        backup.write_bytes(intact[:len(intact) // 2])
        check(self.attempt(self.block(section)).returncode != 0, 'half a backup was restored')
        backup.write_bytes(intact)

    def allocate(self, node):
        self.ipam(node, f'allocate --cidr {NETWORK}')

    def export(self, node):
        return [json.loads(line) for line in self.ipam(node, 'export').splitlines()]

    def check_cluster(self, size, rows):
        """Checks that the nodes 1 to `size` are the voters, and that each has these rows."""
        nodes = list(range(1, size + 1))

        def are_voters():
            status = json.loads(self.ipam(1, 'cluster status --output json'))
            votes = {member['node_id']: member['voter'] for member in status['members']}
            return votes == dict.fromkeys(nodes, True)
        wait_until(f'{size} nodes are voters', are_voters, STEP_SECONDS_MAX)
        for node in nodes:
            found = self.export(node)
            check(found == rows, f'node {node} has other data: {len(found)} of {len(rows)} rows')


def check_allocated_once(rows, hostnames):
    """The load names its hosts load..., and `hostnames` lists the acknowledged ones."""
    found = [row for row in rows if row.get('hostname', '').startswith('load')]
    check_equal(sorted(row['hostname'] for row in found), sorted(hostnames), 'allocated hosts')
    check_equal(len({row['ip'] for row in found}), len(found), 'distinct addresses')
