# One precompiled header for all targets that are compiled in groups. Meson's own cpp_pch makes one
# for each target, which costs more than the one or two groups of a target save.
precompiled = declare_dependency()
if get_option('unity') == 'off' or meson.is_subproject() or fmt_version == 0 or not has_asio
  subdir_done()
endif

level = get_option('optimization')
sanitizers = get_option('b_sanitize')
# All that changes the meaning of these headers.
header_arguments = ['-std=' + get_option('cpp_std'), '-D_FILE_OFFSET_BITS=64', '-pthread',
  fmt_arguments, level == 'plain' ? [] : '-O' + level,
  get_option('debug') ? '-g' : [], sanitizers == 'none' ? [] : '-fsanitize=' + sanitizers,
  get_option('cpp_args')]
header = meson.current_build_dir() / 'common.hpp'
if cpp.get_id() == 'clang'
  header_arguments += ['-fpch-instantiate-templates', asio_arguments]
  # Targets differ in optimization and in the fuzzers' coverage, for which clang would refuse it.
  use_arguments = ['-include-pch', header + '.gch', '-Xclang', '-fno-validate-pch']
else
  # Where the options of a target do not fit, g++ says so and reads the text that lies beside it.
  use_arguments = ['-include', header, '-Wno-error=invalid-pch']
endif
precompiled = declare_dependency(compile_args: use_arguments, dependencies: threads,
  sources: custom_target('precompiled header', output: 'common.hpp.gch', depfile: 'common.d',
    input: configure_file(input: 'common.hpp', output: 'common.hpp', copy: true),
    command: [cpp.cmd_array(), header_arguments, '-MD', '-MF', '@DEPFILE@', '-x', 'c++-header',
      '-c', '@INPUT@', '-o', '@OUTPUT@']))
