syncer_dhcp_sources = files('command.cpp', 'config_text.cpp', 'decisions.cpp', 'installer.cpp',
  'kea_base.cpp', 'processes.cpp')
syncer_dhcp = declare_dependency(dependencies: syncer_follow,
  link_with: static_library('syncer_dhcp', syncer_dhcp_sources, dependencies: [usual, syncer_follow]))
