syncer_follow = declare_dependency(dependencies: cli,
  link_with: static_library('syncer_follow',
    files('follower.cpp', 'program.cpp', 'stop_signals.cpp'), dependencies: [usual, cli]))
