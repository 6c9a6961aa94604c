test('client', executable('test_client', 'endpoint_test.cpp', 'http_connection_test.cpp',
  dependencies: [calm, unit, client, threads]))
