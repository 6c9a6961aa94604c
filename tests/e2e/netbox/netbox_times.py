"""Tests that `created` and `last_updated` survive a restart and can be used as filters."""
import urllib.parse

from harness import check, check_equal, test
from harness.netbox import (ADDRESSES, GROUPS, PREFIXES, RANGES, ROLES, SITES, TAGS, TENANTS, VLANS,
                            VRFS, Netbox)
from harness.servers import start_server
from netbox.steps import has

BODIES = {PREFIXES: {'prefix': '10.0.0.0/24'}, ADDRESSES: {'address': '10.0.0.5/24'},
          RANGES: {'start_address': '10.0.0.8/24', 'end_address': '10.0.0.9/24'},
          VLANS: {'vid': 7, 'name': 'web'},
          **{path: {'name': 'one'} for path in (VRFS, SITES, TENANTS, ROLES, GROUPS, TAGS)}}


@test()
def netbox_times_follow_edits_and_survive_a_restart(env):
    server, own = start_server(env)
    box = Netbox(own.port)
    edited = {}
    for path, body in BODIES.items():
        made = box.post(path, body)
        has(made, last_updated=made['created'])
        later = path + '?' + urllib.parse.urlencode({'last_updated__gt': made['last_updated']})
        check_equal(box.all(later), [], f'{later} before the edit')
        changed = box(200, 'PATCH', f'{path}{made["id"]}/', {'description': 'edited'})
        has(changed, created=made['created'], custom_fields={})
        check_equal(box.all(later), [changed], f'{later} after the edit')
        edited[f'{path}{made["id"]}/'] = changed
    check(server.stop() == 0, 'the server did not stop cleanly')

    box = Netbox(start_server(env)[1].port)
    for path, changed in edited.items():
        has(box.get(path), created=changed['created'], last_updated=changed['last_updated'],
            custom_fields={})
