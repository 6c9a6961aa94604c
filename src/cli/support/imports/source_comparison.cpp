#include "cli/support/imports/source_comparison.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <map>

#include "base/try.hpp"
#include "client/json.hpp"
#include "transfer/export/writer.hpp"
#include "transfer/reader.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/skipped_addresses.hpp"
#include "transfer/tables/secret_columns.hpp"

namespace cli {
namespace {

class SourceComparison {
 public:
  // `target_vrf` receives the rows that name no VRF.
  SourceComparison(std::vector<transfer::Row>& rows, const std::string& target_vrf,
                   const std::vector<transfer::ColumnUse>& columns)
      : columns_(columns) {
    for (transfer::Row& row : rows) {
      const Name name = std::visit(NameOf{target_vrf}, row.object);
      objects_[name] = &row.object;
      objects_.try_emplace({"vrf", "", name.vrf}, nullptr);
      if (const auto* range = std::get_if<transfer::ReservationRow>(&row.object))
        ranges_[name.vrf].push_back(range);
    }
  }

  void compare(const transfer::Object& held) {
    const Name name = std::visit(NameOf{std::string(ipam::vrf_default_name)}, held);
    boost::json::object entry = {{"type", name.type}, {"vrf", name.vrf}, {"object", name.object}};
    const auto found = objects_.find(name);
    if (found == objects_.end()) {
      if (!needs_no_row(held, name.vrf)) differences_.push_back(std::move(entry));
      return;
    }
    if (found->second == nullptr) return;
    if (auto* const network = std::get_if<transfer::NetworkRow>(found->second);
        network != nullptr && network->status == "active")
      network->status.clear();
    const boost::json::object given = values_of(*found->second);
    boost::json::object kept;
    for (const auto& value : values_of(held)) {
      if (given.contains(value.key()) || is_ignored(value.key())) continue;
      const std::string_view key = value.key().substr(value.key().find('.') + 1);
      kept[value.key()] = value.value();
      if (transfer::is_secret_heading(key)) kept[value.key()] = std::string(transfer::masked_value);
    }
    if (kept.empty()) return;
    entry["fields"] = std::move(kept);
    differences_.push_back(std::move(entry));
  }

  boost::json::array take_differences() { return std::move(differences_); }

 private:
  struct Name {
    std::string type, vrf, object;
    friend auto operator<=>(const Name&, const Name&) = default;
  };

  struct NameOf {
    std::string default_vrf;

    std::string vrf_of(const auto& row) const { return row.vrf.empty() ? default_vrf : row.vrf; }
    Name operator()(const transfer::VrfRow& row) const { return {"vrf", "", row.name}; }
    Name operator()(const transfer::NetworkRow& row) const {
      return {"network", vrf_of(row), ipam::to_string(row.prefix)};
    }
    Name operator()(const transfer::AllocationRow& row) const {
      return {"allocation", vrf_of(row), transfer::range_text({row.first, row.last})};
    }
    Name operator()(const transfer::ReservationRow& row) const {
      return {"reservation", vrf_of(row), transfer::range_text({row.first, row.last})};
    }
    Name operator()(const transfer::VlanRow& row) const {
      return {"vlan", "",
              fmt::format("{}{}{}", row.vid, row.group.empty() ? "" : " in ", row.group)};
    }
    Name operator()(const transfer::LabelRow& row) const {
      return {"label", "", fmt::format("{} {}", ipam::to_string(row.kind), row.name)};
    }
    Name operator()(const transfer::FieldRow& row) const { return {"field", "", row.field.key}; }
  };

  // The source may still have the value of a secret field that the import has left out.
  bool is_ignored(std::string_view name) const {
    return std::ranges::any_of(columns_, [name](const transfer::ColumnUse& column) {
      return column.field == "ignore" &&
             transfer::is_same_heading(name, "metadata." + column.header);
    });
  }

  // Other rows can imply a label or a VLAN, and an import splits a range that spans networks.
  bool needs_no_row(const transfer::Object& held, const std::string& vrf) {
    if (const auto* part = std::get_if<transfer::ReservationRow>(&held))
      return std::ranges::any_of(ranges_[vrf], [part](const transfer::ReservationRow* range) {
        return range->first <= part->first && part->last <= range->last;
      });
    if (const auto* vlan = std::get_if<transfer::VlanRow>(&held)) return vlan->is_name_inherited;
    return std::holds_alternative<transfer::LabelRow>(held) ||
           std::holds_alternative<transfer::FieldRow>(held);
  }

  // Returns the values of an exported row, without those that identify it or that ipam derives.
  static boost::json::object values_of(const transfer::Object& object) {
    std::string line;
    transfer::Writer(transfer::ExportFormat::json).write(line, object, {}, {});
    boost::json::object values = client::parse_or_null(line).as_object();
    const boost::json::value metadata = values["metadata"];
    if (metadata.is_object())
      for (const auto& entry : metadata.get_object())
        values["metadata." + std::string(entry.key())] = entry.value();
    for (const std::string_view name :
         {"metadata", "vrf", "cidr", "kind", "slug", "revision", "metadata.vlan_name"})
      values.erase(name);
    return values;
  }

  const std::vector<transfer::ColumnUse>& columns_;
  std::map<Name, transfer::Object*> objects_;  // A VRF that has no row of its own has nullptr.
  std::map<std::string, std::vector<const transfer::ReservationRow*>> ranges_;  // by VRF
  boost::json::array differences_;
};

}  // namespace

std::expected<boost::json::array, CommandError> compare_with_source(
    Context& context, std::vector<transfer::Row>& rows, const transfer::Findings& findings) {
  std::string target_vrf = context.arguments.get("vrf").value_or("");
  if (ipam::parse_vrf_id(target_vrf)) {
    TRY(const auto vrf, context.client.get("/vrfs/" + target_vrf));
    target_vrf = client::string_of(client::member(client::parse_or_null(vrf), "name"));
  }
  if (target_vrf.empty()) target_vrf = ipam::vrf_default_name;
  SourceComparison comparison(rows, target_vrf, findings.columns());
  transfer::Reader reader(transfer::Format::json);
  const auto compare = [&] {
    for (const transfer::Row& held : reader.take_rows()) comparison.compare(held.object);
  };
  const auto exported =
      context.client.stream("/export", {{"format", "json"}}, [&](std::string_view bytes) {
        reader.feed(bytes);
        compare();
        return true;
      });
  if (!exported) {
    // A local database that this import will create cannot be exported, but its lists are empty.
    const auto networks = context.client.get_first("/networks", {}, 1);
    if (networks && client::parse_or_null(*networks) == boost::json::array())
      return boost::json::array();
    return std::unexpected(exported.error());
  }
  reader.finish();
  compare();
  if (reader.findings().error_count() > 0) return std::unexpected(context.client.not_ipam());
  return comparison.take_differences();
}

}  // namespace cli
