// The table of all differences in behavior between the command versions. A log entry is always
// decided by the rules of the version in which it was written (README.md). Only this table and the
// codec compare versions. All other code names a rule.
#pragma once

#include <array>

#include "ipam/model/command_version.hpp"

namespace ipam {

// The rules up to command_version_floor only serve to replay old entries, so they stay in this
// folder. A rule that begins with `has_` says that the version can encode a command or a field.
struct Rules {
  CommandVersion version = 0;

  // Version 2.
  bool keys_belong_to_tokens = version >= 2;
  // A retry gets its stored outcome even if a later version has stricter limits.
  bool keys_are_checked_before_limits = version >= 2;
  // A token that is limited to VRFs cannot distinguish a missing object from one in another VRF.
  // Version 1 leaves a missing object to the decision, which may report another error first.
  bool missing_objects_look_foreign = version >= 2;
  bool expired_tokens_make_room = version >= 2;
  // `force` can allocate the network address and the broadcast address.
  bool force_overrides_usable_range = version >= 2;
  // Version 1 refuses a new network if its parent has allocations there.
  bool networks_take_over_hosts = version >= 2;
  bool operations_refer_to_new_subnets = version >= 2;

  // Version 3.
  bool has_boot_guards = version >= 3;  // StepClock came with them.
  bool has_vlans_and_labels = version >= 3;
  bool keys_are_indexed = version >= 3;  // They are in KeyIndex, and commands carry its limit.
  // Earlier versions count only allocated addresses, and report a crossing in each decision.
  bool thresholds_count_unavailable = version >= 3;
  bool subnets_inherit_site_and_tenant = version >= 3;
  bool refused_deletion_names_cidr = version >= 3;
  bool tokens_move_with_clock = version >= 3;

  // Version 4.
  bool local_token_owns_keys = version >= 4;
  // Earlier versions look only at the oldest networks of a VLAN, and at those of all VRFs.
  bool scope_searches_own_vrfs = version >= 4;
  bool changes_have_times = version >= 4;
  bool findings_are_audited = version >= 4;
  bool moved_subnets_are_audited = version >= 4;
  // Earlier versions return an address outside the usable range even while it is in quarantine.
  bool sticky_addresses_respect_quarantine = version >= 4;
  bool expiry_keeps_observations = version >= 4;
  bool observations_move_with_networks = version >= 4;
  // An address that leaves a DHCP pool begins a quarantine, and one that enters a pool is checked.
  bool pools_follow_quarantine = version >= 4;
  bool quarantines_outlive_networks = version >= 4;
  // Earlier versions examine every network that has the filter's rarest index term, and count a
  // step for each. They also compare `vlan` as a string, so "20" does not select "020".
  bool selection_runs_in_order = version >= 4;
  bool selection_suggests_labels = version >= 4;
  // Earlier versions count a step for each used VID below the chosen one.
  bool used_vids_cost_no_steps = version >= 4;
  // A VLAN that got its name from a network is permanent (catalog/named_vlan.hpp).
  bool named_vlans_stay = version >= 4;
  // A reference from another label keeps a label in use and follows its renaming.
  bool labels_refer_to_labels = version >= 4;
  // Earlier versions override no check for an address in quarantine, which can give another error.
  bool imports_override_in_quarantine = version >= 4;
  // An undo takes back only the fields that the write changed, and follows renamed records.
  bool undo_merges_edits = version >= 4;
  bool undo_respects_later_records = version >= 4;
  bool undo_keeps_quarantines = version >= 4;
  bool undo_checks_surroundings = version >= 4;

