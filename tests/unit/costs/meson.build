test('costs', executable('test_costs', 'decision_costs_test.cpp', 'netbox_pages_test.cpp',
  'read_costs_test.cpp',
  'screen_costs_test.cpp',
  'past_hosts_test.cpp',
  'history_formats_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox, state]), timeout: 120)
