syncer_notify_sources = files('batch.cpp', 'command.cpp', 'events.cpp', 'receiver.cpp',
  'recorder.cpp', 'runner.cpp', 'webhook.cpp')
syncer_notify_needs = [syncer_follow, metrics]
