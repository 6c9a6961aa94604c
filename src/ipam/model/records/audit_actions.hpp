// Lists all actions of the audit log. Audit filters reject any other action, so that a misspelled
// action causes an error and not an empty result. This code does no I/O.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace ipam {

// The audit actions that a report of observations can write, from command version 4 on. The
// resource of these audit entries is the network, although the network itself does not change.
inline constexpr std::string_view unknown_hosts_action = "unknown_hosts_found";
inline constexpr std::string_view conflict_action = "conflict_found";
inline constexpr std::string_view pool_low_action = "pool_low";  // from version 8 on
inline constexpr std::string_view member_request_action = "node_change_requested";

// The list is in alphabetical order. Never remove an action, because old logs still contain it.
inline constexpr auto audit_actions = std::to_array<std::string_view>({
    "allocation_updated", "allocations_moved", "audit_cut", "clock_advanced", "clock_set_back",
    "conflict_found", "custom_field_created", "custom_field_deleted", "custom_field_updated",
    "gap_begin", "gap_end", "grace_period", "grant_created", "grant_deleted", "grant_updated",
    "ip_allocated", "ip_expired", "ip_released", "ip_renewed", "label_created", "label_deleted",
    "label_updated", "leader_elected", "network_created", "network_deleted", "network_merged",
    "network_moved", "network_resized", "network_split", "network_updated", "node_added",
    "node_change_requested", "node_demoted", "node_moved", "node_promoted", "node_removed",
    "observations_forgotten", "person_resumed", "person_suspended", "person_updated", "pool_low",
    "reservation_created", "reservation_deleted", "reservation_updated", "restored", "signed_in",
    "signed_out", "threshold_cleared", "threshold_reached", "token_created", "token_revoked",
    "token_updated", "unknown_hosts_found", "vacated_forgotten", "vlan_created", "vlan_deleted",
    "vlan_updated", "vrf_created", "vrf_deleted", "vrf_updated", "write_undone",
});
static_assert(std::ranges::is_sorted(audit_actions));

constexpr bool is_audit_action(std::string_view action) {
  return std::ranges::binary_search(audit_actions, action);
}

constexpr bool is_discovery_action(std::string_view action) {
  return action == unknown_hosts_action || action == conflict_action || action == pool_low_action;
}

}  // namespace ipam
