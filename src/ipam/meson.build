ipam_sources = files(
  'index/address_plan.cpp', 'index/address_plan_catalog.cpp', 'index/address_plan_resize.cpp',
  'index/address_set.cpp', 'index/catalog.cpp', 'index/free_blocks.cpp', 'index/idempotency.cpp',
  'index/label_table.cpp', 'index/occupancy.cpp', 'index/packed_allocation.cpp',
  'index/superseded.cpp', 'index/term_index.cpp', 'index/token_table.cpp', 'index/withheld.cpp',
  'model/address.cpp', 'model/audit_chain.cpp', 'model/change.cpp', 'model/command.cpp',
  'gap.cpp', 'model/label.cpp', 'model/mac.cpp', 'model/model.cpp', 'model/outcome_codec.cpp',
  'model/timestamp.cpp', 'model/vlan.cpp',
  'pinned_view.cpp', 'rules/allocation_decisions.cpp', 'rules/clock_decisions.cpp',
  'rules/holdings.cpp', 'rules/implied_records.cpp', 'rules/import_decisions.cpp',
  'rules/label_decisions.cpp', 'rules/lease_decisions.cpp', 'rules/limits.cpp',
  'rules/network_decisions.cpp', 'rules/placement.cpp', 'rules/precondition.cpp',
  'rules/reservation_decisions.cpp', 'rules/reshape_decisions.cpp', 'rules/scope.cpp',
  'rules/selection.cpp', 'rules/token_decisions.cpp', 'rules/transaction_decisions.cpp',
  'rules/vlan_decisions.cpp', 'rules/vrf_decisions.cpp', 'state_machine.cpp',
  'rules/vid_ranges.cpp',
  'model/plan_object.cpp', 'undo/undo_decisions.cpp', 'undo/undo_networks.cpp',
  'index/observations/address_plan_observations.cpp', 'index/observations/observation_table.cpp',
  'rules/observation_decisions.cpp', 'keys/key_index.cpp', 'keys/key_store.cpp',
  'keys/key_table.cpp')
ipam_lib = static_library('ipam_core', ipam_sources, dependencies: [busy, base])
ipam = declare_dependency(link_with: ipam_lib, dependencies: base)
