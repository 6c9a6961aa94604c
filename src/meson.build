# Each folder follows those that it depends on. A library costs the compiler a few seconds however
# small it is, so two small folders of the same layer share one. Each keeps its own namespace and
# lists its own sources and dependencies, and neither includes the other.
subdir('ipam')
subdir('transfer')
subdir('state')
subdir('http')
subdir('api')
subdir('netbox')
subdir('page')
subdir('metrics')
subdir('client')

subdir('oidc')
subdir('ldap')
oidc_and_ldap_lib = static_library('oidc_and_ldap', oidc_sources, ldap_sources,
  dependencies: [usual, oidc_needs, ldap_needs])
oidc = declare_dependency(link_with: oidc_and_ldap_lib, dependencies: oidc_needs)
ldap = declare_dependency(link_with: oidc_and_ldap_lib, dependencies: ldap_needs)

subdir('cli')
subdir('syncer')

subdir('scan')
subdir('cni')
scan_and_cni_lib = static_library('scan_and_cni', cni_sources, scan_sources,
  dependencies: [usual, scan_needs, cni_needs])
scan = declare_dependency(link_with: scan_and_cni_lib, dependencies: scan_needs)
cni = declare_dependency(link_with: scan_and_cni_lib, dependencies: cni_needs)

subdir('app')
subdir('server')
