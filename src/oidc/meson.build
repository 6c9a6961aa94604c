oidc_sources = files('claims.cpp', 'code_flow.cpp', 'discovery.cpp', 'provider.cpp',
  'responses.cpp', 'signature.cpp', 'transport.cpp', 'url.cpp')
oidc_needs = [client, openssl]
