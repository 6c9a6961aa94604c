# The simulators link these builds of the production code, with mutants and coverage counters.
originals = {
  'core': raft_core_sources,
  'ipam': ipam_machine_sources,
  'node': sqlite_wrapper_sources + raft_storage_sources + raft_driver_sources + raft_wire_sources
    + state_sources + server_node_sources,
}

fs = import('fs')
plant_inputs = []
plant_outputs = ['table.cpp']
foreach part, sources : originals
  foreach source : sources
    plant_inputs += source
    # The number separates files with the same name.
    plant_outputs += '@0@-@1@'.format(plant_inputs.length(), fs.name(source))
  endforeach
endforeach
planted = custom_target('sources with mutants', input: plant_inputs, output: plant_outputs,
  command: [files('plant.py'), '--root', meson.project_source_root(),
    '--lists', files('core.txt', 'search.txt', 'node.txt', 'support.txt'),
    '--sources', '@INPUT@', '--outputs', '@OUTPUT@'])

copies = {}
copy_count = 0
foreach part, sources : originals
  of_part = []
  foreach source : sources
    copy_count += 1
    of_part += planted[copy_count]
  endforeach
  copies += {part: of_part}
endforeach
mutant_table = planted[0]

# An inserted statement shares its line with the original code.
copy_arguments = ['-DCOVERAGE_COUNTERS', '-Wno-misleading-indentation']
raft_core_mutants = declare_dependency(dependencies: base,
  link_with: static_library('raft_core_mutants', copies['core'], mutant_table,
    dependencies: [usual, base], cpp_args: [copy_arguments, not_fuzzed], build_by_default: false))
ipam_mutants_lib = static_library('ipam_mutants', copies['ipam'], link_with: ipam_lib,
  dependencies: [usual, base], cpp_args: copy_arguments, build_by_default: false)
node_mutants_lib = static_library('node_mutants', copies['node'], link_with: ipam_mutants_lib,
  dependencies: [usual, raft_core_mutants, sqlite, threads], cpp_args: copy_arguments,
  build_by_default: false)
