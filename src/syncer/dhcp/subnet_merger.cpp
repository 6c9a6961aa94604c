#include "syncer/dhcp/subnet_merger.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include "base/text.hpp"
#include "base/try.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/kea_host.hpp"
#include "transfer/dhcp/kea_settings.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/export/dhcp_writer.hpp"
#include "transfer/export/kea_family.hpp"
#include "transfer/rows/range_set.hpp"
#include "transfer/rows/values.hpp"

namespace syncer::dhcp {
namespace {

using transfer::is_one_of;
using transfer::dhcp::is_kea_option;
using transfer::dhcp::kea_option_values;
using transfer::dhcp::kea_settings_of;
using transfer::dhcp::KeaSetting;

// Adds a member to the map `owner`. If a member with the same key exists, it is replaced in place.
void put_kea_member(KeaNode& owner, const KeaNode* member) {
  const auto same = std::ranges::find(owner.children, member->key, &KeaNode::key);
  if (same == owner.children.end())
    owner.children.push_back(member);
  else
    *same = member;
}

bool is_filled(const KeaNode* member) { return !member->text.empty() || !member->children.empty(); }

// The recursion is bounded because the parser limits the nesting.
bool are_equal_kea_nodes(const KeaNode* one, const KeaNode* other) {
  return one->key == other->key && one->text == other->text &&
         std::ranges::equal(one->children, other->children, are_equal_kea_nodes);
}

bool is_note_member(const KeaNode* member) {
  return is_one_of(member->key, {"comment", "user-context"});
}

// Returns whether a member with this key admits only some clients to a subnet or a pool.
bool restricts_clients(std::string_view key) {
  return is_one_of(key, {"client-class", "client-classes"});
}

bool is_class_member(const KeaNode* member) {
  return is_filled(member) &&
         (restricts_clients(member->key) ||
          is_one_of(member->key, {"require-client-classes", "evaluate-additional-classes"}));
}

// Returns the classes that a subnet or pool admits. The set is empty if it admits every client.
std::set<std::string> admitted_classes(const KeaNode& owner) {
  std::set<std::string> classes;
  for (const KeaNode* const member : owner.children) {
    if (!restricts_clients(member->key)) continue;
    classes.insert(member->text);
    for (const KeaNode* const name : member->children) classes.insert(name->text);
  }
  classes.erase("");
  return classes;
}

bool is_restricted(const KeaNode* owner) { return !admitted_classes(*owner).empty(); }

// Returns whether the host is in the class DROP, for which Kea ignores all requests.
bool is_blocked_host(const KeaNode* host) { return admitted_classes(*host).contains("DROP"); }

bool limits_access(const KeaNode& entry) {
  return is_restricted(&entry) ||
         std::ranges::any_of(kea_elements(entry, "pools"), is_restricted) ||
         std::ranges::any_of(kea_elements(entry, "reservations"), is_blocked_host);
}

bool admit_same_clients(const KeaNodes& pools) {
  return std::ranges::all_of(pools, [&pools](const KeaNode* pool) {
    return admitted_classes(*pool) == admitted_classes(*pools.front());
  });
}

bool is_router_option(const KeaNode* option) { return is_kea_option(*option, "routers", "3"); }

bool lists_gateway(const KeaNode* option, const std::string& gateway) {
  const std::vector<std::string> routers = kea_option_values(*option, true);
  return std::ranges::contains(routers, gateway);
}

KeaNodes router_options_of(const KeaNode& owner) {
  KeaNodes options = kea_elements(owner, "option-data");
  std::erase_if(options, [](const KeaNode* one) { return !is_router_option(one); });
  return options;
}

bool has_foreign_router(const KeaNode* option, const ipam::Prefix& prefix) {
  return std::ranges::any_of(kea_option_values(*option, true), [&prefix](const auto& text) {
    const auto address = ipam::parse_address(text);
    return address && !prefix.contains(*address);
  });
}

// Returns whether the entry needs no copy of the gateway. The import prefers a pool's router as the
// gateway, which must not replace a usable inherited router for the hosts outside that pool.
bool inherits_router(const KeaNodes& levels, const KeaNode& entry, const ipam::Prefix& prefix,
                     const std::string& gateway) {
  const auto has_gateway = [&gateway](const KeaNode* owner) {
    return std::ranges::any_of(router_options_of(*owner),
                               [&](const KeaNode* one) { return lists_gateway(one, gateway); });
  };
  for (const KeaNode* const level : levels) {
    const KeaNodes options = router_options_of(*level);
    if (options.empty()) continue;
    const auto is_usable = [&prefix](const KeaNode* one) {
      return !is_restricted(one) && !has_foreign_router(one, prefix);
    };
    return has_gateway(level) || (std::ranges::any_of(options, is_usable) &&
                                  std::ranges::any_of(kea_elements(entry, "pools"), has_gateway));
  }
  return false;
}

// Returns whether the nearest level that has the setting gives it the planned value. A copy in the
// subnet would then only override the values of client classes.
bool inherits_setting(const KeaNodes& levels, const KeaSetting& planned, ipam::Family family) {
  for (const KeaNode* const level : levels) {
    std::vector<KeaSetting> found = kea_settings_of(*level, family);
    std::erase_if(found, [&](const KeaSetting& one) { return one.kind != planned.kind; });
    if (!found.empty()) return std::ranges::contains(found, planned.value, &KeaSetting::value);
  }
  return false;
}

bool is_lease_timer(const KeaNode* member) {
  return std::ranges::contains(transfer::dhcp::ipv6_lease_timers | std::views::keys, member->key);
}

// Returns the code of an option in the top-level space, or 0. The configuration can define names.
std::uint64_t code_of_option(const KeaNode& option, const KeaNodes& levels, ipam::Family family) {
  const auto is_top_level = [family](const KeaNode& one) {
    return is_one_of(one.text_of("space"), {"", transfer::dhcp::kea_family(family).option_space});
  };
  if (!is_top_level(option)) return 0;
  std::string code = option.text_of("code");
  for (const KeaNode* const level : levels)
    for (const KeaNode* const definition : kea_elements(*level, "option-def"))
      if (code.empty() && is_top_level(*definition) &&
          definition->text_of("name") == option.text_of("name"))
        code = definition->text_of("code");
  return base::parse_integer<std::uint64_t>(code).value_or(
      transfer::dhcp::standard_option_code(family, option.text_of("name")).value_or(0));
}

KeaHost host_of_node(const KeaNode& host, ipam::Family family) {
  const std::string single = host.text_of("ip-address");
  std::vector<std::string_view> addresses{single};
  for (const KeaNode* const one : kea_elements(host, "ip-addresses"))
    addresses.push_back(one->text);
  return kea_host_of(family, host.text_of("hw-address"), host.text_of("duid"), addresses);
}

bool is_address_member(const KeaNode* member) {
  return is_one_of(member->key, {"ip-address", "ip-addresses"});
}

bool is_host_identifier(std::string_view key) {
  return is_one_of(key, {"hw-address", "duid", "client-id", "circuit-id", "flex-id"});
}

// The address plan manages these settings, so that removing its key takes effect.
bool is_boot_member(const KeaNode* member) {
  return is_one_of(member->key, {"next-server", "boot-file-name"});
}

bool is_host_setting(const KeaNode* member) {
  return is_filled(member) && member->text != "0.0.0.0" && !is_host_identifier(member->key) &&
         !is_note_member(member) && !is_address_member(member) && member->key != "hostname";
}

std::string identifier_of_host(const KeaNode& host) {
  const auto found = std::ranges::find_if(host.children, is_host_identifier, &KeaNode::key);
  return found != host.children.end() ? (*found)->text : "";
}

// Maps the prefix of each subnet of the address plan to its entry in the base file, or to nullptr.
using EntryByPrefix = std::map<ipam::Prefix, const KeaNode*>;

std::vector<ipam::Prefix> planned_overlaps(const EntryByPrefix& planned, const KeaNode& entry) {
  std::vector<ipam::Prefix> found;
  const auto prefix = parse_kea_prefix(entry.text_of("subnet"));
  if (!prefix) return found;
  auto next = planned.lower_bound(*prefix);
  if (next != planned.begin() && std::prev(next)->first.contains(*prefix))
    found.push_back(std::prev(next)->first);
  for (; next != planned.end() && prefix->contains(next->first); ++next)
    found.push_back(next->first);
  return found;
}

// Assigns entries of the base file to the subnets of the address plan (`planned`). Equal prefixes
// are matched first, and then overlapping prefixes. Each entry is assigned at most once, because
// its subnet ID must stay unique.
void assign_entries(EntryByPrefix& planned, const KeaNodes& entries) {
  for (const bool is_exact : {true, false}) {
    for (const KeaNode* const entry : entries) {
      for (const ipam::Prefix& prefix : planned_overlaps(planned, *entry)) {
        const bool is_same = prefix == parse_kea_prefix(entry->text_of("subnet"));
        if (is_same != is_exact || planned.at(prefix) != nullptr) continue;
        planned.at(prefix) = entry;
        break;
      }
    }
  }
}

}  // namespace

KeaNodes kea_elements(const KeaNode& owner, std::string_view key) {
  KeaNodes elements;
  for (const KeaNode* const member : owner.children)
    if (member->key == key) elements.append_range(member->children);
  return elements;
}

std::optional<HostIdentifier> unexported_identifier_of(const KeaNode& host, ipam::Family family) {
  if (host_of_node(host, family).identifier.type == "duid") return std::nullopt;
  const auto found = std::ranges::find_if(host.children, is_host_identifier, &KeaNode::key);
  if (found == host.children.end() || (*found)->text.empty()) return std::nullopt;
  if ((*found)->key != "hw-address") return HostIdentifier((*found)->key, (*found)->text);
  const auto mac = ipam::parse_mac((*found)->text);
  if (!mac || ipam::is_interface_mac(*mac)) return std::nullopt;
  return HostIdentifier("mac", *mac);
}

std::expected<KeaNodes, std::string> SubnetMerger::merge(const KeaNodes& planned,
                                                         const KeaNodes& entries) {
  EntryByPrefix owners;
  for (const KeaNode* const subnet : planned)
    if (const auto prefix = parse_kea_prefix(subnet->text_of("subnet"))) owners[*prefix] = nullptr;
  assign_entries(owners, entries);

  KeaNodes subnets = planned;
  for (const KeaNode*& subnet : subnets) {
    const auto prefix = parse_kea_prefix(subnet->text_of("subnet"));
    if (!prefix || owners.at(*prefix) == nullptr) continue;
    TRY(subnet, merge_subnet(*owners.at(*prefix), *subnet, *prefix));
  }
  for (const KeaNode* const entry : entries) {
    std::vector<ipam::Prefix> others = planned_overlaps(owners, *entry);
    if (others.empty()) {
      KeaNode unplanned = *entry;
      keep_id(unplanned, parse_kea_prefix(entry->text_of("subnet")));
      subnets.push_back(make(std::move(unplanned)));
      warn(*entry,
           "is not in the address plan, so Kea serves it unchanged, with its own pools and "
           "hosts. Remove the entry if its network was deleted");
    }
    std::erase_if(others, [&](const ipam::Prefix& prefix) { return owners.at(prefix) == entry; });
    if (others.empty()) continue;
    const std::string names =
        ipam::to_string(others.front()) +
        (others.size() > 1 ? fmt::format(" and {} more", others.size() - 1) : "");
    constexpr std::string_view advice = "Give each planned subnet one entry with its prefix";
    if (limits_access(*entry))
      return std::unexpected(
          about(*entry, fmt::format("restricts access by client class, which would "
                                    "be lost for the planned subnet {}. {}",
                                    names, advice)));
    warn(*entry,
         fmt::format("overlaps the planned subnet {}, but is not used for it. {}", names, advice));
  }
  return subnets;
}

SubnetMerger::Merged SubnetMerger::merge_subnet(const KeaNode& entry, const KeaNode& planned,
                                                const ipam::Prefix& prefix) {
  KeaNode subnet = entry;
  const bool is_resized = parse_kea_prefix(entry.text_of("subnet")) != prefix;
  if (is_resized) {
    warn(entry, fmt::format("is used for the planned subnet {}, which it overlaps. Change the "
                            "entry's subnet to that prefix",
                            ipam::to_string(prefix)));
    drop_outdated_options(entry, subnet, prefix);
  }
  keep_id(subnet, prefix);
  if (subnet.text_of("id").empty())
    for (const KeaNode* const member : planned.children)
      if (member->key == "id") put_kea_member(subnet, member);
  add_planned_settings(subnet, planned, prefix);
  TRY(auto pools, merge_pools(entry, planned, prefix));
  KeaNodes hosts = merge_hosts(entry, planned, prefix);
  if (!facts_.uses_rules_of_1_6) add_pools_of_hosts(pools, entry, hosts, prefix);
  put_kea_member(subnet, make_list("pools", std::move(pools)));
  put_kea_member(subnet, make_list("reservations", std::move(hosts)));
  for (const KeaNode* const member : planned.children)
    if (is_resized && member->key == "subnet") put_kea_member(subnet, member);
  return make(std::move(subnet));
}

// Gives a subnet without an ID the one under which Kea stores the leases of its addresses.
void SubnetMerger::keep_id(KeaNode& subnet, const std::optional<ipam::Prefix>& prefix) {
  if (!prefix || !is_one_of(subnet.text_of("id"), {"", "0"})) return;
  auto found = facts_.ids.find(*prefix);
  if (found == facts_.ids.end())
    found = std::ranges::find_if(facts_.ids, [&prefix](const auto& one) {
      return one.first.contains(*prefix) || prefix->contains(one.first);
    });
  if (found == facts_.ids.end()) return;
  const std::string id = std::to_string(found->second);
  facts_.ids.erase(found);
  put_kea_member(subnet, make({.kind = KeaNode::Kind::literal, .key = "id", .text = id}));
  warn(subnet, fmt::format("has no ID, and keeps its present one only while the generated file "
                           "exists. Add \"id\": {} to the entry", id));
}

// Removes the options that are wrong after the subnet's prefix has changed: the old subnet mask,
// and a router outside the new prefix.
void SubnetMerger::drop_outdated_options(const KeaNode& entry, KeaNode& owner,
                                         const ipam::Prefix& prefix) {
  if (prefix.base.family != ipam::Family::ipv4 ||
      parse_kea_prefix(entry.text_of("subnet")) == prefix)
    return;
  KeaNodes options = kea_elements(owner, "option-data");
  const auto is_outdated = [&](const KeaNode* option) {
    return is_kea_option(*option, "subnet-mask", "1") ||
           is_kea_option(*option, "broadcast-address", "28") ||
           (is_router_option(option) && has_foreign_router(option, prefix));
  };
  if (std::erase_if(options, is_outdated) == 0) return;
  warn(entry,
       "has a subnet mask, broadcast address or router for its former prefix, which is "
       "left out. Correct the entry");
  put_kea_member(owner, make_list("option-data", std::move(options)));
}

void SubnetMerger::add_planned_settings(KeaNode& subnet, const KeaNode& planned,
                                        const ipam::Prefix& prefix) {
  const ipam::Family family = prefix.base.family;
  KeaNodes options = kea_elements(subnet, "option-data");
  const std::size_t own_count = options.size();
  for (const KeaNode* const option : router_options_of(planned)) {
    const auto own = std::ranges::find_if(options, is_router_option);
    const std::string gateway = option->text_of("data");
    if (own != options.end()) {
      if (!lists_gateway(*own, gateway)) warn_of_difference(subnet, "router", "the gateway");
    } else if (!inherits_router(facts_.outer_levels, subnet, prefix, gateway)) {
      options.push_back(option);
    }
  }
  const std::vector<KeaSetting> own_settings = kea_settings_of(subnet, family);
  const bool has_timers =
      family == ipam::Family::ipv6 && std::ranges::any_of(subnet.children, is_lease_timer);
  for (const KeaSetting& setting : kea_settings_of(planned, family)) {
    const transfer::dhcp::KeaName& kea = setting.kind->in_kea(family);
    const bool is_lease = setting.kind->setting == transfer::dhcp::Setting::lease;
    const auto own = std::ranges::find(own_settings, setting.kind, &KeaSetting::kind);
    if (own != own_settings.end()) {
      if (own->value != setting.value) warn_of_difference(subnet, kea.name, setting.kind->key);
    } else if (inherits_setting(facts_.outer_levels, setting, family)) {
      continue;
    } else if (is_lease && has_timers) {
      warn_of_difference(subnet, "lifetime or timer", setting.kind->key);
    } else {
      (kea.option_code.empty() ? subnet.children : options).push_back(setting.node);
      if (is_lease)
        subnet.children.append_range(planned.children | std::views::filter(is_lease_timer));
    }
  }
  add_coded_options(options, subnet, planned, family);
  if (options.size() > own_count)
    put_kea_member(subnet, make_list("option-data", std::move(options)));
}

// Adds the options of the keys dhcp.option.CODE that the entry lacks. Only these have a code.
void SubnetMerger::add_coded_options(KeaNodes& options, const KeaNode& subnet,
                                     const KeaNode& planned, ipam::Family family) {
  const KeaNodes own = kea_elements(subnet, "option-data");
  const auto code_of = [&](const KeaNode* option) {
    return code_of_option(*option, facts_.outer_levels, family);
  };
  for (const KeaNode* const option : kea_elements(planned, "option-data")) {
    if (option->text_of("csv-format").empty() || !option->text_of("name").empty()) continue;
    const std::string code = option->text_of("code");
    if (!transfer::dhcp::parse_option_code(family, code) || code_of(option) == 0) continue;
    const auto same = std::ranges::find(own, code_of(option), code_of);
    if (same == own.end())
      options.push_back(option);
    else if ((*same)->text_of("data") != option->text_of("data"))
      warn_of_difference(subnet, "option " + code,
                         std::string(transfer::dhcp::option_key_prefix) + code);
  }
}

void SubnetMerger::warn_of_difference(const KeaNode& entry, std::string_view name,
                                      std::string_view in_plan) {
  warn(entry, fmt::format("has its own {}, which is used instead of {} in the address plan. "
                          "Remove it from the entry to use the plan's value",
                          name, in_plan));
}

// Copies the settings of the pools of the base file's `entry` to the pools of the `planned`
// subnet. A planned pool gets the settings of the base pools that it overlaps. If it overlaps none,
// all the entry's pools count. Moving or splitting a restricted pool therefore never opens it to
// all clients.
std::expected<KeaNodes, std::string> SubnetMerger::merge_pools(const KeaNode& entry,
                                                               const KeaNode& planned,
                                                               const ipam::Prefix& prefix) {
  const KeaNodes own_pools = kea_elements(entry, "pools");
  KeaNodes pools = kea_elements(planned, "pools");
  for (const KeaNode*& pool : pools) {
    const auto range = parse_kea_pool(pool->text_of("pool"));
    KeaNodes sources = own_pools;
    std::erase_if(sources, [&range](const KeaNode* own) {
      const auto other = parse_kea_pool(own->text_of("pool"));
      return range && other && (other->last < range->first || range->last < other->first);
    });
    if (sources.empty()) sources = own_pools;
    if (sources.empty()) break;
    if (!admit_same_clients(sources))
      return std::unexpected(
          about(entry, fmt::format("has pools for different client classes, and the "
                                   "planned pool {} does not match one of them. "
                                   "Change the entry's pools to match the plan",
                                   pool->text_of("pool"))));
    KeaNode merged = *pool;
    for (const KeaNode* const source : sources) {
      for (const KeaNode* const member : source->children) {
        if (member->key == "pool" || !is_filled(member)) continue;
        if (facts_.uses_rules_of_1_6 && !is_class_member(member)) continue;
        const auto has_it = [member](const KeaNode* other) {
          return std::ranges::any_of(other->children, [member](const KeaNode* one) {
            return are_equal_kea_nodes(one, member);
          });
        };
        if (is_class_member(member) || std::ranges::all_of(sources, has_it))
          put_kea_member(merged, member);
        else if (!is_note_member(member))
          warn(entry, fmt::format("has pools with different settings, of which the planned pool {} "
                                  "gets only the common ones. Change the entry's pools to match "
                                  "the plan", pool->text_of("pool")));
      }
    }
    drop_outdated_options(entry, merged, prefix);
    pool = make(std::move(merged));
  }
  return pools;
}

// Kea also sends a pool's options to the hosts inside it, but the export splits pools around hosts.
// Each such host therefore gets a pool of its one address, which Kea leases to nobody else.
void SubnetMerger::add_pools_of_hosts(KeaNodes& pools, const KeaNode& entry, const KeaNodes& hosts,
                                      const ipam::Prefix& prefix) {
  const auto ignores_hosts_in_pools = [](const KeaNode* level) {
    return level->text_of("reservations-out-of-pool") == "true" ||
           level->text_of("reservation-mode") == "out-of-pool";
  };
  const auto affects_hosts = [](const KeaNode* member) {
    return is_filled(member) && !is_note_member(member) && !restricts_clients(member->key) &&
           !is_one_of(member->key, {"pool", "pool-id"});
  };
  if (ignores_hosts_in_pools(&entry) ||
      std::ranges::any_of(facts_.outer_levels, ignores_hosts_in_pools))
    return;
  transfer::RangeSet pooled;
  for (const KeaNode* const pool : pools)
    if (const auto range = parse_kea_pool(pool->text_of("pool"))) (void)pooled.add(*range);
  std::set<ipam::Address> served;
  for (const KeaNode* const host : hosts)
    if (const auto ip =
            ipam::parse_address(host_of_node(*host, prefix.base.family).first_address()))
      served.insert(*ip);
  for (const KeaNode* const source : kea_elements(entry, "pools")) {
    const auto range = parse_kea_pool(source->text_of("pool"));
    if (!range || std::ranges::none_of(source->children, affects_hosts)) continue;
    for (auto ip = served.lower_bound(range->first); ip != served.end() && *ip <= range->last;
         ++ip) {
      if (pooled.contains(*ip)) continue;
      KeaNode pool = *source;
      put_kea_member(pool, make_string("pool", fmt::format("{0} - {0}", ipam::to_string(*ip))));
      drop_outdated_options(entry, pool, prefix);
      pools.push_back(make(std::move(pool)));
    }
  }
}

// Returns the host for the allocation that has the unexported identifier of `own`, if its address
// is not yet `taken` by another host.
std::optional<KeaNode> SubnetMerger::identified_host(const KeaNode& own, const ipam::Prefix& prefix,
                                                     std::set<std::string>& taken) {
  const auto identifier = unexported_identifier_of(own, prefix.base.family);
  if (!identifier) return std::nullopt;
  for (auto [one, end] = facts_.allocations.equal_range(*identifier); one != end; ++one) {
    const MergeFacts::Allocation& allocation = one->second;
    const std::string address = ipam::to_string(allocation.address);
    if (!prefix.contains(allocation.address) || !taken.insert(address).second) continue;
    KeaNode host{.kind = KeaNode::Kind::map};
    for (const KeaNode* const member : own.children)
      if (is_host_identifier(member->key) || (is_boot_member(member) && is_host_setting(member)))
        put_kea_member(host, member);
    put_kea_member(host, prefix.base.family == ipam::Family::ipv6
                             ? make_list("ip-addresses", {make_string("", address)})
                             : make_string("ip-address", address));
    if (transfer::dhcp::is_safe_hostname(allocation.hostname))
      put_kea_member(host, make_string("hostname", allocation.hostname));
    return host;
  }
  return std::nullopt;
}

// Copies the settings of the base file's host `own` to a `host` of the `planned` subnet. A name or
// a boot setting is copied only if the address plan agrees with it or cannot express it.
void SubnetMerger::copy_host_settings(KeaNode& host, const KeaNode& own, const KeaNode& planned,
                                      ipam::Family family) const {
  for (const KeaNode* const member : own.children)
    if (is_host_setting(member) && !is_boot_member(member)) put_kea_member(host, member);
  if (facts_.uses_rules_of_1_6) return;
  // A host's value overrides that of a client class, whereas the same value in the subnet does not.
  for (const KeaSetting& setting : kea_settings_of(own, family)) {
    const KeaNode* const member = setting.node;
    if (is_boot_member(member) && is_host_setting(member) && host.text_of(member->key).empty() &&
        (!setting.value || member->text == planned.text_of(member->key)))
      put_kea_member(host, member);
  }
  const std::string name = host.text_of("hostname");
  for (const KeaNode* const member : own.children) {
    // A final dot keeps Kea from appending its qualifying suffix.
    const bool is_kept_name = member->key == "hostname" &&
                              (name.empty() ? !transfer::dhcp::is_safe_hostname(member->text)
                                            : member->text == name + '.');
    if (is_filled(member) && (is_kept_name || is_note_member(member))) put_kea_member(host, member);
  }
  // The import also takes a name from the option host-name, which "hostname" would override.
  for (const KeaNode* const option : kea_elements(own, "option-data"))
    if (is_kea_option(*option, "host-name", "12") && option->text_of("data") == name &&
        own.text_of("hostname").empty())
      std::erase_if(host.children, [](const KeaNode* member) { return member->key == "hostname"; });
}

// Merges the hosts of a base file entry into the planned hosts, which keep the settings that ipam
// does not manage. An address from the base file is never kept, because the address plan may have
// given it to another host.
KeaNodes SubnetMerger::merge_hosts(const KeaNode& entry, const KeaNode& planned,
                                   const ipam::Prefix& prefix) {
  KeaNodes hosts = kea_elements(planned, "reservations");
  const ipam::Family family = prefix.base.family;
  std::map<KeaHost::Identifier, std::size_t> indexes;
  std::set<std::string> taken;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    const KeaHost host = host_of_node(*hosts[i], family);
    if (!host.identifier.value.empty()) indexes[host.identifier] = i;
    taken.insert(host.first_address());
  }
  std::vector<std::string> unserved;
  for (const KeaNode* const own : kea_elements(entry, "reservations")) {
    const KeaHost listed = host_of_node(*own, family);
    const auto match = indexes.find(listed.identifier);
    const bool has_address = !listed.addresses.empty();
    const bool is_planned = match != indexes.end();
    const std::string identifier = identifier_of_host(*own);
    std::optional<KeaNode> host;
    if (is_planned)
      host = *hosts[match->second];
    else if (has_address)
      host = identified_host(*own, prefix, taken);
    if (!host && !is_blocked_host(own) && (has_address || identifier.empty())) {
      // A host that ipam could export was released, moved or replaced on purpose, so it is
      // reported only if it leaves settings behind.
      std::vector<std::string> keys;
      for (const KeaNode* const member : own->children)
        if (is_host_setting(member) && !is_boot_member(member)) keys.push_back(member->key);
      if (!keys.empty())
        unserved.push_back(fmt::format("{} with {}", identifier, fmt::join(keys, " and ")));
      else if (listed.identifier.value.empty())
        unserved.push_back(identifier);
      continue;
    }
    if (host) {
      copy_host_settings(*host, *own, planned, family);
    } else {
      host = KeaNode{.kind = KeaNode::Kind::map};
      for (const KeaNode* const member : own->children)
        if (is_filled(member) && !is_address_member(member)) put_kea_member(*host, member);
    }
    drop_outdated_options(entry, *host, prefix);
    (is_planned ? hosts[match->second] : hosts.emplace_back()) = make(*std::move(host));
  }
  if (const std::size_t count = unserved.size(); count > 0) {
    constexpr std::size_t named_hosts_max = 5;
    unserved.resize(std::min(count, named_hosts_max));
    warn(entry,
         fmt::format("has hosts that are left out, because the subnet has no allocation "
                     "with their identifier: {} ({} in all). Make each host's {} in "
                     "the base file the {} of its allocation, or remove the host",
                     fmt::join(unserved, ", "), count,
                     family == ipam::Family::ipv6 ? "identifier" : "hw-address",
                     family == ipam::Family::ipv6 ? "DUID or else MAC address" : "MAC address"));
  }
  return hosts;
}

const KeaNode* SubnetMerger::make_string(std::string_view key, std::string text) {
  return make({.kind = KeaNode::Kind::string, .key = std::string(key), .text = std::move(text)});
}

const KeaNode* SubnetMerger::make_list(std::string_view key, KeaNodes elements) {
  return make(
      {.kind = KeaNode::Kind::list, .key = std::string(key), .children = std::move(elements)});
}

std::string SubnetMerger::about(const KeaNode& entry, std::string_view predicate) const {
  return fmt::format("the entry {} of {} {}", entry.text_of("subnet"), base_file_, predicate);
}

void SubnetMerger::warn(const KeaNode& entry, std::string_view predicate) {
  std::string text = about(entry, predicate);
  if (warnings_.empty() || warnings_.back() != text) warnings_.push_back(std::move(text));
}

}  // namespace syncer::dhcp
