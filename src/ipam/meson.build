ipam_sources = files(
  'gap.cpp', 'index/access/grant_table.cpp', 'index/access/permissions.cpp',
  'index/address_plan.cpp', 'index/address_plan_find.cpp', 'index/address_plan_resize.cpp',
  'index/address_set.cpp', 'index/catalog/catalog.cpp', 'index/free_blocks.cpp',
  'keys/idempotency.cpp',
  'index/catalog/label_table.cpp', 'index/lookups/address_plan_lookups.cpp',
  'index/observations/address_plan_observations.cpp', 'index/observations/observation_table.cpp',
  'index/occupancy.cpp', 'index/packed_allocation.cpp', 'index/superseded.cpp',
  'index/lookups/term_index.cpp', 'index/access/token_table.cpp', 'index/withheld.cpp',
  'index/texts/signatures.cpp', 'index/texts/text_block.cpp', 'index/texts/text_index.cpp',
  'keys/key_index.cpp',
  'keys/key_table.cpp', 'model/address.cpp', 'model/audit_chain.cpp',
  'model/catalog/label_references.cpp', 'model/catalog/label.cpp', 'model/addresses/mac.cpp',
  'model/model.cpp', 'model/released_text.cpp',
  'model/imports/export_stamp.cpp', 'rules/imports/outdated_rows.cpp',
  'rules/imports/netbox_numbering.cpp',
  'model/plan_object.cpp', 'model/timestamp.cpp', 'model/catalog/vlan.cpp', 'pinned_view.cpp',
  'rules/access/allocator_limits.cpp', 'rules/access/covered_networks.cpp',
  'rules/access/footprint.cpp', 'rules/access/grant_check.cpp', 'rules/access/grant_decisions.cpp',
  'rules/access/person_decisions.cpp', 'rules/access/vlan_access.cpp',
  'rules/addresses/freeing.cpp', 'rules/addresses/moved_observations.cpp',
  'rules/addresses/earlier_moves.cpp', 'rules/addresses/host_moves.cpp',
  'rules/addresses/gateways.cpp', 'rules/addresses/pool_warnings.cpp',
  'rules/addresses/taking.cpp', 'rules/addresses/allocation_decisions.cpp',
  'rules/catalog/vlan_naming.cpp',
  'rules/networks/holdings.cpp', 'rules/catalog/implied_records.cpp',
  'rules/imports/import_decisions.cpp', 'rules/imports/shared_pools.cpp',
  'rules/catalog/label_decisions.cpp', 'rules/addresses/lease_decisions.cpp',
  'rules/networks/network_decisions.cpp',
  'rules/addresses/observation_decisions.cpp', 'rules/addresses/placement.cpp',
  'rules/precondition.cpp',
  'rules/addresses/reservation_decisions.cpp', 'rules/networks/reshape_decisions.cpp',
  'rules/access/scope.cpp',
  'rules/addresses/selection.cpp', 'rules/access/token_decisions.cpp',
  'rules/transaction_decisions.cpp',
  'rules/upkeep/audit_cut.cpp', 'rules/upkeep/unsaved_records.cpp', 'rules/catalog/vid_ranges.cpp',
  'rules/catalog/vlan_decisions.cpp', 'rules/networks/vrf_decisions.cpp',
  'rules/addresses/live_hosts.cpp', 'state_machine_queries.cpp',
  'undo/edited_fields.cpp', 'undo/undo_decisions.cpp', 'undo/undo_networks.cpp',
  'undo/undo_ranges.cpp', 'undo/undo_references.cpp', 'estimated_records.cpp',
  'rules/addresses/reuse.cpp', 'rules/imports/cells.cpp', 'rules/imports/row_review.cpp',
  'rules/imports/rival_holders.cpp', 'model/imports/row_hints.cpp',
  'model/catalog/field_values.cpp', 'rules/fields/definitions.cpp',
  'rules/fields/written_values.cpp', 'model/addresses/sighting_rules.cpp',
  'rules/addresses/aging.cpp', 'index/usage/usage_index.cpp', 'index/observations/finding_index.cpp',
  'model/addresses/host_macs.cpp', 'index/usage/shortage.cpp',
  'rules/fields/inheritance.cpp', 'rules/networks/tenants.cpp')
# These sources instantiate the large variants, which an edit of another source should not repeat.
ipam_variant_sources = files(
  'model/change.cpp', 'model/command.cpp', 'model/command_header.cpp',
  'model/outcome_codec.cpp', 'model/outcome_summary.cpp', 'variants.cpp')
ipam_lib = [static_library('ipam_core', ipam_sources, dependencies: [busy, base]),
  static_library('ipam_variants', ipam_variant_sources, dependencies: [busy, base])]

# This library is separate so that the simulator can replace it without compiling the others again.
ipam_machine_sources = files(
  'keys/key_store.cpp', 'rules/upkeep/clock_decisions.cpp', 'rules/limits.cpp', 'state_machine.cpp')
ipam = declare_dependency(dependencies: base, link_with: [ipam_lib,
  static_library('ipam_machine', ipam_machine_sources, dependencies: [busy, base])])
