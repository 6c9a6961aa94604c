test('scan', executable('test_scan', 'names_test.cpp', 'packets_test.cpp', 'sweep_test.cpp',
  dependencies: [calm, unit, scan_core]))
