"""Runs OpenLDAP with TLS and a password policy. All its files are in the folder of the test.

alice is in the group netops only through the nested group routers, and bob has no group.
"""
import os
import re
import shutil
import socket
from pathlib import Path

from harness import check, free_port, wait_until
from harness.programs import need

BASE = 'dc=example,dc=com'
PASSWORD, SERVICE_PASSWORD = 'directory-password', 'Known to the service, größer'
SERVICE, ADMIN, NETOPS = f'uid=svc-ipam,{BASE}', f'cn=admin,{BASE}', f'cn=netops,{BASE}'
LOCKOUT_THRESHOLD = 3


def user(name, more='', parent=BASE, password=PASSWORD):
    return (f'dn: uid={name},{parent}\nobjectClass: inetOrgPerson\nuid: {name}\ncn: {name}\n'
            f'sn: {name}\nuserPassword: {password}\n{more}\n')


def group(name, *members, parent=BASE):
    return (f'dn: cn={name},{parent}\nobjectClass: groupOfNames\ncn: {name}\n'
            + ''.join(f'member: {member},{BASE}\n' for member in members))


ENTRIES = (
    f'dn: {BASE}\nobjectClass: domain\ndc: example\n',
    f'dn: cn=policy,{BASE}\nobjectClass: device\nobjectClass: pwdPolicy\ncn: policy\n'
    f'pwdAttribute: 2.5.4.35\npwdLockout: TRUE\npwdMaxFailure: {LOCKOUT_THRESHOLD}\n'
    'pwdMustChange: TRUE\n',
    user('svc-ipam', password=SERVICE_PASSWORD), user('bob'),
    user('alice', 'entryUUID: 00000000-0000-4000-8000-0000000a11ce'),
    group('routers', 'uid=alice'), group('netops', 'cn=routers'))


class OpenLdap:
    """A running server. All servers of a test share the certificate ldap-ca.pem."""

    def __init__(self, env, *entries, name='slapd', host='127.0.0.1', config=''):
        self.env, self.port, self.plain_port = env, free_port(), free_port()
        self.url, self.plain_url = f'ldaps://{host}:{self.port}', f'ldap://{host}:{self.plain_port}'
        folder = Path(env.path(name))
        folder.mkdir()
        # Ubuntu's AppArmor profile confines /usr/sbin/slapd to system folders, but not a copy.
        slapd = shutil.copy(need('slapd'), folder)
        if not os.path.exists(env.path('ldap-ca.pem')):
            env.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt',
                     'ec_paramgen_curve:P-256', '-nodes', '-subj', '/CN=directory', '-addext',
                     f'subjectAltName=IP:{host}', '-keyout', 'ldap.key', '-out', 'ldap-ca.pem'])
        Path(env.path('ldap.password')).write_text(SERVICE_PASSWORD + '\n', encoding='utf-8')
        (folder / 'config').write_text('\n'.join([
            *(f'include /etc/ldap/schema/{schema}.schema'
              for schema in ('core', 'cosine', 'nis', 'inetorgperson')),
            'modulepath /usr/lib/ldap', 'moduleload back_mdb', 'moduleload ppolicy', config,
            'TLSCertificateFile ldap-ca.pem', 'TLSCertificateKeyFile ldap.key', 'database mdb',
            f'suffix {BASE}', f'rootdn {ADMIN}', f'rootpw {PASSWORD}', f'directory {folder}',
            'dbnosync', 'overlay ppolicy', f'ppolicy_default cn=policy,{BASE}', '']))
        (folder / 'ldif').write_text('\n'.join([*ENTRIES, *entries]), encoding='utf-8')
        env.run([slapd, '-T', 'add', '-q', '-f', folder / 'config', '-l', folder / 'ldif'])
        self.process = env.start(name, [slapd, '-d', 'stats', '-f', folder / 'config', '-h',
                                        f'{self.url} {self.plain_url}'])

        def listens():
            check(self.process.alive(), f'{name} has exited')
            with socket.create_connection((host, self.plain_port)):
                return True
        wait_until(f'{name} listens', listens)
        self.settings = {'IPAM_LDAP_URL': self.url, 'IPAM_LDAP_BASE': BASE,
                         'IPAM_LDAP_BIND_DN': SERVICE, 'IPAM_LDAP_CA_FILE': 'ldap-ca.pem',
                         'IPAM_LDAP_PASSWORD_FILE': 'ldap.password'}

    def client(self, program, *words, dn=ADMIN, password=PASSWORD):
        return self.env.run([need(program), '-x', '-H', self.plain_url, '-D', dn, '-w', password,
                             *words]).stdout

    def modify(self, ldif):
        """Applies changes in LDIF. An entry without a changetype is added."""
        Path(self.env.path('changes.ldif')).write_text(ldif, encoding='utf-8')
        self.client('ldapmodify', '-a', '-f', 'changes.ldif')

    def binds_of(self, name):
        """Returns the number of attempts to bind as this user."""
        return len(re.findall(f'BIND dn="uid={name},[^"]*" method=', self.process.log()))
