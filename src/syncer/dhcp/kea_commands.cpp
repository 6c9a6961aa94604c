#include "syncer/dhcp/kea_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "client/json.hpp"
#include "ipam/model/mac.hpp"
#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {
namespace {

using boost::json::value;
using SubnetsById = std::map<std::uint64_t, const value*>;
using HostsByMac = std::map<std::string_view, const value*>;

std::string_view string_at(const value& object, std::string_view key) {
  return client::view_of(client::member(object, key));
}

const boost::json::array& list_at(const value& object, std::string_view key) {
  return client::elements_of(client::member(object, key));
}

// Adds the subnets to `index` by ID. Returns false if a subnet's ID is missing or not unique.
bool index_subnets(const boost::json::array& subnets, SubnetsById& index) {
  bool is_complete = true;
  for (const value& subnet : subnets) {
    const auto id = client::whole_number_of(client::member(subnet, "id")).value_or(0);
    if (id == 0 || !index.emplace(id, &subnet).second) is_complete = false;
  }
  return is_complete;
}

// Adds the subnet's hosts to `index` by MAC address. Returns false if a MAC address is missing or
// duplicated. Such hosts can come from the administrator's base file (--base).
bool index_hosts(const value& subnet, HostsByMac& index) {
  return std::ranges::all_of(list_at(subnet, "reservations"), [&index](const value& host) {
    const std::string_view mac = string_at(host, "hw-address");
    return !mac.empty() && index.emplace(mac, &host).second;
  });
}

// Returns the subnet in `subnets` that has the same ID and prefix as `subnet`, or null. A resized
// subnet can keep its ID, because the ID is derived from the network address. It still counts as a
// different subnet, because Kea cannot change the prefix of an existing subnet.
const value* counterpart_in(const SubnetsById& subnets, std::uint64_t id, const value& subnet) {
  const auto found = subnets.find(id);
  const bool is_same =
      found != subnets.end() && string_at(*found->second, "subnet") == string_at(subnet, "subnet");
  return is_same ? found->second : nullptr;
}

boost::json::object without_member(boost::json::object object, std::string_view key) {
  object.erase(key);
  return object;
}

// Collects commands in any order, and returns them in the order in which Kea must run them.
class CommandList {
 public:
  void delete_subnet(std::uint64_t id) { add(Step::subnet_del, "subnet4-del", {{"id", id}}); }

  // Adds the commands that turn the subnet `present` into `wanted`. `present` is null for a new
  // subnet. Returns false if a host cannot be identified.
  bool change_subnet(std::uint64_t id, const value* present, const value& wanted) {
    const boost::json::object settings = without_member(wanted.get_object(), "reservations");
    const boost::json::object before = present != nullptr
                                           ? without_member(present->get_object(), "reservations")
                                           : without_member(settings, "pools");
    if (present == nullptr) add_for_subnet(Step::subnet_add, "subnet4-add", before);
    if (before != settings) add_for_subnet(Step::subnet_update, "subnet4-update", settings);
    const value none;
    return change_hosts(id, present != nullptr ? *present : none, wanted);
  }

  std::vector<KeaCommand> take() {
    std::vector<KeaCommand> all;
    for (auto& step : steps_) std::ranges::move(step, std::back_inserter(all));
    return all;
  }

 private:
  enum class Step : std::uint8_t {
    subnet_del,
    subnet_add,
    host_del,
    host_update,
    host_add,
    subnet_update,
  };

  bool change_hosts(std::uint64_t id, const value& present, const value& wanted) {
    if (list_at(present, "reservations") == list_at(wanted, "reservations")) return true;
    HostsByMac before;
    HostsByMac after;
    if (!index_hosts(present, before) || !index_hosts(wanted, after)) return false;
    std::map<std::string_view, std::string_view> holders;
    for (const auto& [mac, host] : after) holders.emplace(string_at(*host, "ip-address"), mac);
    HostsByMac kept;
    for (const auto& [mac, host] : before) {
      const auto holder = holders.find(string_at(*host, "ip-address"));
      if (after.contains(mac) && (holder == holders.end() || holder->second == mac)) {
        kept.emplace(mac, host);
        continue;
      }
      add(Step::host_del, "reservation-del",
          {{"subnet-id", id},
           {"identifier-type", "hw-address"},
           {"identifier", mac},
           {"operation-target", "memory"}});
    }
    for (const auto& [mac, host] : after) {
      const auto old = kept.find(mac);
      if (old == kept.end())
        add_for_host(Step::host_add, "reservation-add", id, *host);
      else if (*old->second != *host)
        add_for_host(Step::host_update, "reservation-update", id, *host);
    }
    return true;
  }

