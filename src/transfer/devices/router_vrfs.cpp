#include "transfer/devices/router_vrfs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transfer/devices/readers.hpp"
#include "transfer/rows/row_values.hpp"

namespace transfer::devices {

void RouterVrfs::define(std::uint64_t line, std::string_view name,
                        const std::vector<std::string_view>& members) {
  if (name == "main" || names_.size() >= entries_max) return;
  if (names_.empty()) first_line_ = line;
  for (const std::string_view member : members)
    if (vrfs_.size() < entries_max) vrfs_.emplace(member, names_.size());
  names_.push_back(description_from(name));
}

void RouterVrfs::add_to_list(std::string_view list, std::string_view interface) {
  if (list_members_.size() < entries_max) list_members_.emplace_back(list, interface);
}

void RouterVrfs::add_network(std::uint64_t line, std::string_view interface,
                             const ipam::Prefix& network) {
  if (!inventory_.skips(network.base) && attached_.size() < entries_max)
    attached_.push_back({line, std::string(interface), network});
}

void RouterVrfs::check() {
  if (names_.empty()) return;
  for (const auto& [list, interface] : list_members_)
    if (const auto vrf = vrfs_.find(list); vrf != vrfs_.end())
      vrfs_.emplace(interface, vrf->second);
  const auto vrf_of = [this](const Attached& one) -> std::string_view {
    auto vrf = vrfs_.find(one.interface);
    if (vrf == vrfs_.end()) vrf = vrfs_.find("all");
    if (vrf == vrfs_.end()) return "main";
    return names_.at(vrf->second);
  };
  constexpr std::string_view advice =
      "make a copy of the file for each VRF with only its addresses and no VRF definitions, "
      "create the VRFs, and import each copy into its own VRF (--vrf in the CLI)";
  Findings& findings = inventory_.findings();
  std::ranges::stable_sort(
      attached_, [](const Attached& a, const Attached& b) { return a.network < b.network; });
  // Two prefixes overlap only if one contains the other, so it is enough to compare each network
  // with the outermost network that contains it.
  const Attached* outer = nullptr;
  for (const Attached& one : attached_) {
    if (outer == nullptr || !outer->network.contains(one.network)) outer = &one;
    if (vrf_of(*outer) == vrf_of(one)) continue;
    findings.refuse(one.line,
                    fmt::format("{} in the VRF {:?} overlaps {} in the VRF {:?} (line {}), and the "
                                "import would merge them: {}",
                                to_string(one.network), vrf_of(one), to_string(outer->network),
                                vrf_of(*outer), outer->line, advice));
  }
  if (findings.error_count() > 0) return;
  findings.warn(
      first_line_,
      fmt::format("the router has the VRF {:?}{}, but all networks of the file are imported into "
                  "one VRF. To keep them apart, {}",
                  names_.front(),
                  names_.size() > 1 ? fmt::format(" and {} more", names_.size() - 1) : "", advice));
}

}  // namespace transfer::devices
