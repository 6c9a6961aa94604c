#include "syncer/dhcp/kea_commands.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>
#include <string_view>
#include <utility>

#include "client/json.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/kea_host.hpp"

namespace syncer::dhcp {
namespace {

using boost::json::value;
using SubnetsById = std::map<std::uint64_t, const value*>;
struct IndexedHost {
  std::vector<std::string> addresses;
  const value* json = nullptr;
};
using HostIndex = std::map<KeaHost::Identifier, IndexedHost>;

// Adds the subnets to `index` by ID. Returns false if a subnet's ID is missing or not unique.
bool index_subnets(const boost::json::array& subnets, SubnetsById& index) {
  bool is_complete = true;
  for (const value& subnet : subnets) {
    const auto id = client::whole_number_of(client::member(subnet, "id")).value_or(0);
    if (id == 0 || !index.emplace(id, &subnet).second) is_complete = false;
  }
  return is_complete;
}

// Adds the subnet's hosts to `index`. Returns those whose MAC address or DUID is missing or
// duplicated. Such hosts can come from the administrator's base file (--base).
boost::json::array index_hosts(const value& subnet, HostIndex& index) {
  boost::json::array others;
  for (const value& json : list_at(subnet, "reservations")) {
    KeaHost host = kea_host_of(family_of_subnet(subnet), json);
    if (host.identifier.value.empty() ||
        !index.emplace(std::move(host.identifier), IndexedHost{std::move(host.addresses), &json})
             .second)
      others.push_back(json);
  }
  return others;
}

// Returns the key of a list of such subnets, with which the names of their commands begin.
std::string list_key_of(const value& subnet) {
  return std::string(transfer::dhcp::kea_family(family_of_subnet(subnet)).subnets);
}

boost::json::object without_member(boost::json::object object, std::string_view key) {
  object.erase(key);
  return object;
}

// Collects commands in any order, and returns them in the order in which Kea must run them.
class CommandList {
 public:
  void delete_subnet(std::uint64_t id, const value& subnet) {
    add(Step::subnet_del, list_key_of(subnet) + "-del", {{"id", id}});
  }

  // Adds the commands that turn the subnet `present` into `wanted`. `present` is null for a new
  // subnet. Returns false if a changed host cannot be identified.
  bool change_subnet(std::uint64_t id, const value* present, const value& wanted) {
    const boost::json::object settings = without_member(wanted.get_object(), "reservations");
    const boost::json::object before = present != nullptr
                                           ? without_member(present->get_object(), "reservations")
                                           : without_member(settings, "pools");
    if (present == nullptr) add_for_subnet(Step::subnet_add, "-add", before);
    const bool is_resized = client::member(before, "subnet") != client::member(settings, "subnet");
    if (before != settings)
      add_for_subnet(is_resized ? Step::resize : Step::subnet_update, "-update", settings);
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
    resize,
    host_update,
    host_add,
    subnet_update,
  };

  bool change_hosts(std::uint64_t id, const value& present, const value& wanted) {
    if (list_at(present, "reservations") == list_at(wanted, "reservations")) return true;
    HostIndex before;
    HostIndex after;
    if (index_hosts(present, before) != index_hosts(wanted, after)) return false;
    std::map<std::string_view, const KeaHost::Identifier*> holders;
    for (const auto& [identifier, host] : after)
      for (const std::string& address : host.addresses) holders.emplace(address, &identifier);
    std::erase_if(before, [&](const auto& entry) {
      const KeaHost::Identifier& identifier = entry.first;
      const auto is_taken = [&](const std::string& address) {
        return holders.contains(address) && *holders.at(address) != identifier;
      };
      if (after.contains(identifier) && std::ranges::none_of(entry.second.addresses, is_taken))
        return false;
      add(Step::host_del, "reservation-del",
          {{"subnet-id", id},
           {"identifier-type", identifier.type},
           {"identifier", identifier.value},
           {"operation-target", "memory"}});
      return true;
    });
    for (const auto& [identifier, host] : after) {
      const auto old = before.find(identifier);
      if (old == before.end())
        add_for_host(Step::host_add, "reservation-add", id, *host.json);
      else if (*old->second.json != *host.json)
        add_for_host(Step::host_update, "reservation-update", id, *host.json);
    }
    return true;
  }

  void add_for_subnet(Step step, const char* verb, const value& subnet) {
    boost::json::object arguments;
    arguments[list_key_of(subnet)].emplace_array().push_back(subnet);
    add(step, list_key_of(subnet) + verb, std::move(arguments));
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

}  // namespace

std::expected<std::vector<KeaCommand>, std::string> commands_between(
    const boost::json::array& present, const boost::json::array& wanted) {
  SubnetsById before;
  SubnetsById after;
  if (!index_subnets(present, before) || !index_subnets(wanted, after))
    return std::unexpected(std::string("a subnet has no id"));
  CommandList commands;
  for (const auto& [id, subnet] : before)
    if (!after.contains(id)) commands.delete_subnet(id, *subnet);
  for (const auto& [id, subnet] : after)
    if (!commands.change_subnet(id, before.contains(id) ? before.at(id) : nullptr, *subnet))
      return std::unexpected(
          fmt::format("a host in {} has no MAC address{}", string_at(*subnet, "subnet"),
                      family_of_subnet(*subnet) == ipam::Family::ipv6 ? " or DUID" : ""));
  return commands.take();
}

}  // namespace syncer::dhcp
