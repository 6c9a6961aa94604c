doctest_main = static_library('doctest_main', 'unit/main.cpp', dependencies: doctest,
  cpp_args: not_fuzzed)
unit = declare_dependency(link_with: doctest_main, dependencies: [doctest, allocator],
  compile_args: not_fuzzed)
if get_option('b_sanitize') == 'thread'
  executable('race_canary', 'race_canary.cpp', dependencies: threads)
endif
subdir('unit')
subdir('library')
subdir('mutants')
subdir('simulation')
subdir('search')
subdir('fuzz')
