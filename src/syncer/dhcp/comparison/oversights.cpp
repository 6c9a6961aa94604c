#include "syncer/dhcp/comparison/oversights.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <utility>

#include "transfer/rows/range_set.hpp"

namespace syncer::dhcp {
namespace {

Declarations subnets_and_pools(std::string_view text, const Surroundings& around) {
  auto parsed = kea_declarations(text, around);
  if (!parsed) return {};
  std::erase_if(*parsed, [](const auto& one) { return one.kind == Declaration::Kind::host; });
  return *std::move(parsed);
}

std::string setting_label(const Declaration& owner, const std::string& name) {
  return owner.kind == Declaration::Kind::pool ? name + " of a pool" : name;
}

// Returns the names of the settings that subnets and pools get only from their `entries`.
std::set<std::string> further_settings(const Declarations& entries, const Declarations& exported) {
  std::map<std::string_view, const Declaration*> planned;
  for (const Declaration& one : exported) planned[one.name] = &one;
  std::set<std::string> names;
  for (const Declaration& entry : entries) {
    const bool is_pool = entry.kind == Declaration::Kind::pool;
    OpaqueSettings otherwise = *entry.inherited;
    if (planned.contains(entry.name))
      for (const auto& [name, value] : planned.at(entry.name)->own) otherwise[name] = value;
    for (const auto& [name, value] : entry.own) {
      if (transfer::is_one_of(name, {id_setting, "pool-id", "user-context"})) continue;
      // Each subnet has a router of its own, which is the network's gateway.
      if (name == routers_setting && !is_pool) continue;
      if (value != otherwise[name]) names.insert(setting_label(entry, name));
    }
  }
  return names;
}

}  // namespace

std::vector<std::string> rival_address_warnings(std::string_view wanted,
                                                std::string_view configuration_file,
                                                const Surroundings& around) {
  const auto all = dhcpd_declarations(wanted, around);
  if (!all) return {};
  std::multimap<std::string_view, const Declaration*> outside;
  for (const Declaration& one : *all)
    if (one.is_outside && !one.place.empty()) outside.emplace(one.name, &one);
  std::vector<std::string> warnings;
  for (const Declaration& host : *all) {
    if (host.is_outside) continue;
    std::set<std::string> rivals;
    for (auto [one, end] = outside.equal_range(host.name); one != end; ++one) {
      const Declaration& other = *one->second;
      // A domain name may resolve to the host's own address.
      if (other.link == host.link && ipam::parse_address(other.place)) rivals.insert(other.place);
    }
    rivals.erase(host.place);
    if (rivals.empty()) continue;
    warnings.push_back(
        fmt::format("{} also declares {} with {}, which dhcpd may serve instead of {}. Remove that "
                    "declaration",
                    configuration_file, host.name, fmt::join(rivals, " and "), host.place));
  }
  return warnings;
}

std::vector<std::string> missing_entries_warnings(const KeaFiles& files, std::string_view base_file,
                                                  const Surroundings& around) {
  const Declarations entries = subnets_and_pools(files.base, around);
  const auto further = further_settings(entries, subnets_and_pools(files.exported, around));
  if (further.empty()) return {};
  transfer::RangeSet known;
  for (const Declaration& one : entries) known.add(one.range);
  for (const Declaration& one : subnets_and_pools(files.present, around)) known.add(one.range);
  std::map<std::string, std::set<std::string>> lacking;
  for (const Declaration& one : subnets_and_pools(files.wanted, around)) {
    const bool is_subnet = one.kind == Declaration::Kind::subnet;
    if (is_subnet && !known.overlaps(one.range)) lacking[one.name] = further;
    if (const auto names = lacking.find(is_subnet ? one.name : one.place); names != lacking.end())
      for (const auto& setting : one.own) names->second.erase(setting_label(one, setting.first));
  }
  std::map<std::set<std::string>, std::vector<std::string>> alike;
  for (const auto& [subnet, names] : lacking)
    if (!names.empty()) alike[names].push_back(subnet);
  std::vector<std::string> warnings;
  warnings.reserve(alike.size());
  for (const auto& [names, subnets] : alike)
    warnings.push_back(fmt::format(
        "{} has no entry for the new subnet{} {}. Add {} if you need settings of the other "
        "entries: {}",
        base_file, subnets.size() == 1 ? "" : "s", fmt::join(subnets, ", "),
        subnets.size() == 1 ? "one" : "entries", fmt::join(names, ", ")));
  return warnings;
}

}  // namespace syncer::dhcp
