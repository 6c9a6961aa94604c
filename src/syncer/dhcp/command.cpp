#include "syncer/dhcp/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <random>
#include <thread>
#include <utility>

#include "base/text.hpp"
#include "base/try.hpp"
#include "cli/support/service_options.hpp"
#include "syncer/dhcp/config_text.hpp"
#include "syncer/dhcp/decisions.hpp"
#include "syncer/dhcp/guard.hpp"
#include "syncer/dhcp/installer.hpp"
#include "syncer/dhcp/plan_reader.hpp"
#include "syncer/dhcp/proposal.hpp"
#include "syncer/dhcp/served_networks.hpp"
#include "syncer/dhcp/sync_state.hpp"
#include "syncer/follow/follower.hpp"
#include "syncer/follow/service_reporter.hpp"
#include "transfer/export/dhcp_writer.hpp"

namespace syncer::dhcp {
namespace {

constexpr std::uint64_t reload_interval_seconds_max = 86'400;
// Kea's state is polled at these intervals while the status is `failing` or `pending`.
constexpr std::chrono::milliseconds failure_poll_interval{5000};
constexpr std::chrono::milliseconds pair_poll_interval{500};
// A single run waits this long for Kea to clean up its lease file, which usually takes seconds.
constexpr std::chrono::seconds busy_time_max{30};
// The minimum interval between change events, which this command passes to the ipam server. Each
// event causes an export, so the interval limits the load on a busy cluster.
constexpr const char* event_interval_ms = "1000";

std::expected<std::uint64_t, cli::UsageError> reload_interval_of(const cli::Arguments& arguments) {
  return cli::parse_number("reload-interval", arguments.get("reload-interval").value_or(""), 0,
                           reload_interval_seconds_max);
}

cli::CommandResult check_sync(const cli::Arguments& arguments) {
  const std::string& name = arguments.positional(0);
  const auto format = transfer::parse_export_format(name);
  const auto refuse = [](std::string text) { return std::unexpected(cli::usage(std::move(text))); };
  if (!format || !transfer::is_dhcp_format(*format))
    return refuse(
        fmt::format("the DHCP server must be kea, kea6, dnsmasq or dhcpd, not '{}'", name));
  for (const char* const option : {"file", "dhcp-config", "reload", "socket", "base", "tag"})
    if (arguments.get(option) == "") return refuse(fmt::format("--{} must not be empty", option));
  if (!arguments.has("file"))
    return refuse("--file is required: name the file that the DHCP server reads");
  if (name == "dnsmasq" && arguments.has("dhcp-config"))
    return refuse("--dhcp-config cannot be used with dnsmasq, which cannot check a hosts file");
  if (name != "dnsmasq" && !arguments.has("dhcp-config"))
    return refuse("--dhcp-config is required: name the DHCP server's main configuration file");
  if (!transfer::is_kea_format(*format) && !arguments.has("reload") && !arguments.has("dry-run"))
    return refuse(fmt::format("--reload is required for {}, as in --reload 'systemctl {}'", name,
                              name == "dhcpd" ? "restart isc-dhcp-server" : "reload dnsmasq"));
  for (const char* const option : {"socket", "base", "reload-interval"})
    if (!transfer::is_kea_format(*format) && arguments.has(option))
      return refuse(fmt::format("--{} can be used only with kea or kea6", option));
  for (const char* const option : {"socket", "reload-interval"})
    if (arguments.has(option) && arguments.has("reload"))
      return refuse(fmt::format("--{} and --reload cannot be used together", option));
  if (arguments.has("reload-interval") && !reload_interval_of(arguments))
    return refuse(fmt::format("--reload-interval must be a number of seconds from 0 to {}",
                              reload_interval_seconds_max));
  const std::string file = resolved_path(arguments.get("file").value_or(""));
  for (const char* const option : {"dhcp-config", "base", "metrics-file"})
    if (const auto other = arguments.get(option); other && resolved_path(*other) == file)
      return refuse(fmt::format("--file and --{} must name different files", option));
  return {};
}

Server server_of(const cli::Arguments& arguments) {
  Server server{
      .format = transfer::parse_export_format(arguments.positional(0)).value_or(Server().format),
      .file = resolved_path(arguments.get("file").value_or("")),
      .configuration = arguments.get("dhcp-config").value_or(""),
      .reload_command = arguments.get("reload").value_or(""),
      .socket = arguments.get("socket").value_or(""),
      .reloads_at_once = arguments.has("once") && arguments.has("force")};
  if (const auto seconds = reload_interval_of(arguments))
    server.reload_interval = std::chrono::seconds(*seconds);
  return server;
}

struct ResultWords {
  const char* json;
  const char* text;
};

ResultWords words_for(const Installed& installed) {
  if (installed.is_pending()) return {"pending", "was written"};
  if (installed.kind == Installed::Kind::unchanged) return {"unchanged", "is up to date"};
  if (installed.kind == Installed::Kind::updated)
    return {"updated", "was written and applied without a reload"};
  return {"reloaded", "was written and reloaded"};
}

// Explains why the DHCP server is not in sync.
std::string pending_message(const Installed& installed) {
  if (installed.outage) return installed.outage->reason;
  if (installed.kind == Installed::Kind::busy)
    return fmt::format("the reload is pending, because {}. Kea keeps serving its previous "
                       "configuration until the next synchronization",
                       installed.reason);
  return fmt::format("the reload is pending, because {}{}", installed.reason,
                     installed.kind == Installed::Kind::postponed
                         ? ". To reload now, run the command with --once --force"
                         : "");
}

void print_differences(std::ostream& out, const std::vector<Difference>& differences) {
  for (const Difference& one : differences)
    out << (one.is_loss ? "! " : "+ ") << cli::printable(one.object + ' ' + one.change) << '\n';
}

Schedule::Time steady_time() {
  return std::chrono::duration_cast<Schedule::Time>(Clock::now().time_since_epoch());
}

class Synchronizer {
 public:
  using Outcome = std::expected<Installed, cli::CommandError>;

