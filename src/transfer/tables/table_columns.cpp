#include "transfer/tables/table_columns.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "base/text.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/model/imports/export_stamp.hpp"
#include "ipam/model/model.hpp"
#include "ipam/model/plan_limits.hpp"
#include "transfer/rows/columns.hpp"
#include "transfer/rows/secret_headings.hpp"
#include "transfer/rows/secret_values.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_dialects.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {
namespace {

constexpr std::string_view metadata_column_prefix = "metadata.";
constexpr auto correctable_fields = std::to_array<std::string_view>(
    {"cidr", "mask", "gateway", "dhcp_range", "dhcp_start", "dhcp_end", "ip", "end_ip", "range",
     "start", "end", "hostname", "name", "mac", "description", "comments", "owner", "reason",
     "tags", "status", "expires_at", "vrf", "rd", "site", "tenant", "role", "vlan", "vid", "type",
     "strategy", "pool", "quarantine_seconds", "threshold_percent", "implied", "revision",
     "reserve", "metadata", "ignore"});

std::string_view sampled_cell(const CsvRecord& row, std::size_t column) {
  return column < row.cells.size() ? std::string_view(row.cells[column]) : std::string_view();
}

// How the title of a column names a custom field, from the best way to the worst.
enum class TitleMatch : std::uint8_t { exact_key, key, label, similar_key, similar_label, none };

TitleMatch match_title(std::string_view header, const ipam::CustomField& field) {
  // A title is compared with every field, so a long one must not be copied each time.
  constexpr std::size_t title_bytes_max = 2 * ipam::field_label_bytes_max;
  if (header == field.key) return TitleMatch::exact_key;
  if (header.size() > title_bytes_max) return TitleMatch::none;
  std::string title = folded_heading(header);
  std::string key = folded_heading(field.key);
  std::string label = folded_heading(field.label);
  if (title == key) return TitleMatch::key;
  if (title == label && !title.empty()) return TitleMatch::label;
  for (std::string* const name : {&title, &key, &label})
    std::erase_if(*name, [](char c) { return c == ' ' || c == '_' || c == '\n'; });
  if (title.empty()) return TitleMatch::none;
  if (title == key) return TitleMatch::similar_key;
  return title == label ? TitleMatch::similar_label : TitleMatch::none;
}

// Counts the kinds of values that the sample has in one column.
class ColumnContent {
 public:
  ColumnContent(const std::vector<CsvRecord>& rows, std::size_t column) {
    for (const CsvRecord& row : rows) {
      const std::string_view cell = sampled_cell(row, column);
      const CellKind kind = kind_of_cell(cell);
      if (kind == CellKind::empty || says_no_address(cell) || says_total(cell)) continue;
      ++counts_.at(static_cast<std::size_t>(kind));
      ++filled;
      if (is_address_kind(kind) && cell.contains(':')) is_ipv6 = true;
      if (is_one_of(cell, {"48", "56", "64", "/48", "/56", "/64"})) is_ipv6 = true;
      if (ipam::parse_network_id(cell)) has_network_ids = true;
      if (ipam::parse_export_stamp(cell)) has_stamps = true;
      if (!read_hostname(cell)) has_only_hostnames = false;
      if (!network_status_named(cell).empty() || says_free(cell)) has_statuses = true;
    }
  }

  std::size_t count(std::initializer_list<CellKind> kinds) const {
    std::size_t sum = 0;
    for (const CellKind kind : kinds) sum += counts_.at(static_cast<std::size_t>(kind));
    return sum;
  }
  bool is_mostly(std::initializer_list<CellKind> kinds) const { return 2 * count(kinds) > filled; }
  bool is_only(std::initializer_list<CellKind> kinds) const {
    return filled > 0 && count(kinds) == filled;
  }
  std::size_t addresses() const {
    return count({CellKind::address, CellKind::interface, CellKind::prefix, CellKind::range});
  }
  // Returns whether the column has values and none of them looks like an address. Partial and
  // malformed addresses count as addresses here.
  bool is_something_else() const {
    return filled > 0 && addresses() + count({CellKind::partial, CellKind::malformed}) == 0;
  }

  std::size_t filled = 0;
  bool is_ipv6 = false;
  bool has_network_ids = false;
  bool has_only_hostnames = true;
  bool has_statuses = false;
  bool has_stamps = false;

