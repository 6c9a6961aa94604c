#include "syncer/dhcp/kea_control.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "client/json.hpp"
#include "syncer/dhcp/kea_commands.hpp"
#include "syncer/dhcp/kea_config.hpp"

namespace syncer::dhcp {
namespace {

ReloadNeeded reload_because(const KeaError& error) {
  return {error.message, error.kind == KeaError::Kind::not_running};
}

// Returns why Kea cannot apply these commands, or nullopt if it can apply all of them. This is
// checked before the first command is sent.
std::optional<ReloadNeeded> check_commands(const std::string& socket,
                                           const std::vector<KeaCommand>& commands,
                                           bool is_top_level) {
  const auto listed = send_to_kea(socket, "list-commands");
  if (!listed) return reload_because(listed.error());
  const boost::json::array& known = client::elements_of(*listed);
  for (const KeaCommand& command : commands)
    if (std::ranges::find(known, std::string_view(command.name), client::view_of) == known.end())
      return ReloadNeeded{fmt::format("Kea lacks the command {}", command.name), true};
  if (!is_top_level &&
      std::ranges::find(commands, "subnet4-add", &KeaCommand::name) != commands.end())
    return ReloadNeeded{"a new subnet belongs to a shared network"};
  return std::nullopt;
}

}  // namespace

base::Result<base::Ok, ReloadNeeded> update_kea(const std::string& socket, std::string_view present,
                                                std::string_view wanted, bool is_top_level) {
  const auto before = parse_kea_subnets(present);
  const auto after = parse_kea_subnets(wanted);
  if (!before || !after)
    return base::fail(ReloadNeeded{"the files cannot be compared as lists of subnets"});
  const auto commands = commands_between(*before, *after);
  if (!commands) return base::fail(ReloadNeeded{commands.error()});
  if (auto needed = check_commands(socket, *commands, is_top_level))
    return base::fail(*std::move(needed));
  for (const KeaCommand& command : *commands)
    if (const auto sent = send_to_kea(socket, command.name, command.arguments); !sent)
      return base::fail(reload_because(sent.error()));
  const auto running = send_to_kea(socket, "config-get");
  if (!running) return base::fail(reload_because(running.error()));
  if (const auto subnet = first_difference(client::member(*running, "Dhcp4"), *before, *after))
    return base::fail(ReloadNeeded{fmt::format("Kea's subnet {} differs from the file", *subnet)});
  return base::Ok{};
}

base::Result<std::optional<PairStatus>, KeaError> read_pair_status(const std::string& socket) {
  const auto status = send_to_kea(socket, "status-get");
  if (status) return pair_status_in(*status);
  // Old versions of Kea lack the command status-get.
  if (status.error().kind == KeaError::Kind::unsupported) return std::optional<PairStatus>();
  return base::fail(status.error());
}

}  // namespace syncer::dhcp
