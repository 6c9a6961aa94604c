metrics_lib = static_library('metrics', 'text_format.cpp', dependencies: [calm, base])
metrics = declare_dependency(link_with: metrics_lib, dependencies: base)
