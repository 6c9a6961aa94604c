#include "transfer/tables/address_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/model/imports/export_stamp.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/rows/written_passwords.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/further_addresses.hpp"
#include "transfer/tables/incomplete_exports.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/limits.hpp"

namespace transfer {
namespace {

// The maximum number of rows that are sampled to identify the columns. It is large enough for a
// sheet that lists an entire /24.
constexpr std::size_t sample_rows_max = 300;
// The server reads a limited number of hints for each row.
constexpr std::size_t column_addresses_max = 32;
constexpr std::string_view placeless_row_kind = "row without a network or an address";

TableSetting with_dialect(TableSetting setting, const CsvRecord& header) {
  if (setting.dialect == TableDialect::general) setting.dialect = dialect_of_header(header.cells);
  return setting;
}

std::size_t held_bytes_of(const CsvRecord& row) {
  std::size_t bytes = sizeof row + row.cells.capacity() * sizeof(std::string);
  for (const std::string& cell : row.cells) bytes += cell.size();
  return bytes;
}

bool has_vid_field(const std::vector<Field>& fields) {
  return std::ranges::any_of(fields, [](const Field& field) {
    return is_one_of(field.name, {"vlan", "vid"}) && read_vid(field.value).has_value();
  });
}

bool has_address_value(const std::vector<Field>& fields) {
  return std::ranges::any_of(fields, [](const Field& field) {
    if (field.name.starts_with("dhcp_")) return mentions_address(field.value);
    return is_address_field(field.name) &&
           (ipam::parse_address(field.value) || !says_no_address(field.value));
  });
}

// Returns whether the row's address is the network address for the mask in the same row.
bool begins_masked_network(const CsvRecord& row, const TableColumns& columns) {
  const auto cell_of = [&](std::string_view field) {
    const auto index = static_cast<std::size_t>(
        std::ranges::find(columns, field, &TableColumn::field) - columns.begin());
    return index < std::min(columns.size(), row.cells.size()) ? row.cells[index] : std::string();
  };
  const auto network = read_network(cell_of("ip"), cell_of("mask"));
  return network && network->length < ipam::bits_of(network->base.family) - 1 &&
         !cell_of("mask").empty() && cell_of("cidr").empty();
}

// `fields` has the entries of the row's cell `metadata`.
ipam::BlankCells blank_cells_of(const CsvRecord& row, const TableColumns& columns,
                                const std::vector<Field>& fields) {
  const bool has_json = has_column_for(columns, {"metadata"});
  ipam::BlankCells blanks;
  for (std::size_t i = 0; i < std::min(row.cells.size(), columns.size()); ++i) {
    if (!row.cells[i].empty()) continue;
    std::string name = columns[i].field;
    blanks.add_column(name);
    if (is_one_of(name, {"mac", "vlan"})) name = "metadata." + columns[i].field;
    if (name.empty()) name = "metadata." + metadata_key(columns[i].label);
    if (!name.starts_with("metadata.") || blanks.entries.size() >= ipam::metadata_entries_max)
      continue;
    if (!has_json ||
        (columns[i].header == name && std::ranges::contains(fields, name, &Field::name)))
      blanks.entries.push_back(name);
  }
  return blanks;
}

bool becomes_metadata_unasked(const TableColumn& column, const ReadOptions& options) {
  return (column.field.empty() || column.field.starts_with("metadata.")) &&
         !column.header.starts_with("metadata.") && mapping_for(column.header, options) == nullptr;
}

// Accepts "10.0.0.5" and "10.0.0.5/24", but no network, range or list.
std::optional<ipam::Address> only_address_in(std::string_view cell) {
  if (cell.find_first_of(".:") == cell.npos ||
      cell.find_first_not_of("0123456789abcdefABCDEF.:/") != cell.npos)
    return std::nullopt;
  const auto one = read_interface(cell, "");
  if (!one || (one->has_network && one->address == one->network.base)) return std::nullopt;
  return one->address;
}

}  // namespace

AddressTable::AddressTable(CsvRecord header, TableSetting setting)
    : header_(std::move(header)),
      setting_(with_dialect(std::move(setting), header_)),
      dialect_rows_(setting_.dialect),
      interpreter_(setting_.ranges) {}

void AddressTable::add(CsvRecord row, Findings& findings) {
  if (!is_started_) {
    sample_.push_back(std::move(row));
    if (sample_.size() >= sample_rows_max) start(findings);
    return;
  }
  interpreter_.field_cells().survey(row);
  if (!interpreter_.field_cells().has_ambiguous_cells()) return read(row, findings);
  waiting_bytes_ += held_bytes_of(row);
  sample_.push_back(std::move(row));
  if (waiting_bytes_ > waiting_rows_bytes_max) read_held_rows(findings);
}

bool AddressTable::finish(Findings& findings) {
  if (!is_started_) start(findings);
  read_held_rows(findings);
  for (const auto& [address, row] : leases_)
    if (!findings.is_over()) read_fields(row, findings);
  reserved_.finish(findings);
  return !is_skipped_;
}

void AddressTable::start(Findings& findings) {
  is_started_ = true;
  if (setting_.is_embedded)
    for (const CsvRecord& row : sample_)
      header_.cells.resize(std::max(header_.cells.size(), row.cells.size()));
  const std::string name = title_of_sheet_name(setting_.sheet_name);
  if (names_network(name) && std::ranges::none_of(setting_.title, [](const TitleLine& title) {
        return names_network(title.text);
      }))
    setting_.title.insert(setting_.title.begin(), {header_.line, name});
  std::vector<InheritedSecret> inherited;
  if (setting_.earlier != nullptr)
    inherited = setting_.earlier->secrets_for(header_, sample_, findings.options());
  if (setting_.is_embedded) header_.cells.resize(std::max(header_.cells.size(), inherited.size()));
  inherited.resize(header_.cells.size());
  const TableSample sample{header_, sample_, setting_.dialect, has_titled_network(),
                           setting_.above, inherited};
  columns_ = judge_columns(sample, header_.line, findings);
  if (setting_.earlier != nullptr)
    setting_.earlier->add(setting_.sheet_name, header_, setting_.first_column, columns_);
  has_addresses_ = has_column_for(columns_, {"cidr", "ip", "start", "range", "dhcp_range"});
  has_hosts_ = has_addresses_ && !has_column_for(columns_, {"cidr"});
  const auto has_own_name = [](const TableColumn& column) {
    return column.header == column.field || column.header.empty();
  };
  may_list_vrfs_ =
      has_column_for(columns_, {"rd"}) ||
      (!setting_.is_embedded &&
       (!has_addresses_ || (!has_hosts_ && std::ranges::all_of(columns_, has_own_name))));
  is_skipped_ = setting_.is_embedded && !is_phpipam_dump(header_.cells) && has_other_subject();
  report(sample, findings);
  read_title(findings);
  if (setting_.dialect != TableDialect::ipam_export &&
      setting_.dialect != TableDialect::ipam_web_table) {
    TableColumns columns = columns_;
    if (is_skipped_)
      for (TableColumn& column : columns) column.field.clear();
    mentions_ = RowMentions(columns);
    for (const std::string& cell : header_.cells)
      note_mentions(header_.line, cell, findings);
  }
  is_spreadsheet_ = is_spreadsheet(setting_.dialect, header_.cells);
  for (std::size_t i = 0; i < columns_.size(); ++i)
    if (mentions_.is_text(i) && becomes_metadata_unasked(columns_[i], findings.options()))
      further_columns_.push_back(i);
  interpreter_.set_columns_without_mac(columns_without_mac(columns_, sample, findings));
  free_rows_ = FreeRows(columns_, sample_);
  FieldCells& cells = interpreter_.field_cells();
  cells = FieldCells(columns_, setting_.dialect, findings.options());
  for (const CsvRecord& row : sample_) cells.survey(row);
  if (!cells.has_ambiguous_cells()) read_held_rows(findings);
}

void AddressTable::report(const TableSample& sample, Findings& findings) {
  RowLedger::Table table{.start = header_.line,
                         .heading = header_.is_empty() ? 0 : header_.line,
                         .is_recognized = !is_skipped_};
  for (const TitleLine& title : setting_.title) table.start = std::min(table.start, title.line);
  if (!is_skipped_) {
    table.columns = report_columns(columns_, sample, findings);
    for (std::size_t i = 0; i < table.columns.size(); ++i)
      if (table.columns[i].is_left_out) unannounced_secrets_.emplace(i, table.columns[i]);
    table.has_known_headings = match_header(header_.cells, findings.options()).is_clear;
    warn_if_incomplete(setting_.sheet_name, header_, findings);
  } else {
    for (const TableColumn& column : columns_) {
      table.columns.push_back({column.header, {}});
      // The user's mapping may be the reason for skipping the table, and it did find its column.
      for (const ColumnUse& use : findings.options().columns) {
        if (!is_same_heading(use.header, column.header)) continue;
        table.columns.back().field = use.field;
        findings.note_column(table.columns.back());
      }
    }
  }
  findings.ledger().add_table(std::move(table));
}

void AddressTable::read_held_rows(Findings& findings) {
  waiting_bytes_ = 0;
  for (CsvRecord& row : std::exchange(sample_, {}))
    if (!findings.is_over()) read(row, findings);
}

bool AddressTable::has_titled_network() const {
  const auto has_address = [](const TitleLine& title) { return mentions_address(title.text); };
  const auto is_heading = [](const CsvRecord& row) {
    const auto empty = static_cast<std::size_t>(std::ranges::count(row.cells, ""));
    return empty + 1 == row.cells.size() && names_network(title_line_of(row).text);
  };
  return !setting_.networks.empty() || std::ranges::any_of(setting_.title, has_address) ||
         std::ranges::any_of(sample_, is_heading);
}

bool AddressTable::has_other_subject() const {
  if (setting_.dialect == TableDialect::ipam_web_table) return false;
  const bool has_network = has_titled_network();
  const bool lists_ports = std::ranges::any_of(columns_, [](const TableColumn& column) {
    return is_one_of(squeezed(column.header), {"port", "switchport", "interface", "ssid"});
  });
  if (sample_.empty() || (has_column_for(columns_, {"vlan", "vid", "rd"}) && !lists_ports))
    return false;
  for (std::size_t i = 0; i < columns_.size(); ++i)
    for (const CsvRecord& row : sample_) {
      if (i >= row.cells.size()) continue;
      const std::string& field = columns_[i].field;
      if (field == "type" && is_one_of(row.cells[i], {"vrf", "label"})) return false;
      if (!is_address_field(field) && !field.starts_with("dhcp_")) continue;
      const CellKind kind = kind_of_cell(row.cells[i]);
      if (is_address_kind(kind) || kind == CellKind::malformed) return false;
      if (has_network && (kind == CellKind::partial || (kind == CellKind::number && field == "ip")))
        return false;
    }
  return true;
}

void AddressTable::read_title(Findings& findings) {
  TitleContext context{.sheet_name = setting_.sheet_name,
                       .ranges = setting_.ranges,
                       .creates_networks = has_hosts_ && !is_skipped_,
                       .reads_vlan_lines = setting_.dialect != TableDialect::phpipam,
                       .is_phpipam_dump = is_phpipam_dump(header_.cells)};
  for (const CsvRecord& row : sample_)
    for (std::size_t i = 0; i < std::min(row.cells.size(), columns_.size()); ++i) {
      const std::string& field = columns_[i].field;
      const auto address = is_one_of(field, {"ip", "gateway"}) ? ipam::parse_address(row.cells[i])
                                                               : std::nullopt;
      if (address && field == "ip") context.hosts.push_back(*address);
      if (address && field == "gateway" && !context.gateway && !findings.omits(row.line))
        context.gateway = address;
    }
  has_plain_hosts_ = !context.hosts.empty();
  interpreter_.expect_hosts(context.hosts);
  std::vector<ipam::Prefix> networks = add_title(setting_.title, context, findings);
  interpreter_.set_networks(networks.empty() ? setting_.networks : std::move(networks));
}

void AddressTable::read(CsvRecord& row, Findings& findings) {
  if (!row.error.empty()) return findings.refuse(row.line, row.error);
  if (!is_skipped_) find_late_secrets(row, findings);
  if (findings.omits(row.line)) {
    // An omitted heading still names the network of the last octets below it.
    if (!is_skipped_) skips_heading(row, findings);
    return;
  }
  if (is_skipped_) {
    mentions_.note(row, findings);
    if (std::ranges::any_of(row.cells, mentions_address))
      findings.warn(row.line, fmt::format("the table that begins at line {} is not imported, "
                                          "because no column was recognized as complete addresses: "
                                          "{}", header_.line, mapping_remedy(header_, row)));
    note_skipped_row(row, findings);
    return findings.ignore("row of a table without addresses");
  }
  cut_passwords_in(row, findings);
  if (setting_.dialect == TableDialect::kea) return hold_lease(row, findings);
  if (skips_heading(row, findings) || skips_unused(row, findings)) return;
  read_fields(row, findings);
  mentions_.note(row, findings, interpreter_.strays().warned_columns());
}

void AddressTable::find_late_secrets(const CsvRecord& row, Findings& findings) {
  for (std::size_t i = 0; i < std::min(row.cells.size(), columns_.size()); ++i) {
    TableColumn& column = columns_[i];
    if (row.cells[i].empty() ||
        !reveals_secret(column, row.cells[i], setting_.dialect, findings.options()))
      continue;
    ColumnUse use{column.header, column.field == shown_field ? "ignore" : column.field};
    if (use.field.empty()) use.field = "metadata." + metadata_key(column.label);
    use.is_secret = true;
    use.is_left_out = column.is_left_out;
    note_late_secret(header_.line, i, use, findings);
    if (use.is_left_out) unannounced_secrets_.emplace(i, std::move(use));
  }
}

// An export must arrive as it was. A secret column is either left out or stored by choice.
void AddressTable::cut_passwords_in(CsvRecord& row, Findings& findings) const {
  if (setting_.dialect == TableDialect::ipam_export ||
      setting_.dialect == TableDialect::ipam_web_table)
    return;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const bool is_known = i < columns_.size();
    if ((is_known && columns_[i].is_secret) || !cut_passwords(row.cells[i])) continue;
    if (is_known && columns_[i].field == shown_field) continue;
    warn_of_cut_password(
        row.line,
        fmt::format("the column {:?}", is_known ? columns_[i].header : column_header({}, i)),
        findings);
  }
}