 private:
  std::array<std::size_t, cell_kind_count> counts_{};
};

class ColumnJudge {
 public:
  ColumnJudge(const TableSample& sample, std::uint64_t line, Findings& findings)
      : sample_(sample), line_(line), findings_(findings) {}

  TableColumns judge() {
    read_names();
    for (std::size_t i = 0; i < columns_.size(); ++i)
      if (!columns_[i].is_fixed) compare_with_content(i);
    if (!has_addresses()) find_bounds_with_masks();
    if (!has_addresses()) guess_addresses();
    for (std::size_t i = 0; i < columns_.size(); ++i)
      if (is_open(i) && has_other_meaning(i)) columns_[i].field.clear();
    find_networks_with_masks();
    keep_one_of_each();
    // A notes column becomes the description if the table has no description column.
    for (std::size_t i = 0; i < columns_.size(); ++i)
      if (is_loose(i) && columns_[i].field == "comments" && !has({"description"}))
        columns_[i].field = "description";
    leave_out_secrets();
    report_guesses();
    return std::move(columns_);
  }

 private:
  void leave_out_secrets() {
    std::vector<std::string_view> fields;
    std::size_t key = SIZE_MAX;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const std::string& field = columns_[i].field;
      if (is_address_field(field)) key = std::min(key, i);
      // "Router" can also stand above the passwords of routers.
      const bool is_doubtful = std::ranges::contains(guessed_, i) ||
                               (field == "gateway" && contents_[i].is_something_else());
      fields.push_back(is_doubtful ? std::string_view() : field);
    }
    const std::vector<Secrecy> secrecy =
        secrecy_of_columns({sample_.header, fields, key}, sample_.above);
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      TableColumn& column = columns_[i];
      if (is_address_field(column.field)) continue;
      column.secrecy = std::max(secrecy[i], sample_.inherited[i].secrecy);
      // An empty column without a heading is not reported, so it waits for its first value.
      if (!sample_.header.cells[i].empty())
        reveals_secret(column, {}, sample_.dialect, findings_.options());
      for (const CsvRecord& row : sample_.rows)
        if (!sampled_cell(row, i).empty())
          reveals_secret(column, row.cells[i], sample_.dialect, findings_.options());
    }
  }

  void report_guesses() {
    std::erase_if(guessed_, [this](std::size_t i) {
      return columns_[i].field.empty() || columns_[i].is_left_out;
    });
    if (guessed_.empty()) return;
    std::string text;
    for (const std::size_t i : guessed_) {
      TableColumn& column = columns_[i];
      column.is_guessed = true;
      if (text.empty())
        text = fmt::format("the column {:?} was read as {}", column.header, column.field);
      else
        text += fmt::format("{} {:?} as {}", i == guessed_.back() ? " and" : ",", column.header,
                            column.field);
    }
    text += guessed_.size() == 1
                ? " because of its values: if that is wrong, map the column to another field"
                : " because of their values: if that is wrong, map a column to another field";
    findings_.warn_about_column(line_, std::move(text), columns_[guessed_.front()].header,
                                ColumnConcern::guess);
  }

  bool has(std::initializer_list<std::string_view> fields) const {
    return has_column_for(columns_, fields);
  }
  // Returns whether the column may still be mapped to another field. A column that is named exactly
  // like its field is never remapped, so that wrong values in it are reported as errors.
  bool is_open(std::size_t i) const {
    return !columns_[i].is_fixed && columns_[i].header != columns_[i].field;
  }
  bool is_loose(std::size_t i) const {
    return !columns_[i].is_fixed && field_of(columns_[i].header).empty();
  }
  bool has_addresses_in(std::string_view field) const {
    for (std::size_t i = 0; i < columns_.size(); ++i)
      if (columns_[i].field == field && contents_[i].addresses() > 0) return true;
    return false;
  }
  bool has_addresses() const {
    return std::ranges::any_of(columns_, [this](const TableColumn& column) {
      return is_address_field(column.field) && (column.is_fixed || has_addresses_in(column.field));
    });
  }

  void read_names() {
    for (std::size_t i = 0; i < sample_.header.cells.size(); ++i) {
      const std::string& own = sample_.header.cells[i];
      // With the earlier heading, one mapping applies to both parts of the table.
      const std::string& earlier = sample_.inherited[i].heading;
      const bool keeps_name =
          earlier.empty() || mapping_for(column_header(own, i), findings_.options()) != nullptr;
      const std::string& name = keeps_name ? own : earlier;
      const std::string header = column_header(name, i);
      const std::string_view field = table_field_of(name);
      const bool is_metadata = name.starts_with(metadata_column_prefix);
      columns_.push_back({header, header, is_metadata ? name : std::string(field), is_metadata});
      columns_.back().is_ipv6 = contents_.emplace_back(sample_.rows, i).is_ipv6;
    }
    name_dialect_columns(sample_.dialect, columns_);
    for (TableColumn& column : columns_) {
      const ColumnUse* const use = mapping_for(column.header, findings_.options());
      if (use == nullptr) continue;
      const bool is_json = column.field == "metadata";
      column.field = use->field == "ignore" ? std::string(shown_field) : use->field;
      if (use->field == "metadata" && !is_json) column.field += "." + metadata_key(column.header);
      column.reserves = use->field == "reserve";
      if (column.reserves)
        column.field = std::string(metadata_column_prefix) + metadata_key(column.header);
      column.is_fixed = true;
      if (is_one_of(use->field, {ipam::site_key, ipam::tenant_key, ipam::role_key}))
        read_under_heading(column, use->field);
    }
    for (TableColumn& column : columns_) {
      const ipam::CustomField* const custom = custom_field_for(column);
      // A column that already leads to the key keeps its other effects, as Location sets the site.
      if (custom == nullptr || (column.field.empty() && metadata_key(column.label) == custom->key))
        continue;
      column.field = column.label = std::string(metadata_column_prefix) + custom->key;
      column.is_fixed = true;
    }
  }

  // Gives the column all effects of a heading such as Site, which also selects a VLAN's group. A
  // column that really has this heading gives way.
  void read_under_heading(TableColumn& column, const std::string& key) {
    for (TableColumn& other : columns_) {
      if (metadata_key(other.label) != key || mapping_for(other.header, findings_.options()))
        continue;
      other.field = shown_field;
      other.label = "former " + key;
      other.is_fixed = true;
    }
    column.field.clear();
    column.label = key;
  }

  // A custom field takes precedence over a synonym such as "Expires", but not over the name of a
  // built-in field or over a column that places the row.
  bool may_name_custom_field(const TableColumn& column) const {
    if (column.is_fixed || folded_heading(column.header) == column.field) return false;
    if (sample_.dialect != TableDialect::general)
      return column.field.empty() && !is_one_of(column.header, {"group", "kind", "slug"});
    return column.header != "revision" &&
           is_one_of(column.field, {"", shown_field, "setting", "hostname", "name", "description",
                                    "comments", "owner", "tags", "status", "expires_at"});
  }

  bool may_have_rows_for(const ipam::CustomField& custom) const {
    using Kind = ipam::ObjectKind;
    if (!has({"ip", "cidr", "start", "range"})) return true;
    return (ipam::applies_to(custom, Kind::allocation) && has({"ip"})) ||
           (ipam::applies_to(custom, Kind::network) && has({"cidr", "range", "mask"})) ||
           (ipam::applies_to(custom, Kind::reservation) && has({"start", "range", "type"})) ||
           (ipam::applies_to(custom, Kind::vlan) && has({"vid", "vlan"}));
  }

  // Returns the field whose key or label is closest to the title of the column.
  const ipam::CustomField* custom_field_for(const TableColumn& column) const {
    const auto& custom_fields = findings_.options().custom_fields;
    if (!custom_fields || !may_name_custom_field(column)) return nullptr;
    const ipam::CustomField* best = nullptr;
    TitleMatch best_match = TitleMatch::none;
    for (const ipam::CustomField& custom : custom_fields()) {
      const TitleMatch match = match_title(column.header, custom);
      if (match >= best_match || ipam::is_built_in_key(custom.key) || !may_have_rows_for(custom))
        continue;
      best = &custom;
      best_match = match;
    }
    if (best == nullptr || best_match < TitleMatch::similar_key) return best;
    const auto is_closer = [&](const TableColumn& other) {
      return match_title(other.header, *best) < best_match;
    };
    return std::ranges::any_of(columns_, is_closer) ? nullptr : best;
  }

  // Changes the field of a column whose values clearly belong to a related field.
  void compare_with_content(std::size_t i) {
    using enum CellKind;
    const ColumnContent& content = contents_[i];
    std::string& field = columns_[i].field;
    const std::string name = squeezed(columns_[i].header);
    const bool may_be_length = name.starts_with("cidr") || name.starts_with("pr");
    if (field == "cidr" && (content.is_mostly({mask, length}) ||
                            (may_be_length && content.is_mostly({number, length})))) {
      field = "mask";
    } else if (field == "mask" && content.is_only({prefix})) {
      field = "cidr";
    } else if (field == "pool" && content.is_mostly({range, partial})) {
      field = "dhcp_range";
    } else if (field == "hostname" && is_open(i) && content.is_only({address, interface})) {
      field.clear();
    } else if (name == "networkid" && content.is_mostly({address, prefix}) &&
               !has_addresses_in("cidr")) {
      field = "cidr";
    } else if (name == "revision" && content.has_stamps) {
      field = "revision";
    } else if (field.empty() && name.contains("gateway") &&
               content.is_mostly({address, interface, partial})) {
      field = "gateway";
    }
  }

  bool has_other_meaning(std::size_t i) const {
    using enum CellKind;
    const ColumnContent& content = contents_[i];
    const std::string& field = columns_[i].field;
    if (field == "status")
      return !has({"ip"}) && squeezed(columns_[i].header) == "state" && content.filled > 0 &&
             !content.has_statuses && sample_.dialect == TableDialect::general;
    // Next to the host's own name, a client is a customer.
    if (squeezed(columns_[i].header) == "clientname") return has({"name"});
    if (field == "mask") return is_loose(i) && content.is_only({text});
    if (field == "gateway") return !has({"ip"}) && content.is_only({text});
    if (!is_one_of(field, {"ip", "cidr", "range", "start", "end"})) return false;
    if (field == "cidr" && content.has_network_ids) return false;
    // A network column cannot define the hosts' networks if it has only plain addresses and the
    // table has no mask column.
    if (field == "cidr" && content.is_only({address}) && !has({"mask"}) && has_addresses_in("ip"))
      return true;
    const bool has_last_octets =
        field == "ip" && content.is_mostly({number}) && !has_addresses_in("ip") &&
        (sample_.has_network || (has({"cidr"}) && has({"hostname", "name", "description"})));
    return content.is_something_else() && !has_last_octets &&
           (has_addresses() || has({"vlan", "vid"}));
  }

  // If the table has a mask column, columns such as "First usable" and "Last usable" become the
  // start and the end of a range.
  void find_bounds_with_masks() {
    if (!has({"mask"})) return;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i].is_fixed || !columns_[i].field.empty() ||
          !contents_[i].is_mostly({CellKind::address}))
        continue;
      const std::string_view bound = bound_field_of(columns_[i].header);
      // The search stops at an address column with an unknown name, because that column may hold
      // the network addresses.
      if (bound.empty() && !has({"start"}) && first_unknown({CellKind::address}) == i) return;
      if (!has({bound})) columns_[i].field = bound;
    }
  }

  // Chooses the address column by its values. This is the fallback if no column has both an
  // address-like name and addresses in it.
  void guess_addresses() {
    using enum CellKind;
    if (has({"rd"}) || (has({"ip"}) && sample_.has_network)) return;
    const std::size_t networks = first_unknown({prefix});
    std::size_t place = networks != SIZE_MAX ? networks : first_unknown({address, interface});
    if (place == SIZE_MAX) place = first_unknown({range});
    if (place == SIZE_MAX) return;
    guess(place, networks != SIZE_MAX                  ? "cidr"
                 : contents_[place].is_mostly({range}) ? "range"
                                                       : "ip");
    if (networks == SIZE_MAX) guess(first_unknown({mask, length}), "mask");
    guess(first_unknown({mac}), "mac");
    const std::size_t other = first_unknown({address});
    if (networks != SIZE_MAX && other != SIZE_MAX && has_gateways(networks, other))
      guess(other, "gateway");
    if (!std::ranges::all_of(sample_.header.cells, &std::string::empty)) return;
    const std::size_t names = first_unknown({text});
    if (names != SIZE_MAX && has({"ip"}) && contents_[names].has_only_hostnames)
      guess(names, "hostname");
    guess(first_unknown({text}), "description");
  }

  std::size_t first_unknown(std::initializer_list<CellKind> kinds) const {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      const std::string& header = columns_[i].header;
      if (columns_[i].field.empty() && !columns_[i].is_fixed && contents_[i].is_mostly(kinds) &&
          sample_.inherited[i].secrecy == Secrecy::none && !mentions_service(header) &&
          !mentions_version(header) && !squeezed(header).contains("broadcast") &&
          !squeezed(header).contains("hop"))
        return i;
    }
    return SIZE_MAX;
  }

  void guess(std::size_t i, std::string_view field) {
    if (i == SIZE_MAX || (!is_address_field(field) && has({field}))) return;
    columns_[i].field = field;
    guessed_.push_back(i);
  }

  // Returns whether the column `addresses` looks like gateways. That is the case if each value is
  // the first or last usable address of the network in the same row.
  bool has_gateways(std::size_t networks, std::size_t addresses) const {
    return std::ranges::all_of(sample_.rows, [=](const CsvRecord& row) {
      const auto network = read_network(sampled_cell(row, networks));
      const auto address = read_address(sampled_cell(row, addresses));
      return !network || !address || address->value == network->base.value + 1 ||
             address->value == network->last().value - 1;
    });
  }

  // Treats an address column as a network column if each value is the network address for the mask
  // in its row.
  void find_networks_with_masks() {
    if (has({"cidr"}) || sample_.dialect != TableDialect::general) return;
    const auto masks = static_cast<std::size_t>(
        std::ranges::find(columns_, "mask", &TableColumn::field) - columns_.begin());
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      if (columns_[i].field != "ip" || !is_open(i)) continue;
      const auto is_network = [=](const CsvRecord& row) {
        const auto network = read_network(sampled_cell(row, i), sampled_cell(row, masks));
        return network && network->length < ipam::bits_of(network->base.family) - 1;
      };
      const auto count = static_cast<std::size_t>(std::ranges::count_if(sample_.rows, is_network));
      if (count > 0 && count == contents_[i].addresses()) columns_[i].field = "cidr";
    }
  }

  // If several columns map to one field, keeps the column whose name matches best, or else the
  // first.
  void keep_one_of_each() {
    std::vector<int> ranks;
    ranks.reserve(columns_.size());
    for (std::size_t i = 0; i < columns_.size(); ++i)
      ranks.push_back(columns_[i].is_fixed ? 3 : !is_open(i) ? 2 : is_loose(i) ? 0 : 1);
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      std::string& field = columns_[i].field;
      if (is_one_of(field, {"", shown_field, "setting", "dhcp_range"})) continue;
      const bool is_per_family = is_address_field(field) || is_one_of(field, {"gateway", "mask"});
      for (std::size_t other = 0; other < columns_.size(); ++other) {
        if (other == i || columns_[other].field != field) continue;
        if (field.starts_with("dhcp_") &&
            (says_excluded(columns_[i].label) || says_excluded(columns_[other].label)))
          continue;
        if (is_per_family && contents_[other].is_ipv6 != contents_[i].is_ipv6) continue;
        // Several columns may keep the same address field. The import allocates the address from
        // each IP column, and checks that all network columns agree.
        const bool is_overruled = field != "ip" && columns_[other].is_fixed && ranks[i] < 3;
        if (is_address_field(field) && !is_overruled && (ranks[i] > 0 || contents_[i].filled == 0))
          continue;
        if (ranks[other] < ranks[i] || (ranks[other] == ranks[i] && other > i)) continue;
        field.clear();
        break;
      }
    }
  }

  const TableSample& sample_;
  const std::uint64_t line_;
  Findings& findings_;
  TableColumns columns_;
  std::vector<ColumnContent> contents_;
  std::vector<std::size_t> guessed_;  // The columns whose fields were guessed from their values.
};

