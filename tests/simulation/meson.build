# The simulators are compiled once, and linked with the code as it is or with its mutants.
simulation_lib = static_library('simulation', 'cluster.cpp', 'disk.cpp', 'faults.cpp', 'host.cpp',
  'invariants.cpp', 'network.cpp', 'scenario.cpp', 'scenario_cluster.cpp',
  'scenario_expectations.cpp', 'scenario_steps.cpp', 'scenario_words.cpp', 'simulation.cpp',
  'trace.cpp', 'workload.cpp',
  dependencies: [busy, base], cpp_args: not_fuzzed)
simulator = declare_dependency(link_with: simulation_lib, dependencies: base,
  include_directories: include_directories('.'))

test('simulation', executable('test_simulation', 'simulation_test.cpp',
  dependencies: [usual, unit, simulator, raft_core]), timeout: 300)
test('scenarios', executable('test_scenarios', 'scenario_test.cpp',
  dependencies: [usual, unit, simulator, raft_core_mutants],
  cpp_args: '-DTESTS="' + meson.project_source_root() / 'tests' + '"'), timeout: 600)
subdir('node')
