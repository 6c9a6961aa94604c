#!/usr/bin/env python3
"""Runs the end-to-end tests: `run.py [NAME...]`, all of them without a name.

Where it may, it first moves into a network namespace of its own, in which every port is free, so
that tests neither disturb nor are disturbed by anything else on the machine. Each test then runs in
a process of its own, in namespaces within that one (jobs.py).
"""
import argparse
import importlib
import os
import re
import signal
import subprocess
import sys
import time
import traceback

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import harness  # noqa: E402
from harness import jobs  # noqa: E402

MODULES = (
    'api.bad_input', 'api.garbage', 'api.grants', 'api.idempotency', 'api.libraries',
    'api.openapi', 'api.security', 'api.sign_in', 'api.teams', 'api.tls', 'api.vlans', 'api.watch',
    'api.history', 'api.messages', 'api.web', 'api.providers', 'api.sessions',
    'cli.daily_tasks', 'cli.demo',
    'cli.failover', 'cli.observation_commands', 'cli.pictures', 'cli.read_commands', 'cli.shells',
    'cli.dry_runs', 'cli.standalone', 'cli.terminal',
    'cluster.boot_clock', 'cluster.clocks', 'cluster.cluster', 'cluster.coming_back',
    'cluster.conditions', 'cluster.contest', 'cluster.diagnosis', 'cluster.disks',
    'cluster.grace_period', 'cluster.histories', 'cluster.large_writes', 'cluster.leases',
    'cluster.membership', 'cluster.observations', 'cluster.own_revisions', 'cluster.peers',
    'cluster.restarts', 'cluster.rolling', 'cluster.slow_disks',
    'compat.promises', 'compat.rolling_update', 'compat.rules',
    'harness.runner',
    'imports.ansible_export', 'imports.round_trips', 'imports.tables',
    'imports.exporting', 'imports.import_reports', 'imports.importing', 'imports.workbooks',
    'netbox.netbox', 'netbox.netbox_catalog', 'netbox.netbox_clients', 'netbox.netbox_lists',
    'netbox.netbox_objects', 'netbox.netbox_references', 'netbox.netbox_replays',
    'netbox.netbox_terraform', 'netbox.netbox_times',
    'network_services.cni', 'network_services.cni_gc', 'network_services.cni_podman',
    'network_services.dhcp_settings',
    'network_services.dhcp', 'network_services.dns_faults', 'network_services.dns_guide',
    'network_services.dns_names',
    'network_services.dns_sync', 'network_services.scanning',
    'network_services.service_status',
    'network_services.notify_delivery', 'network_services.notify_failures',
    'network_services.notify_guide',
    'network_services.dhcp_guard', 'network_services.dhcp_kea',
    'operations.addresses', 'operations.backups', 'operations.balancers',
    'operations.cluster_script', 'operations.damage', 'operations.deployment',
    'operations.documents', 'operations.drills', 'operations.guide', 'operations.guide_hosts',
    'operations.installing', 'operations.monitoring', 'operations.packaging',
    'operations.retention', 'operations.scheduled_backups', 'operations.tutorial',
    'performance.performance', 'performance.scale', 'performance.throughput',
    'reference',
    'torture.run')

