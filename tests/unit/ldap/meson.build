test('ldap', executable('test_ldap', 'accounts_test.cpp', dependencies: [quick, unit, ldap]))
