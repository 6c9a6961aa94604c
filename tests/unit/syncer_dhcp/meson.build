test('syncer_dhcp', executable('test_syncer_dhcp', 'decisions_test.cpp', 'installer_test.cpp',
  'guard_test.cpp', 'kea_base_test.cpp', 'kea_commands_test.cpp', 'reload_timing_test.cpp',
  'kea_requirements_test.cpp', 'differences_test.cpp', 'ipv6_test.cpp',
  dependencies: [quick, unit, syncer_dhcp, threads]))
