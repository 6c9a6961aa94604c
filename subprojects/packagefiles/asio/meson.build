project('asio', 'cpp', version: '1.40.0', meson_version: '>=1.0.0')
asio_dep = declare_dependency(
  include_directories: include_directories('include', is_system: true),
  compile_args: '-DASIO_STANDALONE',
  dependencies: dependency('threads'))
