base_lib = static_library('base', 'assert.cpp', 'bytes.cpp', 'crc32c.cpp', 'entropy.cpp',
  'file.cpp', 'log.cpp', 'log_queue.cpp', 'sha256.cpp', 'unicode.cpp', 'utc_text.cpp',
  include_directories: include, dependencies: [busy, fmt, openssl, threads])
base = declare_dependency(link_with: base_lib, include_directories: include,
  dependencies: [fmt, openssl, threads])
