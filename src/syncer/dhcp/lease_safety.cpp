#include "syncer/dhcp/lease_safety.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "client/json.hpp"
#include "syncer/dhcp/kea_requirements.hpp"

namespace syncer::dhcp {
namespace {

// Returns a subnet that no subnet of `others` contains.
std::optional<ipam::Prefix> subnet_outside(const boost::json::array& subnets,
                                           const boost::json::array& others) {
  const SubnetsByPrefix index = subnets_by_prefix(others);
  for (const auto& entry : subnets_by_prefix(subnets)) {
    const auto contains_it = [&entry](const boost::json::value* other) {
      const auto prefix = parse_kea_prefix(string_at(*other, "subnet"));
      return prefix && prefix->contains(entry.first);
    };
    if (std::ranges::none_of(subnets_overlapping(index, entry.first), contains_it))
      return entry.first;
  }
  return std::nullopt;
}

}  // namespace

std::expected<void, std::string> check_pools(const boost::json::array& wanted,
                                             const KeaSettings& settings) {
  if (!settings.balances_load) return {};
  // A list of several classes admits the clients of any of them.
  const auto has_one_member = [&settings](const boost::json::value& owner) {
    const auto classes = client_classes_of(owner);
    return classes.size() == 1 && settings.member_classes.contains(*classes.begin());
  };
  for (const auto& subnet : wanted)
    for (const auto& [list, name] : {std::pair("pools", "pool"), {"pd-pools", "prefix"}})
      for (const auto& pool : list_at(subnet, list))
        if (!has_one_member(pool) && !has_one_member(subnet))
          return std::unexpected(fmt::format(
              "both members of the load-balancing pair would use the pool {}, and could lease one "
              "address to two clients. Use the mode hot-standby, or create one pool for each "
              "member and give it \"client-class\": \"HA_<name of the member>\" in a --base file",
              string_at(pool, name)));
  return {};
}

std::optional<std::string> changed_subnet_id(const boost::json::array& present,
                                             const boost::json::array& wanted) {
  const SubnetsByPrefix after = subnets_by_prefix(wanted);
  for (const auto& [prefix, before] : subnets_by_prefix(present)) {
    if (list_at(*before, "pools").empty() && list_at(*before, "pd-pools").empty() &&
        list_at(*before, "reservations").empty())
      continue;
    const auto has_same_id = [old = before](const boost::json::value* subnet) {
      return client::member(*old, "id") == client::member(*subnet, "id");
    };
    // If the file left the ID to Kea, the merge with a base file writes Kea's choice. Only the ID
    // that ipam derives from the address is then a change.
    const auto id_of = [](const boost::json::value* subnet) {
      return client::whole_number_of(client::member(*subnet, "id")).value_or(0);
    };
    if (id_of(before) == 0 && after.contains(prefix) &&
        id_of(after.at(prefix)) != transfer::dhcp::derived_subnet_id(prefix))
      continue;
    // The entries of a base file may overlap each other, which is no change.
    if (after.contains(prefix) && has_same_id(after.at(prefix))) continue;
    for (const auto* const subnet : subnets_overlapping(after, prefix))
      if (!has_same_id(subnet))
        return fmt::format("the new subnet {} has another ID than the former subnet {}",
                           string_at(*subnet, "subnet"), string_at(*before, "subnet"));
  }
  return std::nullopt;
}

std::expected<void, std::string> check_subnet_ids(const boost::json::array& present,
                                                  const boost::json::array& wanted,
                                                  const KeaSettings& settings) {
  const auto settings_fit = check_settings(Purpose::changing_ids, settings.configured, settings);
  // A reload is not enough for a pair. The reloaded member copies leases with the former ID from
  // its partner, and each member rejects the other's updates.
  if (settings.has_lease_file && settings_fit.has_value() && !settings.is_paired) return {};
  const auto change = changed_subnet_id(present, wanted);
  if (!change) return {};
  std::string remedy = settings_fit.error_or("A reload cannot correct the leases of a pair");
  if (!settings.has_lease_file)
    remedy = fmt::format(
        "Stop Kea, run the command with --once --force, correct subnet_id in the "
        "table {}, and start Kea",
        settings.family.lease_table);
  else if (settings.is_paired)
    remedy += ". To apply the change, stop both members of the pair, run the command with --once "
              "--force on each, and start them";
  return std::unexpected(
      fmt::format("{}, so its clients would lose their leases, even of reserved addresses. {}",
                  *change, remedy));
}

std::expected<void, std::string> check_partnership(const boost::json::array& present,
                                                   const boost::json::array& wanted,
                                                   const KeaSettings& settings) {
  const auto settings_fit =
      check_settings(Purpose::changing_subnets, settings.configured, settings);
  if (settings_fit) return {};
  auto subnet = subnet_outside(wanted, present);
  // The primary reloads first, so a removed subnet matters only if its partner also grants leases.
  if (!subnet && settings.balances_load) subnet = subnet_outside(present, wanted);
  if (!subnet) return {};
  return std::unexpected(
      fmt::format("the members of the pair would change the subnet {} at different times. {}",
                  ipam::to_string(*subnet), settings_fit.error()));
}

}  // namespace syncer::dhcp
