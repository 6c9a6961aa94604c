test('cni', executable('test_cni', 'call_test.cpp', dependencies: [calm, unit, cni]))
