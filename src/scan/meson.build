# The pure files are a library of their own, so that their tests and fuzzer do not link the CLI.
scan_core = declare_dependency(dependencies: [base, ipam, transfer, file_libraries],
  link_with: static_library('scan_core',
    files('findings.cpp', 'lookups.cpp', 'packets.cpp', 'ptr_messages.cpp', 'sweep.cpp',
      'targets.cpp'),
    dependencies: [usual, base, ipam, file_libraries]))
scan_sources = files('command.cpp', 'interfaces.cpp', 'networks.cpp', 'prober.cpp', 'resolver.cpp',
  'routers.cpp', 'routes.cpp', 'sockets.cpp')
scan_needs = [scan_core, cli, syncer_follow]
