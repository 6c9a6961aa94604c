#include "ipam/rules/addresses/nat_rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "base/try.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {
namespace {

constexpr std::string_view nat_port_reason = "NAT_PORT_IN_USE";
constexpr std::string_view nat_invalid_reason = "NAT_INVALID";
constexpr std::size_t nat_warnings_max = 3;  // of one reason, because they must fit into headers
constexpr std::size_t nat_hosts_named_max = 5;

// The rows of an import are incomplete until its end, so it reports only faults of a row itself.
void warn_of_nat(Decision& decision, std::string_view reason, std::string text) {
  if (decision.is_importing
          ? reason == nat_port_reason || reason == nat_invalid_reason
          : std::cmp_less(std::ranges::count(decision.notes.warnings, reason, &Warning::reason),
                          nat_warnings_max))
    decision.warn({std::move(text), reason});
}

bool may_read_vrf(const Decision& decision, VrfId vrf) {
  return decision.vrfs.empty() || std::ranges::binary_search(decision.vrfs, vrf);
}

VrfId vrf_of_host(const AddressPlan& plan, NetworkId network) {
  return plan.network(network)->network.vrf;
}

bool may_read_host(const Decision& decision, AllocationId id) {
  const AddressPlan& plan = decision.plan;
  return may_read_vrf(decision, vrf_of_host(plan, plan.allocation(id).network_id()));
}

std::string inside_host_text(const Decision& decision, AllocationId id) {
  if (!may_read_host(decision, id)) return "another host";
  const PackedAllocation host = decision.plan.allocation(id);
  return host.hostname().empty() ? held_range(host)
                                 : fmt::format("{} ({})", held_range(host), host.hostname());
}

// Names the first of the readable hosts whose entries have one of the allocation's addresses.
std::string inside_hosts_of(const Decision& decision, VrfId vrf, const Allocation& outside) {
  const NatIndex& index = decision.plan.nat();
  std::vector<AllocationId> hosts;
  const auto is_new = [&](const NatMapping& one) {
    return one.host != outside.id && !std::ranges::contains(hosts, one.host) &&
           may_read_host(decision, one.host);
  };
  std::vector<std::string> names;
  while (const NatMapping* const one = index.find(vrf, outside.first, outside.last.value, is_new)) {
    if (hosts.size() == nat_hosts_named_max) {
      names.back() += " and others";
      break;
    }
    hosts.push_back(one->host);
    names.push_back(inside_host_text(decision, one->host));
  }
  return fmt::format("{}", fmt::join(names, ", "));
}

struct NatCheck {
  Decision& decision;
  const Allocation* before;
  const Allocation& host;
  NatWriter writer;
  const NatIndex& index = decision.plan.nat();
  HostNat nat = nat_of(metadata_of(host));
  HostNat earlier = before != nullptr ? nat_of(metadata_of(*before)) : HostNat();
  VrfId vrf = index.outside_vrf(nat, vrf_of_host(decision.plan, host.network_id));

  Checked run() const {
    for (const std::string& value : nat.unreadable)
      if (writer == NatWriter::client && !std::ranges::contains(earlier.unreadable, value))
        warn_of_nat(decision, nat_invalid_reason,
                    fmt::format("The NAT value {:.80?} of {} is stored, but protects nothing, "
                                "because it is not {}.",
                                value, to_string(host.first), nat_syntax));
    for (const NatEntry& entry : nat.entries)
      if (is_new(entry)) TRY_VOID(check_new(entry));
    if (before != nullptr && before->first != host.first && !nat.entries.empty())
      warn_of_nat(decision, "NAT_HOST_MOVES",
                  fmt::format("The NAT entries of {} follow it to {}, so change the firewall rule "
                              "for {}.",
                              to_string(before->first), to_string(host.first),
                              to_string(nat.entries.front().outside)));
    if (const NetworkState* const old =
            before != nullptr ? decision.plan.network(before->network_id) : nullptr;
        old != nullptr && !nat.entries.empty() && nat.vrf.empty() && earlier.vrf.empty() &&
        old->network.vrf != vrf)
      warn_of_nat(decision, "NAT_CHANGES_VRF",
                  fmt::format("The NAT entries of {} now name addresses of its new VRF. Set the "
                              "metadata nat.vrf if they stay in the old one.",
                              to_string(host.first)));
    return {};
  }

  bool is_new(const NatEntry& entry) const {
    const auto is_same = [&entry](const NatEntry& other) { return entry.has_outside_of(other); };
    const bool keeps_vrf =
        nat.vrf == earlier.vrf ||
        (vrf && vrf == index.outside_vrf(earlier, vrf_of_host(decision.plan, host.network_id)));
    return !keeps_vrf || std::ranges::count_if(earlier.entries, is_same) <
                             std::ranges::count_if(nat.entries, is_same);
  }

