#include "cli/support/imports/new_records.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "cli/commands.hpp"
#include "ipam/model/change.hpp"
#include "transfer/tables/secret_columns.hpp"

namespace cli {

void NewRecordTotals::add(const boost::json::object& report) {
  for (Kind& kind : kinds_) {
    const boost::json::value& batch = client::member(client::member(report, "new"), kind.member);
    kind.count += client::whole_number_of(client::member(batch, "count")).value_or(0);
    for (const boost::json::value& value : client::elements_of(client::member(batch, "names"))) {
      std::string name(client::view_of(value));
      // A token that is limited to VRFs cannot see a site that only hosts have, so several batches
      // can report the same one. Masked names cannot be compared.
      const bool is_masked = name.contains(transfer::masked_value);
      if (!is_masked && std::ranges::contains(kind.names, name))
        --kind.count;
      else if (kind.names.size() < ipam::NewNames::names_max)
        kind.names.push_back(std::move(name));
    }
  }
}

void NewRecordTotals::write_to(boost::json::object& report) const {
  if (std::ranges::all_of(kinds_, [](const Kind& kind) { return kind.count == 0; })) return;
  boost::json::object all;
  for (const Kind& kind : kinds_) {
    boost::json::object& one = all[kind.member].emplace_object();
    one["count"] = kind.count;
    boost::json::array& names = one["names"].emplace_array();
    for (const std::string& name : kind.names) names.emplace_back(name);
  }
  report["new"] = std::move(all);
}

std::string NewRecordTotals::text() const {
  std::string out;
  for (const Kind& kind : kinds_) {
    if (kind.count == 0) continue;
    out += printable(fmt::format("{} new {}{}: {}", kind.count, kind.noun,
                                 kind.count == 1 ? "" : "s", fmt::join(kind.names, ", ")));
    if (kind.count > kind.names.size())
      out += fmt::format(" and {} more", kind.count - kind.names.size());
    out += "\n";
  }
  return out;
}

}  // namespace cli
