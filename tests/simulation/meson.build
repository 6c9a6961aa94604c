simulation_sources = files('cluster.cpp', 'disk.cpp', 'faults.cpp', 'host.cpp', 'invariants.cpp',
  'network.cpp', 'simulation.cpp', 'trace.cpp', 'workload.cpp')
simulation_lib = static_library('simulation', simulation_sources, dependencies: [busy, raft_core],
  cpp_args: not_fuzzed)
simulation = declare_dependency(link_with: simulation_lib, dependencies: raft_core,
  include_directories: include_directories('.'))
test('simulation', executable('test_simulation', 'simulation_test.cpp',
  dependencies: [calm, unit, simulation]), timeout: 300)

scenario_sources = files('scenario.cpp', 'scenario_cluster.cpp', 'scenario_expectations.cpp',
  'scenario_steps.cpp', 'scenario_words.cpp')
simulation_mutants_lib = static_library('simulation_mutants', simulation_sources, scenario_sources,
  cpp_args: not_fuzzed, dependencies: [usual, raft_core_mutants], build_by_default: false)
simulation_mutants = declare_dependency(link_with: simulation_mutants_lib,
  dependencies: raft_core_mutants, include_directories: include_directories('.'))
test('scenarios', executable('test_scenarios', 'scenario_test.cpp',
  dependencies: [calm, unit, simulation_mutants],
  cpp_args: '-DTESTS="' + meson.project_source_root() / 'tests' + '"'), timeout: 600)
subdir('node')
