test('raft core', executable('test_raft_core', 'configuration_test.cpp', 'core_test.cpp', 'log_test.cpp',
  'members_test.cpp', 'membership_test.cpp', 'progress_test.cpp', 'read_index_test.cpp',
  dependencies: [quick, unit, raft_core]))
