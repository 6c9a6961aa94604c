net_sources = ['authority.cpp', 'base64.cpp', 'certificate.cpp', 'lifetime.cpp', 'loopback.cpp',
  'stream.cpp', 'tls_context.cpp', 'tls_engine.cpp']
net_lib = static_library('net', net_sources, dependencies: [usual, base, asio, openssl])
net = declare_dependency(link_with: net_lib, dependencies: [base, asio, openssl])