  // A client can also move a host by an allocation and a release in one transaction.
  bool is_other_host(const NatMapping& one) const {
    return one.host != host.id && (before == nullptr || one.host != before->id) &&
           (decision.host_moves == nullptr || !decision.host_moves->hosts.contains(one.host));
  }

  Checked check_new(const NatEntry& entry) const {
    const bool is_client = writer == NatWriter::client;
    if (!vrf && (!is_client || decision.is_importing) && decision.vrfs.empty()) {
      warn_of_nat(
          decision, nat_invalid_reason,
          fmt::format("The NAT entry {} of {} protects nothing, because no VRF is named {}.",
                      to_string(entry), to_string(host.first), nat.vrf));
      return {};
    }
    if (!vrf || (is_client && !may_read_vrf(decision, vrf)))
      return is_client ? Checked(std::unexpected(vrf_not_found(nat.vrf))) : Checked();
    const NetworkState* const home = decision.plan.network_of(vrf, entry.outside);
    if (is_client && home != nullptr && decision.permissions != nullptr &&
        (entry.has_ports() || !nat.vrf.empty()))
      TRY_VOID(check_role_at(decision, Role::allocator, home->network, entry.outside));
    TRY_VOID(check_ports(entry));
    if (decision.released != nullptr && home != nullptr)
      decision.released->note_named(home->network.id, entry.outside);
    if (is_client) warn_of_outside(entry);
    return {};
  }

  Checked check_ports(const NatEntry& entry) const {
    std::string rival;
    const auto own = std::ranges::find_if(nat.entries, [&entry](const NatEntry& other) {
      return other != entry && other.overlaps(entry);
    });
    if (own != nat.entries.end())
      rival = to_string(*own) + " of the same host";
    else if (const NatMapping* const other = index.find_overlap(
                 vrf, entry, [this](const NatMapping& one) { return is_other_host(one); }))
      rival = may_read_host(decision, other->host)
                  ? fmt::format("{} of {}", to_string(other->entry),
                                inside_host_text(decision, other->host))
                  : "an entry of another host";
    if (rival.empty()) return {};
    if (!decision.is_importing)
      return std::unexpected(Error{
          ErrorCode::nat_port_in_use,
          fmt::format("the NAT entry {} overlaps {}: choose another port, or remove that entry",
                      to_string(entry), rival)});
    warn_of_nat(decision, nat_port_reason,
                fmt::format("The NAT entry {} of {} overlaps {}, so change one of them.",
                            to_string(entry), to_string(host.first), rival));
    return {};
  }

  void warn_of_outside(const NatEntry& entry) const {
    if (decision.is_importing) return;
    const std::string outside = to_string(entry.outside);
    if (const NatMapping* const other = index.find_sharing(
            vrf, entry, [this](const NatMapping& one) { return is_other_host(one); }))
      warn_of_nat(decision, "NAT_SHARED",
                  fmt::format("{} is also the outside address of {}.", outside,
                              inside_host_text(decision, other->host)));
    const auto first = std::ranges::find(nat.entries, entry.outside, &NatEntry::outside);
    if (*first == entry && entry.outside != host.first && !index.is_allocated(vrf, entry.outside))
      warn_of_nat(decision, "NAT_UNALLOCATED",
                  fmt::format("The outside address {} is not allocated.", outside));
  }
};

// Many hosts can leave through one address, and nothing outside reaches them through it.
bool exposes_host(const NatIndex& index, VrfId vrf, const NatEntry& entry) {
  return entry.has_ports() || index.find_sharing(vrf, {entry.outside, 1, 1}, {}) == nullptr;
}

}  // namespace

Checked check_nat(Decision& decision, const Allocation* before, const Allocation& host,
                  NatWriter writer) {
  if (!decision.rules.nat_is_checked || !has_nat(metadata_of(host))) return {};
  return NatCheck{decision, before, host, writer}.run();
}

void warn_of_taken_outside(Decision& decision, VrfId vrf, const Allocation& taken) {
  if (!decision.rules.nat_is_checked || decision.is_importing) return;
  if (const std::string hosts = inside_hosts_of(decision, vrf, taken); !hosts.empty())
    warn_of_nat(decision, "NAT_OUTSIDE_ADDRESS",
                fmt::format("{} is the outside address in the NAT entries of {}.",
                            held_range(taken.first, taken.last), hosts));
}

