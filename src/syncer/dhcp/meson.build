syncer_dhcp_sources = files('command.cpp')
syncer_dhcp = declare_dependency(dependencies: syncer_follow,
  link_with: static_library('syncer_dhcp', syncer_dhcp_sources, dependencies: [usual, syncer_follow]))
