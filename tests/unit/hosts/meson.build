hosts = executable('test_hosts', 'address_oracle.cpp', 'coverage_test.cpp', 'draw.cpp',
  'driver.cpp', 'findings_test.cpp', 'grant_oracle.cpp', 'hosts_test.cpp', 'native_generators.cpp',
  'netbox_generators.cpp', 'operations.cpp', 'oracle.cpp', 'placeholders.cpp', 'plan.cpp',
  'protection_oracle.cpp', 'rights.cpp', 'scope_oracle.cpp', 'sequences_test.cpp', 'server.cpp',
  'statistics_oracle.cpp', 'vlan_oracle.cpp', 'warnings.cpp', 'edited_exports_test.cpp',
  'assigned_subnets_test.cpp', 'vacating_oracle.cpp', 'nat_oracle.cpp', 'nat_test.cpp',
  dependencies: [usual_api, unit, api_harness, netbox])
test('hosts', hosts, args: ['-tce=pairs*'], timeout: 300, priority: 1)
test('host_pairs', hosts, args: ['-tc=pairs*'], timeout: 300, priority: 1)
