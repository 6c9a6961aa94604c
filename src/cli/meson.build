cli_sources = files(
  'client/advice.cpp', 'client/channel.cpp', 'client/client.cpp', 'client/event_stream.cpp',
  'client/http_connection.cpp', 'commands/allocation_commands.cpp',
  'support/allocation_options.cpp', 'commands/backup_commands.cpp', 'support/backup_stream.cpp',
  'commands/cluster_commands.cpp', 'support/drawing.cpp', 'commands/export_command.cpp',
  'commands/import_commands.cpp', 'support/import_spool.cpp', 'commands/lease_commands.cpp',
  'commands/network_commands.cpp', 'commands/plan_commands.cpp', 'commands/report_commands.cpp',
  'commands/reservation_commands.cpp', 'commands/search_commands.cpp',
  'commands/token_commands.cpp', 'commands/transaction_commands.cpp', 'commands/vrf_commands.cpp',
  'commands/watch_command.cpp', 'common/arguments.cpp', 'common/draft_file.cpp',
  'common/endpoint.cpp', 'common/output.cpp', 'completion.cpp', 'man_page.cpp',
  'reference_commands.cpp', 'run.cpp', 'target.cpp',
  'commands/label_commands.cpp', 'support/place_options.cpp', 'support/records.cpp',
  'commands/vlan_commands.cpp', 'support/xls_cells.cpp',
  'commands/utilization.cpp', 'common/duration.cpp', 'common/table.cpp', 'shared_options.cpp',
  'support/where_option.cpp',
  'commands/history_commands.cpp', 'support/import_includes.cpp', 'support/import_output.cpp',
  'client/connection.cpp', 'client/failover_connection.cpp', 'client/resend.cpp',
  'client/wait_limits.cpp', 'support/observation_report.cpp',
  'commands/observation_commands.cpp', 'commands/adopt_command.cpp')
cli_lib = static_library('cli', cli_sources,
  dependencies: [usual, base, ipam, transfer, net, http, api, boost_json, boost_options])
cli = declare_dependency(link_with: cli_lib,
  dependencies: [base, ipam, transfer, net, http, api, boost_json, boost_options])
