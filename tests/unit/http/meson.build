test('http', executable('test_http', 'limits_test.cpp', 'message_test.cpp',
  'parser_property_test.cpp', 'request_parser_test.cpp', 'response_test.cpp', 'server_test.cpp',
  'session_test.cpp', 'stream_test.cpp', 'tls_test.cpp', 'scheduler_test.cpp',
  dependencies: [quick, unit, http, net]), timeout: 120)
# For wrk: `bench_http_server PORT` answers a fixed 200-byte JSON until it is killed.
executable('bench_http_server', 'bench_server.cpp', dependencies: [usual, http],
  build_by_default: false)
