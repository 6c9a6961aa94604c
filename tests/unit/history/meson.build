test('history', executable('test_history', 'history_feed_test.cpp', 'write_message_test.cpp',
  dependencies: [quick_api, unit, api_harness, netbox]), timeout: 120)
