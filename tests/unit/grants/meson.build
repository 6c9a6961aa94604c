test('grants', executable('test_grants', 'grant_failures_test.cpp', 'grant_routes_test.cpp',
  'grant_rules_test.cpp', 'personal_token_test.cpp', 'session_test.cpp',
  'across_networks_test.cpp', 'label_merge_test.cpp', 'live_hosts_test.cpp',
  'request_intent_test.cpp', 'copy_rules_test.cpp', 'copied_plans_test.cpp',
  'team_boundaries_test.cpp', 'team_names_test.cpp', 'write_permissions_test.cpp',
  'new_secrets_test.cpp', 'team_advice_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox]), timeout: 120, priority: 1)