// Returns whether the row is a heading, a remark or a total, which is not imported as an object.
bool AddressTable::skips_heading(const CsvRecord& row, Findings& findings) {
  const auto is_filled = [](const std::string& cell) { return !cell.empty(); };
  const auto first = std::ranges::find_if(row.cells, is_filled);
  if (first == row.cells.end()) return true;
  if (!has_addresses_ || columns_.size() < 2 || ipam::parse_address(*first)) return false;
  const auto index = static_cast<std::size_t>(first - row.cells.begin());
  const bool is_alone = std::none_of(first + 1, row.cells.end(), is_filled);
  if (is_alone && has_hosts_ && names_network(*first) &&
      (!has_column_for(columns_, {"range"}) || !read_network(*first))) {
    interpreter_.set_networks(
        add_title({title_line_of(row)}, {.ranges = setting_.ranges}, findings));
    return true;
  }
  const bool is_remark =
      is_alone && index < columns_.size() && is_address_field(columns_[index].field) &&
      kind_of_cell(*first) == CellKind::text && (first->front() < '0' || first->front() > '9') &&
      !mentions_address(*first) && !first->contains("::");
  if (!is_remark && (!says_total(*first) || std::ranges::any_of(row.cells, mentions_address)))
    return false;
  if (!findings.omits(row.line)) findings.ignore(std::string(placeless_row_kind));
  return true;
}

