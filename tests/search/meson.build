executable('explore', 'fingerprint.cpp', 'machine.cpp', 'main.cpp', 'model.cpp', 'properties.cpp',
  'search.cpp', 'transitions.cpp',
  dependencies: [usual, simulator, raft_core_mutants], cpp_args: not_fuzzed)
