# This part handles only bytes and messages, and uses no sockets.
raft_wire_sources = files('codec.cpp', 'frame.cpp', 'handshake.cpp')
raft_transport_sources = ['address.cpp', 'codec.cpp', 'connection.cpp', 'dialer.cpp', 'frame.cpp',
  'handshake.cpp', 'introduction.cpp', 'listener.cpp', 'name_lookup.cpp', 'peer.cpp', 'probe.cpp',
  'refusal.cpp', 'transport.cpp']
raft_transport_lib = static_library('raft_transport', raft_transport_sources,
  dependencies: [usual, base, net, raft_core, asio])
raft_transport = declare_dependency(link_with: raft_transport_lib,
  dependencies: [base, net, raft_core, asio])
