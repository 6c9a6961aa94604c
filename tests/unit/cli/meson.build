test('cli', executable('test_cli', 'arguments_test.cpp', 'backup_test.cpp', 'commands_test.cpp',
  'advice_test.cpp', 'card_test.cpp', 'cluster_status_test.cpp', 'command_names_test.cpp',
  'drawing_test.cpp', 'import_test.cpp',
  'output_test.cpp', 'people_subnets_test.cpp', 'plan_commands_test.cpp',
  'reference_test.cpp', 'run_test.cpp', 'target_test.cpp', 'tls_test.cpp', 'table_test.cpp',
  'vlan_commands_test.cpp',
  'where_option_test.cpp',
  'import_includes_test.cpp', 'retries_test.cpp', 'long_list_test.cpp', 'login_test.cpp',
  dependencies: [quick, unit, cli, http, net, threads]))
