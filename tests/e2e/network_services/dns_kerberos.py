"""Tests `ipam dns sync` against a Samba domain controller."""
from harness import check, test
from harness.samba import DOMAIN, HOST, DomainController
from network_services.dns_servers import write_file
from network_services.dns_sync import Plan


@test(seconds_max=600)
def kerberos_is_required_by_a_domain_controller(env):
    DomainController(env).start()
    key = write_file(env.path('ipam.key'), 'hmac-sha256:ipam:c2VjcmV0')
    done = env.ipam('dns', 'sync', DOMAIN, '--dns-server', HOST, '--key-file', key, '--once',
                    '--server', f'http://127.0.0.1:{Plan(env).port}', expect=1)
    check('BADKEY' in done.stderr, done.stderr)
