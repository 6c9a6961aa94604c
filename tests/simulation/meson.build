# The simulators are compiled once, and linked with the code as it is or with its mutants.
simulation_lib = static_library('simulation', 'cluster.cpp', 'disk.cpp', 'faults.cpp', 'host.cpp',
  'invariants.cpp', 'network.cpp', 'scenario.cpp', 'scenario_cluster.cpp',
  'scenario_expectations.cpp', 'scenario_steps.cpp', 'scenario_words.cpp', 'simulation.cpp',
  'trace.cpp', 'workload.cpp',
  dependencies: [busy, base], cpp_args: not_fuzzed)
simulator = declare_dependency(link_with: simulation_lib, dependencies: [base, allocator],
  include_directories: include_directories('.'))

test('simulation', executable('test_simulation', 'simulation_test.cpp',
  dependencies: [usual, unit, simulator, raft_core]), timeout: 300)
scenario_arguments = '-DTESTS="' + meson.project_source_root() / 'tests' + '"'
test('scenarios', executable('test_scenarios', 'scenario_test.cpp',
  dependencies: [usual, unit, simulator, raft_core_mutants], cpp_args: scenario_arguments),
  timeout: 600)
# scripts/coverage.sh measures the original sources, so it cannot use the copies.
executable('scenarios_without_mutants', 'scenario_test.cpp', mutant_table,
  dependencies: [usual, unit, simulator, raft_core], cpp_args: scenario_arguments,
  build_by_default: false)
subdir('node')