bool AddressTable::skips_unused(const CsvRecord& row, Findings& findings) const {
  // Only general tables and phpIPAM tables can list free addresses. Other exports list only objects
  // that exist. An otherwise empty row in those exports may be an update that clears all fields of
  // an allocation.
  if (setting_.dialect != TableDialect::general && setting_.dialect != TableDialect::phpipam)
    return false;
  if (lists_phpipam_addresses(header_.cells)) return false;
  const RowUse use = free_rows_.use_of(row, interpreter_.networks());
  if (use == RowUse::disputed) {
    findings.warn(row.line, "rows that are marked as not in use but have a name or a MAC address "
                            "are imported as allocations: if such addresses are free, remove "
                            "their rows");
    return false;
  }
  if (use == RowUse::used || (findings.clears_empty() && use <= RowUse::empty)) return false;
  if (use <= RowUse::empty && begins_masked_network(row, columns_)) return false;
  if (use == RowUse::unclear) {
    findings.warn(row.line, "rows that have only an address are imported as allocations: if such "
                            "addresses are free, remove their rows");
    return false;
  }
  if (use == RowUse::free)
    for (const std::string_view address : free_rows_.addresses_with_name(row))
      findings.warn(row.line, fmt::format("{:.50} has a name or a MAC address, but is not "
                                          "imported, because its status says that it is free: if "
                                          "it is in use, change the status", address));
  if (use == RowUse::empty)
    findings.warn(row.line, "the table lists consecutive addresses, so rows that have only an "
                            "address are left free: if such an address is in use, enter a "
                            "hostname or a description");
  findings.ignore(use == RowUse::boundary ? "network or broadcast address" : "free address");
  return true;
}

