api_sources = files('addresses.cpp', 'allocation_filter.cpp', 'allocation_list.cpp',
  'allocations.cpp', 'audit.cpp', 'backup.cpp', 'caller.cpp', 'change_allocation.cpp',
  'conditions.cpp', 'create_allocation.cpp', 'export.cpp', 'failed_attempts.cpp', 'import.cpp',
  'first_outcome.cpp', 'pinned_reader.cpp',
  'forwarded.cpp', 'import_plan.cpp', 'import_rows.cpp', 'cross_origin.cpp', 'network_name.cpp',
  'json.cpp', 'json_writer.cpp', 'level_list.cpp', 'map.cpp', 'matching.cpp', 'network_filter.cpp', 'networks.cpp',
  'openapi.cpp', 'openapi_text.cpp', 'object_at.cpp', 'pages.cpp', 'past_plan.cpp',
  'plan_list.cpp', 'problems.cpp', 'proxy_sign_in.cpp', 'query.cpp', 'reader_at.cpp', 'render.cpp', 'request_rate.cpp',
  'reservations.cpp', 'reshape.cpp', 'route.cpp', 'search.cpp', 'sign_in.cpp', 'subnets.cpp',
  'system.cpp', 'text.cpp', 'tokens.cpp',
  'transactions.cpp', 'vrfs.cpp', 'touched_watch.cpp', 'watch.cpp', 'watch_event.cpp',
  'watch_hub.cpp', 'watch_ring.cpp', 'change_places.cpp')
api_lib = static_library('api', api_sources,
  dependencies: [usual, base, ipam, transfer, http, boost_json])
api = declare_dependency(link_with: api_lib,
  dependencies: [base, ipam, transfer, http, boost_json])
