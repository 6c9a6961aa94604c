#include "syncer/dhcp/kea_control.hpp"

#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>

#include <algorithm>
#include <memory>

#include "base/try.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/lease_safety.hpp"

namespace syncer::dhcp {
namespace {

// Returns an interface that has a carrier and an IPv4 address although Kea's errors name it. A
// reload while the link is still down would only interrupt the other links.
std::string recovered_interface_in(const boost::json::value& sockets) {
  ifaddrs* first = nullptr;
  if (string_at(sockets, "status") != "failed" || ::getifaddrs(&first) != 0) return {};
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  const std::string errors = client::text_of(sockets.get_object(), "errors");
  for (const ifaddrs* one = first; one != nullptr; one = one->ifa_next)
    if (one->ifa_addr != nullptr && one->ifa_addr->sa_family == AF_INET &&
        (one->ifa_flags & IFF_RUNNING) != 0 &&
        errors.contains(fmt::format("the interface {} ", one->ifa_name)))
      return one->ifa_name;
  return {};
}

KeaError incomplete_kea_response(std::string_view command, std::string_view field) {
  return {KeaError::Kind::failed,
          fmt::format("Kea's response to {} lacks the field {}. Check that the control socket "
                      "belongs to kea-dhcp4", command, field)};
}

}  // namespace

std::expected<KeaStatus, KeaError> read_kea_status(const std::string& socket) {
  const auto status = send_to_kea(socket, "status-get");
  // Old versions of Kea lack the command status-get.
  if (!status && status.error().kind == KeaError::Kind::unsupported) return KeaStatus{};
  if (!status) return std::unexpected(status.error());
  if (!status->is_object())
    return std::unexpected(incomplete_kea_response("status-get", "arguments"));
  return KeaStatus{pair_status_in(*status), outage_in(*status),
                   recovered_interface_in(client::member(*status, "sockets")),
                   client::whole_number_of(client::member(*status, "pid"))};
}

std::expected<boost::json::value, KeaError> read_kea_configuration(const std::string& socket) {
  TRY(auto response, send_to_kea(socket, "config-get"));
  if (!client::member(response, "Dhcp4").is_object())
    return std::unexpected(incomplete_kea_response("config-get", "Dhcp4"));
  return std::move(response.get_object()["Dhcp4"]);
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
  if (!is_top_level &&
      std::ranges::find(*commands, "subnet4-add", &KeaCommand::name) != commands->end())
    return std::unexpected(ReloadNeeded{"a new subnet belongs to a shared network"});
  return *std::move(commands);
}

}  // namespace syncer::dhcp
