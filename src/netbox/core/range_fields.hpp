// The fields of a NetBox IP range that a reservation keeps in its metadata. This code does no I/O.
#pragma once

#include "netbox/core/objects.hpp"

namespace netbox {

inline constexpr Choice range_statuses[] = {
    {"active", "Active"}, {"reserved", "Reserved"}, {"deprecated", "Deprecated"}};

// Parses those fields from the metadata. An invalid value under one of these keys is treated as an
// ordinary custom field.
struct RangeFields {
  explicit RangeFields(const ipam::Reservation& range) {
    for (const auto& [key, value] : range.metadata) {
      if (key == "status") status = find_choice(range_statuses, value);
      if (key == "mark_populated") is_populated = value == "true";
      if (key == "mark_utilized") is_utilized = value == "true";
      if (key != "prefix_length") continue;
      const auto length = api::parse_whole_number(value);
      if (length && *length <= static_cast<unsigned>(ipam::bits_of(range.first.family)))
        prefix_length = static_cast<int>(*length);
    }
  }

  const Choice* status = nullptr;  // nullptr means active
  // The prefix length that is shown with the range. If unset, the network's length is shown.
  std::optional<int> prefix_length;
  bool is_populated = false;
  bool is_utilized = false;
};

// Returns the number of addresses in the range, capped at INT32_MAX because NetBox's clients decode
// `size` as a 32-bit integer.
inline std::uint64_t size_of_range(const ipam::Reservation& range) {
  const ipam::U128 others = range.last.value - range.first.value;
  return others < INT32_MAX ? static_cast<std::uint64_t>(others) + 1 : INT32_MAX;
}

}  // namespace netbox
