"""Tests sites, tenants, roles, VLAN groups, VLANs and tags in the NetBox-compatible API."""
import concurrent.futures
import json

from harness import check, check_equal, test
from harness.netbox import GROUPS, PREFIXES, ROLES, SITES, TAGS, TENANTS, VLANS, Netbox, column
from harness.servers import start_server
from netbox.steps import has, start


@test()
def netbox_labels_return_what_was_sent(env):
    _, box = start(env)
    for path, fields in (
            (SITES, {'facility': 'F1', 'latitude': 51.5, 'comments': 'a\nb'}),
            (TENANTS, {'custom_fields': {'code': '7'}}), (ROLES, {'weight': 5}),
            (GROUPS, {'vid_ranges': [[20, 29], [10, 19]]}), (TAGS, {'color': 'ff0000'})):
        sent = {'name': 'A b', 'slug': 'own', 'description': 'd', **fields}
        made = box.post(path, sent)
        has(made, **sent)
        one = f'{path}{made["id"]}/'
        check_equal(box(200, 'PUT', one, made), made, 'sent back unchanged')
        for query in ('', 'slug=own', 'name=A+b', 'q=a+B', f'id={made["id"]}', 'name__ic=B'):
            check_equal(box.all(f'{path}?{query}'), [made], query)
        check_equal(box.all(path + '?slug=own&id=999'), [], 'filters are combined')
        box.refuses('name', 'POST', path, {'name': 'A b'})
        box.refuses('slug', 'POST', path, {'name': 'C', 'slug': 'own'})
        box.refuses('region', 'POST', path, {'name': 'C', 'region': 1})
        errors = box(400, 'POST', path, [{'name': 'C'}, {'name': 'C'}])
        check_equal([list(error) for error in errors], [[], ['name']], 'the errors of an array')
        has(box(200, 'PATCH', path, [{'id': made['id'], 'name': 'D'}])[0], name='D', slug='own')
        check_equal(box.post(path, []), [], 'an empty array')
        box(404, 'DELETE', (ROLES if path == SITES else SITES) + f'{made["id"]}/')
        box(204, 'DELETE', one)
        check_equal(box.all(path), [], 'after the deletion')


@test()
def netbox_labels_follow_a_renamed_label(env):
    _, box = start(env)
    site = box.post(SITES, {'name': 'London', 'tags': [{'name': 'eu'}]})
    group = box.post(GROUPS, {'name': 'G', 'scope_type': 'dcim.site', 'scope_id': site['id']})
    box(200, 'PATCH', f'{SITES}{site["id"]}/', {'name': 'Leeds'})
    has(box.get(f'{GROUPS}{group["id"]}/'), scope_type='dcim.site', scope_id=site['id'])
    box(200, 'PATCH', f'{TAGS}{site["tags"][0]["id"]}/', {'name': 'uk'})
    check_equal(column(box.get(f'{SITES}{site["id"]}/')['tags']), ['uk'], 'the tags of the site')
    box(409, 'DELETE', f'{SITES}{site["id"]}/')
    box.refuses('scope_type', 'POST', GROUPS, {'name': 'H', 'scope_type': 'dcim.region'})
    box.refuses('vid_ranges', 'POST', GROUPS, {'name': 'H', 'vid_ranges': [[1, 5], [5, 9]]})


@test()
def netbox_vlans_are_allocated_once(env):
    _, box = start(env)
    site = box.post(SITES, {'name': 'London'})['id']
    group = box.post(GROUPS, {'name': 'London', 'vid_ranges': [[10, 19]]})['id']
    made = box.post(VLANS, {'vid': 11, 'name': 'v', 'site': site, 'group': group, 'tags': ['t']})
    check_equal((made['site']['id'], made['group']['id']), (site, group), 'its site and group')
    check_equal(box(200, 'PUT', f'{VLANS}{made["id"]}/', made), made, 'sent back unchanged')
    for vid in (11, 20, 4095):
        box.refuses('vid', 'POST', VLANS, {'vid': vid, 'name': 'w', 'group': group})
    other = box.post(VLANS, {'vid': 11, 'name': 'w', 'status': 'reserved'})
    for query, found in (('site=london', [made]), (f'group_id={group}', [made]), ('tag=t', [made]),
                         ('group_id=null', [other]), ('status=reserved', [other]),
                         ('vid=11&limit=1', [made, other]), ('vid__gte=12', [])):
        check_equal(box.all(f'{VLANS}?{query}'), found, query)
    free = f'{GROUPS}{group}/available-vlans/'
    check_equal(column(box.get(free + '?limit=2'), 'vid'), [10, 12], 'the free VIDs')
    with concurrent.futures.ThreadPoolExecutor(9) as pool:
        taken = pool.map(lambda _: Netbox(box.client.port).post(free, {'name': 'n'}), range(9))
        check_equal(sorted(column(taken, 'vid')), [10, *range(12, 20)], 'the allocated VIDs')
    box(409, 'POST', free, {'name': 'n'})
    box(409, 'DELETE', f'{GROUPS}{group}/')
    box(204, 'DELETE', VLANS, [{'id': made['id']}])
    check_equal(column(box.get(free), 'vid'), [11], 'the released VID')


@test()
def netbox_tags_keep_their_slugs(env):
    own, box = start(env)
    own.post('/import?format=netbox', {'count': 1, 'results': [
        {'id': 1, 'prefix': '10.0.0.0/24', 'tags': [{'name': 'Production', 'slug': 'prod'}]}]},
        expect=200)
    has(box.all(TAGS)[0], name='Production', slug='prod', tagged_items=1)
    # A lookup by slug returns a tag even if it is not stored yet. Ansible's netbox_tag module then
    # updates that tag, which creates it.
    unstored, = box.all(TAGS + '?slug=web-tier')
    made = box(200, 'PATCH', f'{TAGS}{unstored["id"]}/', {'name': 'Web Tier'})
    check_equal(box.all(TAGS + '?slug=web-tier'), [made], 'the created tag')
    check(made['id'] < 2 ** 31, 'the id fits 32 bits')


@test()
def netbox_catalog_hides_other_vrfs(env):
    _, own = start_server(env, '--auth', 'required')
    env.ipam('vrf', 'add', 'blue')

    def holder_of(*options):
        made = env.ipam('token', 'create', *options, '--role', 'editor', '--output', 'json')
        return Netbox(own.port, json.loads(made.stdout)['secret'])
    editor, team = holder_of('all'), holder_of('team', '--vrf', 'blue')
    editor.post(PREFIXES, [
        {'prefix': '10.0.0.0/24', 'vrf': vrf, 'custom_fields': {'site': site, 'vlan': '5'}}
        for vrf, site in ((2, 'Ours'), (None, 'Theirs'))])
    for path in (SITES, VLANS):
        ours, theirs = editor.all(path)
        check_equal(column(team.all(path), 'id'), [ours['id']], path)
        team(404, 'GET', f'{path}{theirs["id"]}/')
        team(403, 'PATCH', f'{path}{ours["id"]}/', {'name': 'x'})
    check_equal(team.all(SITES + '?name=Theirs'), [], 'a lookup by name')
