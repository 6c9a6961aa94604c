#include "state/tables/catalog_rows.hpp"

#include <fmt/format.h>

#include "state/tables/row_checksum.hpp"
#include "state/tables/tags.hpp"

namespace state {
namespace {

template <class Value>
Value readable(std::optional<Value> value, std::string_view table, const Row& row,
               std::string_view column) {
  if (value) return *std::move(value);
  throw Damage(fmt::format("row {} of table {}: its {} column cannot be read", row.number(0), table,
                           column));
}

template <class Enum>
std::optional<Enum> enum_up_to(Enum last, std::int64_t value) {
  if (value < 1 || value > static_cast<std::int64_t>(last)) return std::nullopt;
  return static_cast<Enum>(value);
}

}  // namespace

void put(sqlite::Statement& statement, const ipam::Vlan& vlan) {
  put_row(statement, "vlans", vlan.id.value(), vlan.group, std::uint64_t{vlan.vid}, vlan.name,
          static_cast<std::int64_t>(vlan.status), vlan.description, to_json(vlan.tags),
          map_to_json(vlan.metadata), vlan.revision.value(), std::int64_t{vlan.is_implicit});
}

void put(sqlite::Statement& statement, const ipam::Label& label) {
  put_row(statement, "labels", label.id.value(), static_cast<std::int64_t>(label.kind), label.name,
          label.slug, label.description, map_to_json(label.metadata), label.revision.value(),
          std::int64_t{label.is_implicit});
}

ipam::Vlan read_vlan(const Row& row) {
  check_row("vlans", row, 10);
  return {.id = ipam::VlanId(row.number(0)),
          .group = std::string(row.text(1)),
          .vid = static_cast<std::uint32_t>(row.number(2)),
          .name = std::string(row.text(3)),
          .status =
              readable(enum_up_to(ipam::vlan_status_last, row.integer(4)), "vlans", row, "status"),
          .description = std::string(row.text(5)),
          .tags = readable(tags_from_json(row.text(6)), "vlans", row, "tags"),
          .metadata = readable(map_from_json(row.text(7)), "vlans", row, "metadata"),
          .revision = ipam::Revision(row.number(8)),
          .is_implicit = row.integer(9) != 0};
}

ipam::Label read_label(const Row& row) {
  check_row("labels", row, 8);
  return {.id = ipam::LabelId(row.number(0)),
          .kind =
              readable(enum_up_to(ipam::label_kind_last, row.integer(1)), "labels", row, "kind"),
          .name = std::string(row.text(2)),
          .slug = std::string(row.text(3)),
          .description = std::string(row.text(4)),
          .metadata = readable(map_from_json(row.text(5)), "labels", row, "metadata"),
          .revision = ipam::Revision(row.number(6)),
          .is_implicit = row.integer(7) != 0};
}

}  // namespace state
