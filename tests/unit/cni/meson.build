test('cni', executable('test_cni', 'call_test.cpp', dependencies: [usual, unit, cni]))
