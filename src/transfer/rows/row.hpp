// What an import brings, whatever file it came from: one row is one object that shall exist.
// Values, pure; the limits on texts are checked by whoever makes commands of them (ipam/limits).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/large_variant.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/catalog/custom_field.hpp"
#include "ipam/model/catalog/label.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "ipam/model/imports/netbox_id.hpp"
#include "ipam/model/imports/row_hints.hpp"
#include "ipam/model/model.hpp"

namespace transfer {

// The `revision` of a row is the text of an ipam::ExportStamp. It is empty if a person wrote the
// row, and has this value if a program wrote it at an unknown time.
inline constexpr std::string_view unknown_revision = "unknown";

struct VrfRow {
  std::string name;
  std::string description;

  friend bool operator==(const VrfRow&, const VrfRow&) = default;
};

struct NetworkRow {
  std::string vrf = {};  // by name; empty: the default one
  ipam::Prefix prefix = {};
  std::string description = {};
  std::vector<std::string> tags = {};
  std::string status = {};  // active, container, reserved, deprecated; empty: active
  ipam::Metadata metadata = {};
  std::string strategy = {};  // empty: first
  std::optional<ipam::Address> gateway = {};
  std::uint32_t quarantine_seconds = 0;
  std::uint32_t threshold_percent = 0;  // 0: none
  bool is_pool = false;
  std::string comments = {};
  // Only named by the file, as a heading or a mask does: made where it is missing, else left alone.
  bool is_implied = false;
  std::string revision = {};

  friend bool operator==(const NetworkRow&, const NetworkRow&) = default;
};

// An allocation: one address, or a block of them.
struct AllocationRow : ipam::AllocationExtras {
  std::string vrf;
  ipam::Address first;
  ipam::Address last;
  // Of the network that must be there for it, where the file says so; else any that contains it.
  ipam::Prefix network{};
  bool has_network = false;
  std::string hostname;
  std::string description;
  std::vector<std::string> tags;
  std::optional<ipam::TimeMs> expires_at = {};
  std::string revision = {};

  friend bool operator==(const AllocationRow&, const AllocationRow&) = default;
};

// Addresses that next-free leaves alone.
struct ReservationRow {
  std::string vrf;
  ipam::Address first;
  ipam::Address last;
  std::string reason;
  std::vector<std::string> tags = {};
  ipam::Metadata metadata = {};
  std::string revision = {};

  friend bool operator==(const ReservationRow&, const ReservationRow&) = default;
};

// An export writes this as the `kind` of a VLAN row that has is_name_inherited.
inline constexpr std::string_view inherited_name_kind = "named_by_network";

struct VlanRow {
  std::string group = {};
  std::uint32_t vid = 0;
  std::string name = {};
  std::optional<ipam::VlanStatus> status = {};  // A new VLAN is active by default.
  std::string description = {};
  std::vector<std::string> tags = {};
  ipam::Metadata metadata = {};
  // The row accompanies the networks of its file. It is not a conflict if the record exists.
  bool is_implied = false;
  // The name came from a network, so it stays hidden from the tokens of other VRFs.
  bool is_name_inherited = false;
  std::string revision = {};

  friend bool operator==(const VlanRow&, const VlanRow&) = default;
};

// A site, tenant, role, VLAN group or tag.
struct LabelRow {
  ipam::LabelKind kind = ipam::LabelKind::site;
  std::string name = {};
  std::string slug = {};  // derived from the name if it is empty
  std::string description = {};
  ipam::Metadata metadata = {};
  bool is_implied = false;  // as in VlanRow

  friend bool operator==(const LabelRow&, const LabelRow&) = default;
};

// The definition of a custom field. Its id, revision and times are not used.
struct FieldRow {
  ipam::CustomField field;

  friend bool operator==(const FieldRow&, const FieldRow&) = default;
};

using Object = base::LargeVariant<
    std::variant<VrfRow, NetworkRow, AllocationRow, ReservationRow, VlanRow, LabelRow, FieldRow>>;

// VLANs and labels belong to no VRF.
inline bool is_catalog_row(const Object& object) {
  return std::holds_alternative<VlanRow>(object) || std::holds_alternative<LabelRow>(object);
}

// Returns whether the field is defined for the row's kind of object.
bool applies_to_row(const ipam::CustomField& field, const Object& object);

// VRFs, labels and fields have no revision.
std::string_view revision_in(const Object& object);
void set_revision(Object& object, std::string_view revision);

// A JSON row has its NetBox ID in `id`, as "netbox-12" or "netbox-aggregate-3". All released
// versions ignore that field.
std::string netbox_id_text(const ipam::NetboxId& id);
std::optional<ipam::NetboxId> parse_netbox_id(std::string_view text);

// A JSON row has column_values in `"display": [{"columns": {KEY: VALUE}}]`, and then also has
// `metadata`.
struct Row {
  // Where it stood: the line of a text, from 1; the place of the record in a JSON document, from 1.
  std::uint64_t position = 0;
  Object object;
  // Fields that the file gives although the object has nothing of them here: ipam::RowTerms.
  std::vector<std::string> resets = {};
  std::string source = {};  // the sheet or included file of the position; empty for the file itself
  ipam::RowHints hints = {};
  std::optional<ipam::NetboxId> netbox_id = {};
  // The columns of fields that disagree with the cell `metadata`, whose entries are in `object`. An
  // empty value clears its field. The row's revision shows which of the two was edited.
  ipam::Metadata column_values = {};

  friend bool operator==(const Row&, const Row&) = default;
};

// Sets RowHints::is_from_other_ipam if the row is a host or a network.
void mark_as_from_other_ipam(Row& row);

// Returns the row's blank columns for which its cell `metadata` has a value.
std::vector<std::string> overruled_blanks(const Row& row);

}  // namespace transfer
