"""Tests that sites are imported, merged and summarized."""
from cli.steps import addresses, start_with_plan
from harness import check, check_equal, test
from harness.commands import ipam_json
from harness.files import write
from harness.terminal import in_pipe


@test()
def sites_are_imported_merged_and_summarized(env):
    start_with_plan(env)
    sheet = write(env, 'sites.csv',
                  'Site,Address,Contact\nYork,1 Gate St,Front desk\nHull,2 Quay,\n')
    preview = env.ipam('import', sheet, '--dry-run').stdout
    check('metadata.address: 1 Gate St' in preview, preview)
    env.ipam('import', sheet)
    env.ipam('import', write(env, 'hosts.csv', 'Site,Address\nYork,10.30.10.5\nHull,10.30.10.6\n'))
    check_equal(len(addresses(env, '10.30.10.0/24')), 2, 'hosts with the same header')

    added = env.ipam('network', 'add', '10.31.0.0/24', '--site', 'york', '--vlan', '140')
    check('only in case' in added.stderr, added.stderr)
    refused = env.ipam('label', 'rename', 'site', 'york', 'York', expect=1)
    check('ipam label merge' in refused.stderr, refused.stderr)
    check('Networks: 1' in env.ipam('label', 'merge', 'site', 'york', 'York', '--dry-run').stdout,
          'the preview of the merge')
    env.ipam('label', 'merge', 'site', 'york', 'York')
    site = ipam_json(env, 'site', 'show', 'YORK')
    check_equal((site['metadata']['contact'], len(site['networks']), site['totals']['ipv4_total']),
                ('Front desk', 4, 3 * 254), 'the site')
    shown = in_pipe(env, 'site', 'show', 'York')
    check(['140', 'VOICE', 'active', '2'] in shown, shown)
    check_equal(in_pipe(env, 'totals')[1], ['York', '4', '2', '762', '4', '758', '0.5%', '0', '0'],
                'the totals')
