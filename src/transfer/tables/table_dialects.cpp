#include "transfer/tables/table_dialects.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "transfer/dhcp/lease_records.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/rows/source_texts.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/lease_cells.hpp"
#include "transfer/tables/table_row.hpp"
#include "transfer/tables/table_words.hpp"
#include "transfer/text/formula_escaping.hpp"
#include "transfer/text/html_entities.hpp"

namespace transfer {
namespace {

// Earlier releases ignore this column of the web UI, but would store `revision` as metadata.
constexpr std::string_view web_revision_column = "object";
// Only an export with labels has this column.
constexpr std::string_view web_kind_column = "ipam_kind";

// Uses the L2 domain as the VLAN group, because phpIPAM groups VLANs by L2 domain and never by
// location.
void add_l2_domain(std::vector<Field>& fields) {
  std::string domain = "default";
  for (const Field& field : fields)
    if (folded_heading(field.label) == "domain" && !field.value.empty()) domain = field.value;
  fields.push_back({std::string(shown_field), std::move(domain), "l2 domain"});
}

// Restores the text that phpIPAM shows to its users.
void restore_phpipam_text(Field& field, std::uint64_t line, Findings& findings) {
  field.value = without_html_entities(field.value);
  if (field.value.starts_with("Syntax error: ") && field.value.contains(", lookahead: "))
    findings.warn(line, "phpIPAM exported \"Syntax error\" in place of text that begins with "
                        "\"=\": to keep that text, use `ipam import --from-phpipam URL`");
  if (field.name != "comments" || field.value.size() <= ipam::comments_bytes_max) return;
  field.value.resize(beginning_within(field.value, ipam::comments_bytes_max).size());
  findings.ignore(fmt::format("note beyond {} bytes", ipam::comments_bytes_max));
}

bool lists_phpipam_vrfs(const std::vector<std::string>& header) {
  return header.size() > 1 && header[0] == "Name" && header[1] == "RD" &&
         std::all_of(header.begin() + 2, header.end(), [](const std::string& name) {
           return name == "Description" || name.starts_with("custom_");
         });
}

// Splits "blue (65000:3)" into "blue" and "65000:3".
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

// Converts the notations of a NetBox export.
// - The mask in "10.0.0.5/24" belongs to an interface, so it becomes metadata and names no network.
// - "Marked Populated" and "Marked Utilized" get the metadata keys that the NetBox API reads.
// - "office (120)" is a VLAN name with its VID.
// - NetBox prints one dot, on a line of its own, for each enclosing prefix.
// - An aggregate is a container of prefixes.
void take_netbox_notation(std::vector<Field>& fields) {
  std::vector<Field> more;
  const bool has_end = filled_field(fields, "end") != nullptr;
  for (Field& field : fields) {
    const std::size_t slash = field.value.find('/');
    if (slash != std::string::npos && (field.name == "ip" || (field.name == "start" && has_end)))
      more.push_back({"metadata.prefix_length", field.value.substr(slash + 1), {}});
    if (field.name == "ip") field.value = field.value.substr(0, slash);
    for (const std::string mark : {"populated", "utilized"})
      if (folded_heading(field.label) == "marked " + mark && word_of(field.value) == "true")
        field = {"metadata.mark_" + mark, "true", {}};
    if (field.name == "cidr" && field.value.starts_with("•"))
      field.value.erase(0, field.value.find_last_of(" \n") + 1);
    if (field.name == "cidr" && folded_heading(field.label) == "aggregate")
      more.push_back({"status", "container", {}});
    const std::size_t open = field.value.rfind(" (");
    if (field.name != "vlan" || open == std::string::npos || !field.value.ends_with(')')) continue;
    more.push_back({"", field.value.substr(0, open), "vlan_name"});
    field.value = field.value.substr(open + 2, field.value.size() - open - 3);
  }
  fields.append_range(more);
}

std::string labelled_value(const std::vector<Field>& fields, std::string_view label) {
  for (const Field& field : fields)
    if (folded_heading(field.label) == label) return field.value;
  return {};
}

void fix_field(TableColumn& column, std::string_view field) {
  column.field = field;
  column.is_fixed = true;
}

// Maps a column of a Nautobot export to its field. Nautobot names a related object by its natural
// key, as in "status__name".
void name_nautobot_column(TableColumn& column, bool has_place) {
  constexpr std::string_view key_suffix = "__name";
  std::string name = folded_heading(column.header);
  if (name.ends_with(key_suffix)) name.resize(name.size() - key_suffix.size());
  column.label = name;
  if (is_one_of(name, {"namespace", "parent__namespace"})) return fix_field(column, "vrf");
  if (name == "status") return fix_field(column, "status");
  if (name == "vlan__vid") return fix_field(column, "vlan");
  if (name == "vlan") column.label = "vlan_name";
  if (name == "vlan__vlan_group") column.label = "vlan_group";
  if (is_one_of(name, {"type", "vlan", "vrf"})) return fix_field(column, "");
  const bool repeats_place =
      is_one_of(name, {"host", "mask_length", "network", "prefix_length", "broadcast"});
  if ((repeats_place && has_place) || name.starts_with("parent__") ||
      is_one_of(name, {"ip_version", "natural_slug", "object_type"}))
    fix_field(column, shown_field);
}

void translate_nautobot(std::vector<Field>& fields) {
  std::erase_if(fields,
                [](const Field& field) { return is_one_of(field.value, {"NoObject", "NULL"}); });
  const std::string type = word_of(labelled_value(fields, "type"));
  const bool is_prefix = filled_field(fields, "cidr") != nullptr;
  if (is_one_of(type, {"host", "network", "container", "pool"}))
    std::erase_if(fields, [](const Field& field) { return field.label == "type"; });
  for (Field& field : fields) {
    if (field.name == "vrf" && field.value == "Global") field.value.clear();
    if (field.name == "ip") field.value = field.value.substr(0, field.value.find('/'));
    if (field.name == "status" && type == "container" && word_of(field.value) != "active")
      field.name.clear();
  }
  if (is_prefix && type == "pool") fields.push_back({"pool", "true", {}});
  if (!is_prefix || type != "container") return;
  std::erase_if(fields, [](const Field& field) { return field.name == "status"; });
  fields.push_back({"status", "container", {}});
}

void name_windows_column(TableColumn& column, bool has_scopes) {
  const std::string name = folded_heading(column.header);
  if (name == "scopeid") fix_field(column, has_scopes ? "cidr" : "metadata.scopeid");
  if (name == "startrange") fix_field(column, has_scopes ? "dhcp_start" : "start");
  if (name == "endrange") fix_field(column, has_scopes ? "dhcp_end" : "end");
  if (name == "serverip") fix_field(column, "metadata.serverip");
}

void translate_windows(std::vector<Field>& fields) {
  const bool is_reservation =
      word_of(labelled_value(fields, "addressstate")).ends_with("reservation");
  const bool is_scope = filled_field(fields, "ip") == nullptr;
  const bool has_description = filled_field(fields, "description") != nullptr;
  const bool has_mac = filled_field(fields, "mac") != nullptr;
  for (Field& field : fields) {
    const bool is_client = field.name.empty() && folded_heading(field.label) == "clientid";
    if (is_client && !has_mac && read_mac(field.value)) field.name = "mac";
    if (field.name == "expires_at" && is_reservation) field.name.clear();
    if (field.name == "name" && is_scope && !has_description) field.name = "description";
    // A scope's state is not used as the network's status, because it says only whether this server
    // leases addresses from the scope.
    if (field.name == "status" && is_scope && word_of(field.value) != "active") field.name.clear();
  }
  const bool has_end = filled_field(fields, "expires_at") != nullptr;
  if (!is_scope && has_end) fields.push_back(hints_field(ipam::lease_hints()));
  if (is_reservation) fields.push_back(hints_field({.is_permanent = true}));
}

void name_kea_column(TableColumn& column) {
  if (column.header == "expire") fix_field(column, "expires_at");
  if (is_one_of(column.header, {"state", "valid_lifetime", "pref_lifetime", "lease_type",
                                "prefix_len", "fqdn_fwd", "fqdn_rev", "hwtype", "hwaddr_source"}))
    fix_field(column, shown_field);
}

// Translates a row of a Kea lease table. States and types are numbers in a lease file, and names in
// a database dump.
bool translate_kea(std::vector<Field>& fields, Findings& findings) {
  const std::string state = labelled_value(fields, "state");
  const std::string lifetime = labelled_value(fields, "valid_lifetime");
  if (dhcp::is_ended_kea_lease(state, lifetime)) {
    findings.ignore(std::string(ended_lease_kind));
    return false;
  }
  if (dhcp::is_declined_kea_lease(state)) fields.push_back({"", "declined", "state"});
  fields.push_back(hints_field(ipam::lease_hints()));
  if (lifetime == dhcp::kea_infinite_lifetime)
    std::erase_if(fields, [](const Field& field) { return field.name == "expires_at"; });
  if (Field* const end = filled_field(fields, "expires_at")) {
    const ipam::TimeMs seconds = base::parse_integer<ipam::TimeMs>(end->value).value_or(0);
    if (seconds > 0)
      end->value = ipam::to_rfc3339(std::min(seconds, ipam::time_ms_max / 1000) * 1000);
  }
  Field* const address = filled_field(fields, "ip");
  if (address == nullptr || !is_one_of(labelled_value(fields, "lease_type"), {"2", "IA_PD"}))
    return true;
  // A delegated prefix is imported as a network.
  address->name = "cidr";
  address->value += "/" + labelled_value(fields, "prefix_len");
  return true;
}

// Maps a column of a web UI export to its field. The web UI adds the prefix "metadata." only to
// metadata keys that collide with the column names in this function (see web/table/table-tools.js).
// Any other column name is therefore the exact spelling of a metadata key.
void name_web_column(TableColumn& column, bool has_labels) {
  const std::string& name = column.header;
  if (name == web_kind_column) column.label = "kind";
  if (has_labels && is_one_of(name, {web_kind_column, "slug"})) return fix_field(column, "");
  if (has_labels &&
      is_one_of(name, {"use_count", "vlans", "ipv4_allocated", "ipv4_available", "ipv4_total",
                       "ipv4_unassigned", "ipv4_used_percent", "ipv6_allocated", "ipv6_networks",
                       "running_out"}))
    return fix_field(column, shown_field);
  if (name == web_type_column) column.label = "type";
  if (name == "lease") column.label = "expires_at";
  if (is_one_of(name, {"used", "free", "allocated_at", "networks", "network", "match", "type",
                       "discovery", "last_seen", "observed_mac", "observed_hostname",
                       "capacity_state", "capacity_supply", "capacity_used", "capacity_size",
                       "full_in", "capacity_shown", "capacity_unit"}))
    return fix_field(column, shown_field);
  if (name == web_revision_column) return fix_field(column, "revision");
  if (name == "group") return fix_field(column, "");
  const bool is_field = is_one_of(
      column.label, {"type", "vrf", "cidr", "ip", "start", "end", "vid", "hostname", "name",
                     "description", "status", "owner", "reason", "strategy", "gateway", "pool",
                     "quarantine_seconds", "threshold_percent", "tags", "expires_at", "comments",
                     "implied", "metadata"});
  fix_field(column, is_field || name.starts_with("metadata.") ? column.label : "metadata." + name);
}

// Returns whether someone has edited the row of an implicit VLAN or label. Its revision column
// repeats the exported name, except in the files of earlier releases.
bool is_edited_implicit_row(const std::vector<Field>& fields) {
  const auto value_in = [&fields](std::string_view column) {
    const auto found = std::ranges::find(fields, column, &Field::label);
    return found != fields.end() ? found->value : std::string();
  };
  const std::string stamp = value_in(web_revision_column);
  if (stamp.empty()) return false;
  const auto is_entered = [&value_in](const Field& field) {
    if (field.value.empty()) return false;
    if (field.label == "status") return field.value != "active";
    if (field.label == "site") return field.value != value_in("group");
    if (field.name.starts_with("metadata.")) return true;
    return is_one_of(field.label, {"description", "tags", "slug"});
  };
  return stamp != "name:" + value_in("name") || std::ranges::any_of(fields, is_entered);
}

bool translate_web_row(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  std::erase_if(fields, [](const Field& field) { return field.name == shown_field; });
  Field* const type = filled_field(fields, "type");
  // An implicit VLAN or label exists only because networks refer to it, and importing those
  // networks creates it again. It becomes a record of its own only if its row was edited.
  constexpr std::string_view implicit_mark = "implicit ";
  if (type != nullptr && type->value.starts_with(implicit_mark)) {
    if (!is_edited_implicit_row(fields)) return false;
    type->value.erase(0, implicit_mark.size());
  }
  if (type != nullptr && type->value == "observation") {
    findings.note_skipped(line, "an observed host", labelled_value(fields, "ip"));
    findings.ignore("observed host without an allocation");
    return false;
  }
  mark_verbatim(fields);
  return true;
}

}  // namespace

bool is_phpipam_dump(const std::vector<std::string>& header) {
  return header.size() > 1 && header[0] == "ip address" && header[1] == "ip state";
}

bool lists_phpipam_names(std::string_view sheet, const std::vector<std::string>& header) {
  using Names = std::vector<std::string>;
  return (sheet == "Sections" && header == Names{"Name", "Description", "Parent"}) ||
         (sheet == "Domains" && header == Names{"Name", "Description"});
}

bool lists_phpipam_addresses(const std::vector<std::string>& header) {
  return is_phpipam_dump(header) ||
         (header.size() > 1 && header[0] == "Section" && header[1] == "IP Address" &&
          std::ranges::contains(header, "Subnet"));
}

std::string_view unmarked_cell(TableDialect dialect, std::string_view cell) {
  if (dialect != TableDialect::ipam_web_table) return without_text_mark(cell);
  const std::size_t sign = cell.find_first_not_of('\'');
  const bool is_marked = sign > 0 && sign != cell.npos && cell.find_first_of("=+-@\t\r") == sign;
  return cell.substr(is_marked ? 1 : 0);
}

TableDialect dialect_of_header(const std::vector<std::string>& header) {
  if (is_export_header(header))
    return header[0] == "type" ? TableDialect::ipam_export : TableDialect::ipam_web_table;
  std::vector<std::string> names(header.size());
  std::ranges::transform(header, names.begin(), folded_heading);
  const auto has = [&names](std::string_view name) { return std::ranges::contains(names, name); };
  if (has("valid_lifetime") && has("expire") && has("address")) return TableDialect::kea;
  if (has("scopeid") || has("addressstate")) return TableDialect::windows_dhcp;
  for (const std::string_view name : {"status__name", "namespace__name", "parent__namespace__name"})
    if (has(name)) return TableDialect::nautobot;
  for (const std::string_view name : {"section", "ip state", "master subnet", "vlan domain"})
    if (has(name)) return TableDialect::phpipam;
  if ((has("tenant") && (has("role") || has("rir"))) || (has("mandant") && has("rolle")))
    return TableDialect::netbox;
  const bool lists_vlans = has("name") && has("number") && has("domain") &&
                           std::ranges::none_of(fields_of(header), is_address_field);
  return lists_vlans || lists_phpipam_vrfs(header) ? TableDialect::phpipam : TableDialect::general;
}

bool has_unknown_revisions(TableDialect dialect, const std::vector<std::string>& header) {
  const auto has = [&header](std::string_view name) {
    return std::ranges::contains(header, name);
  };
  switch (dialect) {
    case TableDialect::ipam_export: return !has("revision");
    case TableDialect::ipam_web_table: return !has(web_revision_column);
    // People also use the column names by which NetBox and phpIPAM are recognized.
    case TableDialect::netbox: return has("ID") || has("Start address") || has("Start Address");
    case TableDialect::general:
    case TableDialect::phpipam:  // The CLI's lists have these columns with `--output csv`.
      return has("ID") && (has("Allocated") || (has("Reason") && has("Created")));
    default: return true;
  }
}

bool lists_hosts_of_other_ipam(TableDialect dialect, const std::vector<std::string>& header) {
  if (dialect == TableDialect::netbox) return has_unknown_revisions(dialect, header);
  return dialect == TableDialect::phpipam && lists_phpipam_addresses(header);
}

bool is_spreadsheet(TableDialect dialect, const std::vector<std::string>& header) {
  if (has_unknown_revisions(dialect, header) || lists_hosts_of_other_ipam(dialect, header) ||
      is_phpipam_dump(header))
    return false;
  // All exports of phpIPAM's subnets begin with this column.
  if (dialect == TableDialect::phpipam) return header.empty() || header.front() != "Section";
  return dialect == TableDialect::general || dialect == TableDialect::netbox;
}

void add_netbox_id(const std::vector<std::string>& header, std::vector<Field>& fields) {
  const auto has = [&header](std::string_view name) {
    return std::ranges::contains(header, name);
  };
  if (!has("Tenant") && !has("Mandant")) return;
  const auto number = base::parse_integer<std::uint64_t>(labelled_value(fields, "id"));
  // People's own tables also have tenants, but not the columns that NetBox computes.
  const bool is_export =
      has("Tenant Group") || has("RD") || has("RIR") ||
      ((has("Role") || has("Rolle")) &&
       (number || has("Children") || has("Assigned") || has("Prefixes") || has("Start address")));
  if (!is_export) return;
  const ipam::NetboxId id{number.value_or(0), has("RIR")};
  fields.push_back({std::string(shown_field), netbox_id_text(id), "id"});
}

void name_dialect_columns(TableDialect dialect, TableColumns& columns) {
  const bool has_addresses = has_column_for(columns, {"cidr", "ip", "start", "range"});
  const bool has_scopes = has_column_for(columns, {"mask"}) && !has_column_for(columns, {"ip"});
  const bool has_place = std::ranges::any_of(columns, [](const TableColumn& column) {
    return is_one_of(column.header, {"address", "prefix"});
  });
  const bool has_comments = std::ranges::any_of(columns, [](const TableColumn& column) {
    return folded_heading(column.header) == "comments";
  });
  const bool has_labels = std::ranges::contains(columns, web_kind_column, &TableColumn::header);
  for (TableColumn& column : columns) {
    const std::string name = folded_heading(column.header);
    switch (dialect) {
      case TableDialect::general: break;
      case TableDialect::ipam_export:
        if (name == "revision") fix_field(column, "revision");
        break;
      case TableDialect::ipam_web_table: name_web_column(column, has_labels); break;
      case TableDialect::phpipam:
        if (name == "tag") column.field = "status";
        if (name == "number" && !has_addresses) column.field = "vid";
        if (name == "note") fix_field(column, has_comments ? "" : "comments");
        break;
      case TableDialect::netbox:
        // These columns are not imported, because they repeat what other rows or columns say.
        if (is_one_of(name, {"prefixes", "size", "assigned"})) column.field = shown_field;
        break;
      case TableDialect::nautobot: name_nautobot_column(column, has_place); break;
      case TableDialect::windows_dhcp: name_windows_column(column, has_scopes); break;
      case TableDialect::kea: name_kea_column(column); break;
    }
  }
}

bool DialectRows::translate(std::vector<Field>& fields, std::uint64_t line, Findings& findings) {
  switch (dialect_) {
    case TableDialect::general: break;
    case TableDialect::ipam_export: mark_verbatim(fields); break;
    case TableDialect::ipam_web_table: return translate_web_row(fields, line, findings);
    case TableDialect::phpipam: return translate_phpipam(fields, line, findings);
    case TableDialect::netbox: translate_netbox(fields, line, findings); break;
    case TableDialect::nautobot: translate_nautobot(fields); break;
    case TableDialect::windows_dhcp: translate_windows(fields); break;
    case TableDialect::kea: return translate_kea(fields, findings);
  }
  return true;
}

bool DialectRows::translate_phpipam(std::vector<Field>& fields, std::uint64_t line,
                                    Findings& findings) {
  // phpIPAM appends this to the parent of a subnet if the parent is a folder.
  constexpr std::string_view folder_mark = " [folder]";
  for (Field& field : fields) restore_phpipam_text(field, line, findings);
  if (const Field* const mark = filled_field(fields, "gateway");
      mark != nullptr && word_of(mark->value) == "yes" && filled_field(fields, "ip") != nullptr)
    fields.push_back(hints_field({.derived = {"gateway"}}));
  add_l2_domain(fields);
  for (Field& field : fields) {
    if (field.name == "cidr" && field.value.ends_with("(folder)")) {
      findings.ignore("folder");
      return false;
    }
    if (field.value.ends_with(folder_mark))
      field = {"", field.value.substr(0, field.value.size() - folder_mark.size()), "folder"};
  }
  const auto network = network_of_row(fields);
  const std::string section = labelled_value(fields, "section");
  if (!network || section.empty() || filled_field(fields, "ip") != nullptr) return true;
  const Field* const vrf = filled_field(fields, "vrf");
  const std::string& first =
      sections_.try_emplace({vrf != nullptr ? vrf->value : "", *network}, section).first->second;
  if (first == section) return true;
  findings.refuse(line, fmt::format("{} is in the sections {:?} and {:?}, but it can exist only "
                                    "once in a VRF: enter different names in a column VRF, or map "
                                    "the column Section to the field vrf",
                                    ipam::to_string(*network), first, section));
  return false;
}

void DialectRows::translate_netbox(std::vector<Field>& fields, std::uint64_t line,
                                   Findings& findings) {
  take_netbox_notation(fields);
  for (Field& field : fields) {
    if (field.name == "status" && !ipam::parse_network_status(word_of(field.value))) {
      field.name.clear();
      if (!says_nothing(field.value) && !is_one_of(word_of(field.value), {"dhcp", "slaac"}) &&
          network_status_named(field.value) != "active")
        findings.warn(line, unknown_status_warning(field.value));
    }
    if (field.name != "vrf") continue;
    has_global_table_ = has_global_table_ || field.value == "Global";
    if (field.value == "Global") field.value.clear();
    VrfLabel label = vrf_label_of(field.value);
    has_default_vrf_ = has_default_vrf_ || label.name == ipam::vrf_default_name;
    if (has_default_vrf_ && has_global_table_)
      findings.warn(line, std::string(merged_default_vrf_warning));
    if (label.distinguisher.empty()) continue;
    const auto [known, is_new] = distinguishers_.emplace(label.name, label.distinguisher);
    if (is_new) findings.ignore("rd of a vrf");
    if (!is_new && known->second != label.distinguisher)
      findings.refuse(line, fmt::format("{}: there are two VRFs called {:?}, with the route "
                                        "distinguishers {} and {}: rename one of the VRFs",
                                        field.label, label.name, known->second,
                                        label.distinguisher));
    field.value = std::move(label.name);
  }
}

}  // namespace transfer
