test('raft_storage', executable('test_raft_storage', 'log_store_test.cpp', 'log_rows_test.cpp', 'damage_test.cpp',
  'speed_test.cpp',
  dependencies: [quick, unit, raft_storage]), timeout: 600)
