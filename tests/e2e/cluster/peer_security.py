"""Gives nodes the secrets and certificates with which they authenticate each other."""
import os
import re
import shutil

REQUIRED = {'IPAM_PEER_AUTH': 'required'}
NAMES = 'subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1'


def secret_file(node):
    return os.path.join(node.directory, 'cluster.secret')


def share_secret(cluster):
    """Node 1 has made it; the others get copies."""
    for node in cluster.nodes[1:]:
        shutil.copy(secret_file(cluster.nodes[0]), secret_file(node))


def use(cluster, variables):
    for node in cluster.nodes:
        node.variables = {**cluster.env.variables, **variables}


def refusals(node, reason):
    page = node.get('/metrics').body.decode()
    found = re.search(rf'^ipam_raft_connections_refused_total{{reason="{reason}"}} (\d+)$', page,
                      re.MULTILINE)
    return int(found.group(1))


def make_ca(env, name):
    env.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30', '-subj',
             f'/CN={name}', '-keyout', f'{name}.key', '-out', f'{name}.pem'])


def make_certificate(env, ca, name):
    """NAME.pem and NAME.key, for a node on this machine."""
    env.run(['openssl', 'req', '-newkey', 'rsa:2048', '-nodes', '-subj', f'/CN={name}', '-keyout',
             f'{name}.key', '-out', f'{name}.csr'])
    with open(env.path(f'{name}.ext'), 'w', encoding='ascii') as file:
        file.write(NAMES + '\n')
    env.run(['openssl', 'x509', '-req', '-in', f'{name}.csr', '-CA', f'{ca}.pem', '-CAkey',
             f'{ca}.key', '-CAcreateserial', '-days', '20', '-extfile', f'{name}.ext', '-out',
             f'{name}.pem'])


def peer_tls(env, name, ca='ca'):
    return {'IPAM_PEER_TLS_CERT': env.path(f'{name}.pem'),
            'IPAM_PEER_TLS_KEY': env.path(f'{name}.key'),
            'IPAM_PEER_TLS_CA': env.path(f'{ca}.pem')}
