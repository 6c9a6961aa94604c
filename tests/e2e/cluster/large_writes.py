"""Tests writes that do not fit in one log entry."""
from harness import Cluster, check_equal, test


@test(120)
def oversized_import_is_refused_and_writes_continue(env):
    """The long column names are stored with every row, so the log entry is far larger than the
    file."""
    headings = [f'Checklist {n}: signed off by the owner of the service' for n in range(30)]
    lines = [','.join(['ip', *headings])]
    lines += [f'10.0.{row // 256}.{row % 256}' + ',pending' * 30 for row in range(1, 10001)]
    cluster = Cluster(env).form().start()
    cluster.wait_healthy()
    leader = cluster.leader()
    leader.post('/networks', {'cidr': '10.0.0.0/16'})
    response = leader.client(seconds_max=60).request(
        'POST', '/import?format=csv', '\n'.join(lines).encode(), {'Content-Type': 'text/csv'})
    check_equal((response.status, response.reason()), (413, 'BODY_TOO_LARGE'), 'the import')
    for node in cluster.nodes:
        node.post('/networks', {'cidr': f'10.{node.id}.0.0/24'})
