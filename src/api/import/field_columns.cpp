#include "api/import/field_columns.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>
#include <utility>

#include "api/import/import_rows.hpp"
#include "ipam/rules/imports/cells.hpp"

namespace api {
namespace {

// Returns nullptr if the row's object has no metadata.
ipam::Metadata* metadata_in_row(transfer::Row& row) {
  const auto find = []([[maybe_unused]] auto& object) -> ipam::Metadata* {
    if constexpr (requires { object.metadata; })
      return &object.metadata;
    else
      return nullptr;
  };
  return std::visit(find, row.object);
}

void take_column_value(ipam::Metadata& metadata, std::vector<std::string>& resets,
                       const std::string& key, const std::string& value) {
  if (!value.empty()) {
    metadata[key] = value;
    return;
  }
  metadata.erase(key);
  resets.push_back("metadata." + key);
}

// Returns false if `version` is not the one that the row was exported from.
bool choose_by_version(const ipam::Catalog& catalog, transfer::Row& row,
                       const ipam::ExportStamp& stamp,
                       const std::optional<ipam::PlanObject>& version) {
  if (!version || !ipam::is_stamped_version(*version, stamp)) return false;
  const ipam::Cells exported = ipam::cells_of(*version);
  const ipam::Cells packed = ipam::cells_of_row(import_command_of(row.object));
  std::erase_if(row.column_values, [&](const auto& column) {
    const std::string name = "metadata." + column.first;
    const std::string before = ipam::cell_in(exported, name);
    if (ipam::is_respelled(catalog, stamp.id.kind, {name, before, column.second})) return true;
    if (!ipam::is_respelled(catalog, stamp.id.kind, {name, before, ipam::cell_in(packed, name)}))
      return false;
    take_column_value(*metadata_in_row(row), row.resets, column.first, column.second);
    return true;
  });
  return true;
}

}  // namespace

Task<> choose_edited_values(Steps& steps, ImportPlan& plan) {
  for (std::size_t next = 0; next < plan.rows.size();) {
    ipam::ChangesQuery query;
    std::vector<std::pair<std::size_t, ipam::ExportStamp>> asked;
    for (; next < plan.rows.size() && asked.size() < list_objects_max; ++next) {
      transfer::Row& row = plan.rows[next];
      if (row.column_values.empty() || metadata_in_row(row) == nullptr) continue;
      const auto stamp = ipam::parse_export_stamp(transfer::revision_in(row.object));
      if (!stamp || stamp->revision > steps.view().applied ||
          stamp->id.number >= ipam::number_max ||
          choose_by_version(steps.state().catalog(), row, *stamp, steps.state().find(stamp->id)))
        continue;
      query.objects.emplace_back(stamp->id, stamp->revision);
      asked.emplace_back(next, *stamp);
    }
    if (asked.empty()) break;
    const auto answer = co_await steps.ask<ipam::ObjectChanges>(query);
    for (std::size_t i = 0; i < asked.size(); ++i)
      choose_by_version(steps.state().catalog(), plan.rows[asked[i].first], asked[i].second,
                        answer.changes.at(i).after);
  }
}

void pass_on_rival_values(ImportPlan& plan, std::vector<ipam::RowTerms>& terms) {
  for (std::size_t index = 0; index < plan.rows.size(); ++index) {
    transfer::Row& row = plan.rows[index];
    ipam::Metadata* const metadata = metadata_in_row(row);
    if (metadata == nullptr) continue;
    for (const auto& [key, value] : row.column_values) {
      if (!std::holds_alternative<transfer::LabelRow>(row.object)) {
        terms.resize(plan.rows.size());
        terms[index].rivals[key] = ipam::cell_in(*metadata, key);
        take_column_value(*metadata, terms[index].resets, key, value);
      } else if (!metadata->emplace(key, value).second) {
        plan.warnings.push_back(
            {row.position,
             fmt::format("the column of the field {:?} is ignored, because the cell metadata has "
                         "another value",
                         key),
             row.source, "VALUE_DIFFERS"});
      }
    }
  }
}

}  // namespace api
