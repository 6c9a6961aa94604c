#include "syncer/dhcp/subnet_merger.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/try.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "transfer/dhcp/kea_settings.hpp"
#include "transfer/rows/values.hpp"

namespace syncer::dhcp {
namespace {

using transfer::is_one_of;
using transfer::dhcp::is_kea_option;
using transfer::dhcp::kea_option_values;
using transfer::dhcp::kea_settings_of;
using transfer::dhcp::KeaSetting;
using transfer::dhcp::restricts_clients;

// Returns the elements of the list that `owner` has under this key.
KeaNodes kea_elements(const KeaNode& owner, std::string_view key) {
  KeaNodes elements;
  for (const KeaNode* const member : owner.children)
    if (member->key == key)
      elements.insert(elements.end(), member->children.begin(), member->children.end());
  return elements;
}

// Adds a member to the map `owner`. If a member with the same key exists, it is replaced in place.
void put_kea_member(KeaNode& owner, const KeaNode* member) {
  const auto same = std::ranges::find(owner.children, member->key, &KeaNode::key);
  if (same == owner.children.end())
    owner.children.push_back(member);
  else
    *same = member;
}

bool is_filled(const KeaNode* member) { return !member->text.empty() || !member->children.empty(); }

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

bool is_host_identifier(std::string_view key) {
  return is_one_of(key, {"hw-address", "duid", "client-id", "circuit-id", "flex-id"});
}

// The address plan manages these settings, so that removing its key takes effect.
bool is_boot_member(const KeaNode* member) {
  return is_one_of(member->key, {"next-server", "boot-file-name"});
}

bool is_host_setting(const KeaNode* member) {
  return is_filled(member) && member->text != "0.0.0.0" && !is_host_identifier(member->key) &&
         !is_one_of(member->key, {"ip-address", "hostname", "comment", "user-context"});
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

base::Result<KeaNodes, std::string> SubnetMerger::merge(const KeaNodes& planned,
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
      subnets.push_back(entry);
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
      return base::fail(about(*entry, fmt::format("restricts access by client class, which would "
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
  if (entry.text_of("id").empty())
    for (const KeaNode* const member : planned.children)
      if (member->key == "id") put_kea_member(subnet, member);
  add_planned_settings(subnet, planned);
  TRY(const auto pools, merge_pools(entry, planned));
  put_kea_member(subnet, pools);
  put_kea_member(subnet, merge_hosts(entry, planned, prefix));
  for (const KeaNode* const member : planned.children)
    if (is_resized && member->key == "subnet") put_kea_member(subnet, member);
  return make(std::move(subnet));
}

// Removes the options that are wrong after the subnet's prefix has changed: the old subnet mask,
// and a router outside the new prefix.
void SubnetMerger::drop_outdated_options(const KeaNode& entry, KeaNode& owner,
                                         const ipam::Prefix& prefix) {
  const auto has_foreign_router = [&prefix](const KeaNode* option) {
    return std::ranges::any_of(kea_option_values(*option, true), [&prefix](const auto& text) {
      const auto address = ipam::parse_address(text);
      return address && !prefix.contains(*address);
    });
  };
  KeaNodes options = kea_elements(owner, "option-data");
  const auto is_outdated = [&](const KeaNode* option) {
    return is_kea_option(*option, "subnet-mask", "1") ||
           is_kea_option(*option, "broadcast-address", "28") ||
           (is_router_option(option) && has_foreign_router(option));
  };
  if (std::erase_if(options, is_outdated) == 0) return;
  warn(entry,
       "has a subnet mask, broadcast address or router for its former prefix, which is "
       "left out. Correct the entry");
  put_kea_member(owner, make_list("option-data", std::move(options)));
}

void SubnetMerger::add_planned_settings(KeaNode& subnet, const KeaNode& planned) {
  const auto warn_of_difference = [&](std::string_view name, std::string_view in_plan) {
    warn(subnet, fmt::format("has its own {}, which is used instead of {} in the address plan. "
                             "Remove it from the entry to use the plan's value",
                             name, in_plan));
  };
  KeaNodes options = kea_elements(subnet, "option-data");
  const std::size_t own_count = options.size();
  for (const KeaNode* const option : kea_elements(planned, "option-data")) {
    if (!is_router_option(option)) continue;
    const auto own = std::ranges::find_if(options, is_router_option);
    if (own == options.end()) {
      options.push_back(option);
      continue;
    }
    const std::vector<std::string> routers = kea_option_values(**own, true);
    if (std::ranges::count(routers, option->text_of("data")) == 0)
      warn_of_difference("router", "the gateway");
  }
  const std::vector<KeaSetting> own_settings = kea_settings_of(subnet);
  for (const KeaSetting& setting : kea_settings_of(planned)) {
    const auto own = std::ranges::find(own_settings, setting.kind, &KeaSetting::kind);
    if (own != own_settings.end()) {
      if (own->value != setting.value)
        warn_of_difference(setting.kind->kea_name, setting.kind->key);
    } else if (setting.kind->option_code.empty()) {
      subnet.children.push_back(setting.node);
    } else {
      options.push_back(setting.node);
    }
  }
  if (options.size() > own_count)
    put_kea_member(subnet, make_list("option-data", std::move(options)));
}

// Copies client classes from the pools of the base file's `entry` to the pools of the `planned`
// subnet. A planned pool gets the classes of the base pools that it overlaps. If it overlaps none,
// it gets the classes of all the entry's pools. Moving or splitting a restricted pool therefore
// never opens it to all clients.
SubnetMerger::Merged SubnetMerger::merge_pools(const KeaNode& entry, const KeaNode& planned) {
  const KeaNodes own_pools = kea_elements(entry, "pools");
  std::set<std::string> lost;
  for (const KeaNode* const pool : own_pools)
    for (const KeaNode* const member : pool->children)
      if (is_filled(member) && !is_class_member(member) &&
          !is_one_of(member->key, {"pool", "comment", "user-context"}))
        lost.insert(member->key);
  if (!lost.empty())
    warn(entry, fmt::format("has pools with settings that are left out ({}). Move them to the "
                            "subnet or to a client class",
                            fmt::join(lost, ", ")));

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
      return base::fail(about(entry, fmt::format("has pools for different client classes, and the "
                                                 "planned pool {} does not match one of them. "
                                                 "Change the entry's pools to match the plan",
                                                 pool->text_of("pool"))));
    KeaNode merged = *pool;
    for (const KeaNode* const source : sources)
      for (const KeaNode* const member : source->children)
        if (is_class_member(member)) put_kea_member(merged, member);
    pool = make(std::move(merged));
  }
  return make_list("pools", std::move(pools));
}

// Merges the hosts of a base file entry into the planned hosts, which keep the settings that ipam
// does not manage. An address from the base file is never kept, because the address plan may have
// given it to another host.
const KeaNode* SubnetMerger::merge_hosts(const KeaNode& entry, const KeaNode& planned,
                                         const ipam::Prefix& prefix) {
  KeaNodes hosts = kea_elements(planned, "reservations");
  std::map<std::string, std::size_t> index_by_mac;
  for (std::size_t i = 0; i < hosts.size(); ++i) index_by_mac[hosts[i]->text_of("hw-address")] = i;
  std::set<std::string> lost;
  std::vector<std::string> unserved;
  for (const KeaNode* const own : kea_elements(entry, "reservations")) {
    const auto mac = ipam::parse_mac(own->text_of("hw-address"));
    const auto match = mac ? index_by_mac.find(*mac) : index_by_mac.end();
    const bool has_address = !is_one_of(own->text_of("ip-address"), {"", "0.0.0.0"});
    const bool is_planned = match != index_by_mac.end();
    const std::string identifier = identifier_of_host(*own);
    if (!is_planned && !is_blocked_host(own) && (has_address || identifier.empty())) {
      // A host with a MAC address was released, moved or replaced on purpose, so it is reported
      // only if it leaves settings behind.
      std::vector<std::string> keys;
      for (const KeaNode* const member : own->children)
        if (is_host_setting(member) && !is_boot_member(member)) keys.push_back(member->key);
      if (!keys.empty())
        unserved.push_back(fmt::format("{} with {}", identifier, fmt::join(keys, " and ")));
      else if (!mac)
        unserved.push_back(identifier);
      continue;
    }
    KeaNode host = is_planned ? *hosts[match->second] : KeaNode{.kind = KeaNode::Kind::map};
    for (const KeaNode* const member : own->children) {
      const std::string& key = member->key;
      if (is_planned ? !is_host_setting(member) : !is_filled(member) || key == "ip-address")
        continue;
      if (!is_planned || !is_boot_member(member))
        put_kea_member(host, member);
      else if (member->text != (host.text_of(key).empty() ? planned : host).text_of(key))
        lost.insert(key);
    }
    if (parse_kea_prefix(entry.text_of("subnet")) != prefix)
      drop_outdated_options(entry, host, prefix);
    (is_planned ? hosts[match->second] : hosts.emplace_back()) = make(std::move(host));
  }
  if (!lost.empty())
    warn(entry, fmt::format("has hosts with settings that are left out ({}). Move them to the "
                            "address plan or to a client class",
                            fmt::join(lost, ", ")));
  if (const std::size_t count = unserved.size(); count > 0) {
    constexpr std::size_t named_hosts_max = 5;
    unserved.resize(std::min(count, named_hosts_max));
    warn(entry, fmt::format("has hosts that are left out, because the subnet has no allocation "
                            "with their MAC address: {} ({} in all). Give each an allocation with "
                            "a MAC address, and make that its hw-address in the base file, or "
                            "remove it there",
                            fmt::join(unserved, ", "), count));
  }
  return make_list("reservations", std::move(hosts));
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
