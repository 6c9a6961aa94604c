#include "transfer/tables/infoblox_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {

namespace {

constexpr std::string_view header_mark = "header-";
// The prefix of a column for an Infoblox extensible attribute.
constexpr std::string_view attribute_mark = "EA-";

// Returns the type of row for this Infoblox record type, or "" if it is not imported.
std::string_view type_of_kind(std::string_view kind) {
  if (kind.starts_with("ipv6")) kind.remove_prefix(4);
  if (kind == "network" || kind == "networkcontainer") return "network";
  if (kind == "hostaddress" || kind == "fixedaddress") return "allocation";
  if (kind == "dhcprange" || kind == "range") return "dhcp range";
  if (kind == "reservedrange") return "reservation";
  if (kind == "networkview") return "vrf";
  return {};
}

constexpr std::array<std::pair<std::string_view, std::string_view>, 17> fields_of_columns = {{
    {"address", "address"},
    {"ip_address", "address"},
    {"netmask", "mask"},
    {"cidr", "mask"},
    {"start_address", "start"},
    {"end_address", "end"},
    {"network_view", "vrf"},
    {"comment", "description"},
    {"routers", "gateway"},
    {"mac_address", "mac"},
    {"parent", "hostname"},
    {"fqdn", "hostname"},
    {"name", "name"},
    {"view", "setting"},  // The DNS view.
    {"match_option", "setting"},
    {"addresses", "addresses"},
    {"ipv6_addresses", "ipv6_addresses"},
}};

std::string_view field_of_column(std::string_view column) {
  for (const auto& [name, field] : fields_of_columns)
    if (name == column) return field;
  return {};
}

// Returns whether the column holds Infoblox permissions or inheritance settings, which are not
// imported.
bool is_administration(std::string_view column) {
  return column.starts_with("ADMGRP-") || column.starts_with("EAInherited-") ||
         column.starts_with("_new_");
}

std::string infoblox_value(const std::vector<Field>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &Field::name);
  return found == fields.end() ? std::string() : found->value;
}

std::string take_value(std::vector<Field>& fields, std::string_view name) {
  const auto it = std::find_if(fields.begin(), fields.end(),
                               [name](const Field& field) { return field.name == name; });
  if (it == fields.end()) return {};
  std::string value = std::move(it->value);
  fields.erase(it);
  return value;
}

}  // namespace

bool InfobloxTable::is_header(const CsvRecord& record) {
  return !record.cells.empty() &&
         base::lower_case(record.cells.front()).starts_with(header_mark);
}

void InfobloxTable::take_header(const CsvRecord& record) {
  std::vector<std::string> columns = record.cells;
  for (std::string& column : columns)
    if (column.ends_with('*')) column.pop_back();  // A star marks a required column.
  columns_[base::lower_case(columns.front()).substr(header_mark.size())] = std::move(columns);
}

void InfobloxTable::take(const CsvRecord& record, Findings& findings) {
  if (is_header(record)) {
    findings.ledger().mark(record.line, RowState::heading);
    return take_header(record);
  }
  if (findings.omits(record.line)) return;
  const std::string kind = base::lower_case(record.cells.front());
  const auto columns = columns_.find(kind);
  if (columns == columns_.end())
    return findings.refuse(record.line, fmt::format("no header line was found for the Infoblox "
                                                    "record type {:?}", kind));
  const std::string type(type_of_kind(kind));
  if (type.empty() && kind != "hostrecord") return skip(record, kind, findings);
  std::vector<Field> fields;
  for (std::size_t i = 1; i < record.cells.size(); ++i) {
    const std::string& value = record.cells[i];
    // Settings that are off are not stored.
    if (value.empty() || word_of(value) == "false") continue;
    if (i >= columns->second.size())
      return findings.refuse(record.line,
                             fmt::format("the row has {} values, but the header has only {}",
                                         record.cells.size(), columns->second.size()));
    std::string column = columns->second[i];
    findings.count_column_name(record.line, column.size());
    if (is_administration(column)) {
      findings.ignore(column);
      continue;
    }
    std::string field(field_of_column(base::lower_case(column)));
    if (field == "address") field = type == "network" ? "cidr" : "ip";
    if (column.starts_with(attribute_mark)) column.erase(0, attribute_mark.size());
    if (field.empty() && is_secret_heading(column)) {
      const auto key =
          key_unless_secret(column, metadata_key(column), findings, kind_of_value(value));
      if (!key) continue;
      column = "metadata." + *key;
    }
    if (field == "gateway")
      add_routers(value, fields);
    else if (field != "setting")
      fields.push_back({std::move(field), value, std::move(column)});
  }
  if (kind == "hostrecord") return take_host(std::move(fields), record.line);
  fields.push_back({"type", type, {}});
  if (kind.ends_with("container")) fields.push_back({"status", "container", {}});
  if (kind.ends_with("hostaddress"))
    if (Host* host = host_of(fields, record.line, findings)) {
      findings.ledger().mark(host->line, RowState::used);
      (kind.starts_with("ipv6") ? host->has_ipv6_records : host->has_ipv4_records) = true;
      fields.append_range(host->fields);
      if (infoblox_value(fields, "vrf").empty() && !host->view.empty())
        fields.push_back({"vrf", host->view, {}});
    }
  const bool is_default = type == "vrf" && std::any_of(fields.begin(), fields.end(),
                                                       [](const Field& field) {
                                                         return field.name == "name" &&
                                                                field.value ==
                                                                    ipam::vrf_default_name;
                                                       });
  if (!is_default) add_row(std::move(fields), record.line, findings);
}

