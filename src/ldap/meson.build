ldap_sources = files('accounts.cpp', 'connection.cpp', 'directory.cpp',
  'messages.cpp', 'lockout_guard.cpp', 'survey.cpp', 'account_status.cpp')
ldap_needs = [client, lber]
