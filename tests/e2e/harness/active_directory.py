"""Fills the domain of samba.py with users and groups, and has the settings to sign in there."""
import base64
import shutil
from pathlib import Path

from harness.samba import BASE, CA_CERT, DOMAIN, HOST, PASSWORD, DomainController

STAFF, USERS = f'OU=Staff,{BASE}', f'CN=Users,{BASE}'
SETTINGS = {'IPAM_LDAP_URL': f'ldaps://{HOST}', 'IPAM_LDAP_BASE': BASE,
            'IPAM_LDAP_BIND_DN': f'svc-ipam@{DOMAIN}', 'IPAM_LDAP_CA_FILE': 'ldap-ca.pem',
            'IPAM_LDAP_PASSWORD_FILE': 'ldap.password'}
ALICE = f'CN=alice,{STAFF}'


def user(name):
    password = base64.b64encode(f'"{PASSWORD}"'.encode('utf-16-le')).decode()
    return (f'dn: CN={name},{STAFF}\nobjectClass: user\nsAMAccountName: {name}\n'
            f'userPrincipalName: {name}@{DOMAIN}\nunicodePwd:: {password}\n'
            'userAccountControl: 512\n\n')


def group(name, member, dn=None):
    return (f'dn: {dn or f"CN={name},{USERS}"}\nobjectClass: group\nsAMAccountName: {name}\n'
            f'member: {member}\n\n')


def change(dn, attribute, value):
    return f'dn: {dn}\nchangetype: modify\nreplace: {attribute}\n{attribute}: {value}\n\n'


def add_people(env, controller, *names):
    """alice is in the group netops only through the nested group routers, and bob is in neither."""
    controller.modify(f'dn: {STAFF}\nobjectClass: organizationalUnit\n\n'
                      + ''.join(map(user, ('svc-ipam', 'alice', 'bob', *names)))
                      + group('routers', ALICE) + group('netops', f'CN=routers,{USERS}'))
    shutil.copy(CA_CERT, env.path('ldap-ca.pem'))
    Path(env.path('ldap.password')).write_text(PASSWORD + '\n')


def start_domain(env, *names):
    controller = DomainController(env, with_bind=False).start()
    add_people(env, controller, *names)
    return controller
