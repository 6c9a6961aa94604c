#include "api/import/import_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "api/core/text.hpp"
#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/secret_columns.hpp"
#include "transfer/tables/table_words.hpp"

namespace api {
namespace {

// These limits bound the memory for each sheet.
constexpr std::uint64_t sampled_names_max = 200;
constexpr std::size_t sampled_columns_max = 200;
// A report names only the first new sites, so later locations need not be remembered.
constexpr std::size_t location_sites_max = 10'000;

bool is_wording(std::string_view value) {
  return value.find_first_not_of("0123456789 .,:/%+-") != std::string_view::npos &&
         transfer::kind_of_cell(value) == transfer::CellKind::text &&
         !transfer::mentions_address(value);
}

// How well a column serves as a name, from best to worst.
enum class NameRank : std::uint8_t { device, distinct, purpose, repeated, none };
constexpr std::array name_ranks = {NameRank::device, NameRank::distinct, NameRank::purpose,
                                   NameRank::repeated};

// `texts` is the number of different texts in the sample of the column's values.
NameRank rank_as_name(std::string_view key, std::size_t texts, std::uint64_t rows, bool has_hosts) {
  const std::string word = transfer::squeezed(key.substr(0, key.find('/')));
  if (texts == 0 || !transfer::heads_names(word, has_hosts)) return NameRank::none;
  if (has_hosts && transfer::is_one_of(word, {"device", "devicename", "host", "router", "vm"}) &&
      texts > 1)
    return NameRank::device;
  if (2 * texts > std::min(rows, sampled_names_max)) return NameRank::distinct;
  if (transfer::is_one_of(word, {"device", "purpose", "use", "usage", "function", "vlanname"}))
    return NameRank::purpose;
  return texts > 1 ? NameRank::repeated : NameRank::none;
}

// Returns whether the key has a purpose that another mapping would end, or must not be displayed.
bool has_own_purpose(const std::string& key, const transfer::ReadOptions& options) {
  return transfer::is_secret_heading(key) ||
         (options.custom_fields &&
          std::ranges::contains(options.custom_fields(), key, &ipam::CustomField::key));
}

bool was_mapped_by_user(const transfer::ColumnUse& column, const transfer::ReadOptions& options) {
  return column.header == column.field ||
         std::ranges::any_of(options.columns, [&column](const transfer::ColumnUse& use) {
           return transfer::is_same_heading(use.header, column.header);
         });
}

// Returns the columns that may give names.
std::vector<transfer::ColumnUse> name_candidates(const transfer::Findings& findings) {
  std::vector<transfer::ColumnUse> uses = findings.columns();
  // A mapping applies to every table, so it must not take a heading that has a field in another.
  std::set<std::string> taken;
  for (const transfer::ColumnUse& use : uses)
    if (!use.field.starts_with("metadata.")) taken.insert(transfer::folded_heading(use.header));
  std::erase_if(uses, [&taken](const transfer::ColumnUse& use) {
    return use.field.starts_with("metadata.") &&
           taken.contains(transfer::folded_heading(use.header));
  });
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
  if (parameter == for_bad_rows)
    return fmt::format("{} row{} the import, and an omitted row leaves its addresses free", count,
                       count == 1 ? " blocks" : "s block");
  if (parameter == for_emptied_cells)
    return fmt::format("{} emptied cell{} ignored", count, count == 1 ? " is" : "s are");
  if (parameter == for_new_column)
    return fmt::format("the file gives no name to {} {}{}: enter the names in a new column {:?}, "
                       "or give that heading to the column that has them",
                       count,
                       value == "Name"     ? "host"
                       : value == "Reason" ? "range"
                                           : "network",
                       count == 1 ? "" : "s", value);
  if (parameter == for_names)
    return fmt::format("no column gives a name to {} {}{}", count,
                       value.ends_with("=name")     ? "host"
                       : value.ends_with("=reason") ? "range"
                                                    : "network",
                       count == 1 ? "" : "s");
  return fmt::format("{} row{} a subnet that does not exist yet", count,
                     count == 1 ? " needs" : "s need");
}

transfer::RowsBySheet rows_with(const std::vector<transfer::ReadError>& errors) {
  transfer::RowsBySheet rows;
  for (const transfer::ReadError& error : errors)
    if (error.position != 0 && error.reason != "ADDRESS_UNPROTECTED" &&
        error.reason != transfer::unmapped_column_reason)
      rows[error.source].insert(error.position);
  return rows;
}

bool lacks_subnets(const std::vector<ImportAdvice>& advice) {
  return std::ranges::any_of(
      advice, [](const ImportAdvice& one) { return one.parameter == ImportAdvice::for_subnets; });
}

std::vector<ImportAdvice> omission_advice(const transfer::RowsBySheet& rows) {
  std::vector<ImportAdvice> advice;
  std::size_t range_count = 0;
  for (const auto& [sheet, positions] : rows) {
    advice.push_back({std::string(ImportAdvice::for_bad_rows),
                      transfer::OmittedRows::value_for(sheet, positions), positions.size()});
    range_count += 1 + static_cast<std::size_t>(std::ranges::count(advice.back().value, ','));
  }
  if (range_count > transfer::omitted_ranges_max) advice.clear();
  return advice;
}

std::vector<transfer::ReadError> settle_advice(std::vector<ImportAdvice>& advice, bool all_exist) {
  std::vector<transfer::ReadError> warnings;
  std::erase_if(advice, [&](const ImportAdvice& one) {
    if (all_exist) return one.parameter != ImportAdvice::for_emptied_cells;
    if (one.parameter != ImportAdvice::for_new_column) return false;
    warnings.push_back({0, one.detail()});
    return true;
  });
  return warnings;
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
    if (++column.rows <= sampled_names_max && is_wording(value))
      column.text_hashes.insert(std::hash<std::string_view>()(value));
    if (is_named) continue;
    ++column.unnamed;
    if (column.example.empty() && !value.empty())
      column.example = fmt::format("{} for {}", api::quoted(value),
                                   network ? ipam::to_string(network->prefix)
                                           : ipam::to_string(host ? host->first : range->first));
    if (host != nullptr && host->description.empty()) ++column.undescribed;
    if (column.first == 0 && column.unnamed <= sampled_names_max && is_wording(value))
      column.first = sheet.count;
    column.last = sheet.count;
  }
}

// Counts the nameless rows of the largest table that has text but no column for names. A table of
// addresses and numbers, or one with ipam's own headings, lacks names on purpose.
std::uint64_t NameAdvisor::count_without_column(const Sheet& sheet, std::string_view field,
                                                const transfer::Findings& findings) {
  std::uint64_t count = 0;
  for (const transfer::ColumnUse& use : findings.columns()) {
    const auto found = sheet.columns.find(transfer::metadata_key(use.field));
    if (found == sheet.columns.end() || found->second.first == 0 || use.header == found->first ||
        was_mapped_by_user(use, findings.options()) || !findings.has_neighbor(use.header, ""))
      continue;
    count = std::max(count, field == "name" ? found->second.undescribed : found->second.unnamed);
  }
  return count;
}

std::vector<ImportAdvice> NameAdvisor::advice(const transfer::Findings& findings) const {
  constexpr std::string_view prefix = "metadata.";
  std::map<std::string, ImportAdvice> by_header;
  std::map<std::string, std::uint64_t> new_columns;
  const std::vector<transfer::ColumnUse> uses = name_candidates(findings);
  // The example would show the value. A VLAN's name can come from the cell of its VID.
  const transfer::SecretMask secrets(findings);
  const auto is_secret = [&secrets](const std::string& key) {
    return secrets.hides("metadata." + key) ||
           (key == "vlan_name" && secrets.hides("metadata.vlan"));
  };
  for (const auto& [place, sheet] : sheets_) {
    std::vector<const Column*> chosen;
    const bool has_hosts = place.second == "name";
    const bool is_field_used =
        sheet.has_names && std::ranges::contains(uses, place.second, &transfer::ColumnUse::field);
    // Each rank has two passes. The first omits the columns whose rows mostly have names already.
    for (std::size_t i = 0; i < 2 * name_ranks.size() * uses.size(); ++i) {
      const std::size_t pass = i / uses.size();
      const transfer::ColumnUse& use = uses[i % uses.size()];
      if (!use.field.starts_with(prefix) || was_mapped_by_user(use, findings.options())) continue;
      const bool names_vlan = transfer::squeezed(use.header) == "vlanname";
      auto found = sheet.columns.find(use.field.substr(prefix.size()));
      if (found == sheet.columns.end() && names_vlan) found = sheet.columns.find("vlan_name");
      if (found == sheet.columns.end() && use.header == "vlan_name")
        found = sheet.columns.find("vlan");
      if (found == sheet.columns.end() || (has_hosts && names_vlan)) continue;
      const Column& column = found->second;
      const NameRank rank = name_ranks[pass / 2];
      if (rank != rank_as_name(found->first, column.text_hashes.size(), column.rows, has_hosts))
        continue;
      // A mapping also applies to the named rows, and may displace the column that names them.
      const bool is_mostly_unnamed = 2 * column.unnamed > column.rows;
      if (!is_mostly_unnamed && pass % 2 == 0) continue;
      const bool is_specific = rank <= NameRank::distinct;
      bool helps = is_mostly_unnamed || is_specific;
      if (is_field_used)
        helps = findings.has_neighbor(use.header, place.second)
                    ? is_mostly_unnamed && column.unnamed > 1 &&
                          (is_specific || column.unnamed == column.rows)
                    : is_mostly_unnamed || rank == NameRank::device;
      const auto shares_rows = [&column](const Column* other) {
        return other->first <= column.last && column.first <= other->last;
      };
      if (column.first == 0 || !helps || std::ranges::any_of(chosen, shares_rows) ||
          is_secret(found->first) || has_own_purpose(found->first, findings.options()))
        continue;
      chosen.push_back(&column);
      ImportAdvice& one = by_header[use.header];
      one.parameter = ImportAdvice::for_names;
      // A name also serves networks and ranges, if their tables have the same heading.
      // Likewise, a description becomes the reason of a range.
      if (has_hosts || one.value.empty() || one.value.ends_with("=reason"))
        one.value = fmt::format("{}={}", use.header, place.second);
      one.count += column.unnamed;
      if (one.example.empty()) one.example = column.example;
    }
    if (chosen.empty())
      new_columns[has_hosts ? "Name" : place.second == "reason" ? "Reason" : "Description"] +=
          count_without_column(sheet, place.second, findings);
  }
  std::vector<ImportAdvice> all;
  all.reserve(by_header.size());
  for (auto& [header, one] : by_header) all.push_back(std::move(one));
  for (const auto& [heading, count] : new_columns)
    if (count > 0) all.push_back({std::string(ImportAdvice::for_new_column), heading, count});
  return all;
}

void LocationSites::add(const transfer::Row& row) {
  const auto note = [&](const auto& object) {
    if constexpr (requires { object.metadata; }) {
      const std::string* const site = ipam::find_value(object.metadata, ipam::site_key);
      const std::string* const location = ipam::find_value(object.metadata, "location");
      if (site != nullptr && location != nullptr && *site == *location &&
          sites_.size() < location_sites_max)
        sites_[*site] |= row.hints.derives(ipam::site_key);
    }
  };
  std::visit(note, row.object);
}

std::string LocationSites::mapping_against(const std::vector<std::string>& new_sites,
                                           const std::vector<transfer::ColumnUse>& columns) const {
  const auto location = std::ranges::find_if(columns, [](const transfer::ColumnUse& use) {
    return use.field == "metadata.location" && transfer::squeezed(use.header) == "location";
  });
  const bool may_name_sites = std::ranges::any_of(columns, [](const transfer::ColumnUse& use) {
    return transfer::is_one_of(transfer::squeezed(transfer::metadata_key(use.field)),
                               {"site", "sitename", "scope"});
  });
  const auto is_from_location = [&](const std::string& name) {
    const auto found = sites_.find(name);
    return found != sites_.end() && (found->second || !may_name_sites);
  };
  if (location == columns.end() || std::ranges::none_of(new_sites, is_from_location)) return {};
  return transfer::on_one_line(location->header) + "=" + location->field;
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
