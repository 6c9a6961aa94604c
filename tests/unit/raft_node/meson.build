test('raft node', executable('test_raft_node', 'commit_watch_test.cpp', 'driver_test.cpp',
  'distance_test.cpp', 'entry_size_test.cpp', 'forwarding_test.cpp',
  'histories_test.cpp', 'member_clocks_test.cpp', 'node_test.cpp', 'replicated_clock_test.cpp',
  'slow_link_test.cpp', 'snapshot_transfer_test.cpp', 'storage_watch_test.cpp', 'time_test.cpp',
  'history_pairs_test.cpp', 'reverted_memory_test.cpp', 'log_bytes_test.cpp',
  dependencies: [quick, unit, raft_node]))
