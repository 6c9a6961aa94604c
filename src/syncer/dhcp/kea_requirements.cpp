#include "syncer/dhcp/kea_requirements.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/kea_host.hpp"

namespace syncer::dhcp {
namespace {

bool flag_at(const boost::json::value& owner, std::string_view key, bool fallback) {
  const bool* const flag = client::member(owner, key).if_bool();
  return flag != nullptr ? *flag : fallback;
}

bool has_interfaces(const boost::json::value& server, const KeaSettings& /*settings*/) {
  return !list_at(client::member(server, "interfaces-config"), "interfaces").empty();
}

// DHCPv4 always needs MAC addresses. DHCPv6 needs only the identifiers that its hosts have.
bool identifies_by(std::string_view type, const boost::json::value& server,
                   const KeaSettings& settings) {
  const auto& names = client::member(server, "host-reservation-identifiers");
  if (names.is_null() || std::ranges::contains(client::elements_of(names), type, client::view_of))
    return true;
  if (!settings.family.is_ipv6()) return type != "hw-address";
  const auto needs_it = [type](const boost::json::value& owner) {
    for (const auto& subnet : client::elements_of(subnets_of(owner)))
      for (const auto& host : list_at(subnet, "reservations"))
        if (!string_at(host, type).empty()) return true;
    return false;
  };
  return !needs_it(server) && std::ranges::none_of(list_at(server, "shared-networks"), needs_it);
}

bool identifies_by_mac(const boost::json::value& server, const KeaSettings& settings) {
  return identifies_by("hw-address", server, settings);
}

bool identifies_by_duid(const boost::json::value& server, const KeaSettings& settings) {
  return identifies_by("duid", server, settings);
}

// A subnet inherits the setting from its shared network, which inherits it from the server.
bool uses_reservations(const boost::json::value& server, const KeaSettings& settings) {
  static constexpr std::string_view key = "reservations-in-subnet";
  const auto uses_all = [&](const boost::json::value& owner) {
    const bool inherited = flag_at(owner, key, flag_at(server, key, true));
    const SubnetsByPrefix subnets = subnets_by_prefix(client::elements_of(subnets_of(owner)));
    return std::ranges::all_of(subnets, [&](const auto& entry) {
      return flag_at(*entry.second, key, inherited) ||
             list_at(*entry.second, "reservations").empty() ||
             settings.other_subnets.contains(entry.first);
    });
  };
  return uses_all(server) && std::ranges::all_of(list_at(server, "shared-networks"), uses_all);
}

bool stores_leases(const boost::json::value& server, const KeaSettings& settings) {
  return !settings.has_lease_file ||
         flag_at(client::member(server, "lease-database"), "persist", true);
}

bool tolerates_rejections(const boost::json::value& server, const KeaSettings& settings) {
  if (!settings.needs_unlimited_rejections) return true;
  for (const auto& library : list_at(server, "hooks-libraries"))
    for (const auto& pair : list_at(client::member(library, "parameters"), "high-availability"))
      if (string_at(pair, "mode") != "passive-backup" &&
          client::whole_number_of(client::member(pair, "max-rejected-lease-updates")) != 0U)
        return false;
  return true;
}

bool fixes_leases(const boost::json::value& server, const KeaSettings& /*settings*/) {
  return string_at(client::member(server, "sanity-checks"), "lease-checks").starts_with("fix");
}

// An unreadable configuration is left for Kea's checker to report.
bool has_control_socket(const boost::json::value& server, const KeaSettings& settings) {
  return !server.is_object() || !settings.socket.empty();
}

// "reservation-mode" is the notation of Kea before 1.9.1, which Kea 2 still accepts.
bool uses_global_reservations(const boost::json::value& owner, bool inherited) {
  const std::string_view mode = string_at(owner, "reservation-mode");
  return flag_at(owner, "reservations-global", mode.empty() ? inherited : mode == "global");
}

std::string reservation_name(const boost::json::value& host, ipam::Family family) {
  if (const auto [type, value] = kea_host_of(family, host).identifier; !value.empty())
    return type == "duid" ? "duid " + value : value;
  for (const char* const key : {"hw-address", "client-id", "duid", "circuit-id", "flex-id"})
    if (!string_at(host, key).empty()) return fmt::format("{} {}", key, string_at(host, key));
  return {};
}

struct Requirement {
  Purpose purpose;
  bool (*is_met)(const boost::json::value& server, const KeaSettings& settings);
  std::string_view message;
};

constexpr std::array<Requirement, 8> kea_requirements{{
    {Purpose::serving, has_interfaces,
     R"(Kea listens on no interface. List one in "interfaces-config", and restart Kea)"},
    {Purpose::serving, identifies_by_mac,
     R"(Kea ignores reservations for MAC addresses. Add "hw-address" to )"
     R"("host-reservation-identifiers", and restart Kea)"},
    {Purpose::serving, identifies_by_duid,
     R"(Kea ignores reservations for DUIDs. Add "duid" to "host-reservation-identifiers", and )"
     "restart Kea"},
    {Purpose::serving, uses_reservations,
     R"(Kea ignores the reservations of a subnet. Set "reservations-in-subnet": true, and )"
     "restart Kea"},
    {Purpose::controlling, has_control_socket,
     R"(Kea has no control socket of the type "unix", so it cannot be reloaded. Add one to the )"
     R"(list "control-sockets", or as "control-socket" in Kea 2, and restart Kea)"},
    {Purpose::reloading, stores_leases,
     "Kea forgets its leases at every reload and can lease one address to two clients. Remove "
     R"("persist": false from "lease-database")"},
    {Purpose::changing_subnets, tolerates_rejections,
     "Kea can end its high-availability partnership while only one member has a subnet. Set "
     R"("max-rejected-lease-updates": 0 in "high-availability" on both members)"},
    {Purpose::changing_ids, fixes_leases,
     R"(Kea's configuration needs "sanity-checks": {"lease-checks": "fix"})"},
}};

}  // namespace

std::expected<void, std::string> check_settings(Purpose purpose, const boost::json::value& server,
                                                const KeaSettings& settings) {
  std::string text;
  for (const Requirement& requirement : kea_requirements)
    if (requirement.purpose == purpose && !requirement.is_met(server, settings))
      text.append(text.empty() ? "" : ". ").append(requirement.message);
  if (text.empty()) return {};
  return std::unexpected(text);
}

std::vector<RivalReservation> rival_reservations(std::string_view file,
                                                 const boost::json::value& configured) {
  if (list_at(configured, "reservations").empty()) return {};
  const bool inherited = uses_global_reservations(enclosing_shared_network(configured),
                                                  uses_global_reservations(configured, false));
  const boost::json::array list = parse_kea_subnets(file).value_or(boost::json::array());
  SubnetsByPrefix subnets = subnets_by_prefix(list);
  std::erase_if(subnets, [inherited](const auto& entry) {
    return !uses_global_reservations(*entry.second, inherited);
  });
  if (subnets.empty()) return {};
  const ipam::Family family = subnets.begin()->first.base.family;
  std::set<std::string> planned;
  for (const auto& entry : subnets)
    for (const auto& host : list_at(*entry.second, "reservations"))
      planned.insert(reservation_name(host, family));
  const auto is_in_subnet = [&](const std::string& text) {
    const auto address = parse_kea_prefix(fmt::format("{}/{}", text, ipam::bits_of(family)));
    return address && !subnets_overlapping(subnets, *address).empty();
  };
  std::vector<RivalReservation> rivals;
  for (const auto& host : list_at(configured, "reservations")) {
    std::string name = reservation_name(host, family);
    const bool is_planned = planned.contains(name);
    const std::vector<std::string> addresses = kea_host_of(family, host).addresses;
    if (!is_planned && std::ranges::none_of(addresses, is_in_subnet)) continue;
    if (!addresses.empty()) name += fmt::format(" ({})", fmt::join(addresses, ", "));
    rivals.push_back(
        {name, fmt::format("{}. Move it into its subnet in the --base file, or delete it",
                           is_planned ? "is overridden by ipam's host, and outlasts its release"
                                      : "keeps an address that ipam can give to another host")});
  }
  return rivals;
}

bool has_command_hooks(const boost::json::value& server) {
  const auto loads = [&server](std::string_view name) {
    return std::ranges::any_of(list_at(server, "hooks-libraries"), [name](const auto& hook) {
      return string_at(hook, "library").ends_with(name);
    });
  };
  return loads("libdhcp_host_cmds.so") && loads("libdhcp_subnet_cmds.so");
}

bool predates_rejection_limit(std::string_view version) {
  constexpr std::array<int, 3> first_with_limit{2, 3, 1};
  const auto parts = base::split_list(version, " \n.-");
  for (std::size_t i = 0; i < std::min(parts.size(), first_with_limit.size()); ++i) {
    const auto number = base::parse_integer<int>(parts[i]);
    if (number != first_with_limit.at(i)) return number && *number < first_with_limit.at(i);
  }
  return false;
}

}  // namespace syncer::dhcp
