"""Tests that a search finds exact matches among many partial ones."""
from api.team_clients import admin_and_red_team
from harness import check_equal, test


@test()
def search_lists_exact_matches_on_its_first_page(env):
    admin, red = admin_and_red_team(env)
    mac = '02:00:00:00:00:0a'
    admin.post('/allocations', {'network_id': 'net-1', 'count': 20, 'contiguous': False,
                                'description': f'db.example db-1 {mac} 10.1.0.1'})
    for network, hostname in (('net-1', 'DB.example.com'), ('net-1', 'a.db'), ('net-2', 'db')):
        admin.post('/allocations', {'network_id': network, 'hostname': hostname,
                                    'mac': mac if hostname == 'a.db' else None})
    for client, query, expected in (
            (admin, 'db', ['DB.example.com', 'db']), (red, 'db', ['DB.example.com']),
            (admin, 'db&network_id=net-2', ['db']), (admin, 'db.example.com', ['DB.example.com']),
            (admin, '0200.0000.000A', ['a.db']), (admin, '10.1.0.1&broad=true', ['db']),
            (admin, 'db.example', []), (admin, 'db&cursor=alloc-3', [])):
        found = client.get(f'/search?limit=2&q={query}').json()
        check_equal([one['allocation']['hostname'] for one in found.get('exact', [])], expected,
                    query)
    results = admin.get('/search?limit=2&q=db').json()['results']
    check_equal([one['allocation']['id'] for one in results], ['alloc-1', 'alloc-2'], 'the order')
