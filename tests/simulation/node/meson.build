node_simulation_lib = static_library('node_simulation', 'drills.cpp', 'opening_drills.cpp',
  'grant_drill.cpp', 'node_cluster.cpp', 'node_copies.cpp',
  'node_faults.cpp', 'node_shell.cpp', 'node_simulation.cpp', 'node_workload.cpp', 'oracle.cpp',
  'recovery.cpp', 'set_back.cpp', 'wrong_boot.cpp', 'simulated_disk.cpp', 'simulated_files.cpp', 'simulated_node.cpp',
  'simulated_vfs.cpp', 'snapshot_faults.cpp', 'watched_host.cpp', 'wire.cpp',
  'scripts/clock_scripts.cpp', 'scripts/disk_scripts.cpp', 'scripts/history_scripts.cpp',
  'scripts/progress_scripts.cpp', 'scripts/scripted_run.cpp', 'scripts/scripts.cpp',
  'scripts/snapshot_scripts.cpp',
  dependencies: [busy, simulator, sqlite, threads], cpp_args: not_fuzzed)
node_simulator = declare_dependency(link_with: node_simulation_lib,
  dependencies: [simulator, sqlite, threads])
node_simulation = declare_dependency(dependencies: [node_simulator, server_node, raft_transport])
node_simulation_mutants = declare_dependency(link_with: node_mutants_lib,
  dependencies: [node_simulator, raft_core_mutants])

test('simulation of nodes', executable('test_node_simulation', 'node_simulation_test.cpp',
  'migration_test.cpp', 'allocation_ends_test.cpp',
  'simulated_disk_test.cpp', 'busy_commits_test.cpp', 'paced_writes_test.cpp',
  'free_pages_test.cpp', 'cut_off_entries_test.cpp',
  dependencies: [usual, unit, node_simulation]),
  timeout: 300, priority: 1)
