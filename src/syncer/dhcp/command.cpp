#include "syncer/dhcp/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/decisions.hpp"
#include "syncer/dhcp/installer.hpp"
#include "syncer/dhcp/kea_base.hpp"
#include "syncer/follow/follower.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace syncer::dhcp {
namespace {

constexpr const char* default_socket = "/run/kea/kea4-ctrl-socket";
// Each event causes an export, so a busy cluster is asked for at most one event per second.
constexpr const char* event_interval_ms = "1000";

cli::CommandResult check_sync(const cli::Arguments& arguments) {
  const std::string& name = arguments.positional(0);
  const auto format = transfer::parse_export_format(name);
  const auto refuse = [](std::string text) { return base::fail(cli::usage(std::move(text))); };
  if (!format || !transfer::is_dhcp_format(*format))
    return refuse(fmt::format("the DHCP server must be kea, dnsmasq or dhcpd, not '{}'", name));
  for (const char* const option : {"file", "dhcp-config", "reload", "socket", "base", "tag"})
    if (arguments.get(option) == "") return refuse(fmt::format("--{} must not be empty", option));
  if (!arguments.has("file"))
    return refuse("--file is required: name the file that the DHCP server reads");
  if (name == "dnsmasq" && arguments.has("dhcp-config"))
    return refuse("--dhcp-config cannot be used with dnsmasq, which cannot check a hosts file");
  if (name != "dnsmasq" && !arguments.has("dhcp-config"))
    return refuse("--dhcp-config is required: name the DHCP server's main configuration file");
  if (name != "kea" && !arguments.has("reload"))
    return refuse(fmt::format("--reload is required for {}, as in --reload 'systemctl {}'", name,
                              name == "dhcpd" ? "restart isc-dhcp-server" : "reload dnsmasq"));
  for (const char* const option : {"socket", "base"})
    if (name != "kea" && arguments.has(option))
      return refuse(fmt::format("--{} can be used only with kea", option));
  if (arguments.has("socket") && arguments.has("reload"))
    return refuse("--socket and --reload cannot be used together");
  const std::string file = resolved_path(arguments.get("file").value_or(""));
  for (const char* const option : {"dhcp-config", "base", "metrics-file"})
    if (const auto other = arguments.get(option); other && resolved_path(*other) == file)
      return refuse(fmt::format("--file and --{} must name different files", option));
  return base::Ok{};
}

Server server_of(const cli::Arguments& arguments) {
  return {transfer::parse_export_format(arguments.positional(0)).value_or(Server().format),
          resolved_path(arguments.get("file").value_or("")),
          arguments.get("dhcp-config").value_or(""), arguments.get("reload").value_or(""),
          arguments.get("socket").value_or(default_socket)};
}

Schedule::Time steady_time() {
  return std::chrono::duration_cast<Schedule::Time>(Clock::now().time_since_epoch());
}

class Synchronizer {
 public:
  explicit Synchronizer(cli::Context& context)
      : context_(context), arguments_(context.arguments), server_(server_of(arguments_)) {}

  cli::CommandResult run_once() {
    const auto result = round();
    auto measured = write_metrics(result && *result != Installed::reload_pending);
    if (!result) return base::fail(result.error());
    report(*result);
    return measured;
  }

  cli::CommandResult run_until_stopped() {
    Follower follower(context_.client);
    Schedule schedule;
    bool is_following = false;
    while (!follower.is_stopping()) {
      if (steady_time() >= schedule.next_round()) {
        const Schedule::Round outcome = logged_round();
        schedule.round_ended(outcome, steady_time());
        if (revision_ && !std::exchange(is_following, true))
          follower.follow(*revision_, {{"view", "touched"}, {"interval_ms", event_interval_ms}});
      }
      const Wakeup wakeup = follower.wait(Clock::time_point(schedule.next_round()));
      if (wakeup.kind == Wakeup::Kind::stop) break;
      if (wakeup.kind == Wakeup::Kind::changes && !wakeup.events.empty()) schedule.plan_changed();
      if (wakeup.kind == Wakeup::Kind::lost) {
        is_following = false;
        schedule.stream_lost();
        if (std::exchange(stream_problem_, wakeup.reason) != wakeup.reason)
          warn("the change stream was interrupted and will be reopened: " + wakeup.reason);
      }
    }
    return base::Ok{};
  }

