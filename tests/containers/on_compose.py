"""Runs the guide's chapter on Docker Compose, in a project of its own that listens on loopback."""
import json
import os
import shlex

from harness import ROOT, Client, Skip, check, check_equal, free_port, wait_until
from harness.documents import secret_in
from harness.netbox import NETBOX
from harness.retrying import RetryingLoad
from reader import NETWORK, STEP_SECONDS_MAX, Reader, check_allocated_once

BUILD_SECONDS_MAX = 3000
FILE = 'docker-compose.yml'
WITHOUT_PLUGIN = """docker() {
  if [ "$1" = compose ]; then docker-compose "${@:2}"; else command docker "$@"; fi
}
"""


class TokenClient(Client):
    def __init__(self, port, token, **options):
        super().__init__(port, **options)
        self.token = token

    def request(self, method, path, body=None, headers=None):
        return super().request(method, path, body,
                               {'Authorization': f'Bearer {self.token}', **(headers or {})})


class Compose(Reader):
    def __init__(self, folder):
        super().__init__(folder, 'cluster', 'containers')
        self.prelude = f'export COMPOSE_PROJECT_NAME={self.name} COMPOSE_FILE={FILE}\n'
        if self.attempt('docker compose version').returncode != 0:
            self.prelude += WITHOUT_PLUGIN
        self.token = None
        self.ports = [free_port() for _ in range(4)]
        for number, port in enumerate(self.ports):
            self.edit(FILE, f'["127.0.0.1:808{number}:', f'["127.0.0.1:{port}:')
        self.edit(FILE, 'image: ipam', f'image: {os.environ.get("IPAM_TEST_IMAGE", self.name)}')
        self.edit(FILE, 'context: ../..', f'context: {ROOT}')
        self.edit(FILE, '# IPAM_AUTH:', 'IPAM_AUTH:')

    def ipam(self, node, arguments):
        return self.run(f'docker compose exec -T node{node} ipam {arguments}')

    def client(self, **options):
        """Returns a client of nginx."""
        return TokenClient(self.ports[0], self.token, **options)

    def wait_healthy(self):
        wait_until('nginx and the nodes are healthy', lambda: all(
            Client(port).request('GET', '/health').status == 200 for port in self.ports),
            STEP_SECONDS_MAX)

    def check_cluster(self, size, rows):
        self.wait_healthy()
        super().check_cluster(size, rows)

    def lose_volumes(self, *nodes):
        self.run('docker compose rm -sf ' + ' '.join(f'node{node}' for node in nodes))
        for node in nodes:
            self.run(f'docker volume rm {self.name}_node{node}-data')
        self.run('docker compose up -d')


def import_through_nginx(compose):
    report = json.loads(compose.ipam(
        1, f'import - --format netbox --output json --server http://nginx:80 '
           f'--token {compose.token} < {shlex.quote(NETBOX)}'))
    check(report['created'] > 0 and not report['refused'], f'the import: {report}')
    print(f'imported {report["created"]} objects through nginx')


def kill_the_leader_under_load(compose):
    network = compose.client().post('/networks', {'cidr': NETWORK}).json()['id']
    leader = compose.client().get('/cluster/status').json()['leader_id']
    load = RetryingLoad([compose], [network], clients=2, name='load').start()
    try:
        load.wait_for_more(100)
        compose.run(f'docker compose kill node{leader}')
        load.wait_for_more(100, 120)
    finally:
        load.stop()
    compose.run('docker compose up -d')
    compose.wait_healthy()
    check_allocated_once(compose.export(leader), load.acknowledged)
    print(f'{load.count()} allocations, longest gap {load.longest_gap()[0]:.1f} s, '
          f'retries {dict(load.retries)}')


def follow_guide(compose):
    compose.follow('Start a Compose cluster', seconds_max=BUILD_SECONDS_MAX)
    compose.wait_healthy()
    compose.token = secret_in(compose.follow('Start a Compose cluster', 1))
    import_through_nginx(compose)
    kill_the_leader_under_load(compose)

    compose.follow('Back up a Compose cluster')
    saved = compose.export(1)
    compose.allocate(1)
    latest = compose.export(2)
    compose.check_refuses_damaged_backup('Restore a Compose cluster')
    compose.lose_volumes(1)
    compose.check_cluster(3, latest)

    compose.lose_volumes(1, 3)
    compose.prelude += 'N=2\n'
    compose.follow('Recover a Compose cluster')
    compose.follow('Add the empty nodes')
    compose.check_cluster(3, latest)

    compose.run(compose.block('Restore a Compose cluster') + compose.block('Add the empty nodes'))
    compose.check_cluster(3, saved)
    compose.allocate(3)
    check_equal(Client(compose.ports[0]).request('GET', '/networks').status, 401, 'without a token')
    compose.client().get('/networks')
    compose.check_all_followed()


def rehearse(folder):
    compose = Compose(folder)
    if compose.attempt('docker version; docker compose version').returncode != 0:
        raise Skip('docker or Compose is not available')
    try:
        follow_guide(compose)
    except Exception:
        print(compose.attempt('docker compose logs --tail 15').stdout)
        raise
    finally:
        compose.attempt(f'docker compose down -v; docker rmi {compose.name}')