  explicit Synchronizer(cli::Context& context)
      : context_(context),
        arguments_(context.arguments),
        server_(server_of(arguments_)),
        installer_(server_, [this](const std::string& text) { warn(text); }),
        plan_(context.client, vrf()),
        reporter_(cli::service_settings(context), {.kind = "dhcp",
                                                   .vrf = arguments_.get("vrf").value_or(""),
                                                   .target = server_.file,
                                                   .is_single_run = arguments_.has("once")}) {}

  // Synchronizes once. In a Kea high-availability pair, this server may have to wait until its
  // partner has reloaded. The function waits instead of exiting, because a later run would have to
  // start the wait again. It also waits a while for a Kea that is busy.
  cli::CommandResult run_once() {
    auto result = round();
    const auto busy_end = Clock::now() + busy_time_max;
    while (result && (result->kind == Installed::Kind::awaiting_turn ||
                      (result->kind == Installed::Kind::busy && Clock::now() < busy_end))) {
      std::this_thread::sleep_for(pair_poll_interval);
      const auto waiting = installer_.still_postponed();
      result = waiting ? Outcome(*waiting) : round();
    }
    auto measured = publish(result);
    if (!result) return std::unexpected(result.error());
    report(*result);
    return measured;
  }

  // Shows what a round would change, and whether a guard would stop it.
  cli::CommandResult run_dry() {
    TRY(auto proposal, propose());
    auto allowed =
        installer_.rehearse(proposal.text, guard_for(proposal), pool_guard_for(proposal.text));
    if (!check_proposal(proposal))
      allowed = std::unexpected(
          fmt::format("{}ipam did not write the file, and would change what clients get. {}",
                      allowed.has_value() ? "" : allowed.error() + ". In addition, ",
                      takeover_advice(server_.format)));
    if (!proposal.unserved.empty()) warn(proposal.unserved);
    warn_of_new_omissions(std::move(proposal.warnings));
    if (context_.format == cli::OutputFormat::json) {
      boost::json::array list;
      for (const Difference& one : proposal.differences)
        list.push_back(boost::json::object{
            {"object", one.object}, {"change", one.change}, {"loss", one.is_loss}});
      boost::json::object line{
          {"file", server_.file}, {"revision", revision_.value_or(0)}, {"would_stop", !allowed}};
      if (!allowed) line["reason"] = allowed.error();
      line["differences"] = std::move(list);
      cli::print_json(context_.io, boost::json::serialize(line));
      return {};
    }
    print_differences(context_.io.out, proposal.differences);
    if (proposal.differences.empty()) context_.io.out << "No host, pool or subnet would change.\n";
    context_.io.out << "The synchronization would "
                    << (allowed.has_value() ? "proceed"
                                            : "stop: " + cli::printable(allowed.error()))
                    << ".\n";
    return {};
  }

