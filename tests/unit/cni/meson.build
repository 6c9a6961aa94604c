test('cni', executable('test_cni', 'call_test.cpp', 'plan_client_test.cpp',
  dependencies: [quick, unit, cni]))
