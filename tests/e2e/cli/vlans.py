"""Tests the commands that add or edit several VLANs."""
from cli.steps import start_with_plan
from harness import check_equal, test
from harness.commands import complains, ipam_json
from harness.servers import start_server


@test()
def vlans_are_added_in_ranges_and_can_skip_vlan_1(env):
    start_with_plan(env)
    made = ipam_json(env, 'vlan', 'add', '3100-3102,3110', '--site', 'York', '--name', 'c-{vid}')
    check_equal([vlan['name'] for vlan in made], ['c-3100', 'c-3101', 'c-3102', 'c-3110'], 'names')
    env.ipam('vlan', 'add', '3098-3100', '--site', 'York', expect=1)
    check_equal(ipam_json(env, 'vlan', 'list', '--vid', '3098'), [], 'after a conflict')
    env.ipam('vlan', 'add', '5-2', expect=2)

    env.ipam('label', 'add', 'vlan_group', 'narrow', '--vid-ranges', '1,50-59')
    for options, vid in ((['--site', 'York'], 2), (['--site', 'New'], 2), ([], 2),
                         (['--group', 'narrow'], 50), (['--range', '1-9'], 3)):
        check_equal(ipam_json(env, 'vlan', 'add', '--skip-vlan-1', *options)['vid'], vid, options)
    check_equal(ipam_json(env, 'vlan', 'add', '--site', 'York')['vid'], 1, 'without the option')
    env.ipam('vlan', 'edit', '140', '--tags', 'a,b')
    env.ipam('vlan', 'edit', '140', '--add-tag', 'c', '--remove-tag', 'a')
    check_equal(ipam_json(env, 'vlan', 'show', '140')['tags'], ['b', 'c'], 'the tags')


@test()
def vlan_edit_changes_all_vlans_that_match(env):
    start_server(env)
    for site in ('York', 'Leeds'):
        env.ipam('vlan', 'add', '10-12', '--site', site)
    edit = ('vlan', 'edit', '--role', 'voice', '--add-tag', 'new', '--where', 'site=York vid>10')
    complains(env.ipam(*edit, expect=None), 2, 'pass --yes to update 2')
    complains(env.ipam(*edit, '--site', 'Leeds', expect=None), 2, '--new-site')
    check_equal(ipam_json(env, *edit, '--dry-run')['count'], 2, 'the preview')
    check_equal(ipam_json(env, *edit, '--where', 'vid=99', '--yes')['count'], 0, 'no match')
    check_equal(ipam_json(env, 'vlan', 'list', '--tag', 'new'), [], 'the VLANs before the change')
    env.ipam(*edit, '--yes')
    changed = ipam_json(env, 'vlan', 'list', '--tag', 'new', '--role', 'voice')
    check_equal([one['id'] for one in changed], ['vlan-2', 'vlan-3'], 'the changed VLANs')
