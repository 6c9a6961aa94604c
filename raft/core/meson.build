raft_core_sources = ['configuration.cpp', 'election.cpp', 'log.cpp', 'membership.cpp',
  'membership_changes.cpp', 'node.cpp', 'progress.cpp', 'reads.cpp', 'replication.cpp', 'time_text.cpp']
raft_core_lib = static_library('raft_core', raft_core_sources, dependencies: [busy, base])
raft_core = declare_dependency(link_with: raft_core_lib, dependencies: base)

# Only the simulator uses this build, which includes the bugs of mutant.hpp.
raft_core_mutants_lib = static_library('raft_core_mutants', raft_core_sources,
  dependencies: [usual, base], cpp_args: ['-DRAFT_MUTANTS', not_fuzzed],
  build_by_default: false)
raft_core_mutants = declare_dependency(link_with: raft_core_mutants_lib, dependencies: base,
  compile_args: '-DRAFT_MUTANTS')
