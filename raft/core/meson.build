raft_core_sources = files('configuration.cpp', 'election.cpp', 'log.cpp', 'membership.cpp',
  'membership_changes.cpp', 'node.cpp', 'progress.cpp', 'reads.cpp', 'replication.cpp', 'time_text.cpp')
raft_core_lib = static_library('raft_core', raft_core_sources, dependencies: [busy, base])
raft_core = declare_dependency(link_with: raft_core_lib, dependencies: base)
