"""Tests that exports keep sites and tenants apart."""
from harness import Environment, check, check_equal, test
from harness.servers import start_server


@test()
def filtered_export_names_no_other_vrf(env: Environment) -> None:
    _, client = start_server(env)
    for name in ('north', 'south'):
        client.post('/vrfs', {'name': name, 'description': f'Contract with {name}'})
        revision = client.post('/networks', {
            'cidr': '10.0.0.0/24', 'vrf': name, 'tags': [name],
            'metadata': {'tenant': name, 'site': name}}).json()['revision']
    client.post('/networks', {'cidr': '10.1.0.0/24'})
    for form in ('format=csv', 'format=json', f'at={revision}'):
        for query in ('tenant=north', 'site=north', 'tag=north', 'filter=vrf%3Dnorth'):
            text = client.get(f'/export?{form}&{query}').body.decode()
            check('10.0.0.0/24' in text and 'south' not in text, f'{form}&{query}: {text}')
        for query in ('', '&tenant=north&vrf=north'):
            check(b'Contract with north' in client.get(f'/export?{form}{query}').body, form + query)


@test()
def inventory_warns_of_a_name_in_several_sites_or_tenants(env: Environment) -> None:
    _, client = start_server(env)
    places = [{'site': 'London', 'tenant': 'Acme', 'role': 'a'}, {'site': 'Paris'},
              {'tenant': 'Globex'}, {'site': 'London', 'role': 'b'}]
    for number, (place, names) in enumerate(zip(places, ('db app web', 'DB', 'app db', 'web')), 1):
        client.post('/networks', {'cidr': f'10.0.{number}.0/24', 'metadata': place})
        for name in names.split():
            client.post('/allocations', {'network_id': f'net-{number}', 'hostname': name})
    done = env.ipam('export', '--format', 'ansible')
    check('such as db, app (hostnames: 2)' in done.stderr, done.stderr)
    check(done.stdout.endswith('\n# ' + done.stderr), done.stdout)
    check_equal(env.ipam('export', '--format', 'ansible', '--site', 'London').stderr, '',
                'warnings for one site')
