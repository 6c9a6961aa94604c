#include "syncer/dhcp/kea_comparison.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/kea_host.hpp"

namespace syncer::dhcp {
namespace {

using boost::json::value;

constexpr std::array inherited_keys{"valid-lifetime", "next-server", "boot-file-name"};

// Returns the text in lower case and without spaces. Values are compared in this form, because Kea
// prints them in its own notation.
std::string compact_text(std::string_view text) {
  std::string compact = base::lower_case(text);
  std::erase(compact, ' ');
  return compact;
}

// Describes the subnet's pools. Kea prints a pool as a prefix whenever possible.
std::multiset<std::string> pool_summaries_of(const value& subnet) {
  std::multiset<std::string> pools;
  for (const value& pool : list_at(subnet, "pools")) {
    std::string range = compact_text(string_at(pool, "pool"));
    if (const auto ends = parse_kea_pool(range))
      range = ipam::to_string(ends->first) + '-' + ipam::to_string(ends->last);
    pools.insert(fmt::format("{} {}", range, client_classes_of(pool)));
  }
  return pools;
}

// Returns a string or a number as text. Kea prints a missing address as 0.0.0.0.
std::string setting_at(const value& owner, std::string_view key) {
  const std::string text = owner.is_object() ? client::text_of(owner.get_object(), key) : "";
  return text == "0.0.0.0" ? "" : text;
}

std::string host_summary_of(const value& host, ipam::Family family) {
  KeaHost known = kea_host_of(family, host);
  std::ranges::sort(known.addresses);
  return fmt::format("{} {} {} {} {} {} {}", known.identifier.type, known.identifier.value,
                     fmt::join(known.addresses, ","), string_at(host, "hostname"),
                     setting_at(host, "next-server"), string_at(host, "boot-file-name"),
                     client_classes_of(host));
}

// Returns whether a DHCP option in Kea's running configuration equals an option in the file. Two
// differences are ignored: Kea adds the option's name or code if the file omits it, and Kea
// reformats binary data.
bool is_same_option(const value& running, const value& wanted) {
  for (const std::string_view key : {"name", "code", "space"}) {
    const value& expected = client::member(wanted, key);
    if (!expected.is_null() && expected != client::member(running, key)) return false;
  }
  return client::member(running, "csv-format") == value(false) ||
         compact_text(string_at(running, "data")) == compact_text(string_at(wanted, "data"));
}

struct RunningSubnet {
  const value& subnet;
  const value& parent;  // The shared network, or else the server.
  const value& server;