# What no change may break for anybody: scripts/test.sh runs these.
SELECTIONS = {'short': (
    # The guide and the documents, word for word.
    'guide_single_node', 'guide_three_machines', 'guide_single_machine_in_any_order',
    'deployment_guide_secures_a_cluster_and_restores_it',
    'cluster_script_detached', 'readme_on_one_machine', 'readme_tour', 'configuration_document',
    'security_document', 'reference_is_what_the_binary_says', 'docker_entrypoint_forms_a_node',
    'tutorial_prints_what_it_shows', 'cni_calls_behave_as_specified_in_every_version',
    # No address twice, nothing acknowledged lost: whoever is killed, full or cut off.
    'cluster_survives_a_killed_leader', 'cluster_survives_the_death_of_all',
    'cluster_survives_an_unplugged_leader', 'writes_without_a_quorum_are_not_acknowledged',
    'last_addresses_go_to_64_clients_exactly_once', 'io_error_ends_a_node_and_loses_nothing',
    'answers_outlive_restarts_and_are_those_of_all_nodes',
    'fourth_node_joins_under_load_and_the_leader_leaves',
    'leases_end_in_time_whoever_leads_and_whatever_the_clocks_say',
    'watch_goes_on_at_another_node_and_sees_every_revision_once',
    # What operators do.
    'rolling_restart_fails_no_request', 'backup_under_load_is_restored_on_an_empty_machine',
    'dead_node_is_replaced', 'metrics_count_what_happened_and_the_examples_fit_them',
    # The command line, import and export.
    'standalone_cli_without_a_server', 'standalone_cli_with_a_server',
    'standalone_server_keeps_all_when_killed', 'netbox_import_accounts_for_every_object',
    'export_is_imported_again',
    # Clients: libraries, and those of NetBox.
    'libraries_are_understood_or_told_why_not', 'libraries_find_their_conventions',
    'netbox_objects_and_their_rules', 'netbox_filters', 'netbox_tokens_and_their_vrfs',
    'netbox_replays_a_terraform_configuration_with_sites_and_vlans', 'netbox_replays_proxmox',
    'netbox_replays_netbox_operator',
    # Who may do what, and what is refused.
    'tokens_on_a_cluster', 'people_sign_in_at_a_proxy', 'grants_work_for_tokens_as_documented',
    'session_begins_and_ends_as_the_api_document_says',
    'provider_with_a_wrong_id_token_creates_no_session',
    'peers_prove_the_secret', 'the_cli_speaks_tls_and_says_what_to_do',
    'bad_requests', 'bad_cluster_json', 'bad_flags', 'random_requests_find_no_500',
    'smuggled_requests_are_not_answered',
    'runner_keeps_tests_apart_and_passes_over_none')}


def enter_private_network():
    """Runs this program again in a network and mount namespace of its own, if that can be had."""
    if 'IPAM_E2E_PRIVATE' in os.environ:
        if os.environ['IPAM_E2E_PRIVATE'] == '1':
            subprocess.run(['ip', 'link', 'set', 'lo', 'up'], check=True)
        return
    for options in (['-n', '-m'], ['-r', '-n', '-m']):
        probe = ['unshare', *options, 'ip', 'link', 'set', 'lo', 'up']
        try:
            possible = subprocess.run(probe, capture_output=True).returncode == 0
        except OSError:  # no unshare, no ip
            possible = False
        if possible:
            os.environ['IPAM_E2E_PRIVATE'] = '1'
            os.execvp('unshare', ['unshare', *options, sys.executable, os.path.abspath(__file__),
                                  *sys.argv[1:]])
    os.environ['IPAM_E2E_PRIVATE'] = '0'


def run_one(test, arguments):
    """'ok', 'FAILED' or 'skipped'; prints the line and, on failure, what helps."""
    env = harness.Environment(test.name, arguments.binary, arguments.full)
    if arguments.seed is not None:
        env.seed = arguments.seed
    env.seconds, env.nodes = arguments.seconds, arguments.nodes
    env.released = os.path.abspath(arguments.released)
    started = time.monotonic()
    seconds_max = test.seconds_max * (10 if arguments.full else 1) + 2 * (arguments.seconds or 0)

    def too_long(*_):
        raise AssertionError(f'took longer than {seconds_max} s')

    signal.signal(signal.SIGALRM, too_long)
    signal.alarm(seconds_max)
    failure, reason, outcome = None, '', 'ok'
    try:
        test.function(env)
    except harness.Skip as skip:
        outcome, reason = 'skipped', f': {skip}'
    except Exception:
        outcome, failure = 'FAILED', traceback.format_exc()
    except KeyboardInterrupt:
        env.end_processes()
        if not arguments.keep:
            env.remove()
        raise
    finally:
        signal.alarm(0)
    if outcome == 'ok' and env.notes:
        reason = ': ' + '; '.join(env.notes)
    print(f'{outcome} {test.name} ({time.monotonic() - started:.1f} s){reason}', flush=True)
    if failure:
        print('  ' + failure.rstrip().replace('\n', '\n  '))
        env.print_logs(print)
    env.end_processes()
    if failure or arguments.keep:
        print(f'  kept: {env.directory}')
    if failure:
        options = ''.join(f' --{name} {value}' for name, value in
                          (('seconds', env.seconds), ('nodes', env.nodes)) if value is not None)
        full = ' --full' if env.full else ''
        print(f'  again: tests/e2e/run.py --seed {env.seed}{options}{full} {test.name}', flush=True)
    if not failure and not arguments.keep:
        env.remove()
    return outcome


