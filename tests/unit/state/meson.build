test('state', executable('test_state', 'backup_test.cpp', 'cover_key_test.cpp', 'damage_test.cpp',
  'ordered_worker_test.cpp', 'row_test.cpp', 'row_writer_test.cpp', 'running_damage_test.cpp',
  'snapshot_test.cpp', 'speed_test.cpp', 'state_store_test.cpp',
  'verification_test.cpp', 'versions_test.cpp', 'object_versions_test.cpp',
  'observation_rows_test.cpp', 'client_rows_test.cpp',
  'key_rows_test.cpp', 'audit_tables_test.cpp', 'clock_jumps_test.cpp',
  dependencies: [quick_api, unit, state]), timeout: 300, priority: 1)
