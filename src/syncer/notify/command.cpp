#include "syncer/notify/command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/shell_quoting.hpp"
#include "base/try.hpp"
#include "cli/support/service_options.hpp"
#include "ipam/model/records/audit_actions.hpp"
#include "syncer/follow/stop_signals.hpp"
#include "syncer/notify/receiver.hpp"
#include "syncer/notify/runner.hpp"
#include "syncer/notify/webhook.hpp"

namespace syncer::notify {
namespace {

// The names must be in the order of the enumeration Format.
constexpr std::array<std::string_view, 4> format_names = {"json", "text", "slack", "teams"};

cli::CommandSpec notify_spec() {
  return {
      "notify",
      "Send notifications of changes. They go to a webhook, a chat channel, a program or standard "
      "output.",
      {{.name = "PROGRAM",
        .help = "program to run, which receives the notifications on its standard input. Put -- "
                "before the program, as in: -- mail -s ipam noc@example.com",
        .is_optional = true,
        .repeats = true}},
      {{"state", 0, "FILE",
        "file in which ipam records the last event that it sent, so that it can continue from "
        "there after a restart (required)"},
       {"url", 0, "URL", "webhook URL to which ipam sends the notifications with HTTP POST"},
       {"url-file", 0, "FILE",
        "file that contains the webhook URL; use this option instead of --url if the URL contains "
        "a secret"},
       {"format", 0, "FORMAT", "format of the events: json, text, slack or teams",
        std::vector<std::string>(format_names.begin(), format_names.end()), "json"},
       {"secret-file", 0, "FILE",
        "sign each webhook request with the secret in this file. The secret is 'whsec_' followed "
        "by 24 to 64 bytes in Base64. While you change secrets, put the old one and the new one on "
        "separate lines"},
       {"header-file", 0, "FILE",
        "file with extra HTTP headers to send, one 'Name: value' on each line"},
       {"receiver-ca-file", 0, "FILE",
        "verify the webhook server's certificate with the CA certificates in this file instead of "
        "the system's CAs"},
       {"action", 0, "A,B",
        "send notifications only for these kinds of change, named as in 'ipam audit', such as "
        "ip_allocated"},
       {"vrf", 0, "VRF", "send notifications only for changes in this VRF"},
       {"within", 0, "CIDR", "send notifications only for changes inside this network"},
       {"site", 0, "NAME", "send notifications only for changes to objects at this site"},
       {"tenant", 0, "NAME", "send notifications only for changes to objects of this tenant"},
       {"since",
        0,
        "START",
        "which events to send on the first run, when the --state file does not exist yet: 'now' "
        "(only new events, the default), 'start' (all stored events), or the events since a given "
        "time (2026-01-15T10:30:00Z) or after a given event ID",
        {},
        "now"},
       {.name = "reset",
        .help = "clear the record of sent events, and send all events that --since selects, even "
                "those that were already sent. --reset requires --once",
        .needs = "once"},
       {"once", 0, "", "send the events that have not been sent yet and exit, instead of waiting "
                       "for new events"},
       {"test", 0, "",
        "send a test notification and print the response; the --state file is not changed"},
       {"metrics-file", 0, "FILE", "write Prometheus metrics to this file"}},
      {"ipam notify --state chat.state --url-file slack.url --format slack --action "
       "pool_low,threshold_reached",
       "ipam notify --state cmdb.state --url https://cmdb.example.com/ipam --secret-file "
       "cmdb.secret",
       "ipam notify --state mail.state --format text -- mail -s ipam noc@example.com"}};
}

// Returns the current command-line options, for error messages that suggest a command to run.
// Secret values are replaced with placeholders, so the suggested command fails until the operator
// fills them in. If such an option were omitted, the command could print the waiting events instead
// of delivering them.
std::string repeated_options(const cli::Arguments& arguments) {
  // cli::Hints supplies the options that select the server.
  constexpr std::string_view replaced[] = {
      "since", "reset", "once", "db", "cluster", "server", "ca-cert", "client-cert", "client-key"};
  std::vector<std::string> words;
  for (const cli::OptionSpec& option : cli::all_options(notify_spec())) {
    const auto value = arguments.get(option.name);
    if (!value || std::ranges::contains(replaced, option.name)) continue;
    words.push_back("--" + option.name);
    const bool is_secret = option.name == "url" || option.name == "token";
    if (!option.value_name.empty())
      words.push_back(is_secret ? option.value_name : base::shell_word(as_one_line(*value)));
  }
  if (!arguments.positionals().empty()) words.emplace_back("-- PROGRAM...");
  return fmt::to_string(fmt::join(words, " "));
}

std::expected<ReceiverOptions, std::string> read_receiver_options(const cli::Arguments& arguments) {
  const std::string format = arguments.get("format").value_or("json");
  const auto known = std::ranges::find(format_names, format);
  if (known == format_names.end())
    return std::unexpected(
        fmt::format("--format must be json, text, slack or teams, not '{}'", format));
  const auto value = [&arguments](const char* name) { return arguments.get(name).value_or(""); };
  ReceiverOptions options{static_cast<Format>(known - format_names.begin()),
                          value("url"),
                          value("url-file"),
                          value("secret-file"),
                          value("header-file"),
                          value("receiver-ca-file"),
                          arguments.positionals()};
  if ((arguments.has("url") && arguments.has("url-file")) ||
      (options.has_url() && !options.program.empty()))
    return std::unexpected(
        "one process serves one receiver, so give only one of --url, --url-file and "
        "a program");
  for (const char* option : {"secret-file", "header-file", "receiver-ca-file"})
    if (arguments.has(option) && !options.has_url())
      return std::unexpected(fmt::format("--{} requires --url or --url-file", option));
  if (const auto url = parse_receiver_url(options.url); !url && arguments.has("url"))
    return std::unexpected("--url " + url.error());
  return options;
}

std::expected<client::Query, std::string> read_filters(const cli::Arguments& arguments) {
  client::Query filters;
  for (const char* name : {"vrf", "within", "site", "tenant"})
    if (const auto value = arguments.get(name)) filters.emplace_back(name, *value);
  if (!arguments.has("action")) return filters;
  const std::vector<std::string> actions = cli::split_list(arguments.get("action").value_or(""));
  if (actions.empty()) return std::unexpected("--action needs at least one action");
  const std::vector<std::string> known(ipam::audit_actions.begin(), ipam::audit_actions.end());
  for (const std::string& action : actions) {
    if (ipam::is_audit_action(action)) continue;
    const std::string near = cli::nearest(action, known);
    return std::unexpected(
        fmt::format("--action has the unknown action '{}'; {}", action,
                    near.empty() ? fmt::format("the actions are {}", fmt::join(known, ", "))
                                 : fmt::format("did you mean '{}'?", near)));
  }
  filters.emplace_back("action", fmt::to_string(fmt::join(actions, ",")));
  return filters;
}

std::expected<Options, std::string> read_notify_options(const cli::Arguments& arguments) {
  // Empty values are refused, so that an unset variable in a script cannot remove a filter or
  // redirect the events.
  for (const cli::OptionSpec& option : notify_spec().options)
    if (!option.value_name.empty() && arguments.get(option.name) == "")
      return std::unexpected(fmt::format("--{} must not be empty", option.name));
  if (arguments.has("test") && arguments.has("reset"))
    return std::unexpected("--test changes no state, so it cannot be combined with --reset");
  if (!arguments.has("state") && !arguments.has("test"))
    return std::unexpected("--state is required; name a file in which the position can be stored");
  TRY(auto receiver, read_receiver_options(arguments));
  TRY(auto filters, read_filters(arguments));
  if (receiver.format == Format::json) filters.emplace_back("objects", "true");
  const std::string since = arguments.get("since").value_or("now");
  auto start = parse_start(since);
  if (!start)
    return std::unexpected(fmt::format(
        "--since must be start, now, a time such as 2026-01-15T10:30:00Z or an event ID such as "
        "rev-71204-audit-812, not '{}'",
        since));
  if (ipam::parse_rfc3339(start->since) > wall_time_ms())
    return std::unexpected(
        fmt::format("--since must not be in the future, but it is {}", start->since));
  return Options{std::move(receiver),
                 std::move(filters),
                 arguments.get("state").value_or(""),
                 arguments.get("metrics-file").value_or(""),
                 *std::move(start),
                 arguments.has("reset"),
                 arguments.has("once"),
                 repeated_options(arguments)};
}

cli::CommandResult check_notify(const cli::Arguments& arguments) {
  const auto options = read_notify_options(arguments);
  if (!options) return std::unexpected(cli::usage(options.error()));
  return {};
}

cli::CommandResult send_test_event(const cli::Arguments& arguments,
                                   const cli::Environment& environment, cli::Io& io) {
  const ReceiverOptions options = *read_receiver_options(arguments);
  TRY(const auto receiver, Receiver::open(options, environment));
  Batch batch(options.format);
  batch.add(test_event(wall_time_ms()));
  const StopSignals signals;
  const Attempt attempt = receiver->deliver(batch, {.interrupt = signals.descriptor()});
  const std::string outcome =
      fmt::format("the test event to {}: {}", receiver->name(), attempt.text);
  if (!attempt.is_delivered) return std::unexpected(cli::failed("cannot deliver " + outcome));
  if (!attempt.text.empty()) io.out << "Delivered " << outcome << '\n';
  return {};
}

std::optional<cli::CommandResult> perform_test(const cli::Arguments& arguments,
                                               const cli::Environment& environment, cli::Io& io) {
  if (!arguments.has("test")) return std::nullopt;
  return send_test_event(arguments, environment, io);
}

cli::CommandResult perform_notify(cli::Context& context) {
  return run(context, *read_notify_options(context.arguments));
}

// Returns true unless both --once and --db are given. Without this rule, a run with --once during a
// server outage would open an empty local database. It would then wrongly report that the saved
// position belongs to a different database.
bool needs_running_server(const cli::Arguments& arguments) {
  return !arguments.has("once") || !arguments.has("db");
}

}  // namespace

std::vector<cli::Command> commands() {
  return {{.spec = cli::with_service_options(notify_spec()),
           .check = check_notify,
           .perform = perform_notify,
           .needs_server = needs_running_server,
           .perform_without_server = perform_test}};
}

}  // namespace syncer::notify
