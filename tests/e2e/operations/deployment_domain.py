"""Follows both guides for Active Directory on the cluster of the deployment guide, with Samba."""
from pathlib import Path

from harness import check, check_equal, test, wait_until
from harness.active_directory import add_people
from harness.browsers import ORIGIN, check_refused
from harness.documents import secret_in
from harness.kerberos_zones import SECONDS_MAX, prepare
from harness.machines import address
from harness.samba import ADDRESS, DOMAIN, PASSWORD, DomainController
from harness.services import Machine
from operations.deployed import NODES, Deployment


def join_networks(env, cluster):
    """Lets the nodes reach the controller, which has also replaced their hosts file."""
    with open('/etc/hosts', 'a', encoding='ascii') as hosts:
        for node, machine in cluster.machines.items():
            hosts.write(f'{address(node)} node{node}.example.com\n')
            env.run([*machine.inside(), 'ip', 'route', 'add', ADDRESS, 'via', address(254)])


@test(900)
def deployed_cluster_publishes_the_host_of_a_domain_user(env):
    workstation, cluster = Machine(env, starts_bind=False), Deployment(env)
    controller = DomainController(env)
    join_networks(env, cluster)
    dns_guide = prepare(controller)
    add_people(env, controller)
    Path(env.path('ldap.password')).write_text(PASSWORD + '\r\n')
    cluster.start()
    check('netops' in cluster.follow('directory', 'With the packaged cluster', *NODES), 'no group')
    cluster.rolling_restart()
    secret = secret_in(cluster.at_client('ipam token create dns --role viewer'))
    env.variables.update(line.split('=', 1) for line in cluster.at_client('env | grep ^IPAM_')
                         .splitlines())
    check_equal(workstation.follow(dns_guide.replace('ipam_SECRET', secret)), 2, 'compared outputs')

    def sign_in(name):
        return cluster.request(2, 'POST', '/sign-in/password',
                               {'user': f'AD\\{name}', 'password': PASSWORD}, {'Origin': ORIGIN})

    def allocate(name):
        cookie = sign_in(name).headers['set-cookie'].partition(';')[0]
        return cluster.request(3, 'POST', '/allocations',
                               {'cidr': '10.20.0.0/24', 'hostname': f'{name}-pc'},
                               {'Cookie': cookie, 'Origin': ORIGIN})

    cluster.at_client(r"ipam grant add 'AD\NetOps' --role editor")
    check_refused(sign_in('alice'), 403, 'FORBIDDEN', 'another spelling')
    cluster.at_client('ipam grant add netops --role editor')
    check_refused(sign_in('bob'), 403, 'FORBIDDEN')
    cluster.at_client("ipam grant add 'Domain Users' --role viewer")
    check_refused(allocate('bob'), 403, 'FORBIDDEN')
    ip, host = allocate('alice').json()['ip'], f'alice-pc.{DOMAIN}'
    wait_until('the controller resolves the name and the address', lambda: controller.dig(
        '+short', host, '-x', ip).split() == [ip, f'{host}.'], SECONDS_MAX)
