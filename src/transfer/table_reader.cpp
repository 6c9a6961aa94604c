#include "transfer/table_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/ascii.hpp"
#include "transfer/columns.hpp"
#include "transfer/document_reader.hpp"
#include "transfer/spreadsheet.hpp"
#include "transfer/values.hpp"

namespace transfer {

namespace {

constexpr std::size_t lines_above_max = 50;  // that the names of the columns may have above them
constexpr std::string_view separator_mark = "sep=";  // what Excel begins a file with

struct Layout {
  char separator = ',';
  std::uint64_t header_line = 0;  // 0: none
  std::size_t known = 0;          // columns that we know
};

std::size_t known_columns(const CsvRecord& record) {
  std::size_t known = 0;
  bool has_place = false;
  bool has_vlan = false;
  bool has_vlan_detail = false;
  for (const std::string& cell : record.cells) {
    const std::string_view field = field_of(cell);
    has_vlan = has_vlan || is_one_of(field, {"vlan", "vid"});
    has_vlan_detail = has_vlan_detail || field == "description" ||
                      is_one_of(squeezed(cell), {"vlanname", "vlangroup", "group", "site", "type"});
    if (field.empty() && !cell.starts_with("metadata.")) continue;
    ++known;
    has_place = has_place || is_place(field);
  }
  return has_place || (has_vlan && has_vlan_detail) ? known : 0;
}

Layout layout_of(std::string_view head) {
  std::string_view separators = ",;\t|";
  if (base::lower_case(head.substr(0, separator_mark.size())) == separator_mark &&
      head.size() > separator_mark.size())
    separators = head.substr(separator_mark.size(), 1);
  Layout best{.separator = separators.front()};
  for (const char separator : separators) {
    CsvRecords records(separator);
    CsvRecord record;
    std::string_view text = head;
    for (std::size_t i = 0; i < lines_above_max && records.next(text, record); ++i)
      if (const std::size_t known = known_columns(record); known > best.known)
        best = {separator, record.line, known};
  }
  return best;
}

bool has(const std::vector<std::string>& columns, std::string_view name) {
  return std::any_of(columns.begin(), columns.end(),
                     [name](const std::string& column) { return word_of(column) == name; });
}

bool is_address_field(std::string_view field) { return is_place(field) && field != "name"; }

TableReader::Dialect dialect_of(const std::vector<std::string>& columns) {
  for (const std::string_view name : {"section", "ip state", "master subnet", "vlan domain"})
    if (has(columns, name)) return TableReader::Dialect::phpipam;
  for (const auto& [tenant, role] : {std::pair("tenant", "role"), std::pair("tenant", "rir"),
                                     std::pair("mandant", "rolle")})
    if (has(columns, tenant) && has(columns, role)) return TableReader::Dialect::netbox;
  const bool lists_vlans = has(columns, "name") && has(columns, "number") &&
                           has(columns, "domain") &&
                           std::ranges::none_of(fields_of(columns), is_address_field);
  return lists_vlans ? TableReader::Dialect::phpipam : TableReader::Dialect::general;
}

// phpIPAM groups VLANs by their L2 domain and never by their location.
void add_l2_domain(std::vector<Field>& fields) {
  std::string domain = "default";
  for (const Field& field : fields)
    if (word_of(field.label) == "domain" && !field.value.empty()) domain = field.value;
  fields.push_back({std::string(shown_field), std::move(domain), "l2 domain"});
}

// Whether the row has a VID and no addresses.
bool is_vlan_row(const std::vector<Field>& fields) {
  const auto is_vid = [](const Field& field) {
    return is_one_of(field.name, {"vlan", "vid"}) && read_vid(field.value).has_value();
  };
  const auto is_address = [](const Field& field) {
    return is_address_field(field.name) && !says_nothing(field.value);
  };
  return std::ranges::any_of(fields, is_vid) && std::ranges::none_of(fields, is_address);
}

// "blue (65000:3)" as "blue" and "65000:3".
struct VrfLabel {
  std::string name;
  std::string distinguisher;
};
VrfLabel vrf_label_of(const std::string& text) {
  const std::size_t open = text.rfind(" (");
  if (open == std::string::npos || !text.ends_with(')') || text.find(':', open) == text.npos)
    return {text, {}};
  return {text.substr(0, open), text.substr(open + 2, text.size() - open - 3)};
}

// NetBox's way to write values: "10.0.0.5/24" with the length of an interface, which names no
// network, "office (120)" for a VLAN, and a dot on a line of its own for each prefix that contains
// one. Aggregates hold prefixes.
void take_netbox_notation(std::vector<Field>& fields) {
  std::vector<Field> more;
  for (Field& field : fields) {
    if (field.name == "ip") field.value = field.value.substr(0, field.value.find('/'));
    if (field.name == "cidr" && field.value.starts_with("•"))
      field.value.erase(0, field.value.find_last_of(" \n") + 1);
    if (field.name == "cidr" && word_of(field.label) == "aggregate")
      more.push_back({"status", "container", {}});
    const std::size_t open = field.value.rfind(" (");
    if (field.name != "vlan" || open == std::string::npos || !field.value.ends_with(')')) continue;
    more.push_back({"", field.value.substr(0, open), "vlan_name"});
    field.value = field.value.substr(open + 2, field.value.size() - open - 3);
  }
  fields.insert(fields.end(), more.begin(), more.end());
}

// "10.0.0.0/24 - Office (vlan: 120 - office)", above the hosts of a network.
std::optional<NetworkRow> heading_of(const CsvRecord& record) {
  const auto is_filled = [](const std::string& cell) { return !cell.empty(); };
  if (std::count_if(record.cells.begin(), record.cells.end(), is_filled) != 1) return std::nullopt;
  std::string_view text = *std::find_if(record.cells.begin(), record.cells.end(), is_filled);
  const std::size_t end = text.find(" -");
  const auto prefix = read_network(text.substr(0, end));
  if (!prefix || text.find('/') == text.npos) return std::nullopt;
  NetworkRow row{.prefix = *prefix, .is_implied = true};
  if (end == text.npos) return row;
  text = trimmed(text.substr(end + 2));
  constexpr std::string_view vlan_mark = " (vlan: ";
  if (const std::size_t vlan = text.rfind(vlan_mark);
      vlan != text.npos && text.ends_with(')')) {
    std::string_view number = text.substr(vlan + vlan_mark.size());
    number.remove_suffix(1);
    if (const std::size_t name = number.find(" - "); name != number.npos) {
      row.metadata.emplace("vlan_name", number.substr(name + 3));
      number = number.substr(0, name);
    }
    row.metadata.emplace("vlan", number);
    text = text.substr(0, vlan);
  }
  row.description = trimmed(text);
  return row;
}

// A remark among the rows: "No hosts".
bool is_remark(const CsvRecord& record) {
  const std::string& text = record.cells.front();
  return record.cells.size() > 1 && text.find_first_of("0123456789") == text.npos &&
         std::all_of(record.cells.begin() + 1, record.cells.end(),
                     [](const std::string& cell) { return cell.empty(); });
}

}  // namespace

bool TableReader::is_table(std::string_view head) { return layout_of(head).header_line != 0; }

void TableReader::feed(std::string_view text, Findings& findings) {
  if (!records_) {
    const Layout layout = layout_of(text);
    records_.emplace(layout.separator);
    header_line_ = layout.header_line;
    if (header_line_ == 0 && text.find_first_not_of(" \t\n") != std::string_view::npos)
      return findings.stop(1, "no header line was found: add a line of column names above the "
                              "values, including cidr, ip, start or name");
  }
  CsvRecord record;
  while (!findings.is_over() && records_->next(text, record)) take(record, findings);
}

void TableReader::finish(Findings& findings) {
  CsvRecord record;
  if (records_ && !findings.is_over() && records_->finish(record)) take(record, findings);
  if (infoblox_) infoblox_->finish(findings);
}

void TableReader::take(const CsvRecord& record, Findings& findings) {
  if (!record.error.empty()) return findings.refuse(record.line, record.error);
  if (record.is_empty()) return;
  const std::string& first = record.cells.front();
  if (infoblox_ || InfobloxTable::is_header(record)) {
    if (!infoblox_) infoblox_.emplace();
    return infoblox_->take(record, findings);
  }
  if (record.line == header_line_) return take_header(record, findings);
  const bool is_comment = first.starts_with('#') && record.line != header_line_;
  if (is_comment) return;
  const bool may_be_heading = record.line < header_line_ ||
                              (has_hosts_ && first.find(" -") != std::string::npos);
  auto heading = may_be_heading ? heading_of(record) : std::nullopt;
  if (heading && has_hosts_) return findings.add(record.line, *std::move(heading));
  if (heading && !heading_) {
    heading_ = Row{record.line, *std::move(heading)};
    return;
  }
  if (record.line < header_line_) {
    if (!base::lower_case(first).starts_with(separator_mark))
      findings.ignore("line above the header");
    return;
  }
  if (record.cells == header_.columns) return;  // tables that were put together
  const bool begins_with_place =
      !header_.fields.empty() && is_one_of(header_.fields.front(), {"ip", "cidr"});
  if (begins_with_place && is_remark(record))
    return findings.ignore("row without a network or an address");
  take_row(record, findings);
}

void TableReader::take_header(const CsvRecord& record, Findings& findings) {
  header_.columns = record.cells;
  header_.fields = fields_of(record.cells);
  if (dialect_ == Dialect::general) dialect_ = dialect_of(record.cells);
  has_addresses_ = std::ranges::any_of(header_.fields, is_address_field);
  for (std::size_t i = 0; i < header_.fields.size(); ++i) {
    const std::string name = word_of(header_.columns[i]);
    // What phpIPAM calls so is the state of an address.
    if (dialect_ == Dialect::phpipam && name == "tag") header_.fields[i] = "status";
    if (dialect_ == Dialect::phpipam && name == "number" && !has_addresses_)
      header_.fields[i] = "vid";
    // NetBox lists the prefixes of each VLAN. Their own rows link them.
    if (dialect_ == Dialect::netbox && name == "prefixes") header_.fields[i] = shown_field;
    // Of a range, and the number of an interface that has a column of its own.
    if (dialect_ == Dialect::netbox && is_one_of(name, {"size", "assigned"}))
      header_.fields[i] = shown_field;
  }
  const auto has_field = [this](std::string_view name) {
    return std::find(header_.fields.begin(), header_.fields.end(), name) != header_.fields.end();
  };
  has_hosts_ = has_field("ip") && !has_field("cidr");
  has_vrfs_ = has_field("name") && has_field("rd") &&
              std::count_if(header_.fields.begin(), header_.fields.end(), is_place) == 1;
  if (!heading_) return;
  if (has_hosts_)
    findings.add(heading_->position, std::move(heading_->object));
  else
    findings.ignore("line above the header");
}

void TableReader::take_row(const CsvRecord& record, Findings& findings) {
  std::vector<Field> fields;
  for (std::size_t i = 0; i < record.cells.size(); ++i) {
    const std::string& value = record.cells[i];
    if (value.empty() && (!findings.clears_empty() || i >= header_.columns.size())) continue;
    if (i >= header_.columns.size())
      return findings.refuse(record.line,
                             fmt::format("the row has {} values, but the header has only {}: a "
                                         "value that contains the separator must be in quotes",
                                         record.cells.size(), header_.columns.size()));
    if (header_.fields[i] == "metadata" && !value.empty()) {
      const auto metadata = parse_document(value);
      if (!metadata || !metadata->is_object())
        return findings.refuse(record.line, "metadata must be a JSON object");
      add_field(fields, "metadata", *metadata);
      continue;
    }
    const std::string& column = header_.columns[i];
    findings.count_column_name(record.line, column.size());
    fields.push_back({header_.fields[i], std::string(without_text_mark(value)),
                      column.empty() ? fmt::format("column {}", i + 1) : column});
  }
  // Totals, and headings among the rows.
  const bool has_place = std::any_of(fields.begin(), fields.end(), [](const Field& field) {
    return is_place(field.name) && !field.value.empty();
  });
  const bool is_vlan = is_vlan_row(fields);
  const bool has_stated_type = std::ranges::any_of(fields, [](const Field& field) {
    return field.name == "type" && field.value == "vlan";
  });
  if (!has_place && !is_vlan && !has_stated_type)
    return findings.ignore("row without a network or an address");
  clear_empty(fields, findings);
  if (is_vlan && has_addresses_ && !has_stated_type) fields.push_back({"implied", "true", {}});
  if (dialect_ == Dialect::phpipam) add_l2_domain(fields);
  if (has_vrfs_) fields.push_back({"type", "vrf", {}});
  if (dialect_ == Dialect::netbox) take_netbox_notation(fields);
  if (adapt(fields, record, findings)) add_object(std::move(fields), record.line, findings);
}

bool TableReader::adapt(std::vector<Field>& fields, const CsvRecord& record, Findings& findings) {
  for (Field& field : fields) {
    if (dialect_ == Dialect::phpipam && field.name == "cidr" && field.value.ends_with("(folder)")) {
      findings.ignore("folder");
      return false;
    }
    constexpr std::string_view folder_mark = " [folder]";  // of the one that a subnet is in
    if (dialect_ == Dialect::phpipam && field.value.ends_with(folder_mark)) {
      field = {"", field.value.substr(0, field.value.size() - folder_mark.size()), "folder"};
      continue;
    }
    if (dialect_ != Dialect::netbox) continue;
    const bool is_own_status = field.name == "status" &&
                               !ipam::parse_network_status(word_of(field.value));
    if (is_own_status) field.name.clear();
    if (field.name != "vrf") continue;
    if (field.value == "Global") field.value.clear();
    VrfLabel label = vrf_label_of(field.value);
    if (label.distinguisher.empty()) continue;
    const auto [known, is_new] = distinguishers_.emplace(label.name, label.distinguisher);
    if (is_new) findings.ignore("rd of a vrf");
    if (!is_new && known->second != label.distinguisher)
      findings.refuse(record.line,
                      fmt::format("{}: there are two VRFs called {:?}, with the route "
                                  "distinguishers {} and {}: rename one of the VRFs",
                                  field.label, label.name, known->second, label.distinguisher));
    field.value = std::move(label.name);
  }
  return true;
}

}  // namespace transfer
