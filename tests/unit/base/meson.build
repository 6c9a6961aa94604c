test('base', executable('test_base', 'base_test.cpp', 'codec_test.cpp', 'log_test.cpp',
  'log_queue_test.cpp', 'file_test.cpp', 'text_test.cpp',
  'unicode_test.cpp', 'alternatives_test.cpp',
  dependencies: [quick, unit, base, boost_json]))
