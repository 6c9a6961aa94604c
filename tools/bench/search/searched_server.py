"""Runs one standalone server with the benchmark's hosts."""
import http.client
import itertools
import multiprocessing
import os
import pathlib
import re
import shutil
import time
from urllib.parse import urlsplit

import hosts
from harness import Client, Environment, check_equal, free_port, wait_until
from queries import Query

SECONDS_MAX = 1200


class SearchedServer:
    def __init__(self, env: Environment, count: int, kept: str | None) -> None:
        """`kept` names a folder that keeps the data directory for later runs."""
        self.env, self.port = env, free_port()
        self.client = Client(self.port, seconds_max=SECONDS_MAX)
        if kept and os.path.exists(kept):
            shutil.copytree(kept, env.path('data'))
        else:
            self.start()
            hosts.fill(self.client, count)
            self.process.stop(SECONDS_MAX)
            if kept:
                shutil.copytree(env.path('data'), kept)
        self.start()
        self.spare_network = self.client.post('/networks', {'cidr': '100.64.0.0/10'}).json()['id']
        self.has_fields = self.client.request('GET', '/custom-fields').status == 200
        if self.has_fields:
            self.client.post('/custom-fields',
                             {'key': 'warranty', 'kinds': ['allocation'], 'type': 'date'})

    def start(self) -> None:
        self.process = self.env.start(
            'server', ['./ipam', 'server', '--address', f'127.0.0.1:{self.port}', '--db', 'data'])
        self.pid = self.process.popen.pid
        self.client.close()
        wait_until('ipam is healthy', self.is_healthy, SECONDS_MAX)

    def is_healthy(self) -> bool:
        check_equal(self.process.popen.poll(), None, 'the exit code of the server')
        return bool(self.client.request('GET', '/health').status == 200)

    def restart(self) -> None:
        self.process.stop(SECONDS_MAX)
        self.start()

    def can_run(self, query: Query) -> bool:
        return self.has_fields or not query.needs_field

    def count(self, query: Query) -> int:
        """Reads all pages and returns the number of hosts, without the cost of parsing them."""
        connection = http.client.HTTPConnection('127.0.0.1', self.port, timeout=SECONDS_MAX)
        path, found = query.path, 0
        while path:
            connection.request('GET', path)
            response = connection.getresponse()
            body = response.read()
            check_equal(response.status, 200, repr(body[:300]))
            found += body.count(b'.example.com"')
            ends = (body[:500] + body[-100:]).decode()
            path = response.getheader('Link', '<>')[1:].partition('>')[0]
            if cursor := re.search(r'"next_cursor":"(.*?)"', ends):
                path = f'{query.path}&cursor={cursor[1]}'
            elif link := re.search(r'"next":"(.*?)"', ends):
                path = urlsplit(link[1])._replace(scheme='', netloc='').geturl()
        connection.close()
        return found

    def megabytes(self) -> float:
        status = pathlib.Path(f'/proc/{self.pid}/status').read_text()
        return int(re.findall(r'VmRSS:\s*(\d+)', status)[0]) * 1024 / 1e6

    def allocation_seconds(self, queries: list[Query], seconds: float) -> list[float]:
        """Returns the latencies of one client's allocations while another repeats the queries."""
        def search() -> None:
            for query in itertools.cycle(queries):
                self.count(query)

        searcher = multiprocessing.get_context('fork').Process(target=search, daemon=True)
        self.client.close()
        searcher.start()
        latencies, end = [], time.perf_counter() + seconds
        while (start := time.perf_counter()) < end:
            self.client.post('/allocations', {'network_id': self.spare_network, 'hostname': 'new'})
            latencies.append(time.perf_counter() - start)
        check_equal(searcher.exitcode, None, 'the exit code of the searching client')
        searcher.kill()
        searcher.join()
        return latencies
