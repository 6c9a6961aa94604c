// `ipam service list` and `ipam service forget`, and `ipam dns status` and `ipam dhcp status`.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "base/try.hpp"
#include "cli/commands.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/lists/list.hpp"
#include "cli/piped/columns.hpp"

namespace cli {
namespace {

std::vector<Column> service_columns_for_people() {
  const auto last_success = [](const boost::json::object& service) {
    return shown_time(or_never(service, "last_success_at"));
  };
  return {{.title = "Name", .text = field("name"), .shrinks = true},
          {.title = "State", .text = field("state"), .is_state = true},
          {.title = "Last success", .text = last_success},
          secondary({.title = "Token", .text = field("token"), .shrinks = true}),
          required({.title = "Message", .text = first_service_message, .shrinks = true})};
}

// Lists the services of one kind, or all of them if `kind` is empty.
CommandResult list_services(Context& context, std::string_view kind) {
  TRY(auto body, context.client.get("/services"));
  TRY(auto services, context.client.list(body));
  if (!kind.empty()) {
    const auto is_other = [kind](const boost::json::value& service) {
      return text_of(service.as_object(), "kind") != kind;
    };
    services.erase(std::remove_if(services.begin(), services.end(), is_other), services.end());
    body = boost::json::serialize(services);
  }
  auto printed = print_returned_list(context, body,
                                     {.columns = piped::service_columns(),
                                      .if_empty = "No services found",
                                      .for_people = {service_columns_for_people()}});
  if (!printed || !context.arguments.has("check")) return printed;
  std::vector<std::string> faults;
  for (const boost::json::value& service : services) {
    const std::string state = text_of(service.as_object(), "state");
    if (state == "failing" || state == "silent")
      faults.push_back(fmt::format("{} is {}", text_of(service.as_object(), "name"), state));
  }
  if (faults.empty()) return {};
  context.io.out.flush();
  return std::unexpected(failed(printable(fmt::to_string(fmt::join(faults, ", ")))));
}

// Finds a service by ID or by name. A matching ID takes precedence, so that every service can be
// selected even if another service has that ID as its name.
std::expected<std::string, CommandError> find_service(Client& client, const std::string& wanted) {
  TRY(const auto body, client.get("/services"));
  TRY(const auto services, client.list(body));
  std::string id;
  std::vector<std::string> matches;
  for (const boost::json::value& value : services) {
    const boost::json::object& service = value.as_object();
    if (text_of(service, "id") == wanted) return wanted;
    if (text_of(service, "name") != wanted) continue;
    id = text_of(service, "id");
    const std::string token = text_of(service, "token");
    matches.push_back(fmt::format("{} ({}, {})", id, token.empty() ? "no token" : "token " + token,
                                  text_of(service, "state")));
  }
  if (matches.size() == 1) return id;
  return std::unexpected(failed(printable(
      matches.empty()
          ? fmt::format("no service has the name or ID '{}'. See `ipam service list`", wanted)
          : fmt::format("several services have the name '{}', so nothing was removed. Give one of "
                        "these IDs: {}",
                        wanted, fmt::join(matches, ", ")))));
}

CommandResult service_forget(Context& context) {
  TRY(const auto id, find_service(context.client, context.arguments.positional(0)));
  TRY_VOID(context.client.remove("/services/" + id));
  return print(
      context,
      {.message = "The service was removed from the list. It returns if it reports again."});
}

}  // namespace

std::vector<Command> service_commands() {
  const OptionSpec check{"check", 0, "",
                         "exit with status 1 if a listed process has failed or has stopped "
                         "reporting to ipam; useful for monitoring"};
  return {{.spec = {"service list",
                    "Show the status of the services that report to ipam. These include 'ipam dns "
                    "sync', 'ipam dhcp sync' and scheduled scans.",
                    {},
                    {check},
                    {"ipam service list", "ipam service list --check"}},
           .perform = [](Context& context) { return list_services(context, ""); }},
          {.spec = {"dns status",
                    "Show the status of each 'ipam dns sync' process. The list shows whether it is "
                    "up to date, and its last error.",
                    {},
                    {check},
                    {"ipam dns status"}},
           .perform = [](Context& context) { return list_services(context, "dns"); }},
          {.spec = {"dhcp status",
                    "Show the status of each 'ipam dhcp sync' process. The list shows whether it "
                    "is up to date, and its last error.",
                    {},
                    {check},
                    {"ipam dhcp status --check"}},
           .perform = [](Context& context) { return list_services(context, "dhcp"); }},
          {.spec = {"service forget",
                    "Remove a stopped service from 'ipam service list'.",
                    {{"SERVICE", "name or id of the service, as shown by 'ipam service list'"}},
                    {},
                    {"ipam service forget dns-ns1-3fa2c1"}},
           .perform = service_forget}};
}

}  // namespace cli
