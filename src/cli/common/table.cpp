#include "cli/common/table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <numeric>
#include <tuple>

#include "base/ascii.hpp"
#include "base/stable_sort.hpp"
#include "ipam/model/address.hpp"
#include "ipam/model/timestamp.hpp"

namespace cli {
namespace {

// "Total IPs", "total-ips" and "total_ips" are the same name.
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
  const boost::json::value* const nested = row.if_contains(outer);
  if (nested == nullptr || !nested->is_object()) return nullptr;
  return member_named(nested->get_object(), name);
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

// Pads each number with zeros, so that net-9 comes before net-10.
std::string natural_order(std::string_view text) {
  constexpr std::size_t digits_max = 40;  // enough for a count of IPv6 addresses
  std::string padded;
  while (!text.empty()) {
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    if (digits > 0) padded.append(digits_max - std::min(digits, digits_max), '0');
    const std::size_t taken = std::max<std::size_t>(digits, 1);
    padded += text.substr(0, taken);
    text.remove_prefix(taken);
  }
  return base::lower_case(padded);
}

struct SortKey {
  enum class Kind : std::uint8_t { number, address, text, empty };
  Kind kind = Kind::empty;
  double number = 0;
  ipam::Address address = {};
  std::string text = {};

  bool operator<(const SortKey& other) const {
    return std::tie(kind, number, address, text) <
           std::tie(other.kind, other.number, other.address, other.text);
  }
};

SortKey sort_key(const std::string& text) {
  using Kind = SortKey::Kind;
  if (text.empty()) return {};
  if (const auto address = ipam::parse_address(text.substr(0, text.find_first_of("/ "))))
    return {Kind::address, 0, *address, natural_order(text.substr(text.find('/') + 1))};
  if (const auto time = ipam::parse_rfc3339(text))
    return {Kind::number, static_cast<double>(*time)};
  if (text.find_first_not_of("0123456789.-+E%") == std::string::npos) {
    char* end = nullptr;
    const double number = std::strtod(text.c_str(), &end);
    if (*end == '\0' || std::string_view(end) == "%") return {Kind::number, number};
  }
  return {Kind::text, 0, {}, natural_order(text)};
}

void sort_by_column(boost::json::array& rows, const Column& column, bool is_descending) {
  std::vector<SortKey> keys;
  keys.reserve(rows.size());
  for (const auto& row : rows) keys.push_back(sort_key(column.text(row.as_object())));
  std::vector<std::size_t> order(rows.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  base::stable_sort(order, [&](std::size_t a, std::size_t b) {
    return is_descending && keys[a].kind == keys[b].kind ? keys[b] < keys[a] : keys[a] < keys[b];
  });
  boost::json::array sorted;
  sorted.reserve(rows.size());
  for (const std::size_t index : order) sorted.push_back(std::move(rows[index]));
  rows = std::move(sorted);
}

// "vlan_id" becomes "VLAN ID", and "created_at" becomes "Created at".
std::string field_title(std::string_view key) {
  constexpr std::array<std::string_view, 7> acronyms = {"cidr", "dns", "id", "ip",
                                                        "mac",  "vlan", "vrf"};
  std::string title;
  while (!key.empty()) {
    std::string word(key.substr(0, key.find('_')));
    key.remove_prefix(std::min(key.size(), word.size() + 1));
    const bool is_acronym = std::ranges::count(acronyms, word) > 0 || word == "vid";
    const std::size_t capitals = is_acronym ? word.size() : title.empty() ? 1 : 0;
    for (std::size_t i = 0; i < std::min(capitals, word.size()); ++i)
      if (word[i] >= 'a' && word[i] <= 'z') word[i] = static_cast<char>(word[i] - 'a' + 'A');
    title += (title.empty() ? "" : " ") + word;
  }
  return title;
}

void append_fields(std::string& out, const boost::json::object& object, std::size_t indent,
                   bool has_user_keys) {
  for (const auto& member : object) {
    const std::string_view key = member.key();
    out += std::string(indent, ' ') + printable(has_user_keys ? key : field_title(key)) + ":";
    const boost::json::object* const nested = member.value().if_object();
    if (nested != nullptr && !nested->empty()) {
      out += "\n";
      append_fields(out, *nested, indent + 2, key == "metadata");
      continue;
    }
    const std::string text = nested != nullptr ? "" : text_of(object, key);
    out += " " + (text.empty() ? "-" : printable(text)) + "\n";
  }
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
  // A server of an earlier release reports only the allocated share.
  for (const char* name : {"used_percent", "utilization_percent"}) {
    const boost::json::value* share = row.if_contains(name);
    if (share == nullptr) share = nested_member(row, "stats", name);
    if (share != nullptr && share->is_number())
      return fmt::format("{:.1f}%", share->to_number<double>());
  }
  return "";
}

Column column_named(const std::vector<Column>& columns, const std::string& name) {
  if (means_used_share(name)) return {"Utilization", used_share, Shown::always, false, true};
  // A column that only tables show may leave out usual values, so its CSV form is preferred.
  const Column* found = nullptr;
  for (const Column& column : columns)
    if (normal_name(column.title) == normal_name(name) &&
        (found == nullptr || found->shown == Shown::table_only))
      found = &column;
  if (found != nullptr)
    return {found->title, found->text, Shown::always, found->shrinks, found->right_aligned};
  return {name, [name](const boost::json::object& row) {
            const boost::json::value* const value = value_named(row, name);
            return value != nullptr ? value_text(*value) : "";
          }};
}

void sort_rows(boost::json::array& rows, const std::vector<Column>& columns,
               const std::vector<std::string>& names) {
  for (auto name = names.rbegin(); name != names.rend(); ++name) {
    const bool is_descending = name->starts_with('-');
    sort_by_column(rows, column_named(columns, name->substr(is_descending ? 1 : 0)), is_descending);
  }
}

std::string render_fields(const boost::json::object& object) {
  std::string out;
  append_fields(out, object, 0, false);
  return out;
}

}  // namespace cli
