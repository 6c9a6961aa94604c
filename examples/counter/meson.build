# A separate project that uses the Raft library. Build it with:
#   meson setup build && meson compile -C build
project('counter', 'cpp', meson_version: '>=1.0.0', default_options: ['cpp_std=c++20'])
executable('counter', 'counter.cpp', dependencies: dependency('ipam-raft'))
