#include "transfer/tables/further_addresses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "transfer/rows/values.hpp"

namespace transfer {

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
      if (chosen[i].field == "ip")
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