  void add_for_subnet(Step step, std::string name, const boost::json::object& subnet) {
    boost::json::object arguments;
    arguments["subnet4"].emplace_array().emplace_back(subnet);
    add(step, std::move(name), std::move(arguments));
  }

  void add_for_host(Step step, std::string name, std::uint64_t id, const value& host) {
    boost::json::object reservation = host.get_object();
    reservation["subnet-id"] = id;
    add(step, std::move(name), {{"reservation", reservation}, {"operation-target", "memory"}});
  }

  void add(Step step, std::string name, boost::json::object arguments) {
    steps_.at(static_cast<std::size_t>(step)).push_back({std::move(name), std::move(arguments)});
  }

  std::array<std::vector<KeaCommand>, static_cast<std::size_t>(Step::subnet_update) + 1> steps_;
};

// Returns the text in lower case and without spaces. Values are compared in this form, because Kea
// prints them in its own notation.
std::string compact_text(std::string_view text) {
  std::string compact = base::lower_case(text);
  std::erase(compact, ' ');
  return compact;
}

// Returns the subnet's pools, each in the form "FIRST-LAST". This normalization is needed because
// Kea prints a pool as a prefix whenever possible.
std::multiset<std::string> pool_ranges_of(const value& subnet) {
  std::multiset<std::string> ranges;
  for (const value& pool : list_at(subnet, "pools")) {
    const std::string text = compact_text(string_at(pool, "pool"));
    const auto prefix = parse_kea_prefix(text);
    ranges.insert(prefix ? ipam::to_string(prefix->base) + '-' + ipam::to_string(prefix->last())
                         : text);
  }
  return ranges;
}

std::multiset<std::string> host_summaries_of(const value& subnet) {
  std::multiset<std::string> hosts;
  for (const value& host : list_at(subnet, "reservations")) {
    const std::string_view next_server = string_at(host, "next-server");
    hosts.insert(fmt::format(
        "{} {} {} {} {}", ipam::parse_mac(string_at(host, "hw-address")).value_or(""),
        string_at(host, "ip-address"), string_at(host, "hostname"),
        next_server == "0.0.0.0" ? "" : next_server, string_at(host, "boot-file-name")));
  }
  return hosts;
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

bool is_same_subnet(const value& running, const value& wanted) {
  for (const std::string_view key : {"valid-lifetime", "next-server", "boot-file-name"}) {
    const value& expected = client::member(wanted, key);
    const value& found = client::member(running, key);
    if (!expected.is_null() && !found.is_null() && expected != found) return false;
  }
  const boost::json::array& options = list_at(running, "option-data");
  const auto is_running = [&options](const value& option) {
    return std::ranges::any_of(options,
                               [&option](const value& one) { return is_same_option(one, option); });
  };
  return parse_kea_prefix(string_at(running, "subnet")) ==
             parse_kea_prefix(string_at(wanted, "subnet")) &&
         options.size() == list_at(wanted, "option-data").size() &&
         std::ranges::all_of(list_at(wanted, "option-data"), is_running) &&
         pool_ranges_of(running) == pool_ranges_of(wanted) &&
         host_summaries_of(running) == host_summaries_of(wanted);
}

}  // namespace

base::Result<std::vector<KeaCommand>, std::string> commands_between(
    const boost::json::array& present, const boost::json::array& wanted) {
  SubnetsById before;
  SubnetsById after;
  if (!index_subnets(present, before) || !index_subnets(wanted, after))
    return base::fail(std::string("a subnet has no id"));
  CommandList commands;
  for (const auto& [id, subnet] : before)
    if (counterpart_in(after, id, *subnet) == nullptr) commands.delete_subnet(id);
  for (const auto& [id, subnet] : after)
    if (!commands.change_subnet(id, counterpart_in(before, id, *subnet), *subnet))
      return base::fail(
          fmt::format("a host in {} has no MAC address", string_at(*subnet, "subnet")));
  return commands.take();
}

std::optional<std::string> first_difference(const boost::json::value& running,
                                            const boost::json::array& present,
                                            const boost::json::array& wanted) {
  SubnetsById served;
  index_subnets(list_at(running, "subnet4"), served);
  for (const value& network : list_at(running, "shared-networks"))
    index_subnets(list_at(network, "subnet4"), served);
  SubnetsById before;
  SubnetsById after;
  index_subnets(present, before);
  index_subnets(wanted, after);
  for (const auto& [id, subnet] : after) {
    const auto found = served.find(id);
    if (found == served.end() || !is_same_subnet(*found->second, *subnet))
      return std::string(string_at(*subnet, "subnet"));
  }
  for (const auto& [id, subnet] : before)
    if (!after.contains(id) && served.contains(id))
      return std::string(string_at(*subnet, "subnet"));
  return std::nullopt;
}

}  // namespace syncer::dhcp
