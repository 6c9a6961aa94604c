// Compiles the members of the variant of rows.
#include "transfer/rows/row.hpp"

#include "base/large_variant_members.hpp"
#include "base/text.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "transfer/rows/columns.hpp"

namespace base {

template class LargeVariant<transfer::Object::Plain>;
template bool operator==(const transfer::Object&, const transfer::Object&);

}  // namespace base

namespace transfer {

bool applies_to_row(const ipam::CustomField& field, const Object& object) {
  using Kind = ipam::ObjectKind;
  if (std::holds_alternative<AllocationRow>(object)) return applies_to(field, Kind::allocation);
  if (std::holds_alternative<NetworkRow>(object)) return applies_to(field, Kind::network);
  if (std::holds_alternative<ReservationRow>(object)) return applies_to(field, Kind::reservation);
  return std::holds_alternative<VlanRow>(object) && applies_to(field, Kind::vlan);
}

std::string_view revision_in(const Object& object) {
  std::string_view revision;
  const auto read = [&](const auto& row) {
    if constexpr (requires { row.revision; }) revision = row.revision;
  };
  std::visit(read, object);
  return revision;
}

void set_revision(Object& object, std::string_view revision) {
  // A VLAN protects no address, so it does not matter whether a program wrote its row.
  if (revision == unknown_revision && is_catalog_row(object)) return;
  const auto write = [&](auto& row) {
    if constexpr (requires { row.revision; }) row.revision = revision;
  };
  std::visit(write, object);
}

void mark_as_from_other_ipam(Row& row) {
  row.hints.is_from_other_ipam = std::holds_alternative<AllocationRow>(row.object) ||
                                 std::holds_alternative<NetworkRow>(row.object);
}

std::string netbox_id_text(const ipam::NetboxId& id) {
  return (id.is_aggregate ? "netbox-aggregate-" : "netbox-") + std::to_string(id.number);
}

std::optional<ipam::NetboxId> parse_netbox_id(std::string_view text) {
  if (!text.starts_with("netbox-")) return std::nullopt;
  const auto number = base::parse_integer<std::uint64_t>(text.substr(text.rfind('-') + 1));
  const ipam::NetboxId id{number.value_or(0), text.starts_with("netbox-aggregate-")};
  return text == netbox_id_text(id) ? std::optional(id) : std::nullopt;
}

std::vector<std::string> overruled_blanks(const Row& row) {
  std::vector<std::string> names;
  const auto collect = [&]([[maybe_unused]] const auto& object) {
    if constexpr (requires { object.metadata; }) {
      for (const std::string& name : row.hints.blanks.entries) {
        const auto entry = object.metadata.find(metadata_key(name));
        if (entry != object.metadata.end() && !entry->second.empty()) names.push_back(name);
      }
    }
  };
  std::visit(collect, row.object);
  return names;
}

}  // namespace transfer
