# The longest first, so that the others are compiled beside it.
server_lib = static_library('server', 'backup_facts.cpp', 'backup_performer.cpp', 'burdens.cpp',
  'directory_lock.cpp', 'embedded.cpp', 'executor.cpp', 'free_memory.cpp', 'fullest_networks.cpp',
  'gate.cpp', 'instance.cpp', 'list_performer.cpp', 'local_token.cpp', 'machine_servers.cpp',
  'metrics_page.cpp', 'node_metrics.cpp', 'peer_tls.cpp', 'peer_watch.cpp', 'readiness.cpp',
  'directory_use.cpp', 'forced_recovery.cpp', 'restore_source.cpp',
  'recover_command.cpp', 'restore_command.cpp', 'serve.cpp', 'unmade_database.cpp',
  dependencies: [usual, base, ipam, state, http, api, page, raft_node, metrics, netbox, cli,
    boost_json, asio], cpp_args: not_fuzzed)

# Configuration only (cluster.json, options): tests and the fuzzer link it without a server.
server_config_sources = ['cluster_commands.cpp', 'cluster_config.cpp', 'cluster_secret.cpp',
  'duplicate_keys.cpp', 'explain.cpp', 'ignored_variables.cpp', 'new_file.cpp', 'options.cpp',
  'proxy_settings.cpp', 'secret.cpp', 'settings.cpp']
server_config_lib = static_library('server_config', server_config_sources,
  dependencies: [calm, base, cli, boost_json])
server_config = declare_dependency(link_with: server_config_lib,
  dependencies: [base, cli, boost_json])

# What the simulator runs too: it knows no socket and no thread.
server_node_sources = files('audit_records.cpp', 'no_history.cpp', 'node_files.cpp',
  'replica.cpp', 'restoration.cpp', 'set_aside.cpp', 'storage_advice.cpp')
server_node_lib = static_library('server_node', server_node_sources,
  dependencies: [usual, base, ipam, state, raft_driver, raft_storage])
server_node = declare_dependency(link_with: server_node_lib,
  dependencies: [base, ipam, state, raft_driver, raft_storage])

server = declare_dependency(link_with: server_lib,
  dependencies: [base, ipam, state, http, api, server_node, raft_node, netbox, cli, server_config])

# A library of its own, so that a new commit recompiles only this file.
commit_lib = static_library('commit', include_directories: include,
  sources: vcs_tag(input: 'commit.cpp.in', output: 'commit.cpp', fallback: '',
    command: ['git', '--git-dir', meson.project_source_root() / '.git', 'rev-parse', '--short',
      'HEAD']))

ipam_binary = executable('ipam', 'main.cpp', link_with: commit_lib,
  dependencies: [calm, server, boost_options, allocator], install: true)
