counter = executable('counter', '../../examples/counter/counter.cpp',
  dependencies: [quick, raft_replica])
readme_source = custom_target(input: '../../raft/README.md', output: 'guests.cpp', capture: true,
  command: ['sed', '-n', '/^#include "raft/,/^```/{/^```/!p}', '@INPUT@'])
executable('guests', readme_source, dependencies: [quick, raft_replica])

test('raft replica', executable('test_replica', 'replica_test.cpp',
  dependencies: [quick, unit, raft_replica]))
test('raft counter', find_program('counters.py'), args: [counter], timeout: 120)
