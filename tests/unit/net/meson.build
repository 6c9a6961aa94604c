test('net tls', executable('test_net_tls', 'tls_context_test.cpp', 'tls_engine_test.cpp',
  'stream_test.cpp', 'loopback_test.cpp', dependencies: [quick, unit, net]))
