syncer_dhcp_sources = files('command.cpp', 'config_text.cpp', 'decisions.cpp', 'guard.cpp',
  'installer.cpp', 'kea_base.cpp', 'kea_commands.cpp', 'kea_config.cpp', 'kea_control.cpp',
  'kea_comparison.cpp', 'kea_requirements.cpp', 'lease_safety.cpp',
  'plan_reader.cpp', 'processes.cpp', 'reload_timing.cpp', 'subnet_merger.cpp', 'sync_state.cpp',
  'kea_host.cpp', 'option_screen.cpp', 'subnet_interfaces.cpp', 'subnet_text.cpp',
  'served_networks.cpp', 'kea_placement.cpp', 'proposal.cpp', 'comparison/differences.cpp',
  'comparison/dhcpd_declarations.cpp', 'comparison/dnsmasq_declarations.cpp',
  'comparison/kea_declarations.cpp', 'comparison/oversights.cpp', 'comparison/own_file.cpp')
syncer_dhcp = declare_dependency(dependencies: syncer_follow,
  link_with: static_library('syncer_dhcp', syncer_dhcp_sources, dependencies: [usual, syncer_follow]))