  cli::CommandResult run_until_stopped() {
    Follower follower(context_.client);
    Schedule schedule{std::random_device()()};
    ServedNetworks served(context_.client, vrf(), tag(), server_.family().family);
    bool is_following = false;
    while (!follower.is_stopping()) {
      if (steady_time() >= schedule.next_round() || has_kea_changed()) {
        if (!is_following) served.forget();
        served.update();
        const Schedule::Round outcome = logged_round();
        schedule.round_ended(outcome, steady_time());
        if (revision_ && !std::exchange(is_following, true))
          follower.follow(std::min(*revision_, served.revision()),
                          {{"view", "touched"}, {"interval_ms", event_interval_ms}});
      }
      Schedule::Time deadline = schedule.next_round();
      if (poll_interval_) deadline = std::min(deadline, steady_time() + *poll_interval_);
      const Wakeup wakeup = follower.wait(Clock::time_point(deadline));
      if (wakeup.kind == Wakeup::Kind::stop) break;
      // A guard may have refused the last round because of a network that is no longer served.
      for (const std::string& event : wakeup.events)
        if (served.is_affected_by(event) || has_failed_) schedule.plan_changed();
      if (wakeup.kind == Wakeup::Kind::lost) {
        is_following = false;
        schedule.stream_lost();
        if (std::exchange(stream_problem_, wakeup.reason) != wakeup.reason)
          warn("the change stream was interrupted and will be reopened: " + wakeup.reason);
      }
    }
    return {};
  }

 private:
  std::string vrf() const {
    return arguments_.get("vrf").value_or(fmt::format("vrf-{}", ipam::vrf_default.value()));
  }
  std::string tag() const {
    return arguments_.get("tag").value_or(std::string(transfer::dhcp::dhcp_tag));
  }

  std::expected<std::string, cli::CommandError> fetch(bool has_boot_settings) {
    cli::Query query{{"format", arguments_.positional(0)}};
    if (has_boot_settings) query.emplace_back("boot_settings", "true");
    for (const char* const option : {"vrf", "tag"})
      if (const auto value = arguments_.get(option)) query.emplace_back(option, *value);
    std::string text;
    const auto response = context_.client.stream("/export", query, [&text](std::string_view bytes) {
      text += bytes;
      return true;
    });
    if (!response) return std::unexpected(response.error());
    const std::string* const header = response->header("X-Ipam-Revision");
    const auto revision =
        header != nullptr ? base::parse_integer<std::uint64_t>(*header) : std::nullopt;
    if (!revision || text.empty())
      return std::unexpected(cli::failed("the response is not an ipam export. Check --server"));
    revision_ = revision;
    return text;
  }

  bool has_kea_changed() {
    if (!postponement_) return poll_interval_ && installer_.has_status_changed();
    const auto waiting = installer_.still_postponed();
    return !waiting || waiting->reason != postponement_;
  }

  // The export for dhcpd has boot settings if the proposal allows them.
  std::expected<Proposal, cli::CommandError> propose() {
    if (server_.format != transfer::ExportFormat::dhcpd) return propose_from_export(false);
    auto complete = propose_from_export(true);
    if (!complete || complete->allows_boot_settings) return complete;
    auto plain = propose_from_export(false);
    if (plain)
      plain->warnings.insert(
          plain->warnings.begin(),
          "allocations have dhcp.next-server or dhcp.boot-file, which dhcpd does not get yet. "
          "Review them with --dry-run --force, and apply them with --once --force");
    return plain;
  }

  std::expected<Proposal, cli::CommandError> propose_from_export(bool has_boot_settings) {
    const auto unchanged = [this](cli::CommandError error) {
      error.message = fmt::format("{} was not changed: {}", server_.file, error.message);
      return std::unexpected(std::move(error));
    };
    revision_.reset();
    auto text = fetch(has_boot_settings);
    if (!text) return unchanged(text.error());
    std::vector<std::string> omissions = left_out_in(*text);
    for (std::string& omission : omissions) omission.insert(0, "left out ");
    auto proposal = propose_file(server_, *text,
                                 {.base_file = arguments_.get("base"),
                                  .find_allocations = plan_.allocation_finder(),
                                  .is_forced = arguments_.has("force"),
                                  .is_dry_run = arguments_.has("dry-run"),
                                  .is_first_round = is_first_round_,
                                  .has_boot_settings = has_boot_settings,
                                  .screen = &screen_});
    if (!proposal) return unchanged(cli::failed(proposal.error()));
    proposal->warnings.append_range(omissions);
    return *std::move(proposal);
  }

