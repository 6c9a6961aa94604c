#include "cli/support/service_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/services/service_report.hpp"
#include "cli/target.hpp"

namespace cli {
namespace {

std::expected<std::uint64_t, UsageError> expected_interval_seconds(const Arguments& arguments) {
  const auto text = arguments.get("expect-every");
  if (!text) return api::service_interval_seconds_default;
  return parse_number("--expect-every", *text, 1, api::service_interval_seconds_max);
}

}  // namespace

CommandSpec with_service_options(CommandSpec spec) {
  spec.options.push_back({"name", 0, "NAME",
                          "name to show for this process in 'ipam service list' (default: "
                          "generated from the command and this machine's host name)"});
  // A command without --once, such as `ipam scan`, always exits after one run.
  const bool runs_continuously = std::ranges::contains(spec.options, "once", &OptionSpec::name);
  spec.options.push_back(
      {"expect-every", 0, "SECONDS",
       runs_continuously
           ? "report this process's status to the ipam server at least this often, in seconds "
             "(default 60). After three missed reports, 'ipam service list' shows the process as "
             "'silent'. With --once, the status is reported only if you give this option"
           : "if you schedule this command yourself, for example with cron, tell the server to "
             "expect a run every so many seconds. 'ipam service list' then shows the latest "
             "result, or the status 'silent' after three missed runs"});
  return spec;
}

CommandResult check_service_options(const CommandSpec& spec, const Arguments& arguments) {
  if (!std::ranges::contains(spec.options, "expect-every", &OptionSpec::name)) return {};
  if (const auto name = arguments.get("name"); name && !api::is_service_name(*name))
    return std::unexpected(usage(fmt::format("--name must have {}", api::service_name_rule)));
  const auto interval = expected_interval_seconds(arguments);
  if (!interval) return std::unexpected(usage(interval.error()));
  return {};
}

ServiceSettings service_settings(Context& context) {
  const Arguments& arguments = context.arguments;
  // A service runs for long, so each request must follow changes of DNS and of load balancers.
  context.client.connection().keep_open(false);
  ServiceSettings settings{.client = context.client,
                           .log = context.io.err,
                           .name = arguments.get("name"),
                           .is_dry_run = arguments.has("dry-run")};
  if (arguments.has("expect-every"))
    settings.interval_seconds = *expected_interval_seconds(arguments);
  settings.with_new_client =
      [&context](const ServiceSettings::UseClient& use) -> std::expected<void, CommandError> {
    auto target =
        choose_target(context.arguments, context.environment, context.hooks, context.login,
                      /*cluster_command=*/false, /*needs_server=*/true, DataUse::read);
    if (!target) return std::unexpected(target.error());
    target->connection->keep_open(false);
    const auto token = choose_token(context.arguments, context.environment);
    Client client(*target->connection, target->name,
                  token && !token->empty() ? *token : target->token);
    use(client);
    return {};
  };
  return settings;
}

}  // namespace cli
