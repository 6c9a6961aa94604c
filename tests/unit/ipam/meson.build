test('ipam', executable('test_ipam', 'address_set_test.cpp', 'address_test.cpp', 'btree_test.cpp',
  'clock_test.cpp', 'command_test.cpp', 'digest_test.cpp', 'free_blocks_test.cpp',
  'idempotency_test.cpp', 'import_test.cpp', 'model_test.cpp', 'moving_hosts_test.cpp',
  'occupancy_test.cpp', 'packed_allocation_test.cpp', 'placement_test.cpp', 'prefix_tree_test.cpp',
  'reservation_test.cpp', 'reshape_test.cpp', 'state_machine_random_test.cpp',
  'state_machine_test.cpp', 'stored_bytes_test.cpp', 'token_test.cpp', 'transaction_test.cpp',
  'undo_journal_test.cpp', 'catalog_test.cpp', 'catalog_random_test.cpp', 'selection_test.cpp',
  'threshold_test.cpp', 'observation_test.cpp', 'key_index_test.cpp',
  dependencies: [calm, unit, ipam]), timeout: 900, priority: 1)
