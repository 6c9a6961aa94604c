test('metrics', executable('test_metrics', 'text_format_test.cpp',
  dependencies: [quick, unit, metrics]))
