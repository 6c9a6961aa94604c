test('follow', executable('test_follow', 'follower_test.cpp',
  dependencies: [calm, unit, syncer_follow, threads]))
