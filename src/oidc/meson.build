oidc_sources = files('claims.cpp', 'code_flow.cpp', 'discovery.cpp', 'provider.cpp',
  'responses.cpp', 'signature.cpp', 'transport.cpp', 'url.cpp')
oidc_lib = static_library('oidc', oidc_sources, dependencies: [usual, client, openssl])
oidc = declare_dependency(link_with: oidc_lib, dependencies: [client, openssl])