// Returns whether the import would still succeed with this column as a further `ip` column. Each
// value must be an address that no other row has.
bool may_list_hosts(const TableColumns& columns, const TableSample& sample, std::size_t column) {
  if (columns[column].field == "ip") return true;
  std::set<std::string_view> seen;
  const auto address_in = [](const CsvRecord& row, std::size_t i) {
    return sampled_cell(row, i).substr(0, sampled_cell(row, i).find('/'));
  };
  for (const CsvRecord& row : sample.rows) {
    const std::string_view cell = sampled_cell(row, column);
    const CellKind kind = kind_of_cell(cell);
    if (kind == CellKind::empty || says_no_address(cell)) continue;
    if ((kind != CellKind::address && kind != CellKind::interface) || !read_interface(cell, "") ||
        !seen.insert(address_in(row, column)).second)
      return false;
  }
  if (seen.empty()) return true;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (columns[i].field != "ip") continue;
    // A row's subnet describes its first address.
    if (i > column && has_column_for(columns, {"cidr"})) return false;
    for (const CsvRecord& row : sample.rows)
      if (address_in(row, i) != address_in(row, column) && seen.contains(address_in(row, i)))
        return false;
  }
  return true;
}

// Returns whether an address of the column also occurs in another row, there or as its host.
bool has_shared_address(const TableColumns& columns, const TableSample& sample,
                        std::size_t column) {
  std::map<std::string_view, const CsvRecord*> seen;
  for (const CsvRecord& row : sample.rows)
    if (const std::string_view cell = sampled_cell(row, column);
        is_address_kind(kind_of_cell(cell)) && !seen.emplace(cell, &row).second)
      return true;
  for (std::size_t i = 0; i < columns.size() && !seen.empty(); ++i) {
    if (columns[i].field != "ip") continue;
    for (const CsvRecord& row : sample.rows)
      if (const auto other = seen.find(sampled_cell(row, i));
          other != seen.end() && other->second != &row)
        return true;
  }
  return false;
}

}  // namespace

