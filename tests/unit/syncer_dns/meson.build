test('syncer_dns', executable('test_syncer_dns', 'convergence_test.cpp', 'decision_test.cpp',
  'ownership_test.cpp', 'parser_test.cpp', 'response_test.cpp', 'active_directory_test.cpp',
  dependencies: [quick, unit, syncer_dns]))
