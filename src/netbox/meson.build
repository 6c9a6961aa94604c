netbox_lib = static_library('netbox', 'filter.cpp', 'form.cpp', 'lists.cpp', 'objects.cpp',
  'page.cpp', 'reads.cpp', 'route.cpp', 'writes.cpp', 'references.cpp',
  'item.cpp', 'vrf_writes.cpp',
  'condition.cpp', 'ranges.cpp', 'range_addresses.cpp', 'aggregates.cpp', 'custom_fields.cpp',
  'catalog_display.cpp', 'catalog_filter.cpp', 'catalog_form.cpp', 'catalog_reads.cpp',
  'catalog_schema.cpp', 'catalog_writes.cpp', 'past_catalog.cpp',
  dependencies: [usual, api])
netbox = declare_dependency(link_with: netbox_lib, dependencies: api)
