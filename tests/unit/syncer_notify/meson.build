test('syncer_notify', executable('test_syncer_notify', 'batch_test.cpp', 'events_test.cpp',
  'webhook_test.cpp', dependencies: [quick, unit, syncer_notify, threads]))
