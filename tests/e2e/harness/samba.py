"""Runs a Samba domain controller in the namespaces of a test, as a peer for Active Directory.

The controller serves Kerberos, LDAP with StartTLS, LDAPS and DNS on their usual ports, and it is
the test's only resolver. Its files are mounted at Samba's usual paths, so documented commands run
verbatim. A test that uses DomainController belongs to the selection `active-directory`.
"""
import datetime
import fcntl
import hashlib
import os
import pathlib
import shutil
import signal
import socket

from harness import ROOT, check, wait_until
from harness.programs import need, need_root

DOMAIN, REALM, BASE = 'ad.example.com', 'AD.EXAMPLE.COM', 'DC=ad,DC=example,DC=com'
HOST, ADDRESS = f'dc1.{DOMAIN}', '10.99.0.1'
ADMINISTRATOR, PASSWORD = f'administrator@{DOMAIN}', 'Only-for-tests-1'
CA_CERT = '/etc/samba/ca.pem'
FOLDERS = ('/etc/samba', '/var/lib/samba', '/var/cache/samba', '/var/log/samba')
SECONDS_MAX = 300
NAMED_CONF = f'''options {{ directory "/var/cache/samba"; pid-file none; session-keyfile none;
  recursion no; dnssec-validation no; notify no;
  listen-on {{ {ADDRESS}; }}; listen-on-v6 {{ none; }};
  tkey-gssapi-keytab "/var/lib/samba/bind-dns/dns.keytab"; }};
controls {{ }};
include "/var/lib/samba/bind-dns/named.conf";
'''


