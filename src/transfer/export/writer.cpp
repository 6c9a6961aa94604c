#include "transfer/export/writer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>
#include <boost/json/value.hpp>

#include "base/assert.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/rows/field_rows.hpp"
#include "transfer/rows/tag_lists.hpp"
#include "transfer/text/formula_escaping.hpp"
#include "transfer/text/spreadsheet_values.hpp"

namespace transfer {

namespace {

// Quoted where RFC 4180 §2.6 wants it, or where a reader would take blanks from its ends.
void append_csv(std::string& out, std::string_view value) {
  const bool is_plain = value.find_first_of(",;\"\r\n\t") == std::string_view::npos &&
                        !value.starts_with(' ') && !value.ends_with(' ');
  if (is_plain) {
    out += value;
    return;
  }
  out += '"';
  for (const char c : value) {
    if (c == '"') out += '"';
    out += c;
  }
  out += '"';
}

void append_json(std::string& out, std::string_view text) {
  const auto needs_escape = [](unsigned char c) { return c < ' ' || c == '"' || c == '\\'; };
  if (std::ranges::any_of(text, needs_escape)) {
    out += boost::json::serialize(boost::json::value(boost::json::string_view(text)));
    return;
  }
  out += '"';
  out += text;
  out += '"';
}

// Appends a member to the open JSON object at the end of `out`.
void append_json_member(std::string& out, std::string_view name, std::string_view text) {
  if (!out.ends_with('{')) out += ',';
  append_json(out, name);
  out += ':';
  append_json(out, text);
}

std::string metadata_json(const ipam::Metadata& metadata) {
  std::string json = "{";
  for (const auto& [key, value] : metadata) append_json_member(json, key, value);
  return json + "}";
}

// What a reader calls the fields of a row (fields.hpp).
struct Texts : ipam::AllocationExtras {
  std::string type, vrf, cidr, ip, end_ip, start, end, hostname, description, status, reason;
  std::string strategy, gateway, quarantine_seconds, threshold_percent, pool, expires_at;
  std::string vid, group, kind, slug, revision;
  std::vector<std::string> tags;
  bool is_implied = false;  // of rows on their way in: what is there is not
};

using Column = std::pair<std::string_view, std::string Texts::*>;

// In the order of the CSV's columns. Tags and metadata follow, then what came later: some read a
// CSV by the places of its columns.
constexpr Column columns[] = {
    {"type", &Texts::type},         {"name", &Texts::name},
    {"vrf", &Texts::vrf},           {"cidr", &Texts::cidr},
    {"ip", &Texts::ip},             {"end_ip", &Texts::end_ip},
    {"start", &Texts::start},       {"end", &Texts::end},
    {"hostname", &Texts::hostname}, {"description", &Texts::description},
    {"status", &Texts::status},     {"owner", &Texts::owner},
    {"reason", &Texts::reason},     {"strategy", &Texts::strategy},
    {"gateway", &Texts::gateway},   {"quarantine_seconds", &Texts::quarantine_seconds},
    {"threshold_percent", &Texts::threshold_percent},
};
// Each attribute that has no column above is appended.
const std::vector<Column> later_columns = [] {
  std::vector<Column> later = {{"pool", &Texts::pool}, {"expires_at", &Texts::expires_at}};
  for (const ipam::Attribute& one : ipam::attributes)
    if (std::ranges::find(columns, one.name, &Column::first) == std::end(columns))
      later.emplace_back(one.name, one.member);
  return later;
}();
constexpr Column catalog_columns[] = {
    {"vid", &Texts::vid}, {"group", &Texts::group}, {"kind", &Texts::kind}, {"slug", &Texts::slug}};

// Nothing of 0, which is what is read where a field is missing.
std::string number_text(std::uint32_t number) { return number > 0 ? std::to_string(number) : ""; }

void fill_texts(Texts& texts, const VrfRow& row) {
  texts.type = "vrf";
  texts.name = row.name;
}
void fill_texts(Texts& texts, const NetworkRow& row) {
  texts.type = "network";
  texts.cidr = ipam::to_string(row.prefix);
  texts.status = row.status;
  texts.strategy = row.strategy;
  if (row.gateway) texts.gateway = ipam::to_string(*row.gateway);
  texts.quarantine_seconds = number_text(row.quarantine_seconds);
  texts.threshold_percent = number_text(row.threshold_percent);
  if (row.is_pool) texts.pool = "true";
  texts.comments = row.comments;
  texts.metadata = row.metadata;
  texts.is_implied = row.is_implied;
}
void fill_texts(Texts& texts, const AllocationRow& row) {
  static_cast<ipam::AllocationExtras&>(texts) = row;
  texts.type = "allocation";
  if (row.has_network) texts.cidr = ipam::to_string(row.network);
  texts.ip = ipam::to_string(row.first);
  if (row.last != row.first) texts.end_ip = ipam::to_string(row.last);
  texts.hostname = row.hostname;
  if (row.expires_at) texts.expires_at = ipam::to_rfc3339(*row.expires_at);
}
void fill_texts(Texts& texts, const ReservationRow& row) {
  texts.type = "reservation";
  texts.start = ipam::to_string(row.first);
  texts.end = ipam::to_string(row.last);
  texts.reason = row.reason;
  texts.metadata = row.metadata;
}
void fill_texts(Texts& texts, const VlanRow& row) {
  texts.type = "vlan";
  texts.vid = number_text(row.vid);
  texts.group = row.group;
  if (row.is_name_inherited) texts.kind = inherited_name_kind;
  texts.name = row.name;
  if (row.status) texts.status = ipam::to_string(*row.status);
  texts.metadata = row.metadata;
  texts.is_implied = row.is_implied;
}
void fill_texts(Texts& texts, const LabelRow& row) {
  texts.type = "label";
  texts.kind = ipam::to_string(row.kind);
  texts.name = row.name;
  texts.slug = row.slug;
  texts.metadata = row.metadata;
  texts.is_implied = row.is_implied;
}

struct ToTexts {
  Texts operator()(const FieldRow&) const { UNREACHABLE(); }
  Texts operator()(const auto& row) const {
    Texts texts;
    fill_texts(texts, row);
    if constexpr (requires { row.description; }) texts.description = row.description;
    if constexpr (requires { row.vrf; }) texts.vrf = row.vrf;
    if constexpr (requires { row.tags; }) texts.tags = row.tags;
    if constexpr (requires { row.revision; }) texts.revision = row.revision;
    return texts;
  }
};

void write_csv(std::string& out, const std::vector<std::string>& cells, ForWhom readers) {
  for (const std::string& text : cells) {
    if (&text != &cells.front()) out += ',';
    if (readers == ForWhom::people && needs_text_mark(text))
      append_csv(out, "'" + text);
    else
      append_csv(out, text);
  }
  out += '\n';
}

// A value that a spreadsheet program has converted would look like an edit, so it gets the same
// apostrophe as a formula.
void mark_field_texts(std::vector<std::string>& cells, const ExportColumns& table,
                      const Object& object) {
  for (std::size_t i = table.first_field(); i < cells.size(); ++i) {
    std::string& text = cells[i];
    if (text.empty() || table.has_type(ipam::FieldType::date, object, i, text) ||
        table.has_type(ipam::FieldType::boolean, object, i, text))
      continue;
    if (may_be_converted(text) && !needs_text_mark(text)) text.insert(0, 1, '\'');
  }
}

// Of a field that a row resets: what a reader takes for that.
std::string_view reset_text(std::string_view name) {
  if (name == "pool") return "false";
  return name == "quarantine_seconds" || name == "threshold_percent" ? "0" : "";
}

void write_json_list(std::string& out, std::string_view name,
                     const std::vector<std::string>& values) {
  if (values.empty()) return;
  out += fmt::format(",\"{}\":[", name);
  for (const std::string& value : values) {
    if (&value != &values.front()) out += ',';
    append_json(out, value);
  }
  out += ']';
}

void write_json(std::string& out, Texts texts, const std::vector<std::string>& resets,
                const ipam::RowHints& hints, const ipam::Metadata& column_values) {
  out += '{';
  const auto write_texts = [&](const auto& names) {
    for (const auto& [name, text] : names)
      if (!(texts.*text).empty()) append_json_member(out, name, texts.*text);
  };
  write_texts(columns);
  write_texts(later_columns);
  write_texts(catalog_columns);
  write_json_list(out, "tags", texts.tags);
  bool has_metadata = !texts.metadata.empty() || !column_values.empty();
  for (const std::string& name : resets) {
    constexpr std::string_view of_entry = "metadata.";
    has_metadata = has_metadata || name.starts_with("metadata");
    if (name.starts_with(of_entry))
      texts.metadata.emplace(name.substr(of_entry.size()), "");
    else if (name != "metadata")
      out += fmt::format(",\"{}\":\"{}\"", name, reset_text(name));
  }
  if (!column_values.empty())  // Row describes this member.
    out += R"(,"display":[{"columns":)" + metadata_json(column_values) + "}]";
  if (has_metadata) out += ",\"metadata\":" + metadata_json(texts.metadata);
  if (texts.is_implied) out += ",\"implied\":true";
  write_json_list(out, "derived", ipam::encode_hints(hints));
  // Without a revision, such a lease would look like an export of an earlier release.
  if (texts.revision.empty() && !texts.cidr.empty() && !texts.expires_at.empty())
    texts.revision = "none";
  if (!texts.revision.empty()) append_json_member(out, "revision", texts.revision);
  out += "}\n";
}

}  // namespace

std::optional<ExportFormat> parse_export_format(std::string_view text) {
  if (text == "csv") return ExportFormat::csv;
  if (text == "json") return ExportFormat::json;
  if (text == "hosts") return ExportFormat::hosts;
  if (text == "zone") return ExportFormat::zone;
  if (text == "xlsx") return ExportFormat::xlsx;
  if (text == "ansible") return ExportFormat::ansible;
  if (text == "kea") return ExportFormat::kea;
  if (text == "kea6") return ExportFormat::kea6;
  if (text == "dnsmasq") return ExportFormat::dnsmasq;
  if (text == "dhcpd") return ExportFormat::dhcpd;
  return std::nullopt;
}

std::string_view media_type(ExportFormat format) {
  switch (format) {
    case ExportFormat::csv: return "text/csv; charset=utf-8";
    case ExportFormat::json: return "application/x-ndjson";
    case ExportFormat::kea:  // Its comments are not JSON.
    case ExportFormat::kea6:
    case ExportFormat::dnsmasq:
    case ExportFormat::dhcpd:
    case ExportFormat::ansible:
    case ExportFormat::hosts: return "text/plain; charset=utf-8";
    case ExportFormat::zone: return "text/dns";
    case ExportFormat::xlsx:
      return "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
  }
  UNREACHABLE();
}

void ExportColumns::add_field(const ipam::CustomField& field) {
  if (field.key == "hostname" || field.key == "description" || field.key == "owner") return;
  const auto known = std::ranges::find_if(
      fields_, [&field](const auto& fields) { return fields.front().key == field.key; });
  // The choices can be long, and are not needed.
  (known != fields_.end() ? *known : fields_.emplace_back())
      .push_back({.id = field.id, .key = field.key, .kinds = field.kinds, .type = field.type});
}

std::size_t ExportColumns::first_field() const {
  constexpr std::size_t other_columns = 3;  // tags, metadata and revision
  return std::size(columns) + later_columns.size() + other_columns +
         (has_catalog_ ? std::size(catalog_columns) : 0);
}

bool ExportColumns::has_type(ipam::FieldType type, const Object& object, std::size_t column,
                             std::string_view cell) const {
  const auto fits = [&](const ipam::CustomField& field) {
    return field.type == type && applies_to_row(field, object) && is_normal_value(field, cell);
  };
  return column >= first_field() && std::ranges::any_of(fields_.at(column - first_field()), fits);
}

bool ExportColumns::has_only_dates(std::size_t column) const {
  const auto is_date = [](const auto& field) { return field.type == ipam::FieldType::date; };
  return column >= first_field() && column < first_field() + fields_.size() &&
         std::ranges::all_of(fields_[column - first_field()], is_date);
}

std::vector<std::string> ExportColumns::header() const {
  std::vector<std::string> header;
  const auto add_all = [&](const auto& names) {
    for (const auto& [name, text] : names) header.emplace_back(name);
  };
  add_all(columns);
  header.insert(header.end(), {"tags", "metadata"});
  add_all(later_columns);
  if (has_catalog_) add_all(catalog_columns);
  header.emplace_back("revision");
  for (const auto& fields : fields_) header.push_back("metadata." + fields.front().key);
  return header;
}

std::vector<std::string> ExportColumns::cells(const Object& object) const {
  Texts texts = std::visit(ToTexts(), object);
  std::vector<std::string> cells;
  cells.reserve(first_field() + fields_.size());
  const auto add_all = [&](const auto& names) {
    for (const auto& [name, text] : names) cells.push_back(std::move(texts.*text));
  };
  add_all(columns);
  cells.push_back(join_tags(texts.tags));
  cells.push_back(texts.metadata.empty() ? "" : metadata_json(texts.metadata));
  add_all(later_columns);
  if (has_catalog_) add_all(catalog_columns);
  cells.push_back(std::move(texts.revision));
  for (const auto& fields : fields_) {
    const auto entry = texts.metadata.find(fields.front().key);
    cells.push_back(entry != texts.metadata.end() ? entry->second : std::string());
  }
  return cells;
}

void Writer::begin(std::string& out) const {
  if (format_ == ExportFormat::csv) write_csv(out, table_.header(), readers_);
  if (format_ == ExportFormat::hosts) out += "# by ipam\n";
}

void Writer::write(std::string& out, const Object& object, const std::vector<std::string>& resets,
                   const ipam::RowHints& hints,
                   const ipam::Metadata& column_values) const {
  if (const auto* const definition = std::get_if<FieldRow>(&object)) {
    if (format_ == ExportFormat::json) out += field_row_text(definition->field) + "\n";
    return;
  }
  if (format_ == ExportFormat::csv) {
    std::vector<std::string> cells = table_.cells(object);
    if (readers_ == ForWhom::people) mark_field_texts(cells, table_, object);
    return write_csv(out, cells, readers_);
  }
  if (format_ == ExportFormat::json) {
    write_json(out, std::visit(ToTexts(), object), resets, hints, column_values);
    return;
  }
  const AllocationRow* row = std::get_if<AllocationRow>(&object);
  if (row != nullptr && is_domain_name(row->hostname))
    out += fmt::format("{}\t{}\n", ipam::to_string(row->first), row->hostname);
}

}  // namespace transfer
