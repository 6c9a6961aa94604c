# Each fuzzer is one function in fuzz_NAME.cpp that parses external input. It starts from the corpus
# in corpus/NAME. The fuzzers use libFuzzer, so they are built only with clang and -Dfuzz=true.
# Each row has a name and its dependencies.
fuzzers = [
  ['http_request', [base, http]],
  ['http_response', [base, http]],
  ['api_request', [api, netbox]],
  ['filter', [api]],
  ['cidr', [ipam]],
  ['nat', [ipam]],
  ['dhcp_values', [api]],
  ['transfer', [transfer, syncer_dhcp]],
  ['workbook', [transfer]],
  ['source_fields', [transfer]],
  ['sightings', [transfer]],
  ['snmp_walk', [transfer]],
  ['command', [ipam]],
  ['outcome', [ipam]],
  ['state_tags', [state]],
  ['key_records', [state]],
  ['services', [api]],
  ['node_report', [server_config]],
  ['event_stream', [client]],
  ['oidc_response', [oidc]],
  ['ldap_response', [ldap]],
  ['dns_sync', [syncer_dns]],
  ['notify', [syncer_notify]],
  ['scan_reply', [scan_core]],
  ['cni', [cni]],
  ['tls', [net]],
  ['frame', [raft_transport]],
  ['message', [raft_transport]],
  ['introduction', [raft_transport]],
  ['log_record', [ipam, raft_driver]],
  ['snapshot_chunk', [raft_driver]],
  ['cluster_json', [server_config]],
  ['invitation', [server_config]],
]

if get_option('fuzz')
  sanitized = '-fsanitize=fuzzer'
  executable('fuzz_canary', 'fuzz_canary.cpp', cpp_args: sanitized, link_args: sanitized)
  foreach fuzzer : fuzzers
    executable('fuzz_' + fuzzer[0], 'fuzz_' + fuzzer[0] + '.cpp', dependencies: [usual, fuzzer[1]],
      cpp_args: sanitized, link_args: sanitized)
  endforeach
endif
