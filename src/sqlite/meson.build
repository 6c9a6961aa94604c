sqlite_wrapper_sources = files('database.cpp', 'file_guard.cpp', 'files.cpp', 'paced_vfs.cpp',
  'posix_file_system.cpp', 'sqlite.cpp', 'structure_check.cpp')
sqlite_wrapper_lib = static_library('sqlite_wrapper', sqlite_wrapper_sources,
  dependencies: [busy, base, sqlite, threads])
sqlite_wrapper = declare_dependency(link_with: sqlite_wrapper_lib,
  dependencies: [base, sqlite, threads])
