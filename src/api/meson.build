api_sources = files(
  'auth/cross_origin.cpp', 'auth/failed_attempts.cpp', 'auth/proxy_sign_in.cpp',
  'auth/request_rate.cpp', 'auth/sign_in.cpp', 'core/caller.cpp', 'core/conditions.cpp',
  'core/error_wording.cpp', 'core/field_parsers.cpp',
  'query/first_outcome.cpp', 'core/forwarded.cpp', 'core/json.cpp', 'core/json_writer.cpp',
  'core/problems.cpp', 'core/query.cpp', 'core/render.cpp', 'core/text.cpp', 'openapi.cpp',
  'openapi_text.cpp', 'query/allocation_filter.cpp', 'query/allocation_list.cpp',
  'query/level_list.cpp', 'query/matching.cpp', 'query/network_filter.cpp',
  'query/network_name.cpp', 'query/object_at.cpp', 'query/pages.cpp', 'query/past_plan.cpp',
  'query/pinned_reader.cpp', 'query/plan_list.cpp', 'query/reader_at.cpp', 'route.cpp',
  'routes/addresses.cpp', 'routes/allocations.cpp', 'routes/audit.cpp', 'routes/backup.cpp',
  'routes/change_allocation.cpp', 'routes/create_allocation.cpp', 'routes/export.cpp',
  'routes/import.cpp', 'routes/import_plan.cpp', 'routes/import_rows.cpp', 'routes/map.cpp',
  'routes/networks.cpp', 'routes/reservations.cpp', 'routes/reshape.cpp', 'routes/search.cpp',
  'routes/subnets.cpp', 'routes/system.cpp', 'routes/tokens.cpp', 'routes/transactions.cpp',
  'routes/vrfs.cpp', 'routes/watch.cpp', 'watch/change_places.cpp', 'watch/touched_watch.cpp',
  'watch/watch_event.cpp', 'watch/watch_hub.cpp', 'watch/watch_ring.cpp',
  'routes/export_rows.cpp')
api_lib = static_library('api', api_sources,
  dependencies: [usual, base, ipam, transfer, http, boost_json])
api = declare_dependency(link_with: api_lib,
  dependencies: [base, ipam, transfer, http, boost_json])
