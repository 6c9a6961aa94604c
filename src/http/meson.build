http_sources = ['message.cpp', 'fields.cpp', 'target.cpp', 'input_buffer.cpp', 'chunk_decoder.cpp',
  'request_parser.cpp', 'response_parser.cpp', 'response_writer.cpp', 'connections.cpp',
  'session.cpp', 'server.cpp', 'scheduler.cpp']
http_lib = static_library('http', http_sources, dependencies: [usual, base, asio, net, boost_url])
http = declare_dependency(link_with: http_lib, dependencies: [base, asio, net, boost_url])