 private:
  base::Result<std::string, cli::CommandError> fetch() {
    cli::Query query{{"format", arguments_.positional(0)}};
    for (const char* const option : {"vrf", "tag"})
      if (const auto value = arguments_.get(option)) query.emplace_back(option, *value);
    std::string text;
    const auto response = context_.client.stream("/export", query, [&text](std::string_view bytes) {
      text += bytes;
      return true;
    });
    if (!response) return base::fail(response.error());
    const std::string* const header = response->header("X-Ipam-Revision");
    const auto revision =
        header != nullptr ? base::parse_integer<std::uint64_t>(*header) : std::nullopt;
    if (!revision || text.empty())
      return base::fail(cli::failed("the response is not an ipam export. Check --server"));
    revision_ = *revision;
    return text;
  }

  base::Result<Installed, cli::CommandError> round() {
    const auto unchanged = [this](cli::CommandError error) {
      error.message = fmt::format("{} was not changed: {}", server_.file, error.message);
      return base::fail(std::move(error));
    };
    revision_.reset();
    auto text = fetch();
    if (!text) return unchanged(text.error());
    warn_of_new_omissions(left_out_in(*text));
    warn_of_volatile_leases();
    if (const auto base_file = arguments_.get("base")) {
      auto merged = merge_with_base(*text, *base_file, read_file);
      if (!merged) return unchanged(cli::failed(merged.error()));
      *text = *std::move(merged);
    }
    const auto installed = install(server_, *text, arguments_.has("force"));
    if (!installed) return base::fail(cli::failed(installed.error()));
    return *installed;
  }

  // A state that lasts is logged only once.
  Schedule::Round logged_round() {
    const auto result = round();
    const bool is_in_sync = result && *result != Installed::reload_pending;
    const bool is_unchanged = result && *result == Installed::unchanged;
    if (const auto measured = write_metrics(is_in_sync); !measured) warn(measured.error().message);
    const std::string problem = result ? "" : result.error().message;
    if (problem_ != problem && !result) context_.io.err << "Error: " << problem << '\n';
    if (result && (problem_ != problem || !is_unchanged)) report(*result);
    problem_ = problem;
    if (!revision_) return Schedule::Round::no_export;
    return is_unchanged ? Schedule::Round::unchanged : Schedule::Round::attempted;
  }

  std::size_t count_hosts() const {
    const auto text = read_file(server_.file);
    return text ? hosts_in(*text).size() : 0;
  }

  void report(Installed installed) {
    const bool is_pending = installed == Installed::reload_pending;
    const bool is_unchanged = installed == Installed::unchanged;
    const std::size_t hosts = count_hosts();
    if (is_pending)
      warn(fmt::format("Kea is not listening on {}, so the reload is pending. If Kea is running, "
                       "check its control-socket setting and --socket", server_.socket));
    if (context_.format == cli::OutputFormat::json) {
      const char* const result = is_unchanged ? "unchanged" : is_pending ? "pending" : "reloaded";
      cli::print_json(context_.io, boost::json::serialize(boost::json::object{
                                       {"file", server_.file},
                                       {"hosts", hosts},
                                       {"revision", revision_.value_or(0)},
                                       {"result", result}}));
    } else {
      const char* const result = is_unchanged ? "is up to date"
                                 : is_pending ? "was written"
                                              : "was written and reloaded";
      context_.io.out << fmt::format("{} {} ({} host{}).\n", server_.file, result, hosts,
                                     hosts == 1 ? "" : "s");
    }
    context_.io.out.flush();
  }

  void warn(const std::string& text) {
    context_.io.err << "Warning: " << cli::printable(text) << '\n';
  }

  void warn_of_new_omissions(std::vector<std::string> omissions) {
    for (const std::string& omission : omissions)
      if (!std::ranges::binary_search(omissions_, omission)) warn("left out " + omission);
    std::ranges::sort(omissions);
    omissions_ = std::move(omissions);
  }

