"""Starts and queries clusters that `ipam cluster create` has secured with TLS and tokens."""
from harness import check_equal, wait_until


def https(node, path, *options):
    """Returns the status and the body. The client has the node's clock."""
    authority = f'{node.cluster.nodes[0].directory}/ca.pem'
    done = node.env.run(['curl', '--silent', '--cacert', authority, '-w', '%{http_code}',
                         f'https://127.0.0.1:{node.http_port}/api/v1{path}', *options],
                        expect=None, env=node.variables)
    return done.stdout[-3:], done.stdout[:-3]


def wait_until_secured(*nodes):
    for node in nodes:
        wait_until(f'node {node.id} is healthy', lambda: https(node, '/health')[0] == '200')
        check_equal(https(node, '/networks', '--json', '{"cidr":"10.0.0.0/8"}')[0], '401',
                    'an anonymous write')


def create_secured(node):
    node.env.ipam('cluster', 'create', node.address, '--data-dir', node.directory,
                  '--api-addr', f'127.0.0.1:{node.http_port}')
    wait_until_secured(node.start())
