// The fields of a NetBox IP range that a reservation keeps in its metadata. Pure.
#pragma once

#include "netbox/core/objects.hpp"

namespace netbox {

inline constexpr Choice range_statuses[] = {
    {"active", "Active"}, {"reserved", "Reserved"}, {"deprecated", "Deprecated"}};

// Any other value under one of these keys is an ordinary custom field.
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

  const Choice* status = nullptr;    // nullptr means active
  std::optional<int> prefix_length;  // by default, that of its network
  bool is_populated = false;
  bool is_utilized = false;
};

}  // namespace netbox
