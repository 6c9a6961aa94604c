test('raft transport', executable('test_raft_transport', 'codec_test.cpp', 'dialer_test.cpp',
  'frame_test.cpp', 'garbage_test.cpp', 'handshake_test.cpp', 'introduction_test.cpp',
  'name_lookup_test.cpp', 'tls_test.cpp', 'transport_test.cpp', 'wire_bytes_test.cpp',
  dependencies: [quick, unit, raft_transport]), timeout: 120)
