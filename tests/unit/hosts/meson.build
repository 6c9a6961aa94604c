test('hosts', executable('test_hosts', 'address_oracle.cpp', 'draw.cpp', 'driver.cpp',
  'findings_test.cpp', 'grant_oracle.cpp', 'hosts_test.cpp',
  'native_generators.cpp', 'netbox_generators.cpp', 'oracle.cpp', 'plan.cpp', 'rights.cpp',
  'scope_oracle.cpp', 'server.cpp', 'statistics_oracle.cpp', 'vlan_oracle.cpp',
  dependencies: [usual_api, unit, api_harness, netbox]), timeout: 300, priority: 1)
