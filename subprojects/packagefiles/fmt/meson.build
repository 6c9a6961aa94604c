project('fmt', 'cpp', version: '12.2.1', meson_version: '>=1.0.0')
# Header-only, as ipam uses the system's one too.
fmt_dep = declare_dependency(
  include_directories: include_directories('include', is_system: true),
  compile_args: '-DFMT_HEADER_ONLY')
