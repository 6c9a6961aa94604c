#include "syncer/dhcp/guard.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {
namespace {

struct SubnetService {
  bool has_router = false;
  bool has_pools = false;
};
using SubnetServices = std::map<ipam::Prefix, SubnetService>;

std::optional<SubnetServices> subnet_services_in(std::string_view text) {
  const auto subnets = parse_kea_subnets(text);
  if (!subnets) return std::nullopt;
  SubnetServices services;
  for (const boost::json::value& subnet : *subnets) {
    const auto prefix = parse_kea_prefix(client::view_of(client::member(subnet, "subnet")));
    if (!prefix) continue;
    const auto& options = client::elements_of(client::member(subnet, "option-data"));
    services[*prefix] = {std::ranges::any_of(options, names_routers),
                         !client::elements_of(client::member(subnet, "pools")).empty()};
  }
  return services;
}

std::optional<ipam::Prefix> enclosing_subnet(const SubnetServices& subnets, ipam::Prefix prefix) {
  while (prefix.length > 0) {
    --prefix.length;
    prefix.base.value &= prefix.mask();
    if (subnets.contains(prefix)) return prefix;
  }
  return std::nullopt;
}

// Describes how the new file changes the subnets of the present file.
struct SubnetChanges {
  // Subnets that disappear, or lose their router or all their pools.
  std::vector<ipam::Prefix> lost;
  // Maps each new, larger subnet to the existing subnets that it replaces.
  std::map<ipam::Prefix, std::vector<ipam::Prefix>> swallowed;
  // Maps a present subnet to a new, smaller subnet inside it that has no router.
  std::map<ipam::Prefix, ipam::Prefix> unrouted;
};

SubnetChanges subnet_changes(const SubnetServices& present, const SubnetServices& wanted) {
  SubnetChanges changes;
  for (const auto& [prefix, before] : present) {
    // Find the first wanted subnet inside `prefix`. In the sort order, the prefixes inside a prefix
    // directly follow it.
    auto next = wanted.lower_bound(prefix);
    const auto is_inside = [&wanted, outer = prefix](SubnetServices::const_iterator subnet) {
      return subnet != wanted.end() && outer.contains(subnet->first);
    };
    if (is_inside(next) && next->first == prefix) {
      if ((before.has_router && !next->second.has_router) ||
          (before.has_pools && !next->second.has_pools))
        changes.lost.push_back(prefix);
    } else if (const auto parent = enclosing_subnet(wanted, prefix)) {
      changes.swallowed[*parent].push_back(prefix);
    } else if (!is_inside(next)) {
      changes.lost.push_back(prefix);
    } else {
      for (; before.has_router && is_inside(next); ++next)
        if (!next->second.has_router) changes.unrouted.emplace(prefix, next->first);
    }
  }
  return changes;
}

std::vector<FileHost> removed_hosts(const std::vector<FileHost>& present,
                                    const std::vector<FileHost>& wanted) {
  std::vector<FileHost> changed;
  std::ranges::set_difference(present, wanted, std::back_inserter(changed));
  std::vector<FileHost> added;
  std::ranges::set_difference(wanted, present, std::back_inserter(added));
  std::vector<FileHost> removed;
  std::ranges::set_difference(changed, added, std::back_inserter(removed), {},
                              &FileHost::identifier, &FileHost::identifier);
  return removed;
}

bool are_too_many_hosts(std::size_t removed, std::size_t all) {
  return removed > unguarded_removals_max && removed * 2 > all;
}

transfer::Range all_addresses_of(ipam::Family family) {
  const ipam::Prefix all{{family, 0}, 0};
  return {all.base, all.last()};
}

transfer::RangeSet offered_by_kea(std::string_view text, ipam::Family family) {
  transfer::RangeSet offered;
  const boost::json::array subnets = parse_kea_subnets(text).value_or(boost::json::array());
  for (const boost::json::value& subnet : subnets)
    for (const boost::json::value& pool : list_at(subnet, "pools"))
      if (const auto range = parse_kea_pool(string_at(pool, "pool"))) offered.add(*range);
  return transfer::RangeSet(offered.parts_inside(all_addresses_of(family)));
}

// The ranges of dnsmasq are not in the file, so it may offer any address that the file lacks.
transfer::RangeSet offered_by_dnsmasq(std::string_view text, ipam::Family family) {
  transfer::RangeSet offered;
  offered.add(all_addresses_of(family));
  for (const std::string_view line : base::split_list(text, "\n"))
    for (const std::string_view value : base::split_list(line.substr(0, line.find('#'))))
      if (const auto address = ipam::parse_address(value))
        offered.remove(transfer::Range{*address, *address});
  return offered;
}

}  // namespace

