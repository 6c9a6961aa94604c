test('client', executable('test_client', 'attempts_test.cpp', 'endpoint_test.cpp',
  'doubt_test.cpp', 'http_connection_test.cpp', 'outage_test.cpp', 'responses_test.cpp',
  dependencies: [quick, unit, client, threads]))
