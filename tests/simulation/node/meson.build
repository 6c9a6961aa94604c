node_simulation_sources = files('node_cluster.cpp', 'node_copies.cpp', 'node_faults.cpp',
  'node_shell.cpp', 'node_simulation.cpp', 'node_workload.cpp', 'oracle.cpp', 'recovery.cpp',
  'set_back.cpp', 'simulated_disk.cpp', 'simulated_files.cpp', 'simulated_node.cpp',
  'simulated_vfs.cpp', 'watched_host.cpp', 'wire.cpp')
node_simulation_lib = static_library('node_simulation', node_simulation_sources,
  cpp_args: not_fuzzed,
  dependencies: [busy, simulation, server_node, raft_transport, sqlite],
  include_directories: include_directories('..'))
node_simulation = declare_dependency(link_with: node_simulation_lib,
  dependencies: [simulation, server_node, raft_transport, sqlite],
  include_directories: include_directories('..'))

# The same, with the code of the node and the bugs of base/mutant.hpp in it.
ipam_mutants_lib = static_library('ipam_mutants', ipam_sources,
  dependencies: [usual, raft_core_mutants], build_by_default: false)
node_simulation_mutants_lib = static_library('node_simulation_mutants', node_simulation_sources,
  sqlite_wrapper_sources, raft_storage_sources, raft_driver_sources, raft_wire_sources,
  state_sources, server_node_sources, link_with: ipam_mutants_lib,
  dependencies: [usual, simulation_mutants, base, sqlite, threads], build_by_default: false)
node_simulation_mutants = declare_dependency(link_with: node_simulation_mutants_lib,
  dependencies: [simulation_mutants, base, sqlite, threads],
  include_directories: include_directories('..'))

test('simulation of nodes', executable('test_node_simulation', 'node_simulation_test.cpp',
  'simulated_disk_test.cpp', dependencies: [calm, unit, node_simulation]), timeout: 300, priority: 1)