void end_nat(Decision& decision, VrfId vrf, const Allocation& ended, bool has_moved) {
  if (!decision.rules.nat_is_checked) return;
  const NatIndex& index = decision.plan.nat();
  if (ended.status != AllocationStatus::expired && index.may_name(ended.first, ended.last.value))
    if (const std::string hosts = inside_hosts_of(decision, vrf, ended); !hosts.empty())
      warn_of_nat(decision, "NAT_OUTSIDE_ADDRESS",
                  fmt::format("{} stays the outside address in the NAT entries of {}. Change or "
                              "remove those entries.",
                              held_range(ended.first, ended.last), hosts));
  if (has_moved || !has_nat(metadata_of(ended))) return;
  const HostNat nat = nat_of(metadata_of(ended));
  const VrfId outside_vrf = index.outside_vrf(nat, vrf);
  const auto exposes = [&](const NatEntry& one) { return exposes_host(index, outside_vrf, one); };
  if (std::ranges::none_of(nat.entries, exposes)) return;
  give_up_exposed(decision, vrf, {ended.first, ended.last});
  for (const NatEntry& entry : nat.entries)
    if (const Address& outside = entry.outside;
        outside_vrf && !index.is_allocated(outside_vrf, outside) &&
        index.find(outside_vrf, outside, outside.value) == nullptr)
      give_up_exposed(decision, outside_vrf, {outside, outside});
}

void resume_nat(Decision& decision, VrfId vrf, const Allocation& restored, TimeMs time) {
  if (!decision.rules.nat_is_checked || !has_nat(metadata_of(restored))) return;
  take_back_vacating(decision, vrf, {restored.first, restored.last}, VacatedBy::nat, time);
  const HostNat nat = nat_of(metadata_of(restored));
  if (const VrfId outside_vrf = decision.plan.nat().outside_vrf(nat, vrf))
    for (const NatEntry& entry : nat.entries)
      take_back_vacating(decision, outside_vrf, {entry.outside, entry.outside}, VacatedBy::nat,
                         time);
}

void warn_of_moved_nat(Decision& decision, const Network& network) {
  if (!decision.rules.nat_is_checked) return;
  AddressPlan& plan = decision.plan;
  for (const NatMapping& one : plan.nat().mappings()) {
    const PackedAllocation host = plan.allocation(one.host);
    if (one.names_vrf || !network.prefix.contains(host.first()) ||
        vrf_of_host(plan, host.network_id()) != network.vrf)
      continue;
    return warn_of_nat(decision, "NAT_CHANGES_VRF",
                       fmt::format("The NAT entries of hosts such as {} now name addresses of the "
                                   "new VRF. Check them with `ipam nat list --within {}`.",
                                   held_range(host), to_string(network.prefix)));
  }
}

Checked rename_nat_vrfs(Decision& decision, const std::map<std::string, std::string>& names,
                        const std::set<ObjectId>& skipped) {
  if (!decision.rules.nat_is_checked || names.empty()) return {};
  std::vector<Allocation> hosts;
  for (const AllocationId id : decision.plan.nat().naming_vrfs())
    if (Allocation host = decision.plan.allocation(id).unpacked();
        !skipped.contains(object_id_of(id)) && names.contains(nat_of(metadata_of(host)).vrf))
      hosts.push_back(std::move(host));
  TRY_VOID(decision.count_rewrites(hosts.size(), "the VRF " + names.begin()->first));
  for (Allocation& host : hosts) {
    AllocationExtras extras = *host.extras;
    std::string& name = extras.metadata[std::string(nat_vrf_key)];
    name = names.at(name);
    host.extras.set(std::move(extras));
    note_change(host, host, decision.counters.now, decision.version);
    decision.put_allocation(host);
  }
  return {};
}

void report_nat_warnings(Decision& decision, std::size_t first, std::size_t row,
                         ImportReport& report, std::vector<RowWarning>& overlaps) {
  std::vector<Warning>& warnings = decision.notes.warnings;
  for (std::size_t at = first; at < warnings.size();) {
    const Warning& one = warnings[at];
    if (one.reason != nat_port_reason && one.reason != nat_invalid_reason) {
      ++at;
      continue;
    }
    (one.reason == nat_port_reason ? overlaps : report.warnings)
        .push_back({.row = static_cast<std::uint32_t>(row),
                    .detail = 't' + one.text.substr(1, one.text.size() - 2),
                    .concern = one.reason == nat_port_reason ? RowConcern::invalid_value
                                                             : RowConcern::none});
    warnings.erase(warnings.begin() + static_cast<std::ptrdiff_t>(at));
  }
}

bool has_nat_conflict(const AddressPlan& plan, const Allocation& host) {
  const HostNat nat = nat_of(metadata_of(host));
  return std::ranges::any_of(nat.entries, [&](const NatEntry& entry) {
    return plan.nat().status_of(*plan.nat().mappings().find({entry, host.id})) ==
           NatStatus::conflict;
  });
}

}  // namespace ipam
