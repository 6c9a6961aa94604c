test('raft frame', executable('test_raft_frame', 'frame_test.cpp',
  dependencies: [calm, unit, raft_transport]))
test('raft codec', executable('test_raft_codec', 'codec_test.cpp', 'handshake_test.cpp',
  'introduction_test.cpp', 'wire_bytes_test.cpp',
  dependencies: [calm, unit, raft_transport]))
test('raft transport', executable('test_raft_transport', 'transport_test.cpp', 'garbage_test.cpp',
  'dialer_test.cpp', 'name_lookup_test.cpp', 'tls_test.cpp',
  dependencies: [calm, unit, raft_transport]), timeout: 120)
