# The driver is pure; the simulator links it without the shell.
raft_driver_sources = files('chunk_pacing.cpp',
  'clock_watch.cpp', 'digests.cpp', 'driver.cpp', 'driver_histories.cpp', 'forwarded.cpp',
  'histories.cpp', 'host_loop.cpp', 'member_changes.cpp', 'member_clocks.cpp', 'proposals.cpp',
  'recovery.cpp', 'removal_check.cpp', 'replicated_clock.cpp', 'role_text.cpp',
  'snapshot_transfer.cpp', 'storage_watch.cpp', 'timekeeping.cpp')
raft_driver_lib = static_library('raft_driver', raft_driver_sources,
  dependencies: [busy, base, raft_core])
raft_driver = declare_dependency(link_with: raft_driver_lib, dependencies: [base, raft_core])

raft_node_lib = static_library('raft_node', 'node.cpp', 'storage_thread.cpp',
  dependencies: [usual, base, raft_driver, raft_storage, raft_transport, asio])
raft_node = declare_dependency(link_with: raft_node_lib,
  dependencies: [base, raft_driver, raft_storage, raft_transport, asio])