  Outcome round() {
    TRY(auto proposal, propose());
    auto installed = installer_.install(proposal.text, guard_for(proposal),
                                        pool_guard_for(proposal.text), check_proposal(proposal));
    warn_of_new_omissions(std::move(proposal.warnings));
    log_losses(proposal);
    if (installed || is_in_file(proposal)) log_changes(proposal);
    if (!installed) return std::unexpected(cli::failed(installed.error()));
    is_first_round_ = false;
    record_state(proposal);
    if (!proposal.unserved.empty() && installed->is_in_sync())
      installed->outage = Outage{proposal.unserved};
    else if (!proposal.unserved.empty())
      warn(proposal.unserved);
    return *installed;
  }

  // The changes of a first round are results, but they must not get between lines of JSON.
  void log_changes(const Proposal& proposal) {
    print_differences(context_.io.err, proposal.differences);
    auto& log = context_.format == cli::OutputFormat::json ? context_.io.err : context_.io.out;
    for (const std::string& change : proposal.changes)
      log << "Change for existing clients: " << cli::printable(change) << '\n';
    log.flush();
  }

  // A failed reload can leave the new file in place, and the next round then finds no difference.
  bool is_in_file(const Proposal& proposal) const {
    const auto text = read_file(server_.file);
    return !proposal.is_takeover && text && *text == proposal.text;
  }

  std::expected<void, std::string> check_proposal(const Proposal& proposal) const {
    if (!proposal.is_takeover || arguments_.has("force")) return {};
    return check_takeover(server_.format, proposal.differences);
  }

  // Logs the losses that stop a first synchronization, unless the last round had the same ones.
  void log_losses(const Proposal& proposal) {
    std::vector<Difference> losses;
    if (!check_proposal(proposal))
      std::ranges::copy_if(proposal.differences, std::back_inserter(losses), &Difference::is_loss);
    if (std::exchange(losses_, losses) != losses) print_differences(context_.io.err, losses);
  }

  // These two guards must not outlive their argument.
  Installer::Guard guard_for(const Proposal& proposal) {
    if (arguments_.has("force")) return nullptr;
    return [this, &proposal](const std::string& present) {
      return run_guards(present, proposal, revision_.value_or(0));
    };
  }
  Installer::Guard pool_guard_for(const std::string& wanted) {
    return [this, &wanted](const std::string& present) {
      return check_emptied_pools(server_.format, present, wanted, plan_.questions());
    };
  }

  std::expected<void, std::string> run_guards(const std::string& present, const Proposal& proposal,
                                              std::uint64_t revision) {
    const std::string& wanted = proposal.text;
    // In a takeover, a bookmark is left from a former file and says nothing about the present one.
    const auto bookmark = read_sync_state(server_.file).bookmark;
    if (bookmark && !proposal.is_takeover) TRY_VOID(plan_.check_history(*bookmark, revision));
    TRY_VOID(check_hosts(present, wanted, plan_.questions()));
    if (!server_.is_kea()) return {};
    return check_subnets(present, wanted, plan_.questions());
  }

  // Saves the bookmark, which records the revision of the last export. The bookmark is updated even
  // if the DHCP file did not change, so that its revision stays within the ipam server's retained
  // history. If saving fails, the previous bookmark remains until the next round.
  void record_state(const Proposal& proposal) {
    const auto bookmark = plan_.bookmark_at(revision_.value_or(0));
    std::string problem = bookmark ? "" : bookmark.error().message;
    const SyncState before = read_sync_state(server_.file);
    SyncState state = before;
    if (bookmark) state.bookmark = *bookmark;
    state.has_all_base_settings = !proposal.withholds_base_settings;
    state.has_boot_settings = proposal.allows_boot_settings;
    if (state != before) {
      if (const auto written = write_sync_state(server_.file, state); !written)
        problem = written.error();
    }
    if (std::exchange(bookmark_problem_, problem) != problem && !problem.empty())
      warn("the revision was not recorded, so a restore may go unnoticed: " + problem);
  }

