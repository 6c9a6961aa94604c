# The binary itself is defined in ../server/meson.build, because scripts and users rely on its path,
# build/src/server/ipam.
app_main = files('main.cpp')
if allocator.found()
  app_main += files('huge_pages.cpp')
endif

# A static build with glibc 2.35 to 2.37 needs three functions to run with 2.34. With a later glibc,
# the static libraries use too many newer ones. Link-time optimization would discard the functions
# before the linker sees libgcc call them.
old_glibc = []
if portable and host_machine.cpu_family() in ['x86_64', 'aarch64']
  if cpp.get_define('__GLIBC_MINOR__', prefix: '#include <features.h>') in ['35', '36', '37']
    old_glibc = static_library('old_glibc', 'old_glibc.cpp', cpp_args: '-fno-lto')
  endif
endif

app_sources = files(
  'recovery/backup_facts.cpp', 'cluster_commands.cpp', 'embedded.cpp', 'explain.cpp',
  'recovery/forced_recovery.cpp', 'check_directory.cpp', 'recovery/member_survey.cpp',
  'recovery/node_copy.cpp',
  'recovery/recover_command.cpp', 'recovery/restore_command.cpp', 'recovery/restore_source.cpp',
  'unmade_database.cpp', 'invitation_commands.cpp', 'node_directory.cpp',
  'recovery/restored_access.cpp', 'start_advice.cpp', 'demo/demo_command.cpp',
  'settings/config_change.cpp', 'settings/config_commands.cpp', 'settings/service_environment.cpp',
  'recovery/restored_settings.cpp', 'state_directory.cpp')

# scripts/third-party-notices.sh has the same names, with the packages and the licenses.
asio_version = has_asio ? cpp.compute_int('ASIO_VERSION', prefix: '#include <asio/version.hpp>') : 0
library_versions = {'Boost': boost_json.version(), 'OpenSSL': openssl.version(),
  'SQLite': sqlite.version()}
# The pkg-config files of these two lack the version of the release.
foreach name, macros : {
    'Abseil': ['absl/base/config.h', 'ABSL_LTS_RELEASE_', ['VERSION', 'PATCH_LEVEL']],
    'utf8proc': ['utf8proc.h', 'UTF8PROC_VERSION_', ['MAJOR', 'MINOR', 'PATCH']]}
  numbers = []
  foreach part : macros[2]
    numbers += cpp.get_define(macros[1] + part, prefix: '#include <@0@>'.format(macros[0]))
  endforeach
  library_versions += {name: '.'.join(numbers)}
endforeach
if has_asio
  library_versions += {'Asio': '@0@.@1@.@2@'.format(asio_version / 100000,
    asio_version / 100 % 1000, asio_version % 100)}
endif
if fmt_version > 0
  library_versions += {'fmt': '@0@.@1@.@2@'.format(fmt_version / 10000, fmt_version / 100 % 100,
    fmt_version % 100)}
endif
found_by_name = {'Expat': 'expat', 'FreeXL': 'freexl', 'ldns': 'ldns', 'minizip': 'minizip',
  'OpenLDAP': 'lber', 'zlib': 'zlib'}
found_by_name += allocator.found() ? {'tcmalloc': 'libtcmalloc_minimal'} : {}
foreach name, module : found_by_name
  # Debian appends its own revision to some versions, as in 2.5.13+dfsg-5.
  library_versions += {name: dependency(module, required: false).version().split('+')[0]}
endforeach
if portable and not is_clang
  library_versions += {'libstdc++': cpp.version(), 'libgcc': cpp.version()}
endif
library_lines = ''
foreach name : library_versions.keys()
  library_lines += '@0@ @1@\\n'.format(name, library_versions[name])
endforeach

# A library of its own, so that a new commit recompiles only these files.
commit_lib = static_library('commit', configure_file(input: 'libraries.cpp.in',
    output: 'libraries.cpp', configuration: {'LIBRARIES': library_lines}),
  include_directories: include,
  sources: vcs_tag(input: 'commit.cpp.in', output: 'commit.cpp', fallback: '',
    command: ['git', '--git-dir', meson.project_source_root() / '.git', 'rev-parse', '--short',
      'HEAD']))
