"""Defines the selections of run.py, which scripts/test.sh runs in its three modes.

Most selections follow from what a test's code uses, so a new test needs no entry here.
"""
import inspect
from types import CodeType
from typing import Any, Callable

from harness import ROOT, Test

# These tests need no root and no third-party server.
SHORT = (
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
    'export_is_imported_again', 'import_and_export_examples_print_what_they_show',
    'workbook_errors_name_the_sheet_and_row',
    # The address plan, its history and the files of the web UI.
    'address_plan_examples_print_what_they_show', 'custom_field_examples_build_on_each_other',
    'a_transaction_takes_vacated_addresses_last', 'field_definitions_have_history_undo_and_backups',
    'terminal_shows_the_capacity_of_each_supply', 'page_is_served_to_browsers',
    # DNS, DHCP, discovery and notifications.
    'pool_names_of_zones_are_skipped', 'dhcp_guide_describes_a_network',
    'dhcp_sync_explains_wrong_usage',
    'dns_and_dhcp_have_their_own_status', 'observed_hosts_are_imported_listed_and_forgotten',
    'notify_posts_signed_events_over_one_tls_connection',
    # Clients: libraries, and those of NetBox.
    'libraries_are_understood_or_told_why_not', 'libraries_find_their_conventions',
    'netbox_objects_and_their_rules', 'netbox_filters', 'netbox_tokens_and_their_vrfs',
    'netbox_replays_a_terraform_configuration_with_sites_and_vlans', 'netbox_replays_proxmox',
    'netbox_replays_netbox_operator',
    # Who may do what, and what is refused.
    'tokens_on_a_cluster', 'grants_work_for_tokens_as_documented',
    'session_begins_and_ends_as_the_api_document_says',
    'provider_with_a_wrong_id_token_creates_no_session',
    'peers_prove_the_secret', 'the_cli_speaks_tls_and_says_what_to_do',
    'bad_requests', 'bad_cluster_json', 'bad_flags', 'random_requests_find_no_500',
    'smuggled_requests_are_not_answered', 'clients_disconnect_in_the_middle_of_requests',
    'runner_keeps_tests_apart_and_passes_over_none')

# Each of these tests runs only with --all, because the quicker tests beside it cover its behavior.
LONG = {
    'netbox_playbook_creates_a_site_once_in_strict_mode': (
        'netbox_playbook_creates_a_site_once',
        'netbox_pynetbox_creates_a_site_once_in_strict_mode'),
    'netbox_playbook_changes_nothing_the_second_time_in_strict_mode': (
        'netbox_playbook_changes_nothing_the_second_time', 'netbox_serves_pynetbox_in_strict_mode'),
    **{f'dhcp_random_ipv6_changes_with_kea{version}_{mode}': (
        f'dhcp_random_changes_with_kea{version}_{mode}', 'dhcp_kea3_serves_ipv6')
       for version in (2, 3) for mode in ('hot_standby', 'load_balancing')},
    'dhcp_kea2_serves_ipv6': ('dhcp_kea3_serves_ipv6', 'dhcp_takeover_of_ipv6_keeps_all_addresses'),
    'dhcp_kea3_serves_any_option': ('dhcp_kea2_serves_any_option', 'dhcp_kea3_serves_ipv6'),
}

# These tests of CI cannot run under AddressSanitizer, for the given reasons.
NOT_SANITIZED = {
    'nothing_is_left_of_a_wait_for_a_revision_that_never_comes':
        'It reads the statistics of tcmalloc, which the sanitizer replaces.',
    'returned_memory_is_not_filled_again_for_huge_pages':
        'Only tcmalloc asks for huge pages, and the sanitizer replaces it.',
    'cni_500_concurrent_adds_survive_a_killed_leader':
        'Its 500 sanitized processes starve the nodes of all tests.',
    'debian_package': 'A package contains the binary with static libraries.',
    'crash_of_a_packaged_server_yields_a_backtrace':
        "A core dump would contain the sanitizer's terabytes of shadow memory.",
    'binary_needs_only_glibc_2_34': 'The sanitized binary uses shared libraries.',
    'own_code_is_hardened': 'The sanitizer replaces the options for hardening.',
}


def names_in(code: CodeType) -> set[str]:
    return set(code.co_names).union(*map(names_in, filter(inspect.iscode, code.co_consts)))


def uses(test: Test, name: str) -> bool:
    """Returns whether the test, or a function that it refers to, uses this global or attribute."""
    seen = set()

    def search(function: Any) -> bool:
        if (not inspect.isfunction(function) or function in seen
                or not function.__code__.co_filename.startswith(ROOT)):
            return False
        seen.add(function)
        names = names_in(function.__code__)
        return name in names or any(map(search, (
            *map(function.__globals__.get, names),
            *(cell.cell_contents for cell in function.__closure__ or ()))))
    return search(test.function)


def is_seeded(test: Test) -> bool:
    """The test's whole module counts, because uses() does not look into classes."""
    module = inspect.getmodule(test.function) or test.function
    return uses(test, 'seed') or 'env.seed' in inspect.getsource(module)


def is_ordinary(test: Test) -> bool:
    return any(SELECTIONS[name](test) for name in ('ci', 'alone', 'long'))


SELECTIONS: dict[str, Callable[[Test], bool]] = {
    # Together, the first nine selections contain every test.
    'ci': lambda test: not any(SELECTIONS[name](test) for name in (
        'alone', 'long', 'released', 'benchmarks', 'compiling', 'active-directory', 'year',
        'soak')),
    'alone': lambda test: test.alone,
    'long': lambda test: test.name in LONG,
    'released': lambda test: uses(test, 'released_program'),
    'benchmarks': lambda test: uses(test, 'BENCH'),
    'compiling': lambda test: test.name == 'counter_is_a_project_of_its_own',
    'year': lambda test: test.name == 'company_gets_true_warnings_for_400_days',
    'active-directory': lambda test: uses(test, 'DomainController') and not uses(test, 'Soak'),
    'soak': lambda test: uses(test, 'Soak'),
    'short': lambda test: test.name in SHORT,
    'sanitized': lambda test: is_ordinary(test) and test.name not in NOT_SANITIZED,
    'package': lambda test: test.name in (*SHORT, 'debian_package', 'binary_needs_only_glibc_2_34',
                                          'crash_of_a_packaged_server_yields_a_backtrace'),
    'seeded': lambda test: is_seeded(test) and is_ordinary(test),
    'timed': lambda test: uses(test, 'check_time'),
    'sized': lambda test: uses(test, 'full') and not SELECTIONS['released'](test),
}


def select(tests: list[Test], selection: str) -> list[Test]:
    if unknown := {*SHORT, *LONG, *NOT_SANITIZED} - {test.name for test in tests}:
        raise LookupError(f'selections.py names tests that do not exist: {sorted(unknown)}')
    covering = {name for names in LONG.values() for name in names}
    if missing := covering - {test.name for test in tests
                              if test.name in covering and SELECTIONS['ci'](test)}:
        raise LookupError(f'LONG relies on tests that CI does not run: {sorted(missing)}')
    return list(filter(SELECTIONS[selection], tests))
