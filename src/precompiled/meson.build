# How a target is compiled. Each names one of these among its dependencies, and hands on none:
#   usual   as the build says, but for some passes of g++
#   busy    the same; but a build with sanitizers takes longer to compile than to test, and optimizes
#           only these, which the tests spend their time in
#   engine  the same with all passes: without them a transaction takes 6 % longer
#   calm    hardly optimized, as its speed hardly counts. In the binary it is linked last: of an
#           inline function the first copy is taken.
#
# Where sources are compiled in groups, they bring a precompiled header. Meson's own cpp_pch makes one
# for each target, which costs more than the one group of a target saves.
is_clang = cpp.get_id() == 'clang'
level = get_option('optimization')
sanitizers = get_option('b_sanitize')

usual_arguments = level == 'plain' ? [] : ['-O' + level]
calm_arguments = level in ['2', '3'] ? ['-Og'] : usual_arguments
busy_arguments = sanitizers == 'none' ? [] : ['-O1']
if not is_clang
  # They take a fifth of its time, and save a request none.
  usual_arguments += ['-fno-code-hoisting', '-fno-crossjumping', '-fno-devirtualize-speculatively',
    '-fno-expensive-optimizations', '-fno-gcse', '-fno-ipa-icf', '-fno-ipa-modref', '-fno-ipa-sra',
    '-fno-partial-inlining', '-fno-rerun-cse-after-loop', '-fno-schedule-insns2',
    '-fno-thread-jumps', '-fno-tree-pre', '-fno-tree-tail-merge', '-fno-tree-vectorize']
endif

headers = {}
if get_option('unity') != 'off' and not meson.is_subproject() and fmt_version > 0 and has_asio
  # All that changes the meaning of the header, or what is made of it.
  options = ['-std=' + get_option('cpp_std'), '-I' + meson.project_source_root(),
    '-I' + meson.project_source_root() / 'src', '-D_FILE_OFFSET_BITS=64', '-pthread', fmt_arguments,
    get_option('debug') ? '-g' : [], sanitizers == 'none' ? [] : '-fsanitize=' + sanitizers,
    is_clang ? ['-fpch-instantiate-templates', asio_arguments] : '-fpeel-loops',
    get_option('cpp_args')]
  # One is enough for clang. g++ optimizes a source as its header was, whatever the options say.
  ways = {'usual': usual_arguments} + (is_clang ? {} : {'calm': calm_arguments})
  foreach name, arguments : ways
    compiled = custom_target(name + ' header', output: name + '.hpp.gch', depfile: name + '.d',
      input: configure_file(input: 'header.in', output: name + '.hpp', copy: true),
      command: [cpp.cmd_array(), options, arguments, '-MD', '-MF', '@DEPFILE@', '-x', 'c++-header',
        '-c', '@INPUT@', '-o', '@OUTPUT@'])
    path = meson.current_build_dir() / name + '.hpp'
    if is_clang  # would refuse it for another optimization, or for the fuzzers' coverage
      use = ['-include-pch', path + '.gch', '-Xclang', '-fno-validate-pch']
    else  # says so where it does not fit, and reads the text
      use = ['-include', path, '-Wno-error=invalid-pch']
    endif
    headers += {name: declare_dependency(compile_args: use, sources: compiled,
      dependencies: threads)}
  endforeach
endif

usual_header = headers.get('usual', [])
usual = declare_dependency(compile_args: usual_arguments, dependencies: usual_header)
busy = declare_dependency(compile_args: [usual_arguments, busy_arguments],
  dependencies: usual_header)
engine = is_clang ? busy : declare_dependency(compile_args: busy_arguments)
calm = declare_dependency(compile_args: calm_arguments,
  dependencies: headers.get('calm', usual_header))
