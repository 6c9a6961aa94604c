cni_sources = files('attachment.cpp', 'call.cpp', 'collector.cpp', 'config.cpp', 'gc_command.cpp',
  'machine.cpp', 'namespaces.cpp', 'operations.cpp', 'output.cpp', 'plan_client.cpp', 'plugin.cpp',
  'runtime_cache.cpp')
cni_needs = [cli]
