// The ranges from which a group's next free VID is taken, written as "100-199,300-399". This code
// does no I/O.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "ipam/index/catalog.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

// The metadata key under which the label of a VLAN group or site has the group's ranges.
inline constexpr std::string_view vid_ranges_key = "vid_ranges";

// Accepts 1 to vid_ranges_max VIDs or ranges, separated by commas. The result is sorted, and ranges
// that overlap or touch are merged.
std::optional<std::vector<VidRange>> parse_vid_ranges(std::string_view text);

// Returns the `vid_ranges` of the VLAN group with this name, or else those of the site. Returns all
// VIDs if neither has any, and nullopt if the value is invalid.
std::optional<std::vector<VidRange>> vid_ranges_of(const Catalog& catalog, std::string_view group);

}  // namespace ipam