std::optional<std::vector<Field>> AddressTable::fields_of_row(const CsvRecord& row,
                                                              Findings& findings) const {
  const FieldCells& cells = interpreter_.field_cells();
  const std::optional<std::vector<Field>> entries = cells.json_entries(row);
  if (!entries) {
    findings.refuse(row.line, "metadata must be a JSON object");
    return std::nullopt;
  }
  std::vector<Field> fields;
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const std::string& value = row.cells[i];
    if (value.empty() && (!findings.clears_empty() || i >= columns_.size())) continue;
    if (i < columns_.size() && columns_[i].is_left_out) continue;
    if (i >= columns_.size() && setting_.is_embedded) {
      // A secret heading in the last column may span this one too.
      if (!columns_.empty() && columns_.back().secrecy >= Secrecy::possible)
        findings.ignore("value without a column name");
      else
        fields.push_back({"", value, column_header({}, i)});
    } else if (i >= columns_.size()) {
      findings.refuse(row.line, fmt::format("the row has {} values, but the header has only {}: a "
                                            "value that contains the separator must be in quotes",
                                            row.cells.size(), columns_.size()));
      return std::nullopt;
    } else if (columns_[i].field == "metadata" && !value.empty()) {
      fields.append_range(*entries);
    } else {
      findings.count_column_name(row.line, header_.cells[i].size());
      cells.add_cell(i, columns_[i], value, *entries, fields);
    }
  }
  return fields;
}