  // Version 5.
  bool wording_is_not_replicated = version >= 5;  // See outcome_summary.hpp.
  // With earlier versions, an idle leader writes nothing.
  bool silence_means_outage = version >= 5;
  // Earlier versions let a team change what the subnets of other teams inherit.
  bool inheriting_subnets_are_covered = version >= 5;
  bool refusals_advise_signing_in = version >= 5;
  bool expired_tokens_free_their_name = version >= 5;
  bool tokens_name_their_creator = version >= 5;
  bool personal_tokens_take_reserved_names = version >= 5;
  bool releases_keep_other_devices = version >= 5;
  bool gateways_are_reserved = version >= 5;
  bool dismissals_keep_days = version >= 5;
  bool pools_keep_their_tag = version >= 5;
  bool merged_vlans_need_one_name = version >= 5;
  // Hosts keep their quarantine period in another network.
  bool quarantine_periods_follow_hosts = version >= 5;
  // Earlier versions refuse a row that the caller may not write, even if it changes nothing.
  bool unchanged_rows_need_no_grant = version >= 5;
  // An import adds derived tags and recognizes outdated rows.
  bool imports_keep_protections = version >= 5;
  bool addresses_fill_gateways = version >= 5;
  // Earlier versions do not say which address of an undo requires an editor.
  bool undo_refusals_name_the_address = version >= 5;
  bool undo_respects_later_vrfs = version >= 5;
  // Earlier versions restore a host onto a later gateway, or where another host has appeared.
  bool undo_respects_later_hosts = version >= 5;
  bool undo_follows_merged_vlans = version >= 5;
  // A network that links to a VLAN by its site affects the label of a group with that name.
  bool group_labels_follow_links = version >= 5;
  // Earlier versions require an editor to undo a release that began a quarantine.
  bool allocators_undo_releases = version >= 5;
  // In earlier versions, a reservation changes its VRF only together with its network.
  bool reservations_change_vrfs = version >= 5;

  // Version 6.
  bool has_custom_fields = version >= 6;
  // New subnets avoid observed hosts, and a transaction avoids the addresses that it has released.
  bool choices_avoid_live_hosts = version >= 6;
  bool alerts_name_their_vrf = version >= 6;
  // An outdated row applies the cells that a person edited, and the audit log marks its changes.
  bool imports_merge_edits = version >= 6;
  // An import warns of replaced holders and of addresses that it leaves less protected.
  bool imports_report_concerns = version >= 6;
  bool imports_grow_pools = version >= 6;
  // Earlier versions make an ordinary reservation, and none for a skipped network.
  bool imported_routers_are_gateways = version >= 6;
  bool undo_restores_group_labels = version >= 6;

  // Version 7.
  bool has_evidence = version >= 7;  // Absences and the counts of pools came with it.
  bool new_objects_inherit_fields = version >= 7;
  bool departures_are_recorded = version >= 7;
  // Earlier versions delete old observations only with a complete scan of their network.
  bool observations_age = version >= 7;
  // See rules/imports/row_review.hpp. The audit log also marks what an import creates.
  bool imports_have_one_rule = version >= 7;
  bool selection_names_unmatched_subnets = version >= 7;
  bool access_follows_directory = version >= 7;
  // NetworkExtras::is_only_prefix came with it, and so did a warning for each ID that changes.
  bool labels_keep_netbox_ids = version >= 7;
  bool moves_are_paired = version >= 7;  // See rules/addresses/host_moves.hpp.
  bool adoptions_are_stated = version >= 7;
  bool reuse_compares_values = version >= 7;

  // Version 8.
  // Discovery knows of replaced and moved hosts, former pools, `more_macs` and disputed leases.
  bool discovery_follows_devices = version >= 8;
  // An import warns of hosts without MAC addresses in DHCP pools, and its undo frees them at once.
  bool imports_spare_pools = version >= 8;
  // Earlier versions give an imported subnet its parent's value even if the row clears it.
  bool cleared_cells_inherit_nothing = version >= 8;
  // An import reports losses alike with and without tokens, and may omit a field with a default.
  bool imports_name_every_loss = version >= 8;
  // A filter chooses no assigned subnet as a parent, and overlapping tenants cause a warning.
  bool subnets_have_holders = version >= 8;
  // A reservation that an import adds on its own may lack required custom fields.
  bool added_reservations_need_no_fields = version >= 8;
  bool audit_names_changed_groups = version >= 8;
  // A pool keeps the peak of a week instead of two days, and the audit log reports its shortage.
  bool pools_keep_weekly_peaks = version >= 8;

  // Version 9.
  bool imports_name_both_holders = version >= 9;  // See rules/imports/rival_holders.hpp.
  bool import_warnings_have_kinds = version >= 9;
  bool allocators_leave_dhcp_settings = version >= 9;  // This adds the metadata key dnsmasq.
  bool choices_spare_lans = version >= 9;
  // Former owners block no change of networks, and a network with too many of them forgets some.
  bool former_owners_give_way = version >= 9;