class DomainController:
    """A new domain with only the built-in accounts. Its DNS server is BIND, or else Samba's own."""

    def __init__(self, env, with_bind=True):
        need_root()
        for program in ('samba', 'samba-tool', 'named', 'dig', 'ldapsearch', 'openssl'):
            need(program)
        self.env, self.with_bind = env, with_bind
        self.samba = self.named = None
        self.directory = env.path('samba')
        env.run(['ip', 'address', 'add', f'{ADDRESS}/32', 'dev', 'lo'])
        hosts = f'127.0.0.1 localhost {socket.gethostname()}\n{ADDRESS} {HOST} dc1\n'
        for name, text in (('resolv.conf', f'nameserver {ADDRESS}\n'), ('hosts', hosts),
                           ('krb5.conf', '')):
            if os.path.exists(f'/etc/{name}'):
                pathlib.Path(env.path(name)).write_text(text)
                env.run(['mount', '--bind', env.path(name), f'/etc/{name}'])
        for folder in FOLDERS:
            os.makedirs(self.directory + folder)
            env.run(['mount', '--bind', self.directory + folder, folder])
        self._copy_or_provision()

    def start(self):
        self.start_samba()
        if self.with_bind:
            self.start_named()
        return self

    def start_samba(self):
        # The PID namespace ends smbd and winbindd together with their parent.
        self.samba = self.env.start('samba', [
            'unshare', '--pid', '--kill-child', need('samba'), '--foreground', '--debug-stdout',
            '--model=single'])
        self._wait_for(self.samba, lambda: self.ldap(
            'ldapsearch', '-b', BASE, '-s', 'base', 'dn', expect=None))

    def start_named(self):
        self.named = self.env.start(
            'named', [need('named'), '-g', '-n', '1', '-c', '/etc/samba/named.conf'],
            env={**self.env.variables, 'KRB5RCACHEDIR': '/var/cache/samba'})
        self._wait_for(self.named, lambda: HOST in self.dig('+short', DOMAIN, 'SOA'))

    def restart_named(self):
        """Unlike a crash, an ordinary restart lets BIND keep the keys that clients negotiated."""
        self.named.stop(SECONDS_MAX)
        self.start_named()

    def restart_samba(self):
        # unshare does not pass the signal on to its child.
        child = self.env.run(['pgrep', '-P', str(self.samba.popen.pid)]).stdout
        os.kill(int(child), signal.SIGTERM)
        self.samba.wait(SECONDS_MAX)
        self.start_samba()

    def stop(self):
        for process in filter(None, (self.named, self.samba)):
            process.kill()
        wait_until('the controller has closed its ports', lambda: not self.env.run(
            ['ss', '-Hltn', 'src', ADDRESS, 'and', 'sport', 'lt', '1024']).stdout)

    def tool(self, *words):
        """Runs samba-tool, as in tool('user', 'create', 'anna', PASSWORD)."""
        return self.env.run(['samba-tool', *words], seconds_max=SECONDS_MAX).stdout

    def ldap(self, program, *words, expect=0):
        """Runs a client of OpenLDAP as the administrator, and returns its output."""
        return self.env.run(
            [program, '-x', '-H', f'ldaps://{HOST}', '-D', ADMINISTRATOR, '-w', PASSWORD, *words],
            expect, SECONDS_MAX, env={**self.env.variables, 'LDAPTLS_CACERT': CA_CERT}).stdout

    def modify(self, ldif):
        """Applies changes in LDIF. An entry without a changetype is added."""
        pathlib.Path(self.env.path('changes.ldif')).write_text(ldif, encoding='utf-8')
        self.ldap('ldapmodify', '-a', '-f', 'changes.ldif')

    def dig(self, *words):
        return self.env.run(['dig', '-r', f'@{ADDRESS}', '+tcp', '+tries=1', '+time=50', *words],
                            expect=None).stdout

    def _wait_for(self, process, responds):
        def is_ready():
            check(process.alive(), f'{process.name} has exited')
            return responds()
        wait_until(f'{process.name} responds', is_ready, SECONDS_MAX)

    def _copy_or_provision(self):
        """Provisioning is slow, so the tests of one day start from copies of one domain."""
        cache = pathlib.Path(ROOT, '.cache/samba', 'bind' if self.with_bind else 'internal')
        inputs = (datetime.date.today(), os.path.getmtime(need('samba')),
                  pathlib.Path(__file__).read_text())
        copy = cache / hashlib.sha256(repr(inputs).encode()).hexdigest()
        cache.parent.mkdir(parents=True, exist_ok=True)
        with open(f'{cache}.lock', 'w', encoding='ascii') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if copy.exists():
                self.env.run(['cp', '-aT', copy, self.directory])
                return
            self._provision()
            shutil.rmtree(cache, ignore_errors=True)
            cache.mkdir()
            self.env.run(['cp', '-aT', self.directory, cache / 'incomplete'])
            (cache / 'incomplete').rename(copy)

    def _provision(self):
        request = ['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30']
        self.env.run([*request, '-subj', '/CN=test-ca', '-keyout', 'ca.key', '-out', CA_CERT],
                     cwd='/etc/samba')
        self.env.run([*request, '-subj', f'/CN={HOST}', '-CA', CA_CERT, '-CAkey', 'ca.key',
                      '-addext', f'subjectAltName=DNS:{HOST}', '-addext',
                      'basicConstraints=CA:FALSE', '-keyout', 'dc.key', '-out', 'dc.pem'],
                     cwd='/etc/samba')
        settings = {
            'interfaces': f'{ADDRESS}/32', 'bind interfaces only': 'yes',
            'server services': 'rpc ldap cldap kdc winbindd s3fs' + ' dns' * (not self.with_bind),
            # The file system of a container may lack extended attributes.
            'vfs objects': 'dfs_samba4 acl_xattr xattr_tdb',
            'xattr_tdb:file': '/var/lib/samba/xattr.tdb',
            'tls keyfile': '/etc/samba/dc.key', 'tls certfile': '/etc/samba/dc.pem',
            'tls cafile': CA_CERT}
        self.tool('domain', 'provision', f'--realm={REALM}', '--domain=AD', '--server-role=dc',
                  '--host-name=dc1', f'--host-ip={ADDRESS}', f'--adminpass={PASSWORD}',
                  '--dns-backend=' + ('BIND9_DLZ' if self.with_bind else 'SAMBA_INTERNAL'),
                  *(f'--option={name}={value}' for name, value in settings.items()))
        self.env.run(['sed', '-i', '/dns forwarder/d', '/etc/samba/smb.conf'])
        pathlib.Path('/etc/samba/named.conf').write_text(NAMED_CONF)