  // Runs one round of synchronization and logs its result. A problem is not logged again if the
  // previous round had the same problem.
  Schedule::Round logged_round() {
    using Kind = Installed::Kind;
    const auto result = round();
    has_failed_ = !result;
    if (const auto measured = publish(result); !measured) warn(measured.error().message);
    std::string problem = result ? result->reason : result.error().message;
    if (result && result->outage) problem = result->outage->reason;
    poll_interval_ = is_failing(result) ? failure_poll_interval : pair_poll_interval;
    if (result && result->is_in_sync()) poll_interval_.reset();
    const bool is_new = std::exchange(problem_, problem) != problem;
    const bool is_applied = result && !result->is_pending() && result->kind != Kind::unchanged;
    if (is_new && !result)
      context_.io.print_note("Error: " + context_.hints.in_message(problem));
    if (result && (is_new || is_applied)) report(*result);
    postponement_ = result && result->is_postponed() ? std::optional(result->reason) : std::nullopt;
    if (!revision_) return Schedule::Round::no_export;
    return result && (result->kind == Kind::unchanged || result->kind == Kind::updated)
               ? Schedule::Round::undisturbed
               : Schedule::Round::attempted;
  }

  static bool is_failing(const Outcome& result) {
    return !result || (result->outage && !result->outage->is_temporary);
  }

  // Reports the result of a round to the ipam server and to the metrics file.
  cli::CommandResult publish(const Outcome& result) {
    const std::size_t hosts = count_hosts();
    ServiceStatus status{.state = ServiceState::ok, .counts = {{"hosts", hosts}}};
    if (!result || !result->is_in_sync()) {
      status.state = is_failing(result) ? ServiceState::failing : ServiceState::pending;
      status.messages.push_back(result ? pending_message(*result) : result.error().message);
    }
    for (const std::string& omission : omissions_) status.messages.push_back(omission);
    if (result && result->is_in_sync() && !result->is_verified)
      status.messages.emplace_back("only the file and the exit code of --reload were checked");
    reporter_.update(std::move(status));
    return write_metrics(result && result->is_in_sync(), hosts);
  }

  std::size_t count_hosts() const {
    const auto text = read_file(server_.file);
    return text ? hosts_in(*text).size() : 0;
  }

  void report(const Installed& installed) {
    const std::size_t hosts = count_hosts();
    if (!installed.is_in_sync()) warn(pending_message(installed));
    if (context_.format == cli::OutputFormat::json) {
      boost::json::object line{{"file", server_.file},
                               {"hosts", hosts},
                               {"revision", revision_.value_or(0)},
                               {"result", words_for(installed).json}};
      if (installed.is_pending()) line["reason"] = installed.reason;
      if (installed.outage) line["reason"] = installed.outage->reason;
      cli::print_json(context_.io, boost::json::serialize(line));
    } else {
      context_.io.out << fmt::format("{} {} ({} host{}).\n", server_.file,
                                     words_for(installed).text, hosts, hosts == 1 ? "" : "s");
    }
    context_.io.out.flush();
  }

  void warn(const std::string& text) {
    context_.io.err << "Warning: " << cli::printable(text) << '\n';
  }

  void warn_of_new_omissions(std::vector<std::string> omissions) {
    const std::vector<std::string> settings = installer_.setting_warnings();
    omissions.insert(omissions.begin(), settings.begin(), settings.end());
    std::ranges::sort(omissions_);
    for (const std::string& omission : omissions)
      if (!std::ranges::binary_search(omissions_, omission)) warn(omission);
    omissions_ = std::move(omissions);
  }

  // Writes the metrics file. After a failed round, the time of the last success is read from the
  // existing file, so that it survives a restart.
  cli::CommandResult write_metrics(bool is_in_sync, std::size_t hosts) const {
    const auto path = arguments_.get("metrics-file");
    if (!path) return {};
    const std::string_view prefix = server_.family().metric_prefix;
    Gauges gauges{.is_in_sync = is_in_sync, .hosts = hosts};
    if (is_in_sync)
      gauges.last_success_seconds =
          std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
    else if (const auto previous = read_file(*path))
      gauges.last_success_seconds = last_success_in(*previous, prefix);
    const auto written = replace_file(*path, metrics_text(gauges, prefix));
    if (!written)
      return std::unexpected(cli::failed("the metrics are not updated: " + written.error()));
    return {};
  }