TableColumns judge_columns(const TableSample& sample, std::uint64_t line, Findings& findings) {
  return ColumnJudge(sample, line, findings).judge();
}

bool reveals_secret(TableColumn& column, std::string_view cell, TableDialect dialect,
                    const ReadOptions& options) {
  if (column.secrecy == Secrecy::none || column.is_secret ||
      !is_secret_value(column.secrecy, kind_of_value(cell)))
    return false;
  column.is_secret = true;
  // An export of the web UI has a column for each metadata key, but so may anybody who edits it.
  const bool is_web_key = dialect == TableDialect::ipam_web_table &&
                          column.field == std::string(metadata_column_prefix) + column.header;
  // Any other fixed field comes from a mapping, a custom field or the dialect.
  if (column.is_fixed && !column.field.empty() && !is_web_key) return true;
  const std::string key = is_web_key ? column.header : metadata_key(column.label);
  ColumnUse use{column.header, {}};
  settle_secret_column(use, key, options);
  const bool is_export = is_web_key || dialect == TableDialect::ipam_export;
  column.is_left_out =
      use.is_left_out && !(is_export && options.is_key_in_use && options.is_key_in_use(key));
  if (column.is_left_out) column.field = shown_field;
  return true;
}

std::string column_header(std::string_view heading, std::size_t index) {
  return heading.empty() ? fmt::format("column {}", index + 1) : std::string(heading);
}

