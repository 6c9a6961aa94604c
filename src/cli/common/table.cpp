#include "cli/common/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdlib>

#include "base/text.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// Normalizes a column name, so that "Total IPs", "total-ips" and "total_ips" compare equal.
std::string normal_name(std::string_view name) {
  std::string normal = base::lower_case(name);
  std::ranges::replace_if(normal, [](char c) { return c == ' ' || c == '-'; }, '_');
  return normal;
}

const boost::json::value* member_named(const boost::json::object& object, std::string_view name) {
  if (const boost::json::value* const exact = object.if_contains(name)) return exact;
  const std::string normal = normal_name(name);
  for (const auto& member : object)
    if (normal_name(member.key()) == normal) return &member.value();
  return nullptr;
}

const boost::json::value* nested_member(const boost::json::object& row, std::string_view outer,
                                        std::string_view name) {
  return member_named(client::object_of(client::member(row, outer)), name);
}

bool means_used_share(std::string_view name) {
  const std::string normal = normal_name(name);
  return normal == "utilization" || normal == "utilisation" || normal == "used";
}

std::string value_text(const boost::json::value& value) {
  boost::json::object holder;
  holder["value"] = value;
  return text_of(holder, "value");
}

// Prefixes each number with its count of significant digits, so that net-9 comes before net-10.
std::string natural_order(std::string_view text) {
  constexpr std::size_t digits_max = 40;  // enough for a count of IPv6 addresses
  std::string ordered;
  while (!text.empty()) {
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    std::string_view part = text.substr(0, std::max<std::size_t>(digits, 1));
    text.remove_prefix(part.size());
    if (digits > 0 && digits < digits_max) {
      part.remove_prefix(std::min(part.find_first_not_of('0'), part.size()));
      ordered += {'0', static_cast<char>(part.size())};
    }
    ordered += part;
  }
  return base::lower_case(ordered);
}

void append_big_endian(std::string& key, std::uint64_t number) {
  for (int shift = 56; shift >= 0; shift -= 8) key.push_back(static_cast<char>(number >> shift));
}

void append_number_key(std::string& key, double number) {
  constexpr std::uint64_t sign = std::uint64_t{1} << 63;
  const auto bits = std::bit_cast<std::uint64_t>(number);
  append_big_endian(key, number < 0 ? ~bits : bits | sign);
}

// If a column mixes kinds of values, the kinds are sorted in this order, whether the sort is
// ascending or descending.
enum class CellKind : std::uint8_t { number, address, text, empty };

CellKind append_cell_key(std::string& key, const std::string& text) {
  if (text.empty()) return CellKind::empty;
  if (const auto address = ipam::parse_address(text.substr(0, text.find_first_of("/ ")))) {
    append_address_key(key, *address);
    append_text_key(key, natural_order(text.substr(text.find('/') + 1)));
    return CellKind::address;
  }
  if (const auto time = ipam::parse_rfc3339(text)) {
    append_number_key(key, static_cast<double>(*time));
    return CellKind::number;
  }
  if (text.find_first_not_of("0123456789.-+E%") == std::string::npos) {
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    if (*end == '\0' || std::string_view(end) == "%") {
      append_number_key(key, number);
      return CellKind::number;
    }
  }
  append_text_key(key, natural_order(text));
  return CellKind::text;
}

}  // namespace

const boost::json::value* value_named(const boost::json::object& row, std::string_view name) {
  if (means_used_share(name)) name = "used_percent";
  if (const auto* const own = member_named(row, name)) return own;
  if (const std::size_t dot = name.find('.'); dot != std::string_view::npos)
    if (const auto* const nested = nested_member(row, name.substr(0, dot), name.substr(dot + 1)))
      return nested;
  if (const auto* const entry = nested_member(row, "metadata", name)) return entry;
  return nested_member(row, "stats", name);
}

std::string used_share(const boost::json::object& row) {
  const boost::json::value* share = row.if_contains("used_percent");
  if (share == nullptr) share = nested_member(row, "stats", "used_percent");
  if (share == nullptr || !share->is_number()) return "";
  return fmt::format("{:.1f}%", share->to_number<double>());
}

Column column_named(const std::vector<Column>& columns, const std::string& name) {
  if (means_used_share(name))
    return {.title = "Utilization", .text = used_share, .right_aligned = true};
  // If two columns have this title, prefer the one that CSV output uses, because a table-only
  // column may leave common values blank.
  const Column* found = nullptr;
  for (const Column& column : columns)
    if (normal_name(column.title) == normal_name(name) &&
        (found == nullptr || found->shown == Shown::table_only))
      found = &column;
  if (found != nullptr)
    return {.title = found->title, .text = found->text, .shrinks = found->shrinks,
            .right_aligned = found->right_aligned, .sort_text = found->sort_text};
  return {.title = name, .text = [name](const boost::json::object& row) {
            const boost::json::value* const value = value_named(row, name);
            return value != nullptr ? value_text(*value) : "";
          }};
}

Column metadata_column(const std::string& title) {
  return {.title = title, .text = column_named({}, "metadata." + title).text, .shrinks = true};
}

// Appends `text` to a sort key. A zero byte marks the end of the text, so the bytes 0 and 1 are
// escaped within it.
void append_text_key(std::string& key, std::string_view text) {
  for (const char c : text) {
    const bool is_escaped = c == 0 || c == 1;
    if (is_escaped) key.push_back(1);
    key.push_back(is_escaped ? static_cast<char>(c + 1) : c);
  }
  key.push_back(0);
}

void append_address_key(std::string& key, const ipam::Address& address) {
  key.push_back(static_cast<char>(address.family));
  if (address.family == ipam::Family::ipv6)
    append_big_endian(key, static_cast<std::uint64_t>(address.value >> 64));
  append_big_endian(key, static_cast<std::uint64_t>(address.value));
}

RowOrder::RowOrder(const std::vector<Column>& columns, const std::vector<std::string>& names,
                   const ChoiceOrders& choices) {
  for (const std::string& name : names) {
    const bool is_descending = name.starts_with('-');
    terms_.push_back({column_named(columns, name.substr(is_descending ? 1 : 0)), is_descending});
    const auto defined = choices.find(base::lower_case(terms_.back().column.title));
    if (defined != choices.end()) terms_.back().choices = defined->second;
  }
}

std::string RowOrder::key_of(const boost::json::object& row) const {
  std::string key;
  for (const Term& term : terms_) {
    const std::size_t kind_at = key.size();
    key.push_back(0);
    std::string text = term.column.sort_text ? term.column.sort_text(row) : term.column.text(row);
    if (const auto choice = std::ranges::find(term.choices, text); choice != term.choices.end())
      text = std::to_string(choice - term.choices.begin());
    const CellKind kind = append_cell_key(key, text);
    key[kind_at] = static_cast<char>(kind);
    if (!term.is_descending) continue;
    for (std::size_t i = kind_at + 1; i < key.size(); ++i) key[i] = static_cast<char>(~key[i]);
  }
  return key;
}

}  // namespace cli
