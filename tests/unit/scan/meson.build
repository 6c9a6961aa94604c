test('scan', executable('test_scan', 'names_test.cpp', 'packets_test.cpp', 'sweep_test.cpp',
  'findings_test.cpp', dependencies: [quick, unit, scan_core]))
