test('server', executable('test_server', 'backup_performer_test.cpp', 'cluster_commands_test.cpp',
  'cluster_config_test.cpp', 'cluster_secret_test.cpp', 'directory_lock_test.cpp',
  'explain_test.cpp', 'guide_test.cpp', 'history_test.cpp', 'ignored_variables_test.cpp',
  'index_waiters_test.cpp', 'machine_servers_test.cpp', 'metrics_test.cpp', 'no_history_test.cpp',
  'node_files_test.cpp', 'options_test.cpp', 'peer_problems_test.cpp', 'proxy_settings_test.cpp',
  'diagnosis_test.cpp', 'problem_watch_test.cpp', 'restoration_test.cpp', 'settings_test.cpp',
  'oidc_settings_test.cpp', 'provider_calls_test.cpp', 'invitation_test.cpp',
  'store_waits_test.cpp', 'unmade_database_test.cpp', 'cluster_judge_test.cpp',
  dependencies: [usual_api, unit, api_harness, app]), timeout: 120)
