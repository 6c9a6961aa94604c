#include "transfer/tables/further_addresses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/text.hpp"
#include "transfer/rows/values.hpp"
#include "transfer/tables/cell_values.hpp"
#include "transfer/tables/table_words.hpp"

namespace transfer {

void put_virtual_router_first(std::string& cell) {
  constexpr std::string_view separators = ",;/\n";
  if (ipam::parse_address(cell)) return;
  const std::vector<Mention> mentions = mentions_in(cell);
  if (mentions.size() == 1 && cell.ends_with(')')) return;  // The remark is kept.
  std::optional<std::size_t> shared;
  for (std::size_t i = 0; i <= mentions.size() && !mentions.empty(); ++i) {
    const std::size_t begin = i == 0 ? 0 : mentions[i - 1].end;
    const std::size_t end = i < mentions.size() ? mentions[i].begin : cell.size();
    const std::string_view gap = std::string_view(cell).substr(begin, end - begin);
    const std::string_view label = base::trim(gap, " ,;/\n:=()");
    if (label.empty()) continue;
    if (shared || !says_virtual_router(label)) return;
    const bool ends_item = gap.find_first_of(separators, gap.find(label)) != gap.npos;
    shared = i > 0 && (ends_item || i == mentions.size()) ? i - 1 : i;
  }
  if (!shared) return;
  const auto text_of = [&](std::size_t i) {
    return cell.substr(mentions[i].begin, mentions[i].end - mentions[i].begin);
  };
  std::string list = text_of(*shared);
  for (std::size_t i = 0; i < mentions.size(); ++i)
    if (i != *shared) list += ", " + text_of(i);
  cell = std::move(list);
}

std::vector<Field> take_further_addresses(std::vector<Field>& fields) {
  std::vector<Field> further;
  std::set<std::string> seen;
  std::erase_if(fields, [&](const Field& field) {
    if (field.name != "ip" || says_nothing(field.value)) return false;
    const std::string address = word_of(field.value.substr(0, field.value.find('/')));
    if (!seen.insert(address).second || seen.size() == 1) return false;
    further.push_back(field);
    return true;
  });
  return further;
}

std::set<std::string> columns_without_mac(const TableColumns& columns, const TableSample& sample,
                                          Findings& findings) {
  if (std::ranges::count(columns, "ip", &TableColumn::field) < 2 ||
      !has_column_for(columns, {"mac", "metadata.mac"}))
    return {};
  Findings unmapped(0);
  unmapped.options() = findings.options();
  std::erase_if(unmapped.options().columns, [](const ColumnUse& use) { return use.field == "ip"; });
  const TableColumns chosen = judge_columns(sample, sample.header.line, unmapped);
  std::set<std::string> labels;
  for (const bool is_ipv6 : {false, true}) {
    bool has_chosen = false;
    std::vector<std::string> others;
    for (std::size_t i = 0; i < columns.size(); ++i) {
      if (columns[i].field != "ip" || columns[i].is_ipv6 != is_ipv6) continue;
      // A guess takes the first column of addresses, whatever its heading says.
      if (chosen[i].field == "ip" &&
          !(chosen[i].is_guessed && mentions_second_interface(columns[i].header)))
        has_chosen = true;
      else
        others.push_back(columns[i].label);
    }
    if (has_chosen)
      labels.insert(others.begin(), others.end());
    else if (others.size() > 1)
      findings.warn(sample.header.line,
                    fmt::format("the addresses in the columns {:?} all get their row's MAC "
                                "address: to give it to only one column, rename that one to \"IP\"",
                                fmt::join(others, " and ")));
  }
  return labels;
}

bool withhold_mac(std::vector<Field>& fields, const std::set<std::string>& labels) {
  if (labels.empty()) return false;
  const auto has_address = [&](bool is_listed) {
    return std::ranges::any_of(fields, [&](const Field& field) {
      return field.name == "ip" && !says_nothing(field.value) &&
             labels.contains(field.label) == is_listed;
    });
  };
  if (!has_address(true) || has_address(false)) return false;
  bool had_value = false;
  std::erase_if(fields, [&had_value](const Field& field) {
    const bool is_mac = is_one_of(field.name, {"mac", "metadata.mac"});
    had_value = had_value || (is_mac && !says_nothing(field.value));
    return is_mac;
  });
  return had_value;
}

}  // namespace transfer
