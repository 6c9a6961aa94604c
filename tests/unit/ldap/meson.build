test('ldap', executable('test_ldap', 'accounts_test.cpp', dependencies: [usual, unit, ldap]))