// Counts a record that is not imported, and passes its addresses to the check for skipped
// addresses. DNS records have no network view, so the VRF of their addresses is unknown.
void InfobloxTable::skip(const CsvRecord& record, const std::string& kind, Findings& findings) {
  findings.ignore(kind);
  if (dns_record_line_ == 0 && is_one_of(kind, {"arecord", "aaaarecord", "ptrrecord"}))
    dns_record_line_ = record.line;
  const std::vector<std::string>& columns = columns_.at(kind);
  const std::size_t count = std::min(columns.size(), record.cells.size());
  std::optional<std::string_view> vrf;
  for (std::size_t i = 1; i < count; ++i)
    if (base::equal_ignoring_case(columns[i], "network_view") && !record.cells[i].empty())
      vrf = record.cells[i] == ipam::vrf_default_name ? std::string_view() : record.cells[i];
  const std::string place = fmt::format("an Infoblox record of the type {:?}", kind);
  for (std::size_t i = 1; i < count; ++i)
    if (!is_secret_heading(columns[i]))
      findings.note_skipped(record.line, place, record.cells[i], vrf);
}

void InfobloxTable::add_row(std::vector<Field> fields, std::uint64_t line, Findings& findings) {
  const std::string type = infoblox_value(fields, "type");
  const std::string view = infoblox_value(fields, type == "vrf" ? "name" : "vrf");
  if (view.empty() && viewless_line_ == 0) viewless_line_ = line;
  has_other_views_ = has_other_views_ || (!view.empty() && view != ipam::vrf_default_name);
  has_networks_ = has_networks_ || type == "network";
  // Warn if a network occurs twice without a network view. Infoblox lists a network only once in
  // each view, so the export must have omitted the views.
  const auto network = view.empty() ? network_of_row(fields) : std::nullopt;
  if (network && !viewless_networks_.insert(ipam::to_string(*network)).second)
    findings.warn(line, fmt::format("{} occurs again without a network view, so both rows are in "
                                    "one VRF: export again with the column network_view",
                                    ipam::to_string(*network)));
  fields.push_back(unknown_revision_field());
  rows_.add_plain(std::move(fields), line, findings);
}

InfobloxTable::Host* InfobloxTable::host_of(const std::vector<Field>& fields, std::uint64_t line,
                                            Findings& findings) {
  const std::string view = infoblox_value(fields, "vrf");
  const std::string ip = "," + infoblox_value(fields, "ip") + ",";
  Host* best = nullptr;
  bool is_listed = false;  // True if the host record `best` lists the address.
  bool is_ambiguous = false;
  const auto [first, last] = hosts_.equal_range(infoblox_value(fields, "hostname"));
  for (auto entry = first; entry != last; ++entry) {
    Host& host = entry->second;
    if (!view.empty() && !host.view.empty() && host.view != view) continue;
    const bool lists_it = ("," + host.addresses + ",").contains(ip);
    if (best == nullptr || (lists_it && !is_listed)) {
      best = &host;
      is_listed = lists_it;
      is_ambiguous = false;
    } else if (lists_it == is_listed && host.view != best->view) {
      is_ambiguous = view.empty();
    }
  }
  if (is_ambiguous)
    findings.refuse(line, "the host of this address exists in several network views: export again "
                          "with the column network_view for host addresses");
  return best;
}

void InfobloxTable::take_host(std::vector<Field> fields, std::uint64_t line) {
  Host host{.line = line,
            .view = take_value(fields, "vrf"),
            .addresses = take_value(fields, "addresses")};
  if (const std::string more = take_value(fields, "ipv6_addresses"); !more.empty())
    host.addresses += (host.addresses.empty() ? "" : ",") + more;
  const std::string name = take_value(fields, "hostname");
  host.fields = std::move(fields);
  hosts_.emplace(name, std::move(host));
}

void InfobloxTable::finish(Findings& findings) {
  for (const auto& [name, host] : hosts_) {
    if (host.addresses.empty() && !host.has_ipv4_records && !host.has_ipv6_records)
      findings.ignore("hostrecord without an address");
    std::string_view rest = host.addresses;
    while (!rest.empty()) {
      const std::string_view address = base::trim(base::take_until(rest, ','));
      const bool is_ipv6 = address.contains(':');
      if (is_ipv6 ? host.has_ipv6_records : host.has_ipv4_records) continue;
      std::vector<Field> fields = host.fields;
      fields.push_back({"type", "allocation", {}});
      fields.push_back({"ip", std::string(address), {}});
      fields.push_back({"hostname", name, {}});
      if (!host.view.empty()) fields.push_back({"vrf", host.view, {}});
      add_row(std::move(fields), host.line, findings);
    }
  }
  if (has_other_views_ && viewless_line_ != 0)
    findings.warn(viewless_line_, "the file has network views, but some rows name none and were "
                                  "put into the default VRF: fill in their column network_view");
  // Warn once about all DNS records if the file has no networks. The warnings about individual
  // skipped addresses cover only addresses inside the file's networks.
  if (dns_record_line_ != 0 && !has_networks_)
    findings.warn(dns_record_line_, "A, AAAA and PTR records are not imported, so their addresses "
                                    "remain free: import the zone files to allocate them");
}

}  // namespace transfer