  void warn_of_volatile_leases() {
    const bool forgets = server_.format == transfer::ExportFormat::kea &&
                         forgets_leases_at_reload(server_.configuration, read_file);
    if (!std::exchange(forgets_leases_, forgets) && forgets)
      warn(fmt::format("the lease-database of {} has \"persist\": false, so Kea forgets its leases "
                       "at every reload and can lease one address to two clients. Remove that "
                       "setting", server_.configuration));
  }

  // After a failure, the time of the last success comes from the file, so it survives a restart.
  cli::CommandResult write_metrics(bool is_in_sync) const {
    const auto path = arguments_.get("metrics-file");
    if (!path) return base::Ok{};
    Gauges gauges{.is_in_sync = is_in_sync, .hosts = count_hosts()};
    if (is_in_sync)
      gauges.last_success_seconds =
          std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    else if (const auto previous = read_file(*path))
      gauges.last_success_seconds = last_success_in(*previous);
    const auto written = replace_file(*path, metrics_text(gauges));
    if (!written) return base::fail(cli::failed("the metrics are not updated: " + written.error()));
    return base::Ok{};
  }

  cli::Context& context_;
  const cli::Arguments& arguments_;
  const Server server_;
  std::optional<std::uint64_t> revision_;  // It is set if the last round received an export.
  std::vector<std::string> omissions_;     // The sorted warnings of the last export.
  std::optional<std::string> problem_;     // It is empty after a success, and unset at the start.
  std::string stream_problem_;
  bool forgets_leases_ = false;  // The last round found this in Kea's configuration.
};

cli::CommandResult perform_sync(cli::Context& context) {
  Synchronizer synchronizer(context);
  return context.arguments.has("once") ? synchronizer.run_once() : synchronizer.run_until_stopped();
}

cli::CommandSpec sync_spec() {
  return {
      "dhcp sync",
      "Keep the hosts of Kea, dnsmasq or ISC dhcpd equal to the address plan.",
      {{.name = "TYPE",
        .help = "DHCP server: kea, dnsmasq or dhcpd",
        .choices = {"kea", "dnsmasq", "dhcpd"}}},
      {{"file", 0, "FILE", "file that ipam writes and the DHCP server reads (required)"},
       {"dhcp-config", 0, "FILE",
        "main configuration of the DHCP server, which includes --file and is checked before each "
        "reload (required for kea and dhcpd)"},
       {"reload", 0, "COMMAND",
        "shell command that makes the DHCP server read the file again (required for dnsmasq and "
        "dhcpd)"},
       {.name = "socket",
        .value_name = "FILE",
        .help = "with kea: the control socket",
        .fallback = default_socket},
       {"base", 0, "FILE",
        "with kea: JSON list of subnets whose ids, options and other settings are kept"},
       {"vrf", 0, "VRF", "VRF of the networks (default: the default VRF)"},
       {.name = "tag",
        .value_name = "TAG",
        .help = "serve the IPv4 networks that have this tag",
        .fallback = std::string(transfer::dhcp::dhcp_tag)},
       {"once", 0, "", "synchronize once and exit instead of following changes"},
       {"force", 0, "", "allow a change that removes more than half of the hosts"},
       {"metrics-file", 0, "FILE", "write Prometheus metrics to this file after every attempt"}},
      {"ipam dhcp sync kea --file /etc/kea/ipam.json --dhcp-config /etc/kea/kea-dhcp4.conf",
       "ipam dhcp sync dnsmasq --file /etc/dnsmasq.hosts --reload 'systemctl reload dnsmasq'",
       "ipam dhcp sync dhcpd --file /etc/dhcp/ipam.conf --dhcp-config /etc/dhcp/dhcpd.conf "
       "--reload 'systemctl restart isc-dhcp-server' --once"}};
}

}  // namespace

std::vector<cli::Command> commands() {
  return {{.spec = sync_spec(),
           .check = check_sync,
           .perform = perform_sync,
           .needs_server = [](const cli::Arguments& arguments) { return !arguments.has("once"); }}};
}

}  // namespace syncer::dhcp