std::vector<ColumnUse> report_columns(const TableColumns& columns, const TableSample& sample,
                                      Findings& findings) {
  std::vector<ColumnUse> uses;
  const bool has_types = has_column_for(columns, {"type"});
  const bool has_hosts = has_column_for(columns, {"ip"});
  const bool has_networks = has_column_for(columns, {"cidr", "range"});
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const auto is_empty = [i](const CsvRecord& row) { return sampled_cell(row, i).empty(); };
    uses.push_back({columns[i].header, {}});
    if (sample.header.cells[i].empty() && std::ranges::all_of(sample.rows, is_empty)) continue;
    std::string field = columns[i].field == shown_field ? "ignore" : columns[i].field;
    const bool fits_no_row =
        (has_hosts && !has_networks && field == "gateway" && !columns[i].is_fixed) ||
        (!has_hosts && has_column_for(columns, {"cidr"}) &&
         is_one_of(field, {"name", "hostname", "owner"}));
    if (is_one_of(field, {"", "setting"}) || (fits_no_row && !has_types))
      field = std::string(metadata_column_prefix) + metadata_key(columns[i].label);
    ColumnUse& use = uses.back();
    use.field = columns[i].reserves ? "reserve" : std::move(field);
    const bool is_text = use.field.starts_with(metadata_column_prefix);
    use.sets_gateway = is_text && columns[i].field == "gateway";
    use.names_other_devices = is_text && (!has_hosts || mentions_service(use.header) ||
                                          has_shared_address(columns, sample, i));
    use.is_guessed = columns[i].is_guessed;
    // A mapped `ip` column displaces one whose heading is only a hint, such as "Mgmt IP".
    use.is_tentative = use.is_guessed ||
                       (use.field == "ip" && !columns[i].is_fixed && field_of(use.header).empty());
    use.may_list_hosts = has_hosts && may_list_hosts(columns, sample, i);
    use.is_secret = columns[i].is_secret;
    use.is_left_out = columns[i].is_left_out;
    findings.note_column(use);
    for (const char* const name : {"name", "description", "reason"})
      if (has_column_for(columns, {name})) findings.note_neighbor({columns[i].header, name});
    // The empty field stands for a handwritten table without any column for names.
    if (sample.dialect == TableDialect::general &&
        !has_column_for(columns, {"name", "hostname", "description", "reason"}))
      findings.note_neighbor({columns[i].header, ""});
  }
  return uses;
}

