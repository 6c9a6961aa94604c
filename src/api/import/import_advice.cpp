#include "api/import/import_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "transfer/rows/blank_cells.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"

namespace api {
namespace {

// These limits bound the memory for each sheet.
constexpr std::uint64_t sampled_names_max = 200;
constexpr std::size_t sampled_columns_max = 200;

bool is_wording(std::string_view value) {
  return value.find_first_not_of("0123456789 .,:/%+-") != std::string_view::npos &&
         transfer::kind_of_cell(value) == transfer::CellKind::text &&
         !transfer::mentions_address(value);
}

// Returns whether the key has a purpose that another mapping would end, or must not be displayed.
bool has_own_purpose(const std::string& key, const transfer::ReadOptions& options) {
  return transfer::is_one_of(key, {"site", "location", "tenant", "vlan_group"}) ||
         key.ends_with("interface") || transfer::is_secret_name(key) ||
         (options.custom_fields &&
          std::ranges::count(options.custom_fields(), key, &ipam::CustomField::key) > 0);
}

bool was_mapped_by_user(const transfer::ColumnUse& column, const transfer::ReadOptions& options) {
  return column.header == column.field ||
         std::ranges::any_of(options.columns, [&column](const transfer::ColumnUse& use) {
           return base::fold_case(use.header) == base::fold_case(column.header);
         });
}

// Returns the columns that may give names.
std::vector<transfer::ColumnUse> name_candidates(const transfer::Findings& findings) {
  std::vector<transfer::ColumnUse> uses = findings.columns();
  const auto has_vlan_names = [](const transfer::ColumnUse& use) {
    return use.field == "metadata" || transfer::squeezed(use.header).ends_with("vlanname");
  };
  // The names in cells such as "10 (Office)" can be mapped like a column.
  const auto vlans = std::ranges::find(uses, "vlan", &transfer::ColumnUse::field);
  if (vlans != uses.end() && std::ranges::none_of(uses, has_vlan_names))
    uses.insert(vlans, transfer::ColumnUse{"vlan_name", "metadata.vlan_name"});
  return uses;
}

}  // namespace

std::string ImportAdvice::detail() const {
  if (parameter == transfer::clearing_parameter)
    return fmt::format("{} emptied cell{} ignored", count, count == 1 ? " is" : "s are");
  if (parameter == for_names)
    return fmt::format("no column gives a name to {} {}{}", count,
                       value.ends_with("=name")     ? "host"
                       : value.ends_with("=reason") ? "range"
                                                    : "network",
                       count == 1 ? "" : "s");
  return fmt::format("{} row{} a subnet that does not exist yet", count,
                     count == 1 ? " needs" : "s need");
}

void NameAdvisor::add(const transfer::Row& row) {
  const auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
  const auto* const network = std::get_if<transfer::NetworkRow>(&row.object);
  const auto* const range = std::get_if<transfer::ReservationRow>(&row.object);
  if (host == nullptr && range == nullptr && (network == nullptr || network->is_implied)) return;
  if (!transfer::revision_in(row.object).empty()) return;
  const auto& metadata = host ? host->metadata : range ? range->metadata : network->metadata;
  const bool is_named = host    ? !host->hostname.empty() || !host->name.empty()
                        : range ? !range->reason.empty()
                                : !network->description.empty() || metadata.contains("name");
  Sheet& sheet = sheets_[{row.source, host ? "name" : range ? "reason" : "description"}];
  ++sheet.count;
  sheet.has_names = sheet.has_names || is_named;
  for (const auto& [key, value] : metadata) {
    if (sheet.columns.size() >= sampled_columns_max && !sheet.columns.contains(key)) continue;
    Column& column = sheet.columns[key];
    if (column.first == 0) column.first = sheet.count;
    column.last = sheet.count;
    column.has_named_rows = column.has_named_rows || is_named;
    if (!is_named && ++column.count <= sampled_names_max && is_wording(value))
      column.text_hashes.insert(std::hash<std::string_view>()(value));
  }
}

std::vector<ImportAdvice> NameAdvisor::advice(const transfer::Findings& findings) const {
  constexpr std::string_view prefix = "metadata.";
  std::map<std::string, ImportAdvice> by_header;
  const std::vector<transfer::ColumnUse> uses = name_candidates(findings);
  const bool has_name_column = std::ranges::count(uses, "name", &transfer::ColumnUse::field) > 0;
  for (const auto& [place, sheet] : sheets_) {
    std::vector<const Column*> chosen;
    const bool has_hosts = place.second == "name";
    // A second pass accepts a purpose that several networks share.
    for (std::size_t i = 0; i < (has_hosts ? 1 : 2) * uses.size(); ++i) {
      const transfer::ColumnUse& use = uses[i % uses.size()];
      if (!use.field.starts_with(prefix) || was_mapped_by_user(use, findings.options())) continue;
      const bool names_vlan = transfer::squeezed(use.header) == "vlanname";
      auto found = sheet.columns.find(use.field.substr(prefix.size()));
      if (found == sheet.columns.end() && names_vlan) found = sheet.columns.find("vlan_name");
      if (found == sheet.columns.end() || (has_hosts && names_vlan)) continue;
      const Column& column = found->second;
      // A list of interfaces repeats the name of each device.
      const bool differs =
          2 * column.text_hashes.size() > std::min(column.count, sampled_names_max) ||
          (column.text_hashes.size() > 1 && sheet.columns.contains("interface"));
      const bool is_purpose = i >= uses.size() && !column.text_hashes.empty() &&
                              transfer::is_one_of(found->first, {"purpose", "use", "usage",
                                                                 "function", "department",
                                                                 "vlan_name"});
      // Beside rows with names, only an unbroken run of rows counts as a table without names.
      // A minority of its hosts may have hostnames, for example from a table of DNS records.
      const std::uint64_t span = column.last - column.first + 1;
      const bool is_run = column.count > 1 &&
                          (column.has_named_rows
                               ? has_hosts && !has_name_column && 2 * column.count > span
                               : column.count == span);
      const auto shares_rows = [&column](const Column* other) {
        return other->first <= column.last && column.first <= other->last;
      };
      if ((!differs && !is_purpose) || (sheet.has_names && !is_run) ||
          std::ranges::any_of(chosen, shares_rows) ||
          has_own_purpose(found->first, findings.options()))
        continue;
      chosen.push_back(&column);
      ImportAdvice& one = by_header[use.header];
      one.parameter = ImportAdvice::for_names;
      // Networks show a name too, so that field serves a heading that both kinds of table have.
      // Likewise, a description becomes the reason of a range.
      if (has_hosts || one.value.empty() || one.value.ends_with("=reason"))
        one.value = fmt::format("{}={}", use.header, place.second);
      one.count += column.count;
    }
  }
  std::vector<ImportAdvice> all;
  all.reserve(by_header.size());
  for (auto& [header, one] : by_header) all.push_back(std::move(one));
  return all;
}

std::optional<SubnetLengths> parse_subnet_lengths(std::string_view text) {
  using enum ipam::Family;
  SubnetLengths lengths;
  for (std::string_view part : base::split(text, ",")) {
    if (part.starts_with('/')) part.remove_prefix(1);
    const int length = base::parse_integer<int>(part).value_or(0);
    if (length < 1 || length > ipam::bits_of(ipv6)) return std::nullopt;
    if (!lengths.emplace(length <= ipam::bits_of(ipv4) ? ipv4 : ipv6, length).second)
      return std::nullopt;
  }
  if (lengths.empty()) return std::nullopt;
  return lengths;
}

std::string subnet_lengths_text(const SubnetLengths& lengths) {
  std::string text;
  for (const auto& [family, length] : lengths)
    text += fmt::format("{}{}", text.empty() ? "" : ",", length);
  return text;
}

}  // namespace api
