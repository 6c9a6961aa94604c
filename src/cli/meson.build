cli_sources = ['allocation_commands.cpp', 'allocation_options.cpp', 'arguments.cpp',
  'backup_commands.cpp', 'backup_stream.cpp',
  'channel.cpp', 'client.cpp', 'cluster_commands.cpp', 'completion.cpp',
  'draft_file.cpp', 'drawing.cpp', 'endpoint.cpp', 'event_stream.cpp', 'export_command.cpp', 'http_connection.cpp',
  'import_commands.cpp', 'import_spool.cpp', 'lease_commands.cpp', 'man_page.cpp', 'network_commands.cpp',
  'output.cpp', 'plan_commands.cpp', 'reference_commands.cpp', 'report_commands.cpp', 'reservation_commands.cpp',
  'run.cpp', 'search_commands.cpp', 'target.cpp', 'token_commands.cpp',
  'transaction_commands.cpp', 'vrf_commands.cpp', 'watch_command.cpp']
cli_lib = static_library('cli', cli_sources,
  dependencies: [calm, base, ipam, transfer, net, http, api, boost_json, boost_options])
cli = declare_dependency(link_with: cli_lib,
  dependencies: [base, ipam, transfer, net, http, api, boost_json, boost_options])
