project('ipam', 'cpp',
  version: '2.2.0',
  meson_version: '>=1.0.0',
  default_options: [
    'warning_level=2',
    'optimization=2',
    'debug=false',
    'b_staticpic=false',
    'b_ndebug=false',
  ])

cpp = meson.get_compiler('cpp')
is_clang = cpp.get_id() == 'clang'
if cpp.version().version_compare(is_clang ? '<22' : '<16')
  error('ipam needs g++ 16 or clang 22, but the compiler is @0@ @1@. Set CXX to a newer one.'.format(
    cpp.get_id(), cpp.version()))
endif

# The option cpp_std of Meson 1.0 does not know this standard.
standard = ['-std=c++23']
if is_clang
  # Clang must use the standard library of g++ 16, which may lie outside the system's folders.
  gcc = run_command(find_program('g++-16', 'g++'), '-print-libgcc-file-name', check: true)
  gcc_folder = import('fs').parent(gcc.stdout().strip())
  standard += '--gcc-install-dir=' + gcc_folder
  add_project_link_arguments(standard[1], '-Wl,-rpath,' + gcc_folder / '../../..', language: 'cpp')
endif
add_project_arguments(standard, language: 'cpp')

add_project_arguments(
  '-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS',
  '-DIPAM_VERSION="' + meson.project_version() + '"',
  # A failed assertion names its file without the clone's path, which would also defeat ccache.
  '-fmacro-prefix-map=' + meson.project_source_root() + '/=',
  '-Wno-cpp',  # Abseil includes <ciso646>, of which the standard library warns.
  cpp.get_supported_arguments('-Wnon-virtual-dtor', '-Wimplicit-fallthrough'),
  language: 'cpp')

if meson.is_subproject()
  # What a compiler that we have not tried warns of is not the user's error.
  add_project_arguments('-Wno-error', language: 'cpp')
endif
if get_option('unity') == 'off'
  add_project_arguments('-Wshadow', language: 'cpp')
elif cpp.get_id() == 'gcc'
  # Sources that are compiled in groups see each other's functions, which a variable may shadow, and
  # look like headers, where a type with a member of an anonymous namespace would be a mistake.
  add_project_arguments('-Wshadow=local', '-Wno-subobject-linkage', language: 'cpp')
  # Next to nothing of what the compiler has read is garbage: it need not look before it has 768 MiB.
  add_project_arguments('--param=ggc-min-heapsize=786432', language: 'cpp')
endif

if not is_clang
  # These warnings are false alarms. The first sees an empty std::optional being read behind its
  # check, and the others see a copy past the end when a vector is assigned a list of one element.
  add_project_arguments('-Wno-maybe-uninitialized', '-Wno-array-bounds', '-Wno-stringop-overread',
    language: 'cpp')
  pass_arguments = []
  if get_option('optimization') == '1'
    # These passes take much of the time that g++ spends on generating code, and gain little.
    pass_arguments = ['-fno-inline-functions-called-once', '-fno-tree-pta', '-fno-ipa-modref',
      '-fno-tree-dominator-opts', '-fno-tree-loop-optimize', '-fno-move-loop-invariants',
      '-fno-tree-ch', '-fno-tree-slsr', '-fno-tree-reassoc', '-fno-tree-sink', '-fno-tree-bit-ccp',
      '-fno-ssa-backprop', '-fno-thread-jumps', '-fno-ipa-reference', '-fno-dse',
      '-fno-if-conversion', '-fno-if-conversion2']
  endif
  add_project_arguments(pass_arguments, language: 'cpp')
endif

# Hardening, because the server parses input from the network. A packager who chooses the
# optimization `plain` brings their own flags, and so does a project that uses the Raft library.
# Every build needs the library's assertions, so that reading the missing side of a std::expected
# ends the process. They are not part of any dependency, so other programs do not inherit them.
hardening_arguments = ['-D_GLIBCXX_ASSERTIONS']
if not meson.is_subproject() and get_option('optimization') not in ['plain', '0']
  hardening_arguments += cpp.get_supported_arguments('-fstack-protector-strong',
    '-fstack-clash-protection')
  # AddressSanitizer has its own, more exact versions of these checks.
  if get_option('b_sanitize') == 'none'
    hardening_arguments += ['-U_FORTIFY_SOURCE', '-D_FORTIFY_SOURCE=2']
  endif
  add_project_link_arguments(cpp.get_supported_link_arguments('-Wl,-z,relro', '-Wl,-z,now'),
    language: 'cpp')
