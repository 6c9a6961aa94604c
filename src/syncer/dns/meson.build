syncer_dns_sources = files('bookmark.cpp', 'key_file.cpp', 'plan.cpp', 'plan_json.cpp', 'zone.cpp',
  'zone_sync.cpp', 'synchronizer.cpp', 'report.cpp', 'api_source.cpp', 'dns_connection.cpp',
  'runner.cpp', 'command.cpp', 'scope.cpp', 'signed_message.cpp', 'wire.cpp', 'keytab.cpp',
  'key_negotiation.cpp', 'gssapi.cpp', 'kerberos.cpp', 'dependents.cpp')
# MIT Kerberos is loaded at run time, so the build needs only its headers.
cpp.has_header('gssapi/gssapi_ext.h', required: true)
syncer_dns_needs = [syncer_follow, metrics]
