// Describes the six NetBox models that ipam serves from its labels and VLANs, and the NetBox fields
// that are stored in metadata. The metadata keys are the same as those that an import writes. This
// code does no I/O.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "ipam/model/catalog/label.hpp"
#include "ipam/model/command.hpp"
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
  // The metadata key. It is also the name of the NetBox field, unless the type is
  // StoredType::scope.
  std::string_view name;
  StoredType type = StoredType::text;
  // The default value, which is not stored in the metadata.
  std::string_view otherwise = {};
  // The kind of label that the field refers to, if any.
  ipam::LabelKind kind = ipam::LabelKind::site;
};

struct CatalogModel {
  // The model's URL path, relative to /api/.
  std::string_view path;
  std::optional<ipam::LabelKind> kind;  // nullopt for VLANs
  std::span<const StoredField> fields;
  Choices statuses = {};
  // The fields that NetBox has and ipam does not store. Responses show them as null.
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
