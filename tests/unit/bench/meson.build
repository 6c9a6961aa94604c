test('bench', executable('test_bench', 'load_test.cpp',
  '../../../tools/bench/bare_server.cpp', '../../../tools/bench/http_load.cpp',
  '../../../tools/bench/workloads.cpp', '../../../tools/bench/pgbench_log.cpp',
  '../../../tools/bench/random_keys.cpp',
  include_directories: include_directories('../../../tools'),
  dependencies: [quick, unit, http, asio, fmt]))
