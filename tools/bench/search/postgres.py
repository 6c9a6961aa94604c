"""Runs one PostgreSQL server with the benchmark's hosts, and times statements in one session."""
import os
import shutil
import subprocess
import tempfile
import time
from collections.abc import Iterable

from hosts import Host

TEXT_COLUMNS = ('hostname', 'description', 'owner', 'mac', 'rack')
# Like ipam, a query uses one core and finds all data in memory.
SETTINGS = ('listen_addresses=', 'max_parallel_workers_per_gather=0', 'shared_buffers=2GB',
            'jit=off', 'autovacuum=off', 'fsync=off', 'max_wal_size=16GB')


class Postgres:
    def __init__(self, binaries: str) -> None:
        self.binaries, self.folder = binaries, tempfile.mkdtemp(prefix='ipam-postgres-')
        self.user = 'nobody' if os.geteuid() == 0 else None  # It refuses to run as root.
        if self.user:
            shutil.chown(self.folder, self.user)
        # ILIKE and lower() are fastest in the C locale.
        self.run('initdb', '--username=bench', '--auth=trust', '--locale=C', '--encoding=UTF8',
                 '--no-sync')
        options = ' '.join(f'-c {setting}' for setting in SETTINGS)
        self.run('pg_ctl', 'start', '--log=log', '-o', f'{options} -k {self.folder}')
        self.session = subprocess.Popen(
            [f'{binaries}/psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', '-h', self.folder, 'postgres',
             'bench'], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.pid = int(self.rows('SELECT pg_backend_pid()')[0])
        columns = ', '.join(f'{name} text' for name in TEXT_COLUMNS)
        self.rows(f'CREATE TABLE hosts (ip inet, {columns}, warranty date)')

    def run(self, program: str, *words: str) -> None:
        subprocess.run([f'{self.binaries}/{program}', '--pgdata=data', *words], cwd=self.folder,
                       user=self.user, check=True, stdout=subprocess.DEVNULL)

    def close(self) -> None:
        self.session.kill()
        self.run('pg_ctl', 'stop', '--mode=immediate')
        shutil.rmtree(self.folder)

    def rows(self, statement: str) -> list[str]:
        assert self.session.stdout
        print(f'{statement};\n\\echo END', file=self.session.stdin, flush=True)
        rows: list[str] = []
        for line in self.session.stdout:
            if line == 'END\n':
                return rows
            rows.append(line)
        raise RuntimeError(f'PostgreSQL failed to run {statement}')

    def insert(self, hosts: Iterable[Host]) -> float:
        """Returns the seconds that one COPY of the hosts takes."""
        with open(f'{self.folder}/rows', 'w', encoding='utf-8') as file:
            file.writelines('\t'.join(host) + '\n' for host in hosts)
        start = time.perf_counter()
        self.rows(f"COPY hosts FROM '{file.name}'")
        return time.perf_counter() - start

    def add_trigram_index(self) -> None:
        columns = ', '.join(f'{name} gin_trgm_ops' for name in TEXT_COLUMNS)
        self.rows(f'CREATE EXTENSION pg_trgm; CREATE INDEX trigrams ON hosts USING gin ({columns})')

    def megabytes(self, relation: str) -> float:
        return int(self.rows(f"SELECT pg_relation_size('{relation}')")[0]) / 1e6
