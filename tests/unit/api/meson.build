api_harness = declare_dependency(dependencies: api, link_with: static_library('api_harness',
  'harness.cpp', dependencies: [usual_api, api], cpp_args: not_fuzzed))

test('api', executable('test_api', 'allocation_options_test.cpp', 'attributes_test.cpp',
  'backup_test.cpp',
  'change_allocation_test.cpp', 'conditions_test.cpp', 'export_test.cpp', 'idempotency_test.cpp',
  'import_test.cpp', 'limited_token_test.cpp', 'lists_test.cpp', 'network_attributes_test.cpp',
  'past_plan_test.cpp', 'people_subnets_test.cpp', 'openapi_test.cpp', 'problems_test.cpp', 'proxy_sign_in_test.cpp',
  'quarantine_test.cpp', 'steps_test.cpp',
  'refusal_test.cpp', 'request_rate_test.cpp', 'reservations_test.cpp',
  'reshape_test.cpp', 'route_test.cpp', 'search_test.cpp', 'sticky_test.cpp', 'subnets_test.cpp', 'text_test.cpp',
  'tokens_test.cpp', 'transactions_test.cpp', 'two_teams_test.cpp', 'vrfs_test.cpp', 'watch_hub_test.cpp',
  'vlans_test.cpp',
  'openapi_operations_test.cpp', 'networks_by_cidr_test.cpp', 'network_places_test.cpp',
  'filters_test.cpp', 'confirmed_bulk_test.cpp',
  'write_routes_test.cpp',
  'dhcp_export_test.cpp', 'dhcp_settings_test.cpp', 'observations_test.cpp',
  'observation_search_test.cpp', 'expansion_test.cpp',
  dependencies: [quick_api, unit, api_harness]), timeout: 120, priority: 1)

# These tests use NetBox's routes as well.
test('api_model', executable('test_api_model', 'first_outcome_test.cpp', 'model_test.cpp',
  'one_revision_test.cpp', 'random_test.cpp', 'size_limits_test.cpp', 'undo_test.cpp',
  'address_rules_test.cpp', 'error_wording_test.cpp',
  'named_vlans_test.cpp', 'derived_values_test.cpp', 'outdated_rows_test.cpp',
  'tables_test.cpp', 'filter_table_test.cpp', 'field_filters_test.cpp', 'text_index_test.cpp',
  'change_times_test.cpp', 'protections_test.cpp', 'evidence_test.cpp', 'vacated_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox]), timeout: 120, priority: 1)

test('step_work', executable('test_step_work', 'step_work_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox]), timeout: 120)