def interrupted(*_):
    raise KeyboardInterrupt


def main():
    parser = argparse.ArgumentParser(description=__doc__.split('\n')[0])
    parser.add_argument('names', nargs='*', metavar='NAME', help='a test name, or part of one')
    parser.add_argument('--selection', choices=sorted(SELECTIONS),
                        help='run only the most important tests')
    parser.add_argument('--list', action='store_true', help='list the tests without running them')
    parser.add_argument('--full', action='store_true',
                        help="use the full sizes (7,500 networks, 20,000 allocations, ten kills)")
    parser.add_argument('--jobs', type=int, default=1, metavar='N', help='run N tests at once')
    parser.add_argument('--times', action='store_true',
                        help='record the durations in times.txt, which sets the test order')
    parser.add_argument('--keep', action='store_true', help='keep the folders of passed tests too')
    parser.add_argument('--seed', type=int, help='random seed, as printed by a failed test')
    parser.add_argument('--seconds', type=int,
                        help='duration of the torture test (default 60, or 600 with --full)')
    parser.add_argument('--nodes', type=int, help='number of nodes in the torture test (default 3)')
    parser.add_argument('--binary', default=os.path.join(harness.ROOT, 'build/src/server/ipam'))
    parser.add_argument('--released', default=os.path.join(harness.ROOT, 'build-released'),
                        help='folder with COMMIT/ipam for each release, for rolling upgrades')
    arguments = parser.parse_args()
    arguments.binary = os.path.abspath(arguments.binary)

    for module in MODULES:
        importlib.import_module(module)
    tests = harness.TESTS
    if arguments.selection:
        by_name = {test.name: test for test in tests}
        tests = [by_name[name] for name in SELECTIONS[arguments.selection]]
    if arguments.list:
        print('\n'.join(test.name for test in tests))
        return 0
    if arguments.names:
        exact = {test.name for test in harness.TESTS}
        tests = [test for test in tests if any(
            name == test.name if name in exact else re.search(name, test.name)
            for name in arguments.names)]
        if not tests:
            print('no such test; see run.py --list', file=sys.stderr)
            return 2
    if not os.access(arguments.binary, os.X_OK):
        print(f'{arguments.binary} is not there; build it with scripts/build.sh', file=sys.stderr)
        return 2

    enter_private_network()
    signal.signal(signal.SIGTERM, interrupted)
    if arguments.jobs > 1 and not harness.private_network():
        print('one at a time: there are no network namespaces to be had')
        arguments.jobs = 1
    run = jobs.Jobs(lambda test: run_one(test, arguments), arguments.jobs)
    run.run_all(tests)
    if arguments.times:
        jobs.write_times(run.times, {test.name for test in harness.TESTS})
    passed, failed, skipped = (list(run.outcomes.values()).count(word)
                               for word in jobs.OUTCOMES)
    print(f'{passed} passed, {failed} failed' + (f', {skipped} skipped' if skipped else ''))
    return 1 if failed else 0


if __name__ == '__main__':
    sys.exit(main())
