test('follow', executable('test_follow', 'follower_test.cpp',
  dependencies: [usual, unit, syncer_follow, threads]))
