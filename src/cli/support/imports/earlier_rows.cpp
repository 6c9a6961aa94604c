#include "cli/support/imports/earlier_rows.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "cli/commands.hpp"

namespace cli {

void EarlierRows::add(std::size_t index, std::string_view json, std::set<std::size_t>& batch) {
  batch.insert(index);
  const boost::json::value row = client::parse_or_null(json);
  const auto text = [&row](std::string_view name) {
    return std::string(client::view_of(client::member(row, name)));
  };
  const std::string type = text("type");
  const std::string named = text(type == "vrf" ? "name" : "vrf");
  OfVrf& vrf = vrfs_[named.empty() ? vrf_ : named];
  if (type == "vrf" && !vrf.own) vrf.own = index;
  // The request names the default VRF, so that one must exist too.
  for (const auto& own : {vrf.own, vrfs_[vrf_].own})
    if (own) batch.insert(*own);

  ipam::Prefix place;
  if (const auto network = ipam::parse_prefix(text("cidr")); network && type == "network") {
    place = *network;
    vrf.networks.emplace(place, index);
    vrf.lengths.insert(place.length);
  } else if (const auto ip = ipam::parse_address(text(text("ip").empty() ? "start" : "ip"))) {
    place = {*ip, ipam::bits_of(ip->family)};
    batch.insert(vrf.addresses.emplace(std::pair(type, *ip), index).first->second);
  } else {
    return;
  }
  for (const int length : vrf.lengths) {
    if (length > place.length) break;
    ipam::Prefix around{place.base, length};
    around.base.value &= around.mask();
    if (const auto found = vrf.networks.find(around); found != vrf.networks.end())
      batch.insert(found->second);
  }
}

std::string EarlierRows::without_reported(const std::string& report, std::size_t repeated_count) {
  boost::json::value value = client::parse_or_null(report);
  if (!value.is_object()) return report;
  boost::json::object& members = value.get_object();
  const auto text = [](const boost::json::value& entry, std::string_view name) {
    return std::string(client::view_of(client::member(entry, name)));
  };
  const auto is_reported = [&](const boost::json::value& entry) {
    const auto position = client::whole_number_of(client::member(entry, "position")).value_or(0);
    const bool is_new = text(entry, "outcome") == "create" || text(entry, "action") == "create";
    return (position >= 1 && position <= repeated_count) ||
           (is_new && created_.contains(text(entry, "object")));
  };
  const std::map<std::string, std::string_view> counts = {{"create", "created"},
                                                          {"update", "updated"},
                                                          {"unchanged", "unchanged"},
                                                          {"skip", "skipped"}};
  for (const boost::json::value& row : client::elements_of(client::member(value, "rows"))) {
    const auto name = counts.find(text(row, "outcome"));
    if (name == counts.end() || !is_reported(row)) continue;
    const auto count = client::whole_number_of(client::member(value, name->second)).value_or(0);
    if (count > 0) members[name->second] = count - 1;
  }
  for (const std::string_view name : {"rows", "changes", "refused", "warnings"})
    if (boost::json::value* const list = members.if_contains(name); list && list->is_array()) {
      boost::json::array& entries = list->get_array();
      entries.erase(std::remove_if(entries.begin(), entries.end(), is_reported), entries.end());
    }
  for (const boost::json::value& row : client::elements_of(client::member(value, "rows")))
    if (text(row, "outcome") == "create") created_.insert(text(row, "object"));
  return boost::json::serialize(value);
}

}  // namespace cli
