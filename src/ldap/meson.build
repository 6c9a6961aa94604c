ldap_lib = static_library('ldap_client', 'accounts.cpp', 'connection.cpp', 'directory.cpp',
  'messages.cpp', 'lockout_guard.cpp', 'survey.cpp', 'account_status.cpp',
  dependencies: [usual, client, lber])
ldap = declare_dependency(link_with: ldap_lib, dependencies: client)
