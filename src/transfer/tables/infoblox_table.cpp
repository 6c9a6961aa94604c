#include "transfer/tables/infoblox_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

namespace {

constexpr std::string_view header_mark = "header-";
constexpr std::string_view attribute_mark = "EA-";  // what an installation has beyond the rest

// What a line of this kind is here; "": nothing.
std::string_view type_of_kind(std::string_view kind) {
  if (kind.starts_with("ipv6")) kind.remove_prefix(4);
  if (kind == "network" || kind == "networkcontainer") return "network";
  if (kind == "hostaddress" || kind == "fixedaddress") return "allocation";
  if (kind == "dhcprange" || kind == "range" || kind == "reservedrange") return "reservation";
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
    {"view", "setting"},  // of its name servers
    {"match_option", "setting"},
    {"addresses", "addresses"},
    {"ipv6_addresses", "ipv6_addresses"},
}};

std::string_view field_of_column(std::string_view column) {
  for (const auto& [name, field] : fields_of_columns)
    if (name == column) return field;
  return {};
}

// Who may change it there, and whence a value is inherited, says nothing of a plan.
bool is_administration(std::string_view column) {
  return column.starts_with("ADMGRP-") || column.starts_with("EAInherited-") ||
         column.starts_with("_new_");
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
    if (column.ends_with('*')) column.pop_back();  // one that must have a value
  columns_[base::lower_case(columns.front()).substr(header_mark.size())] = std::move(columns);
}

void InfobloxTable::take(const CsvRecord& record, Findings& findings) {
  if (is_header(record)) return take_header(record);
  const std::string kind = base::lower_case(record.cells.front());
  const auto columns = columns_.find(kind);
  if (columns == columns_.end())
    return findings.refuse(record.line, fmt::format("no header line was found for the Infoblox "
                                                    "record type {:?}", kind));
  const std::string type(type_of_kind(kind));
  if (type.empty() && kind != "hostrecord") return findings.ignore(kind);
  std::vector<Field> fields;
  for (std::size_t i = 1; i < record.cells.size(); ++i) {
    const std::string& value = record.cells[i];
    if (value.empty() || word_of(value) == "false") continue;  // settings that are off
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
    if (field == "gateway")
      add_routers(value, fields);
    else if (field != "setting")
      fields.push_back({std::move(field), value, std::move(column)});
  }
  if (kind == "hostrecord") return take_host(std::move(fields), record.line);
  fields.push_back({"type", type, {}});
  if (kind.ends_with("container")) fields.push_back({"status", "container", {}});
  if (kind.ends_with("hostaddress"))
    if (Host* host = host_of(fields)) {
      (kind.starts_with("ipv6") ? host->has_ipv6_records : host->has_ipv4_records) = true;
      fields.insert(fields.end(), host->fields.begin(), host->fields.end());
    }
  const bool is_default = type == "vrf" && std::any_of(fields.begin(), fields.end(),
                                                       [](const Field& field) {
                                                         return field.name == "name" &&
                                                                field.value ==
                                                                    ipam::vrf_default_name;
                                                       });
  if (!is_default) rows_.add_plain(std::move(fields), record.line, findings);
}

InfobloxTable::Host* InfobloxTable::host_of(const std::vector<Field>& fields) {
  const auto value_of = [&fields](std::string_view name) {
    for (const Field& field : fields)
      if (field.name == name) return field.value;
    return std::string();
  };
  const auto [first, last] = hosts_.equal_range(value_of("hostname"));
  if (first == last) return nullptr;
  const std::string ip = "," + value_of("ip") + ",";
  for (auto host = first; host != last; ++host)
    if (("," + host->second.addresses + ",").find(ip) != std::string::npos) return &host->second;
  return &first->second;
}

void InfobloxTable::take_host(std::vector<Field> fields, std::uint64_t line) {
  Host host{.line = line, .addresses = take_value(fields, "addresses")};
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
      const bool is_ipv6 = address.find(':') != std::string_view::npos;
      if (is_ipv6 ? host.has_ipv6_records : host.has_ipv4_records) continue;
      std::vector<Field> fields = host.fields;
      fields.push_back({"type", "allocation", {}});
      fields.push_back({"ip", std::string(address), {}});
      fields.push_back({"hostname", name, {}});
      rows_.add_plain(std::move(fields), host.line, findings);
    }
  }
}

}  // namespace transfer
