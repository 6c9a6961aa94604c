executable('simulate', 'simulate.cpp', dependencies: [usual, node_simulation_mutants, fmt])
executable('trace_hash', 'trace_hash.cpp', dependencies: [usual, node_simulation, fmt])
executable('mutants', 'mutants.cpp', dependencies: [usual, node_simulation_mutants, fmt])
slow_disk = shared_module('slow_disk', 'bench/slow_disk_library.cpp', name_prefix: '',
  include_directories: include_directories('.'), dependencies: threads,
  link_args: '-Wl,--exclude-libs,ALL')
executable('bench', 'bench/main.cpp', 'bench/bare_server.cpp', 'bench/clusters.cpp',
  'bench/cpu_times.cpp', 'bench/failover.cpp', 'bench/fixture.cpp', 'bench/guard.cpp',
  'bench/http_load.cpp', 'bench/machine.cpp', 'bench/measurements.cpp', 'bench/processes.cpp',
  'bench/report.cpp', 'bench/size.cpp', 'bench/workloads.cpp', 'bench/observations.cpp',
  'bench/pgbench_log.cpp', 'bench/postgres.cpp', 'bench/random_keys.cpp', 'bench/writes.cpp',
  'bench/host_turnover.cpp', 'bench/sustained.cpp', 'bench/slow_disk.cpp', link_depends: slow_disk,
  include_directories: include_directories('.'),
  dependencies: [usual, ipam, http, cli, asio, boost_json, fmt])