std::optional<ipam::RowHints> AddressTable::sheet_hints_of(const CsvRecord& row) const {
  if (!is_spreadsheet_) return std::nullopt;
  ipam::RowHints hints;
  for (const std::size_t i : further_columns_) {
    if (i >= row.cells.size() || hints.column_addresses.size() == column_addresses_max) break;
    if (const auto address = only_address_in(row.cells[i]))
      hints.column_addresses.push_back({*address, columns_[i].header});
  }
  return hints;
}

void AddressTable::read_fields(const CsvRecord& row, Findings& findings) {
  auto read_cells = fields_of_row(row, findings);
  if (!read_cells) return;
  std::vector<Field>& fields = *read_cells;
  const Field* const type = filled_field(fields, "type");
  const bool is_stated =
      type != nullptr && (is_one_of(word_of(type->value), {"vrf", "label"}) ||
                          is_one_of(type->value, {"vlan", "implicit vlan", "implicit label"}));
  if (!is_stated && !has_address_value(fields)) {
    const bool is_vlan = has_vid_field(fields) && !(has_hosts_ && has_column_for(columns_, {"ip"}));
    const bool is_vrf = !is_vlan && may_list_vrfs_ && filled_field(fields, "name") != nullptr;
    if (!is_vlan && !is_vrf) {
      if (std::ranges::any_of(row.cells, mentions_address))
        findings.warn(row.line, "a row is not imported, because it has an address only in a "
                                "column with another meaning: check the column mapping");
      note_skipped_row(row, findings);
      return findings.ignore(std::string(placeless_row_kind));
    }
    if (is_vlan && (has_addresses_ || setting_.is_embedded))
      fields.push_back({"implied", "true", {}});
    if (is_vrf && !has_addresses_ && has_column_for(columns_, {"rd"}))
      fields.push_back({"type", "vrf", {}});
  }
  clear_empty(fields, findings);
  if (!dialect_rows_.translate(fields, row.line, findings)) return;
  const Field* const revision = filled_field(fields, "revision");
  const bool is_stamped = revision != nullptr && ipam::parse_export_stamp(revision->value);
  const bool has_exported_json =
      setting_.dialect == TableDialect::ipam_export && has_column_for(columns_, {"metadata"});
  if (!findings.clears_empty() && (is_stamped || has_exported_json)) {
    ipam::RowHints hints{.blanks = blank_cells_of(row, columns_, fields)};
    // Without a revision, only the cell `metadata` can show that a column had a value.
    if (!is_stamped) hints.blanks.columns = 0;
    fields.push_back(hints_field(hints));
  }
  add_netbox_id(header_.cells, fields);
  if (has_unknown_revisions(setting_.dialect, header_.cells))
    fields.push_back(unknown_revision_field());
  if ((filled_field(fields, "ip") || filled_field(fields, "cidr")) &&
      lists_hosts_of_other_ipam(setting_.dialect, header_.cells))
    fields.push_back(hints_field({.is_from_other_ipam = true}));
  // In a list of hosts, a value that is a network prefix is imported as a network.
  if (Field* const ip = filled_field(fields, "ip"); ip != nullptr && has_hosts_ &&
                                                    has_plain_hosts_ && ip->value.contains('/') &&
                                                    names_network(ip->value))
    ip->name = "cidr";
  // In a sheet, a subnet of one address is usually a loopback, which could still be allocated.
  if (const Field* const cidr = filled_field(fields, "cidr");
      cidr != nullptr && (cidr->value.ends_with("/32") || cidr->value.ends_with("/128")) &&
      setting_.dialect == TableDialect::general && cidr->label != "cidr") {
    const Field* const vrf = filled_field(fields, "vrf");
    note_mentions(row.line, cidr->value, findings, vrf != nullptr ? vrf->value : "");
  }
  std::erase_if(unannounced_secrets_, [&](const auto& secret) {
    const bool is_filled = secret.first < row.cells.size() && !row.cells[secret.first].empty();
    if (is_filled) report_if_left_out(secret.second, findings);
    return is_filled;
  });
  reserved_.note(row, columns_, findings);
  interpreter_.add(std::move(fields), sheet_hints_of(row), row.line, findings);
}

void AddressTable::hold_lease(const CsvRecord& row, Findings& findings) {
  const auto index = static_cast<std::size_t>(
      std::ranges::find(columns_, "ip", &TableColumn::field) - columns_.begin());
  if (index >= row.cells.size()) return read_fields(row, findings);
  const auto [held, is_new] = leases_.try_emplace(row.cells[index]);
  if (!is_new) {
    lease_bytes_ -= held_bytes_of(held->second);
    findings.ignore("earlier entry of a lease");
  }
  held->second = row;
  lease_bytes_ += held_bytes_of(held->second);
  if (lease_bytes_ > document_bytes_max)
    findings.stop(row.line, "the lease file has too many addresses: split the file by subnet");
}

}  // namespace transfer
