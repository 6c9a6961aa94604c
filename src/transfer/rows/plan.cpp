#include "transfer/rows/plan.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace transfer {

namespace {

// The first address and the prefix length of a network.
using Key = std::pair<ipam::U128, int>;
using Networks = std::map<std::pair<std::string, ipam::Family>, std::set<Key>>;

// The maximum number of parts into which one reservation is split.
constexpr std::size_t parts_max = 1000;

// Returns the last address of the first part of the reservation `row`. A part never crosses the
// boundary of a network.
ipam::U128 end_of_part(const std::set<Key>& networks, const ReservationRow& row) {
  const int bits = ipam::bits_of(row.first.family);
  ipam::U128 end = row.last.value;
  for (int length = bits; length >= 0; --length) {
    ipam::Prefix prefix{row.first, length};
    prefix.base.value &= prefix.mask();
    if (!networks.contains({prefix.base.value, length})) continue;
    end = std::min(end, prefix.last().value);
    break;
  }
  // The part ends where another network begins within the range.
  const auto next = networks.upper_bound({row.first.value, bits});
  if (next != networks.end() && next->first <= end) end = next->first - 1;
  return end;
}

void add_parts(const Networks& networks, const Row& row, std::vector<Row>& rows) {
  ReservationRow rest = std::get<ReservationRow>(row.object);
  const auto of_vrf = networks.find({rest.vrf, rest.first.family});
  for (std::size_t part = 1; of_vrf != networks.end() && part < parts_max; ++part) {
    const ipam::U128 end = end_of_part(of_vrf->second, rest);
    if (end >= rest.last.value) break;
    ReservationRow first = rest;
    first.last.value = end;
    rows.emplace_back(row).object = std::move(first);
    rest.first.value = end + 1;
  }
  rows.emplace_back(row).object = std::move(rest);
}

}  // namespace

std::size_t rank_of(const Object& object) {
  if (std::holds_alternative<FieldRow>(object)) return 0;
  if (std::holds_alternative<VrfRow>(object) || std::holds_alternative<LabelRow>(object)) return 0;
  if (std::holds_alternative<VlanRow>(object)) return 1;
  return std::holds_alternative<NetworkRow>(object) ? 2 : rank_max;
}

void arrange(std::vector<Row>& rows) {
  const auto is_before = [](const Row& a, const Row& b) {
    return rank_of(a.object) < rank_of(b.object);
  };
  const auto is_range = [](const Row& row) {
    return std::holds_alternative<ReservationRow>(row.object);
  };
  if (std::ranges::none_of(rows, is_range) && std::ranges::is_sorted(rows, is_before)) return;
  Networks networks;
  for (const Row& row : rows)
    if (const auto* network = std::get_if<NetworkRow>(&row.object))
      networks[{network->vrf, network->prefix.base.family}].insert(
          {network->prefix.base.value, network->prefix.length});
  std::vector<Row> arranged;
  arranged.reserve(rows.size());
  for (Row& row : rows) {
    if (std::holds_alternative<ReservationRow>(row.object))
      add_parts(networks, row, arranged);
    else
      arranged.push_back(std::move(row));
  }
  std::ranges::stable_sort(arranged, is_before);
  rows = std::move(arranged);
}

}  // namespace transfer
