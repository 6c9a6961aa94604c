test('history', executable('test_history', 'history_feed_test.cpp', 'write_message_test.cpp',
  dependencies: [calm, unit, api, netbox]), timeout: 120)
