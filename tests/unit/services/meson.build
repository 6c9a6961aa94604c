test('services', executable('test_services', 'service_routes_test.cpp',
  'service_table_test.cpp', dependencies: [quick_api, unit, api_harness]))
