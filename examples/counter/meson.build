# A separate project that uses the Raft library. Build it with:
#   meson setup build && meson compile -C build
project('counter', 'cpp', meson_version: '>=1.0.0')
executable('counter', 'counter.cpp', dependencies: dependency('ipam-raft'))
