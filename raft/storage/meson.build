raft_storage_sources = files('log_rows.cpp', 'log_store.cpp', 'side_file.cpp')
raft_storage_lib = static_library('raft_storage', raft_storage_sources,
  dependencies: [busy, base, raft_core, sqlite_wrapper])
raft_storage = declare_dependency(link_with: raft_storage_lib,
  dependencies: [base, raft_core, sqlite_wrapper])