std::expected<void, std::string> check_hosts(std::string_view present, std::string_view wanted,
                                             const PlanQuestions& plan) {
  const std::vector<FileHost> hosts = hosts_in(present);
  const std::vector<FileHost> removed = removed_hosts(hosts, hosts_in(wanted));
  if (!are_too_many_hosts(removed.size(), hosts.size())) return {};
  const auto ended = plan.ended_leases(removed);
  if (!ended) return std::unexpected(ended.error());
  const auto leases = static_cast<std::size_t>(std::ranges::count_if(
      removed, [&ended](const FileHost& host) { return ended->contains(host); }));
  if (!are_too_many_hosts(removed.size() - leases, hosts.size() - leases)) return {};
  return std::unexpected(with_force_advice(
      fmt::format("the new file would remove {} of {} hosts. Check --vrf and --tag",
                  removed.size() - leases, hosts.size() - leases)));
}

std::expected<void, std::string> check_subnets(std::string_view present, std::string_view wanted,
                                               const PlanQuestions& plan) {
  const auto before = subnet_services_in(present);
  const auto after = subnet_services_in(wanted);
  if (!before || !after) return {};
  const SubnetChanges changes = subnet_changes(*before, *after);
  for (const auto& [parent, children] : changes.swallowed) {
    const auto networks = plan.networks_within(parent);
    if (!networks) return std::unexpected(networks.error());
    for (const ipam::Prefix& child : children)
      if (networks->contains(child))
        return std::unexpected(with_force_advice(fmt::format(
            "the subnet {0} would replace {1} and every other subnet inside it, so their clients "
            "would get its mask and router. If {0} was enlarged by mistake, undo that. Otherwise, "
            "remove the tag from {0}",
            ipam::to_string(parent), ipam::to_string(child))));
  }
  for (const auto& [parent, child] : changes.unrouted) {
    const auto networks = plan.networks_within(parent);
    if (!networks) return std::unexpected(networks.error());
    if (networks->contains(parent))
      return std::unexpected(with_force_advice(fmt::format(
          "the subnet {1}, which has no router, would replace {0}. Tag {0} again, or give {1} a "
          "gateway",
          ipam::to_string(parent), ipam::to_string(child))));
  }
  const std::size_t lost = changes.lost.size();
  if (lost <= 1 || (lost <= unguarded_subnets_max && lost * 2 <= before->size())) return {};
  return std::unexpected(with_force_advice(
      fmt::format("{} of {} subnets, such as {}, would disappear or lose their router or all their "
                  "pools. Check --vrf, --tag and the tags of the networks",
                  lost, before->size(), ipam::to_string(changes.lost.front()))));
}

std::expected<void, std::string> check_emptied_pools(transfer::ExportFormat format,
                                                     std::string_view present,
                                                     std::string_view wanted,
                                                     const PlanQuestions& plan) {
  if (format == transfer::ExportFormat::dhcpd) return {};
  const auto offered = transfer::is_kea_format(format) ? offered_by_kea : offered_by_dnsmasq;
  transfer::RangeSet remaining = offered(wanted, transfer::dhcp_family_of(format));
  transfer::RangeSet lost = offered(present, transfer::dhcp_family_of(format));
  lost.remove(remaining);
  if (lost.empty()) return {};
  // A host can have a pool of its own address, which no other client gets.
  for (const FileHost& host : hosts_in(wanted))
    if (const auto address = ipam::parse_address(host.address))
      for (transfer::RangeSet* const set : {&lost, &remaining})
        set->remove(transfer::Range{*address, *address});
  if (lost.empty()) return {};
  const auto pools = plan.pools_with(lost);
  if (!pools) return std::unexpected(pools.error());
  for (const PlannedPool& pool : *pools) {
    if (remaining.overlaps(pool.range)) continue;
    const auto allocated = plan.allocated_in(pool);
    if (!allocated) return std::unexpected(allocated.error());
    for (const transfer::Range& host : *allocated)
      if (lost.overlaps(host))
        return std::unexpected(with_force_advice(fmt::format(
            "the pool {}-{} would lose all its addresses to hosts without MAC addresses, such as "
            "{}, so its clients would get no lease. Undo the import that added these hosts, or "
            "release them",
            ipam::to_string(pool.range.first), ipam::to_string(pool.range.last),
            ipam::to_string(host.first))));
  }
  return {};
}

std::expected<void, std::string> check_takeover(transfer::ExportFormat format,
                                                const std::vector<Difference>& differences) {
  const auto losses = std::ranges::count_if(differences, &Difference::is_loss);
  if (losses == 0) return {};
  return std::unexpected(
      fmt::format("the first synchronization would change what clients get. Review {} "
                  "difference{} with --dry-run. {}",
                  losses, losses == 1 ? "" : "s", takeover_advice(format)));
}

std::string takeover_advice(transfer::ExportFormat format) {
  return with_force_advice(
      transfer::is_kea_format(format)
          ? "Correct the address plan, or keep the settings in a --base file. If a pool no longer "
            "offers an address, `ipam address show` says whether it is allocated, in quarantine "
            "or vacated"
          : "Correct the address plan, or move these declarations to the server's own "
            "configuration and set dhcp.sync=off on their allocations");
}

std::string with_force_advice(std::string_view reason) {
  return fmt::format("{}. If the change is intended, run the command with --once --force", reason);
}

}  // namespace syncer::dhcp
