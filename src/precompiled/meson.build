# Each target names one of these among its dependencies, to choose how it is compiled:
#   usual       with the optimization of the build
#   usual_api   the same, and the headers of the API's core are precompiled too
#   busy        like usual, but a build with sanitizers also optimizes these targets, because the
#               tests spend most of their time in them
#   quick, quick_api
#               without optimization, which halves the time to compile a test that runs briefly
#
# If sources are compiled in groups, these dependencies bring a shared precompiled header. Meson's
# cpp_pch would build one for each target, which costs more time than it saves.
level = get_option('optimization')
sanitizers = get_option('b_sanitize')

usual_arguments = level == 'plain' ? [] : ['-O' + level]
busy_arguments = sanitizers == 'none' ? [] : ['-O1']
has_quick_level = level == '1' and sanitizers == 'none' and not is_clang
quick_arguments = has_quick_level ? ['-O0', '-ffold-simple-inlines'] : usual_arguments

headers = {}
if get_option('unity') != 'off' and not meson.is_subproject() and fmt_version > 0 and has_asio
  # All that changes the meaning of the header, or what is made of it.
  options = [standard, '-I' + meson.project_source_root(),
    '-I' + meson.project_source_root() / 'src', '-D_FILE_OFFSET_BITS=64', '-pthread', fmt_arguments,
    clock_arguments, '-DBOOST_ALL_NO_LIB',
    get_option('debug') ? '-g' : [], sanitizers == 'none' ? [] : '-fsanitize=' + sanitizers,
    is_clang ? ['-fpch-instantiate-templates', asio_arguments] : pass_arguments,
    hardening_arguments, profile_arguments, get_option('b_lto') ? '-flto' : [],
    get_option('cpp_args')]
  # One is enough for clang, which loads only what a source uses.
  ways = is_clang ? {'usual': 'api.hpp'} : {'usual': 'common.hpp', 'usual_api': 'api.hpp'}
  if has_quick_level
    ways += {'quick': 'common.hpp', 'quick_api': 'api.hpp'}
  endif
  foreach name, header : ways
    optimization = name.startswith('quick') ? [quick_arguments, '-Wno-cpp'] : usual_arguments
    # ccache must compare the sources and not their preprocessed text. After an edit of a comment,
    # g++ would not recognize a header in the cached result, and would include it twice.
    compiled = custom_target(name + ' header', output: name + '.hpp.gch', depfile: name + '.d',
      env: {'CCACHE_DEPEND': '1'},
      input: configure_file(input: 'header.in', output: name + '.hpp',
        configuration: {'HEADER': header}),
      command: [cpp.cmd_array(), options, optimization, '-MD', '-MF', '@DEPFILE@',
        '-x', 'c++-header', '-c', '@INPUT@', '-o', '@OUTPUT@'])
    path = meson.current_build_dir() / name + '.hpp'
    if is_clang  # would refuse it for another optimization, or for the fuzzers' coverage
      use = ['-include-pch', path + '.gch', '-Xclang', '-fno-validate-pch']
    else  # says so where it does not fit, and reads the text
      use = ['-include', path, '-Wno-error=invalid-pch']
    endif
    headers += {name: declare_dependency(compile_args: [use, '-DBOOST_ALL_NO_LIB'],
      sources: compiled, dependencies: threads)}
  endforeach
endif

usual_header = headers.get('usual', [])
usual = declare_dependency(compile_args: usual_arguments, dependencies: usual_header)
busy = declare_dependency(compile_args: [usual_arguments, busy_arguments],
  dependencies: usual_header)
api_header = headers.get('usual_api', usual_header)
usual_api = declare_dependency(compile_args: usual_arguments, dependencies: api_header)
quick = declare_dependency(compile_args: quick_arguments,
  dependencies: headers.get('quick', usual_header))
quick_api = declare_dependency(compile_args: quick_arguments,
  dependencies: headers.get('quick_api', api_header))
