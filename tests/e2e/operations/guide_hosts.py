"""The guide's three machines: a network namespace each, with names from a hosts file of our own."""
from harness import check_equal, test, wait_until
from harness.machines import ask, leader_seen_by, start_guide_cluster


@test()
def guide_three_machines(env):
    _, servers = start_guide_cluster(env)
    answer = ask(2, 'POST', '/networks', {'cidr': '10.0.0.0/16'})
    check_equal(answer.status, 201, repr(answer))
    for node in (1, 2, 3):
        check_equal(len(ask(node, 'GET', '/networks').json()), 1, f'networks at node {node}')
    for server in servers:
        check_equal(server.stop(), 0, f'exit code of {server.name} on SIGTERM')


@test()
def cluster_survives_an_unplugged_leader(env):
    machines, _ = start_guide_cluster(env)
    check_equal(ask(1, 'POST', '/networks', {'cidr': '10.0.0.0/16'}).status, 201, 'a network')
    old = wait_until('a leader', lambda: leader_seen_by(1))
    others = [node for node in (1, 2, 3) if node != old]
    machines[old - 1].unplug()

    def another():
        seen = {leader_seen_by(node) for node in others}
        return seen != {0} and old not in seen and len(seen) == 1
    wait_until('the others elect a leader of their own', another)
    for number in range(20):
        answer = ask(others[number % 2], 'POST', '/allocations',
                     {'cidr': '10.0.0.0/16', 'hostname': f'h{number}'})
        check_equal(answer.status, 201, repr(answer))

    machines[old - 1].plug_in()

    def caught_up():
        return ask(old, 'GET', '/allocations').body == ask(others[0], 'GET', '/allocations').body
    wait_until('the one that was cut off has all of it', caught_up)
    check_equal(len(ask(old, 'GET', '/allocations').json()), 20, 'allocations')
