# ipam uses raft/node directly, so only the tests and other projects build this layer.
raft_replica_lib = static_library('raft_replica', 'data_directory.cpp', 'memory_host.cpp',
  'replica.cpp', 'snapshot.cpp', dependencies: [usual, raft_node], build_by_default: false)
raft_replica = declare_dependency(link_with: raft_replica_lib, dependencies: raft_node,
  compile_args: standard)