bool has_column_for(const TableColumns& columns, std::initializer_list<std::string_view> fields) {
  return std::ranges::any_of(
      columns, [fields](const TableColumn& column) { return is_one_of(column.field, fields); });
}

bool is_address_field(std::string_view field) {
  return is_one_of(field, {"cidr", "ip", "start", "range"});
}

HeaderMatch match_header(const std::vector<std::string>& cells, const ReadOptions& options) {
  const auto is_value = [](const std::string& cell) {
    return is_address_kind(kind_of_cell(cell)) || kind_of_cell(cell) == CellKind::partial;
  };
  HeaderMatch match;
  if (std::ranges::any_of(cells, is_value)) return match;
  std::size_t vids = SIZE_MAX;
  bool has_vlan_detail = false;
  bool has_name_detail = false;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    if (cells[i].empty()) continue;
    const ColumnUse* const use = mapping_for(cells[i], options);
    const std::string name = squeezed(cells[i]);
    std::string_view field = use != nullptr ? use->field : table_field_of(cells[i]);
    if (field.empty() && name == "scopeid") field = "cidr";
    if (cells[i] == web_type_column) has_vlan_detail = has_name_detail = true;
    if (is_address_field(field) || field == "dhcp_start" ||
        (field == "dhcp_range" && name != "dhcp"))
      match.key = std::min(match.key, i);
    if (match.key == i) match.is_key_mapped_to_cidr = field == "cidr" && use != nullptr;
    if (is_one_of(field, {"vlan", "vid"})) vids = std::min(vids, i);
    match.has_name = match.has_name || field == "name";
    has_vlan_detail = has_vlan_detail || is_one_of(field, {"description", "name", "site"}) ||
                      is_one_of(name, {"vlanname", "vlangroup", "group", "site", "type"});
    has_name_detail = has_name_detail || field == "rd" || name == "domain";
    if (!field.empty() || cells[i].starts_with(metadata_column_prefix)) ++match.known;
  }
  // A single known column name does not make the row a header if the name is only a weak hint. An
  // example is "red", which is Spanish for network.
  const bool has_key = match.key != SIZE_MAX &&
                       (match.known > 1 || !field_of(cells[match.key]).empty() ||
                        mapping_for(cells[match.key], options) != nullptr ||
                        squeezed(cells[match.key]).starts_with("dhcp"));
  match.is_clear = has_key || (vids != SIZE_MAX && has_vlan_detail) ||
                   (match.has_name && has_name_detail);
  if (match.key == SIZE_MAX) match.key = vids;
  return match;
}

void check_column_corrections(Findings& findings) {
  for (const ColumnUse& use : findings.options().columns) {
    const bool is_key = use.field.starts_with(metadata_column_prefix) &&
                        use.field.size() > metadata_column_prefix.size();
    if (is_key || std::ranges::contains(correctable_fields, use.field)) continue;
    return findings.stop(0,
                         fmt::format("the column {:?} cannot be mapped to the unknown field "
                                     "{:?}: use one of {} or metadata.KEY",
                                     use.header, use.field, fmt::join(correctable_fields, ", ")));
  }
}

}  // namespace transfer
