test('syncer_dns', executable('test_syncer_dns', 'convergence_test.cpp', 'decision_test.cpp',
  'parser_test.cpp', dependencies: [calm, unit, syncer_dns]))
