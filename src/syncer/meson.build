# The commands share only `follow`.
subdir('follow')
subdir('dns')
subdir('dhcp')
subdir('notify')

# These two are small, so they share a library (see ../meson.build).
dns_and_notify_lib = static_library('dns_and_notify', syncer_dns_sources, syncer_notify_sources,
  dependencies: [usual, syncer_dns_needs, syncer_notify_needs])
syncer_dns = declare_dependency(link_with: dns_and_notify_lib, dependencies: syncer_dns_needs)
syncer_notify = declare_dependency(link_with: dns_and_notify_lib, dependencies: syncer_notify_needs)

syncer = declare_dependency(dependencies: [syncer_dns, syncer_dhcp, syncer_notify])
