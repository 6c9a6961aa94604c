syncer_dns_sources = files('command.cpp')
syncer_dns = declare_dependency(dependencies: syncer_follow,
  link_with: static_library('syncer_dns', syncer_dns_sources, dependencies: [usual, syncer_follow]))
