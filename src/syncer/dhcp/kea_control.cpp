#include "syncer/dhcp/kea_control.hpp"

#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/in.h>

#include <algorithm>
#include <functional>
#include <memory>

#include "base/try.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/lease_safety.hpp"

namespace syncer::dhcp {
namespace {

void visit_interface_addresses(const std::function<void(const ifaddrs&)>& visit) {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return;
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next) visit(*one);
}

bool has_address_of(const ifaddrs& entry, ipam::Family family) {
  return entry.ifa_addr != nullptr &&
         entry.ifa_addr->sa_family == (family == ipam::Family::ipv6 ? AF_INET6 : AF_INET);
}

// Returns an interface that has a carrier and an address although Kea's errors name it. A reload
// while the link is still down would only interrupt the other links.
std::string recovered_interface_in(const boost::json::value& sockets, ipam::Family family) {
  if (string_at(sockets, "status") != "failed") return {};
  const std::string errors = client::text_of(sockets.get_object(), "errors");
  std::string found;
  visit_interface_addresses([&](const ifaddrs& one) {
    if (found.empty() && has_address_of(one, family) && (one.ifa_flags & IFF_RUNNING) != 0 &&
        errors.contains(fmt::format("the interface {} ", one.ifa_name)))
      found = one.ifa_name;
  });
  return found;
}

KeaError incomplete_kea_response(std::string_view command, std::string_view field,
                                 const KeaFamily& family) {
  return {KeaError::Kind::failed,
          fmt::format("Kea's response to {} lacks the field {}. Check that the control socket "
                      "belongs to {}",
                      command, field, family.program)};
}

}  // namespace

std::expected<KeaStatus, KeaError> read_kea_status(const std::string& socket,
                                                   const KeaFamily& family) {
  const auto status = send_to_kea(socket, "status-get");
  // Old versions of Kea lack the command status-get.
  if (!status && status.error().kind == KeaError::Kind::unsupported) return KeaStatus{};
  if (!status) return std::unexpected(status.error());
  if (!status->is_object())
    return std::unexpected(incomplete_kea_response("status-get", "arguments", family));
  return KeaStatus{pair_status_in(*status), outage_in(*status),
                   recovered_interface_in(client::member(*status, "sockets"), family.family),
                   client::whole_number_of(client::member(*status, "pid"))};
}

std::expected<boost::json::value, KeaError> read_kea_configuration(const std::string& socket,
                                                                   const KeaFamily& family) {
  TRY(auto response, send_to_kea(socket, "config-get"));
  if (!client::member(response, family.server).is_object())
    return std::unexpected(incomplete_kea_response("config-get", family.server, family));
  return std::move(response.get_object()[family.server]);
}

Interfaces read_interfaces() {
  Interfaces interfaces;
  visit_interface_addresses([&interfaces](const ifaddrs& one) {
    if ((one.ifa_flags & IFF_LOOPBACK) != 0) return;
    std::vector<ipam::Address>& addresses = interfaces[one.ifa_name];
    if (!has_address_of(one, ipam::Family::ipv6)) return;
    ipam::Address& address = addresses.emplace_back(ipam::Family::ipv6);
    for (const std::uint8_t byte :
         reinterpret_cast<const sockaddr_in6*>(one.ifa_addr)->sin6_addr.s6_addr)
      address.value = address.value << 8U | byte;
  });
  return interfaces;
}

std::expected<std::vector<KeaCommand>, ReloadNeeded> commands_for_kea(
    const std::string& socket, const boost::json::array& served, const boost::json::array& wanted,
    bool is_top_level) {
  // Kea corrects the subnet IDs of its leases only when it loads the lease file.
  if (const auto change = changed_subnet_id(served, wanted))
    return std::unexpected(ReloadNeeded{*change});
  auto commands = commands_between(served, wanted);
  if (!commands) return std::unexpected(ReloadNeeded{commands.error()});
  const auto listed = send_to_kea(socket, "list-commands");
  if (!listed) return std::unexpected(ReloadNeeded{listed.error().message});
  const boost::json::array& known = client::elements_of(*listed);
  for (const KeaCommand& command : *commands)
    if (!std::ranges::contains(known, std::string_view(command.name), client::view_of))
      return std::unexpected(
          ReloadNeeded{fmt::format("Kea lacks the command {}", command.name), true});
  const auto adds_subnet = [](const KeaCommand& one) {
    return one.name.starts_with("subnet") && one.name.ends_with("-add");
  };
  if (!is_top_level && std::ranges::any_of(*commands, adds_subnet))
    return std::unexpected(ReloadNeeded{"a new subnet belongs to a shared network"});
  return *std::move(commands);
}

}  // namespace syncer::dhcp
