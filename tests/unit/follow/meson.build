test('follow', executable('test_follow', 'follower_test.cpp', 'retries_test.cpp',
  'service_schedule_test.cpp', dependencies: [quick, unit, syncer_follow, threads]))
