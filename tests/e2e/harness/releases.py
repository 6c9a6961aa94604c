"""Runs a test for each recorded release, and mixes the previous binary with the current one."""
import os
import shutil
from typing import Any, Callable, Dict, List

from harness import ROOT, Skip, check, check_equal, test, wait_until
from harness.clusters import Cluster, Node

RELEASES = os.path.join(ROOT, 'tests/e2e/compat/releases')
COMMAND_VERSIONS = {'fbfdfd0': 1, 'bb3df2f': 2, 'e8b47cd': 3, 'ade729a': 4, '05a12ea': 5,
                    '7a524b8': 6, 'ea5902b': 7, 'd62fba5': 8, 'b43e95d': 9, 'bea6765': 10,
                    'c1c1083': 11, '154d812': 12, 'b0dce0f': 13}
# Only the programs of this release must keep working, so only its binary is built.
PREVIOUS = max(COMMAND_VERSIONS, key=COMMAND_VERSIONS.__getitem__)
RELEASED_COMMANDS = COMMAND_VERSIONS[PREVIOUS]


def for_each_release(commands_min: int = 1, commands_max: int = RELEASED_COMMANDS
                     ) -> Callable[[Callable[[Any, str], None]], None]:
    """Registers the test NAME_COMMIT for each release whose command version is in the range. The
    function gets the release's folder."""
    def register(function: Callable[[Any, str], None]) -> None:
        for commit in sorted(os.listdir(RELEASES)):
            if not commands_min <= COMMAND_VERSIONS[commit] <= commands_max:
                continue

            def run(env: Any, release: str = os.path.join(RELEASES, commit)) -> None:
                function(env, release)
            run.__name__ = f'{function.__name__}_{commit}'
            test()(run)
    return register


def released_program(env: Any) -> str:
    """Returns the binary of the previous release."""
    program = os.path.join(env.released, PREVIOUS, 'ipam')
    if not os.access(program, os.X_OK):
        raise Skip(f'{program} is missing; run tests/e2e/compat/build_release.sh {PREVIOUS}')
    return str(program)


def install(env: Any, program: str) -> None:
    """Makes all later starts use this binary, as a package upgrade would. Running nodes keep their
    binary."""
    link = env.path('ipam')
    os.symlink(program, link + '.new')
    os.replace(link + '.new', link)


def wait_for_the_new_version(nodes: List[Any]) -> None:
    wait_until('the new command version is active', lambda: all(
        node.status()['command_version'] > RELEASED_COMMANDS for node in nodes))


class MixedCluster(Cluster):
    """A cluster of mixed versions with the interface that the torture test's clients need."""

    def __init__(self, env: Any) -> None:
        super().__init__(env)
        self.programs: Dict[int, str] = {}

    def present(self) -> List[Any]:
        return self.nodes

    def prove_secret(self) -> None:
        """Turns on peer authentication, to test its handshake between the two versions."""
        first, *others = (os.path.join(node.directory, 'cluster.secret') for node in self.nodes)
        for path in others:
            shutil.copy(first, path)
        self.env.variables['IPAM_PEER_AUTH'] = 'required'

    def start_node(self, node: Any, program: str) -> None:
        install(self.env, program)
        node.life = getattr(node, 'life', 0) + 1
        node.start()
        self.programs[node.id] = program

    def replace(self, node: Any, program: str) -> None:
        check_equal(node.process.stop(), 0, f'exit code of node {node.id}')
        check('ignored the status' not in node.process.log(),
              f'node {node.id} was sent a message that it cannot read')
        self.start_node(node, program)
        node.wait_healthy()

    def kinds(self) -> List[Any]:
        """Returns one node for each version that is running."""
        return list({self.programs[node.id]: node for node in self.nodes}.values())


def add_node(env: Any, members: str, newcomer: str) -> tuple[Any, Any]:
    """Adds a node with the binary `newcomer` to a cluster whose nodes run `members`."""
    install(env, members)
    cluster = Cluster(env).form().start()
    cluster.nodes[0].post('/networks', {'cidr': '10.0.0.0/16'})
    install(env, newcomer)
    node = Node(env, len(cluster.nodes) + 1, cluster)
    node.form(cluster.members)
    node.start()
    cluster.nodes[1].post('/cluster/nodes', {'node_id': node.id, 'addr': node.address}, expect=204)
    return cluster, node
