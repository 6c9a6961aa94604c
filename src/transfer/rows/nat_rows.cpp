#include "transfer/rows/nat_rows.hpp"

#include <algorithm>
#include <utility>

#include "ipam/model/plan_limits.hpp"

namespace transfer {

bool add_nat_entry(Row& inside, std::string_view key, const ipam::NatEntry& entry,
                   const std::string& outside_vrf) {
  auto& host = std::get<AllocationRow>(inside.object);
  const std::string cell = "metadata." + std::string(key);
  const bool is_first = !inside.hints.derives(cell);
  if (is_first &&
      (ipam::has_nat(host.metadata) || host.metadata.contains(std::string(ipam::nat_vrf_key))))
    return false;
  std::string vrf = outside_vrf.empty() ? std::string(ipam::vrf_default_name) : outside_vrf;
  if (outside_vrf == host.vrf) vrf.clear();
  if (!is_first && ipam::nat_of(host.metadata).vrf != vrf) return false;
  ipam::Metadata metadata = host.metadata;
  std::string& value = metadata[std::string(key)];
  value += (is_first ? "" : " ") + ipam::to_string(entry);
  if (!vrf.empty()) metadata[std::string(ipam::nat_vrf_key)] = vrf;
  if (value.size() > ipam::metadata_value_bytes_max || metadata.size() > ipam::metadata_entries_max)
    return false;
  host.metadata = std::move(metadata);
  if (is_first) inside.hints.derived.push_back(cell);
  return true;
}

bool is_outside_address(const Object& row, const ipam::Address& address) {
  const auto* const host = std::get_if<AllocationRow>(&row);
  return host != nullptr && std::ranges::contains(ipam::nat_of(host->metadata).entries, address,
                                                  &ipam::NatEntry::outside);
}

}  // namespace transfer