endif
add_project_arguments(hardening_arguments, language: 'cpp')

# A debugger finds the symbols of a stripped binary by its build ID, which not every g++ adds.
add_project_link_arguments(cpp.get_supported_link_arguments('-Wl,--build-id'), language: 'cpp')

# These are the two builds of scripts/build.sh --optimized. The precompiled header needs the same
# options as the sources, so it repeats those that Meson adds.
profile_arguments = []
if get_option('b_pgo') == 'generate'
  profile_arguments = ['-fprofile-generate']
elif get_option('b_pgo') == 'use'
  # Code that the training has not run is optimized as usual, and not for size. The profile makes
  # g++ inline differently and give false warnings, and the ordinary build has checked the sources.
  profile_arguments = ['-fprofile-use', '-fprofile-correction', '-fprofile-partial-training',
    '-Wno-missing-profile', '-Wno-error']
  # A backtrace needs the line tables of this very binary, because no two trainings are equal.
  profile_arguments += '-g1'
  add_project_arguments(profile_arguments, language: 'cpp')
  add_project_link_arguments(profile_arguments, '-O2', '-w', language: 'cpp')
endif

# Coverage of everything that a fuzzer reaches, not of its own file alone. What none of them reaches
# compiles in three quarters of the time without.
not_fuzzed = []
if get_option('fuzz')
  add_project_arguments('-fsanitize=fuzzer-no-link',
    '-fsanitize-coverage-ignorelist=' + meson.project_source_root() / 'tests/fuzz/without_coverage.txt',
    language: 'cpp')
  not_fuzzed = ['-fno-sanitize=fuzzer-no-link', '-Wno-unused-command-line-argument']
endif

# The release binary is one file to copy: everything but glibc is linked in. A library leaves that to
# the program that it becomes a part of.
portable = get_option('portable') and not meson.is_subproject()
# If one static library is missing, all are shared. In a mixture, a shared library would bring a
# second copy of libstdc++ or OpenSSL into the process.
foreach name : ['stdc++', 'sqlite3', 'ssl', 'crypto', 'boost_json', 'boost_program_options',
    'boost_url', 'absl_base', 'utf8proc', 'freexl', 'minizip', 'z', 'expat', 'ldns', 'lber']
  if portable and not cpp.find_library(name, static: true, required: false).found()
    message('note: lib@0@.a is missing, so the binary uses shared libraries'.format(name))
    portable = false
  endif
endforeach
if portable
  add_project_link_arguments('-static-libstdc++', '-static-libgcc', language: 'cpp')
endif

# The libstdc++ of conda-forge was configured for a glibc without this function. Its timed waits
# would then follow the wall clock, and stop while that is set back. The macro is part of the
# dependency, because a program on raft/ must define the same condition variable as raft/ does.
clock_arguments = []
if cpp.has_header_symbol('pthread.h', 'pthread_cond_clockwait')
  clock_arguments = ['-D_GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT=1']
endif
threads = declare_dependency(compile_args: clock_arguments, dependencies: dependency('threads'))
sqlite = dependency('sqlite3', version: '>=3.40', static: portable,
  fallback: ['sqlite3', 'sqlite3_dep'])
openssl = dependency('openssl', version: '>=3.0', static: portable)
# Compiling fmt into every file is slow, and Debian has no static library of it, so we make one from
# the headers of the versions that we know. Only a static build with another version goes without.
fmt_version = cpp.has_header('fmt/format.h') ? cpp.compute_int('FMT_VERSION',
  prefix: '#include <fmt/core.h>') : 0
