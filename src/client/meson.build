client_sources = files('attempts.cpp', 'channel.cpp', 'connection.cpp', 'endpoint.cpp',
  'event_stream.cpp', 'failover_connection.cpp', 'http_connection.cpp', 'json.cpp', 'lookup.cpp',
  'problem.cpp', 'proxy.cpp', 'request.cpp', 'resend.cpp', 'wait_limits.cpp',
  'secret_file.cpp', 'secrets.cpp', 'probes.cpp', 'liveness.cpp', 'doubt.cpp')
client_lib = static_library('client', client_sources,
  dependencies: [usual, base, ipam, net, http, api, boost_json])
client = declare_dependency(link_with: client_lib,
  dependencies: [base, ipam, net, http, api, boost_json])
