# The binary itself is defined in ../server/meson.build, because scripts and users rely on its path,
# build/src/server/ipam.
app_main = files('main.cpp')
if allocator.found()
  app_main += files('huge_pages.cpp')
endif
app_sources = files(
  'backup_facts.cpp', 'cluster_commands.cpp', 'embedded.cpp', 'explain.cpp', 'forced_recovery.cpp',
  'recover_command.cpp', 'restore_command.cpp', 'restore_source.cpp', 'unmade_database.cpp')

# A library of its own, so that a new commit recompiles only this file.
commit_lib = static_library('commit', include_directories: include,
  sources: vcs_tag(input: 'commit.cpp.in', output: 'commit.cpp', fallback: '',
    command: ['git', '--git-dir', meson.project_source_root() / '.git', 'rev-parse', '--short',
      'HEAD']))
