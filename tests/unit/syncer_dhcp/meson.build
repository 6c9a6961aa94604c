test('syncer_dhcp', executable('test_syncer_dhcp', 'decisions_test.cpp', 'installer_test.cpp',
  dependencies: [calm, unit, syncer_dhcp, threads]))