  // Version 10.
  // Earlier versions spare a network with hosts only until it has a subnet.
  bool choices_spare_hosts = version >= 10;
  bool imports_name_new_records = version >= 10;  // See rules/imports/new_records.hpp.
  bool networks_have_models = version >= 10;      // See rules/networks/copy_decisions.hpp.

  // Version 11.
  // In version 10, a subnet inside a copy loses an override if its new parent has another value.
  bool copies_keep_inner_overrides = version >= 11;
  // Reservations that adjoin a part at the end of a resized copy move with that part.
  bool copies_move_end_groups = version >= 11;

  // Version 12.
  // Earlier versions give addresses that leave a DHCP pool only the network's quarantine.
  bool former_pools_outlast_leases = version >= 12;
  bool full_networks_name_quarantines = version >= 12;
  bool subnets_inherit_quarantine = version >= 12;
  bool selection_needs_one_vrf = version >= 12;
  // Earlier versions divide a LAN or a network with hosts as a last resort, and by a move.
  bool lans_are_never_divided = version >= 12;
  // Earlier versions let a renewal, a reuse or a past date make a host expire unasked.
  bool hosts_expire_only_on_request = version >= 12;
  bool audit_marks_zone_imports = version >= 12;
  // An import refuses a row of another host, and warns of a subnet that divides a LAN.
  bool imports_respect_hosts_and_lans = version >= 12;
  bool pool_peaks_lose_former_clients = version >= 12;

  // Version 13.
  // See rules/addresses/vacating.hpp. Earlier versions quarantine the addresses that leave a pool.
  bool addresses_are_vacated = version >= 13;
  bool releases_keep_leases = version >= 13;
  // Earlier versions let a filter choose a network of another tenant than the host's.
  bool choices_respect_tenants = version >= 13;
  bool moves_name_successors = version >= 13;  // See with_successor() in released_text.hpp.
  bool peaks_follow_pools = version >= 13;     // See rules/addresses/pool_peaks.hpp.
  bool full_parents_advise_alerts = version >= 13;
  bool hosts_name_gateways = version >= 13;  // See RowHints::network_gateway.
  // A refusal names the sender's scopes, all hosts in the way of a split, and only those
  // quarantines that kept a request from a reservation's addresses.
  bool refusals_name_what_matters = version >= 13;

  // Version 14.
  // In version 13, a pool ends or replaces the mark of a former gateway or a moved host.
  bool pools_spare_vacated_devices = version >= 14;
  bool pool_tags_ignore_case = version >= 14;
  // See rules/networks/nesting.hpp. With version 13, the API refuses some nestings and merges after
  // a preview, and gives a new subnet its parent's quarantine period.
  bool nesting_is_decided = version >= 14;
  bool imports_refuse_taken_hostnames = version >= 14;  // See rules/imports/mistyped_rows.hpp.
  bool vacating_texts_fit_dry_runs = version >= 14;
  // Allocations leave a peak too, and addresses that return to a pool raise it again.
  bool pool_peaks_follow_addresses = version >= 14;
  bool edits_keep_scans = version >= 14;  // See Network::same_range_since.
  // A copy takes the one site of its model's subnets, and repeats VLANs that have no group.
  bool models_need_no_site = version >= 14;
  bool teams_know_spare_vlans = version >= 14;  // See rules/access/vlan_owner.hpp.
  bool hosts_keep_identity = version >= 14;     // See HostOrigin.
  bool forecasts_follow_hosts = version >= 14;  // See FormerNetworks.
  bool nat_is_checked = version >= 14;          // See rules/addresses/nat_rules.hpp.
  bool has_twins = version >= 14;               // See rules/addresses/twins.hpp.
  bool moves_check_offsets = version >= 14;     // See rules/addresses/computed_moves.hpp.
  bool clients_are_remembered = version >= 14;  // See rules/addresses/former_clients.hpp.
  // Earlier nodes leave dhcp.option.CODE out of an export, and all nodes must write the same file.
  bool exports_have_options = version >= 14;
};

// No rule holds in version 0, and all of them hold in a version after the latest.
inline const Rules& rules_of(CommandVersion version) {
  static constexpr auto table = [] {
    std::array<Rules, command_version_latest + 1> all;
    for (CommandVersion one = 0; one <= command_version_latest; ++one) all[one] = Rules{one};
    return all;
  }();
  return version < table.size() ? table[version] : table.back();
}

}  // namespace ipam
