test('capacity', executable('test_capacity', 'capacity_test.cpp', 'fullest_test.cpp',
  'usage_index_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox, state]), timeout: 120)
