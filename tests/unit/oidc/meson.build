test('oidc', executable('test_oidc', 'cached_test.cpp', 'claims_test.cpp', 'code_flow_test.cpp',
  'provider_test.cpp', 'signature_test.cpp', dependencies: [quick, unit, oidc, threads]))
