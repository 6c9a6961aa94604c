// The VIDs from which a group's next free VLAN is taken. Pure.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "ipam/index/catalog.hpp"
#include "ipam/model/vid_ranges.hpp"

namespace ipam {

// Returns the `vid_ranges` of the VLAN group with this name, or else those of the site. Returns all
// VIDs if neither has any, and nullopt if the value is invalid.
inline std::optional<std::vector<VidRange>> vid_ranges_of(const Catalog& catalog,
                                                          std::string_view group) {
  for (const LabelKind kind : {LabelKind::vlan_group, LabelKind::site}) {
    const auto label = catalog.labels().find_name(kind, group);
    const std::string* const text = label ? find_value(label->metadata, vid_ranges_key) : nullptr;
    if (text != nullptr && !text->empty()) return parse_vid_ranges(*text);
  }
  return std::vector<VidRange>{{vid_min, vid_max}};
}

}  // namespace ipam
