#include "api/import/import_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace api {
namespace {

bool may_name_a_host(std::string_view key) {
  constexpr auto nouns = std::to_array<std::string_view>(
      {"device", "server",  "computer", "machine",     "node",    "system",      "equipment",
       "asset",  "vm",      "pc",       "workstation", "printer", "display",     "gerät",
       "geräte", "rechner", "appareil", "serveur",     "equipo",  "dispositivo", "servidor"});
  if (key.ends_with("name")) key.remove_suffix(4);
  return std::ranges::count(nouns, base::trim(key, " _-")) > 0;
}

bool was_mapped_by_user(const transfer::ColumnUse& column, const transfer::ReadOptions& options) {
  return column.header == column.field ||
         std::ranges::any_of(options.columns, [&column](const transfer::ColumnUse& use) {
           return base::fold_case(use.header) == base::fold_case(column.header);
         });
}

}  // namespace

std::string ImportAdvice::detail() const {
  if (parameter == for_names)
    return fmt::format("no column gives a name to {} host{}", count, count == 1 ? "" : "s");
  return fmt::format("{} row{} a subnet that does not exist yet", count,
                     count == 1 ? " needs" : "s need");
}

void NameAdvisor::add(const transfer::Row& row) {
  const auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
  if (host == nullptr || !host->revision.empty()) return;
  Sheet& sheet = sheets_[row.source];
  if (!host->hostname.empty() || !host->name.empty()) sheet.has_names = true;
  if (sheet.has_names) return;
  for (const auto& [key, value] : host->metadata)
    if (may_name_a_host(key)) ++sheet.hosts_by_key["metadata." + key];
}

std::vector<ImportAdvice> NameAdvisor::advice(const transfer::Findings& findings) const {
  std::map<std::string, std::uint64_t> hosts_by_header;
  for (const auto& [source, sheet] : sheets_) {
    if (sheet.has_names) continue;
    for (const transfer::ColumnUse& column : findings.columns()) {
      const auto hosts = sheet.hosts_by_key.find(column.field);
      if (hosts == sheet.hosts_by_key.end() || was_mapped_by_user(column, findings.options()))
        continue;
      hosts_by_header[column.header] += hosts->second;
      break;
    }
  }
  std::vector<ImportAdvice> all;
  all.reserve(hosts_by_header.size());
  for (const auto& [header, count] : hosts_by_header)
    all.push_back({std::string(ImportAdvice::for_names), header + "=name", count});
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
