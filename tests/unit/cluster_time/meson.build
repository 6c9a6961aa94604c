test('cluster time', executable('test_cluster_time', 'clock_changes_test.cpp', 'outages_test.cpp',
  'rewound_process_test.cpp',
  'overdue_heartbeats_test.cpp',
  dependencies: [usual, unit, server_node]), timeout: 120)
