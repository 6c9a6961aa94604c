test('released_logs', executable('test_released_logs', 'log_file.cpp', 'replay_test.cpp',
  cpp_args: '-DRELEASED_LOGS="' + meson.current_source_dir() + '"',
  dependencies: [quick, unit, ipam, file_libraries]), timeout: 300)
executable('record_log', 'log_file.cpp', 'record.cpp', dependencies: [usual, ipam, file_libraries],
  build_by_default: false)
