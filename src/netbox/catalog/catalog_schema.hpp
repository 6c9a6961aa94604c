// The six NetBox models that are views of our labels and VLANs, and the NetBox fields that they
// store in metadata. The keys are those that an import uses. This code does no I/O.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "ipam/model/command.hpp"
#include "ipam/model/label.hpp"
#include "netbox/core/objects.hpp"

namespace netbox {

inline constexpr Choice site_status_choices[] = {{"active", "Active"},
                                                 {"planned", "Planned"},
                                                 {"staging", "Staging"},
                                                 {"decommissioning", "Decommissioning"},
                                                 {"retired", "Retired"}};
inline constexpr Choice vlan_status_choices[] = {
    {"active", "Active"}, {"reserved", "Reserved"}, {"deprecated", "Deprecated"}};

enum class StoredType : std::uint8_t {
  text,
  number,
  decimal,
  color,
  status,
  label,
  scope,
  vid_ranges,
  tags
};

struct StoredField {
  // The metadata key. Except for a scope, it is also the name of the NetBox field.
  std::string_view name;
  StoredType type = StoredType::text;
  std::string_view otherwise = {};               // the default, which is not stored
  // The kind of label that the field refers to, if any.
  ipam::LabelKind kind = ipam::LabelKind::site;

  bool refers_to(ipam::LabelKind other) const {
    return kind == other &&
           (type == StoredType::label || type == StoredType::scope || type == StoredType::tags);
  }
};

struct CatalogModel {
  std::string_view path;                // below /api/
  std::optional<ipam::LabelKind> kind;  // nullopt for VLANs
  std::span<const StoredField> fields;
  Choices statuses = {};
  // NetBox has these fields, but ipam does not.
  std::span<const std::string_view> null_fields = {};

  std::string_view noun() const { return kind ? ipam::noun_of(*kind) : "VLAN"; }
};

std::span<const CatalogModel> catalog_models();
// REQUIRES: the path of the request belongs to one of the models.
const CatalogModel& catalog_model_of(const api::Call& call);
const CatalogModel& vlan_model();

// Returns the stored value of the field, or its default.
std::string stored_value(const ipam::Metadata& metadata, const StoredField& field);
// Returns a VLAN group's ranges in their stored order and unmerged, or an empty vector if they are
// invalid.
std::vector<ipam::VidRange> stored_vid_ranges(const ipam::Metadata& metadata);
// Returns the lowest and the highest VID of those ranges.
ipam::VidRange stored_vid_bounds(const ipam::Metadata& metadata);

}  // namespace netbox
