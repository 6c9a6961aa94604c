test('scan', executable('test_scan', 'packets_test.cpp', 'sweep_test.cpp',
  dependencies: [calm, unit, scan_core]))
