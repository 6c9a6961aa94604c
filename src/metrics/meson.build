metrics_lib = static_library('metrics', 'text_format.cpp', dependencies: [usual, base])
metrics = declare_dependency(link_with: metrics_lib, dependencies: base)
