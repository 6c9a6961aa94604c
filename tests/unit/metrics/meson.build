test('metrics', executable('test_metrics', 'text_format_test.cpp',
  dependencies: [usual, unit, metrics]))