fmt_arguments = []
if fmt_version >= 90000 and fmt_version < 110000
  fmt = declare_dependency(link_with: static_library('fmt', 'src/precompiled/fmt_library.cpp'))
elif fmt_version > 0 and (portable or not dependency('fmt', required: false).found())
  fmt_arguments = ['-DFMT_HEADER_ONLY']
  fmt = declare_dependency(compile_args: fmt_arguments)
else
  fmt = dependency('fmt', fallback: ['fmt', 'fmt_dep'])
endif
# Part of the dependency, so that a program on raft/ compiles Asio as raft/ did: its classes differ by
# these.
asio_arguments = [
  '-DASIO_STANDALONE',
  '-DASIO_NO_DEPRECATED',
  # Asio would find it or not by which standard header came first: one answer for all files.
  '-DASIO_DISABLE_STD_ALIGNED_ALLOC',
]
if is_clang
  # Asio 1.22 recognises coroutines under clang only when told.
  asio_arguments += ['-DASIO_HAS_CO_AWAIT=1', '-DASIO_HAS_STD_COROUTINE=1']
else
  # At -O1, g++ inlines only the operator new of Asio's coroutine frames, and then sees a mismatch.
  asio_arguments += ['-Wno-mismatched-new-delete']
endif
has_asio = cpp.has_header('asio.hpp')
if has_asio
  asio = declare_dependency(compile_args: asio_arguments, dependencies: threads)
else
  asio = declare_dependency(compile_args: asio_arguments,
    dependencies: dependency('asio', fallback: ['asio', 'asio_dep']))
endif

include = include_directories('.', 'src', is_system: meson.is_subproject())

subdir('src/precompiled')
subdir('src/base')
subdir('src/sqlite')
subdir('src/net')
subdir('raft')

# All that another project gets: see examples/counter.
meson.override_dependency('ipam-raft', raft_replica)
if meson.is_subproject()
  subdir_done()
endif

boost_json = dependency('boost', modules: ['json'], static: portable, version: '>=1.81')
boost_options = dependency('boost', modules: ['program_options'], static: portable,
  version: '>=1.81')

boost_url = dependency('boost', modules: ['url'], static: portable, version: '>=1.81')
absl_btree = dependency('absl_btree', static: portable)
utf8proc = dependency('libutf8proc', static: portable)

# The libraries that read workbooks, XML and DNS zone files.
file_libraries = []
foreach name : ['freexl', 'minizip', 'zlib', 'expat']
  file_libraries += dependency(name, static: portable)
endforeach
file_libraries += [cpp.find_library('ldns', static: portable, has_headers: 'ldns/ldns.h'), openssl]

# liblber encodes the messages of LDAP. A static libldap would also need GnuTLS and Cyrus SASL.
lber = cpp.find_library('lber', static: portable, has_headers: 'lber.h')

# The binary's malloc. What the io thread allocates the databases' threads free: glibc's is slow at
# that. Sanitizers bring their own.
if get_option('portable') and get_option('b_sanitize') == 'none'
  allocator = cpp.find_library('tcmalloc_minimal', static: true, required: false)
  if not allocator.found()
    message('without tcmalloc the binary is slower under load: install libgoogle-perftools-dev')
  endif
else
  allocator = dependency('', required: false)
endif

subdir('src')

# The binary writes its manual pages and completions itself.
if meson.can_run_host_binaries()
  prefix = get_option('prefix')
  custom_target('installed files', output: ['share', 'lib'], depfile: 'installed_files.d',
    command: [files('scripts/installed_files.py'), ipam_binary, '@OUTDIR@',
      '--bindir', prefix / get_option('bindir'), '--depfile', '@DEPFILE@'],
    install: true, install_dir: [prefix, prefix])
endif

# Not for whoever only installs: `meson install` would build all of them first.
if get_option('tests')
  if cpp.has_header('doctest/doctest.h')
    doctest = declare_dependency()
  else
    doctest = dependency('doctest', fallback: ['doctest', 'doctest_dep'])
  endif
  subdir('tests')
  subdir('tools')
endif