  // Returns the value that applies if `own` takes the place of the subnet.
  std::string effective(const value& own, std::string_view key) const {
    for (const value* const owner : {&own, &parent, &server})
      if (std::string text = setting_at(*owner, key); !text.empty()) return text;
    return {};
  }
};

bool has_same_settings(const RunningSubnet& running, const value& wanted) {
  for (const char* const key : inherited_keys)
    if (running.effective(running.subnet, key) != running.effective(wanted, key)) return false;
  const boost::json::array& options = list_at(running.subnet, "option-data");
  const auto is_running = [&options](const value& option) {
    return std::ranges::any_of(options,
                               [&option](const value& one) { return is_same_option(one, option); });
  };
  return options.size() == list_at(wanted, "option-data").size() &&
         std::ranges::all_of(list_at(wanted, "option-data"), is_running) &&
         pool_summaries_of(running.subnet) == pool_summaries_of(wanted);
}

// Returns the running hosts. Those that match a wanted host get its notation and its order.
boost::json::array served_hosts(const value& running, const value& wanted) {
  const ipam::Family family = family_of_subnet(running);
  std::multimap<std::string, const value*> unmatched;
  for (const value& host : list_at(running, "reservations"))
    unmatched.emplace(host_summary_of(host, family), &host);
  boost::json::array hosts;
  for (const value& host : list_at(wanted, "reservations"))
    if (!unmatched.extract(host_summary_of(host, family)).empty()) hosts.push_back(host);
  for (const auto& entry : unmatched) hosts.push_back(*entry.second);
  return hosts;
}

value served_subnet(const RunningSubnet& running, const value& wanted, bool may_match) {
  const bool is_same = may_match && has_same_settings(running, wanted);
  value served = is_same ? wanted : running.subnet;
  boost::json::object& members = served.get_object();
  // Kea 2 chooses an ID if the file has none.
  if (client::whole_number_of(client::member(wanted, "id")).value_or(0) != 0)
    members["id"] = client::member(running.subnet, "id");
  else if (!is_same)
    members["id"] = client::member(wanted, "id");
  if (auto hosts = served_hosts(running.subnet, wanted); hosts != list_at(served, "reservations"))
    members["reservations"] = std::move(hosts);
  return served;
}

boost::json::object outline_of(const value& subnet) {
  boost::json::object outline;
  for (const auto& member : subnet.get_object())
    if (member.key() != "reservations" && member.key() != "id")
      outline[member.key()] = member.value();
  for (const char* const key : inherited_keys) outline.erase(key);
  // Each list keeps the elements that have more than the compared members.
  const auto reduce = [&](const char* list, const std::set<std::string_view>& compared) {
    const auto is_compared = [&compared](const auto& one) { return compared.contains(one.key()); };
    boost::json::array& kept = outline[list].emplace_array();
    for (const value& element : list_at(subnet, list))
      if (element.is_object() && !std::ranges::all_of(element.get_object(), is_compared))
        kept.push_back(element);
  };
  reduce("option-data", {"name", "code", "data"});
  reduce("pools", {"pool", "client-class", "client-classes"});
  if (family_of_subnet(subnet) == ipam::Family::ipv6)
    reduce("reservations", {"hw-address", "duid", "ip-addresses", "hostname", "client-classes"});
  else
    reduce("reservations", {"hw-address", "ip-address", "hostname", "next-server", "boot-file-name",
                            "client-classes"});
  return outline;
}

}  // namespace

void add_outlines(boost::json::array& outlines, const boost::json::array& subnets) {
  std::set<std::string> known;
  for (const value& outline : outlines) known.insert(boost::json::serialize(outline));
  for (const value& subnet : subnets)
    if (auto outline = outline_of(subnet); !known.contains(boost::json::serialize(outline)))
      outlines.emplace_back(std::move(outline));
}

boost::json::array served_subnets(const value& running, const boost::json::array& wanted,
                                  const boost::json::array& former,
                                  const std::set<ipam::Prefix>& others) {
  const SubnetsByPrefix planned = subnets_by_prefix(wanted);
  std::set<ipam::Prefix> outdated;
  std::set<ipam::Prefix> with_outdated_hosts;
  for (const value& outline : former) {
    const auto prefix = parse_kea_prefix(string_at(outline, "subnet"));
    if (!prefix) continue;
    const value now = planned.contains(*prefix) ? value(outline_of(*planned.at(*prefix))) : value();
    if (outline != now) outdated.insert(*prefix);
    if (list_at(outline, "reservations") != list_at(now, "reservations"))
      with_outdated_hosts.insert(*prefix);
  }
  boost::json::array served;
  const auto add_subnets_of = [&](const value& parent) {
    for (const auto& [prefix, subnet] :
         subnets_by_prefix(client::elements_of(subnets_of(parent)))) {
      const bool is_planned = planned.contains(prefix);
      if (others.contains(prefix) && !is_planned) continue;
      const auto overlaps = subnets_overlapping(planned, prefix);
      if (!overlaps.empty() && !with_outdated_hosts.contains(prefix))
        served.push_back(served_subnet({*subnet, parent, running}, *overlaps.front(),
                                       is_planned && !outdated.contains(prefix)));
      else if (outdated.contains(prefix))
        served.push_back(*subnet);
    }
  };
  add_subnets_of(running);
  for (const value& shared : list_at(running, "shared-networks")) add_subnets_of(shared);
  return served;
}

std::optional<std::string> first_difference(const boost::json::array& served,
                                            const boost::json::array& wanted) {
  SubnetsByPrefix rest = subnets_by_prefix(served);
  for (const auto& [prefix, subnet] : subnets_by_prefix(wanted)) {
    const auto found = rest.extract(prefix);
    if (found.empty() || *found.mapped() != *subnet) return ipam::to_string(prefix);
  }
  if (rest.empty()) return std::nullopt;
  return ipam::to_string(rest.begin()->first);
}

}  // namespace syncer::dhcp
