#include "cli/common/table.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/query/sort_keys.hpp"
#include "base/text.hpp"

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
    std::string text = term.column.sort_text ? term.column.sort_text(row) : term.column.text(row);
    if (const auto choice = std::ranges::find(term.choices, text); choice != term.choices.end())
      text = std::to_string(choice - term.choices.begin());
    api::append_cell_key(key, text, term.is_descending);
  }
  return key;
}

}  // namespace cli
