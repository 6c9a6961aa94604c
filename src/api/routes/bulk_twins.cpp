#include "api/routes/bulk_twins.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <ranges>
#include <string>

#include "api/core/problems.hpp"
#include "ipam/rules/addresses/twins.hpp"

namespace api {
namespace {

constexpr std::size_t twins_named_max = 8;

std::string addresses_of_twins(const std::ranges::range auto& hosts) {
  std::vector<std::string> names;
  for (const ipam::Allocation& host : hosts | std::views::take(twins_named_max))
    names.push_back(ipam::to_string(host.first));
  if (hosts.size() > names.size())
    names.back() += fmt::format(" and {} more", hosts.size() - names.size());
  return fmt::format("{}", fmt::join(names, ", "));
}

}  // namespace

Refusable<std::set<ipam::AllocationId>> twins_of_selection(
    const ipam::StateMachine& state, const std::set<ipam::AllocationId>& selected,
    std::vector<ipam::Warning>& warnings) {
  ipam::TwinSearch search = state.twins();
  std::set<ipam::AllocationId> added;
  std::map<ipam::AllocationId, ipam::Allocation> strangers;
  for (const ipam::AllocationId id : selected) {
    const auto host = search.may_have_twins(id) ? state.allocation(id) : std::nullopt;
    if (!host) continue;
    const ipam::WholeHost whole = search.whole_host(*host);
    if (whole.is_ambiguous())
      return std::unexpected(problem(
          Problem::hostname_in_use,
          fmt::format("nothing was changed, because it is unclear which of these addresses belong "
                      "to the host {}: {}. Give the hosts different names or MAC addresses, or "
                      "change each address separately",
                      host->hostname, addresses_of_twins(whole.allocations))));
    if (search.steps() > ipam::twin_steps_max)
      return std::unexpected(problem(Problem::too_much_to_move,
                                     "nothing was changed, because too many of these hosts share "
                                     "their names. Select fewer hosts at a time"));
    for (const ipam::Allocation& one : whole.allocations)
      if (!selected.contains(one.id)) added.insert(one.id);
    for (const ipam::Allocation& one : whole.strangers) strangers.try_emplace(one.id, one);
  }
  std::erase_if(strangers, [&](const auto& entry) {
    return selected.contains(entry.first) || added.contains(entry.first);
  });
  if (!strangers.empty())
    warnings.emplace_back(
        fmt::format("This write leaves out {}, because the hostname is the same, but the MAC "
                    "address, the owner or the tenant is not.",
                    addresses_of_twins(strangers | std::views::values)),
        "OTHER_NAMESAKE");
  return added;
}

void keep_values_of_address(ipam::UpdateAllocation& edit, const ipam::Allocation& twin) {
  if (!edit.metadata) return;
  auto& entries = edit.metadata->entries;
  std::erase_if(entries, [](const auto& entry) { return ipam::is_key_of_address(entry.first); });
  if (edit.metadata->clears)
    for (const auto& [key, value] : ipam::metadata_of(twin))
      if (ipam::is_key_of_address(key)) entries[key] = value;
}

}  // namespace api
