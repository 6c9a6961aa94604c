# The longest first, so that the others are compiled beside it.
server_sources = files(
  'certificate_keeper.cpp', 'config/file_watch.cpp',
  'config/peer_tls.cpp', 'datadir/directory_lock.cpp', 'datadir/directory_use.cpp',
  'datadir/local_token.cpp', 'datadir/machine_servers.cpp', 'instance.cpp',
  'requests/audited_change.cpp', 'requests/auth_requirement.cpp',
  'requests/backup_performer.cpp', 'requests/costs.cpp', 'requests/executor.cpp',
  'requests/provider_calls.cpp', 'requests/sign_in_log.cpp', 'requests/sign_in_performer.cpp',
  'requests/gate.cpp', 'requests/effects.cpp', 'serve.cpp', 'status/free_memory.cpp',
  'status/last_backup.cpp', 'status/service_keeper.cpp',
  'status/fullest_networks.cpp', 'status/metrics_page.cpp', 'status/node_metrics.cpp',
  'status/conditions.cpp', 'status/diagnosis.cpp', 'status/peer_problems.cpp',
  'status/problem_watch.cpp', 'status/readiness.cpp', 'status/status_reporter.cpp',
  'status/cluster_judge.cpp', 'datadir/provenance_keeper.cpp', 'requests/directory_round.cpp',
  'requests/provider_keeper.cpp', 'requests/open_access.cpp')
server_lib = static_library('server', server_sources,
  dependencies: [usual_api, base, ipam, state, http, api, page, raft_node, metrics, netbox, cli,
    boost_json, asio], cpp_args: not_fuzzed)

# The configuration and the decoder of other nodes' reports, which fuzzers link without a server.
server_config_sources = files(
  'config/cluster_config.cpp', 'config/cluster_secret.cpp',
  'config/ignored_variables.cpp', 'config/new_file.cpp', 'config/oidc_settings.cpp',
  'config/options.cpp', 'config/invitation.cpp', 'config/ldap_settings.cpp',
  'config/proxy_settings.cpp', 'config/secret.cpp', 'config/settings.cpp',
  'config/vendor_files.cpp',
  'config/shared_settings.cpp', 'status/node_report.cpp')
server_config_lib = static_library('server_config', server_config_sources,
  dependencies: [usual, base, api, cli, oidc, boost_json])
server_config = declare_dependency(link_with: server_config_lib,
  dependencies: [base, api, cli, oidc, boost_json])

# What the simulator runs too: it knows no socket and no thread.
server_node_sources = files(
  'replica/audit_records.cpp', 'replica/no_history.cpp', 'replica/node_files.cpp',
  'replica/large_writes.cpp', 'replica/lease_expiry.cpp',
  'replica/replica.cpp', 'replica/restoration.cpp', 'replica/set_aside.cpp',
  'replica/replica_upkeep.cpp', 'replica/store_waits.cpp',
  'replica/storage_advice.cpp', 'replica/whole_log.cpp')
server_node_lib = static_library('server_node', server_node_sources,
  dependencies: [usual_api, base, ipam, state, raft_driver, raft_storage])
server_node = declare_dependency(link_with: server_node_lib,
  dependencies: [base, ipam, state, raft_driver, raft_storage])

server = declare_dependency(link_with: server_lib,
  dependencies: [base, ipam, state, http, api, server_node, raft_node, netbox, cli, server_config,
    ldap])

app = declare_dependency(dependencies: server,
  link_with: static_library('app', app_sources, dependencies: [usual_api, server],
    cpp_args: not_fuzzed))

ipam_binary = executable('ipam', app_main, link_with: commit_lib, link_whole: old_glibc,
  dependencies: [usual, app, syncer, scan, cni, boost_options, allocator], install: true)
install_symlink('ipam-cni', install_dir: 'lib/cni',
  pointing_to: get_option('prefix') / get_option('bindir') / 'ipam')
