syncer_notify_sources = files('batch.cpp', 'command.cpp', 'events.cpp', 'receiver.cpp',
  'recorder.cpp', 'runner.cpp', 'webhook.cpp')
syncer_notify = declare_dependency(dependencies: [syncer_follow, metrics],
  link_with: static_library('syncer_notify', syncer_notify_sources,
    dependencies: [usual, syncer_follow, metrics]))