  cli::Context& context_;
  const cli::Arguments& arguments_;
  const Server server_;
  Installer installer_;
  PlanReader plan_;
  OptionScreen screen_;
  ServiceReporter reporter_;
  // The revision of the export in the last round, or nullopt if that round received no export.
  std::optional<std::uint64_t> revision_;
  // The warnings of the last round. Those about Kea's configuration come first, because a report
  // has room for only a few.
  std::vector<std::string> omissions_;
  std::vector<Difference> losses_;  // The differences that stopped the last round.
  // The error or the reason for a pending reload in the last round. This is an empty string after a
  // success, and nullopt before the first round.
  std::optional<std::string> problem_;
  // The reason why the last round postponed a reload.
  std::optional<std::string> postponement_;
  std::optional<std::chrono::milliseconds> poll_interval_;  // Unset while the server is in sync.
  bool has_failed_ = false;  // The last round ended with an error.
  bool is_first_round_ = true;  // No round has succeeded yet.
  std::string stream_problem_;
  std::string bookmark_problem_;
};

cli::CommandResult perform_sync(cli::Context& context) {
  Synchronizer synchronizer(context);
  if (context.arguments.has("dry-run")) return synchronizer.run_dry();
  return context.arguments.has("once") ? synchronizer.run_once() : synchronizer.run_until_stopped();
}

cli::CommandSpec sync_spec() {
  return {
      "dhcp sync",
      "Keep a DHCP server in sync with the allocations. This maintains the host reservations of "
      "Kea, dnsmasq or ISC dhcpd.",
      {{.name = "TYPE",
        .help = "type of the DHCP server: kea, kea6 (Kea for IPv6), dnsmasq or dhcpd",
        .choices = {"kea", "kea6", "dnsmasq", "dhcpd"}}},
      {{"file", 0, "FILE", "file that ipam writes and the DHCP server reads (required)"},
       {"dhcp-config", 0, "FILE",
        "the DHCP server's main configuration file, which must include the file that ipam writes "
        "(--file). The configuration is checked for errors before each reload. Required for Kea "
        "and dhcpd"},
       {"reload", 0, "COMMAND",
        "shell command that makes the DHCP server reload the generated file (required for dnsmasq "
        "and dhcpd)"},
       {"socket", 0, "FILE",
        fmt::format("for Kea only: path of Kea's control socket (default: the socket configured in "
                    "the --dhcp-config file, or else {} or {})",
                    transfer::dhcp::kea4.default_socket, transfer::dhcp::kea6.default_socket)},
       {"reload-interval", 0, "SECONDS",
        fmt::format("for Kea only: minimum number of seconds between reloads of Kea's "
                    "configuration (default 5, or {} for a high-availability pair)",
                    pair_reload_interval.count())},
       {"base", 0, "FILE",
        "for Kea only: file with the list of subnets from your previous Kea configuration. ipam "
        "copies the subnet ids, options and other settings from this file into the subnets that it "
        "generates"},
       {"vrf", 0, "VRF", "VRF of the networks (default: the VRF named 'default')"},
       {.name = "tag",
        .value_name = "TAG",
        .help = "configure DHCP for the networks that have this tag",
        .fallback = std::string(transfer::dhcp::dhcp_tag)},
       {"once", 0, "", "synchronize once and exit, instead of running continuously"},
       {"dry-run", 0, "",
        "show which hosts, pools and subnets would change, without changing anything"},
       {"force", 0, "",
        "apply a change even if it looks like a mistake, such as removing most hosts, or losing "
        "settings of a file that ipam did not write. Together with --once, also reload a Kea "
        "high-availability pair immediately"},
       {"metrics-file", 0, "FILE",
        "write Prometheus metrics to this file after every synchronization attempt"}},
      {"ipam dhcp sync kea --file /etc/kea/ipam.json --dhcp-config /etc/kea/kea-dhcp4.conf",
       "ipam dhcp sync kea6 --file /etc/kea/ipam6.json --dhcp-config /etc/kea/kea-dhcp6.conf",
       "ipam dhcp sync dnsmasq --file /var/lib/ipam-dhcp-sync/dnsmasq.hosts "
       "--reload 'systemctl reload dnsmasq'",
       "ipam dhcp sync dhcpd --file /etc/dhcp/ipam.conf --dhcp-config /etc/dhcp/dhcpd.conf "
       "--reload 'systemctl restart isc-dhcp-server' --once"}};
}

}  // namespace

std::vector<cli::Command> commands() {
  return {{.spec = cli::with_service_options(sync_spec()),
           .check = check_sync,
           .perform = perform_sync,
           .needs_server = [](const cli::Arguments& arguments) {
             return !arguments.has("once") && !arguments.has("dry-run");
           }}};
}

}  // namespace syncer::dhcp
