project('sqlite3', 'c', version: '3.54.1', meson_version: '>=1.0.0',
  default_options: ['warning_level=0', 'werror=false', 'buildtype=release'])
sqlite3_lib = static_library('sqlite3', 'sqlite3.c',
  c_args: ['-DSQLITE_THREADSAFE=1', '-DSQLITE_OMIT_LOAD_EXTENSION', '-DSQLITE_DQS=0'],
  dependencies: dependency('threads'))
sqlite3_dep = declare_dependency(link_with: sqlite3_lib,
  include_directories: include_directories('.', is_system: true),
  dependencies: dependency('threads'))
