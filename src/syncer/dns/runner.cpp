#include "syncer/dns/runner.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <deque>
#include <random>

#include "base/file.hpp"
#include "cli/support/service_options.hpp"
#include "syncer/dns/api_source.hpp"
#include "syncer/dns/dns_connection.hpp"
#include "syncer/dns/plan_json.hpp"
#include "syncer/dns/report.hpp"
#include "syncer/dns/synchronizer.hpp"
#include "syncer/follow/follower.hpp"
#include "syncer/follow/service_reporter.hpp"

namespace syncer::dns {
namespace {

// How long the runner waits for a response before it moves on. Requests normally run one after
// another on one connection. A slower request continues in the background, and the other zones use
// another connection.
constexpr std::chrono::milliseconds foreground_patience(200);
constexpr std::chrono::milliseconds background_patience(5);
// A status report includes at most this many error messages.
constexpr std::size_t recent_errors_max = 10;
constexpr std::int64_t wait_max_ms = 60'000;

Now read_clocks() {
  const auto milliseconds = [](auto time) -> std::int64_t {
    return std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count();
  };
  return {milliseconds(Clock::now()), milliseconds(std::chrono::system_clock::now())};
}

// Replaces the metrics file. The file is not synced to disk, because
// it is rewritten after every change.
std::expected<void, std::string> replace_metrics(const std::string& file, const std::string& text) {
  const std::error_code error = base::replace_file(file, text, base::Durability::unsynced);
  if (!error) return {};
  return std::unexpected(
      fmt::format("cannot write {}: {}. Check --metrics-file", file, error.message()));
}

class Runner {
 public:
  Runner(cli::Context& context, const Configuration& configuration)
      : io_(context.io),
        hints_(context.hints),
        configuration_(configuration),
        follows_(configuration.options.mode == Mode::follow),
        follower_(context.client),
        reporter_(cli::service_settings(context),
                  {"dns", configuration.vrf,
                   fmt::to_string(fmt::join(configuration.options.zones, " ")), !follows_}),
        source_(context.client, configuration.vrf, configuration.domain, configuration.options),
        report_(context.io.out, context.format),
        synchronizer_(configuration.options, source_,
                      {[this](const std::string& zone, const Row& row) { report_.add(zone, row); },
                       [this](const std::string& message) { note_error(message); },
                       [this](const std::string& zone, const Summary& summary) {
                         summaries_ += summary_text(zone, summary, configuration_.options.mode);
                         summaries_ += '\n';
                       }},
                      std::random_device()()) {}

  cli::CommandResult run() {
    if (follows_) report_.reserve_widths(configuration_.options.zones);
    while (!follower_.is_stopping()) {
      exchange();
      if (synchronizer_.is_finished()) break;
      if (follows_) {
        if (report_.has_rows()) report_.print();
        print_summaries();
        write_metrics();
        if (has_unreported_error_ || is_idle() || may_be_refreshing()) report_status();
        if (const auto revision = synchronizer_.take_stream_start()) follower_.follow(*revision);
      }
      wait();
    }
    if (!follows_) report_.print();
    print_summaries();
    if (configuration_.options.mode == Mode::once) write_metrics();
    if (!follows_ && !follower_.is_stopping()) report_status();
    if (last_error_.empty()) return {};
    return std::unexpected(cli::CommandError{
        synchronizer_.was_unreachable() ? cli::ExitCode::not_reachable : cli::ExitCode::failed,
        last_error_});
  }

 private:
  struct Slot {
    Slot(const client::Endpoint& server, const Credentials& credentials)
        : connection(server, credentials) {}
    DnsConnection connection;
    std::optional<std::size_t> zone;  // The index of the zone whose request is in flight, if any.
  };

  std::size_t in_flight() const {
    return std::ranges::count_if(slots_, [](const Slot& slot) { return slot.zone.has_value(); });
  }

  void collect(Slot& slot, std::chrono::milliseconds patience) {
    if (auto response = slot.connection.poll(patience))
      synchronizer_.take(*std::exchange(slot.zone, {}), *std::move(response), read_clocks());
  }

  // Polls the requests that continue in the background, and sends at most one new request.
  void exchange() {
    for (Slot& slot : slots_)
      if (slot.zone) collect(slot, background_patience);
    if (in_flight() == configuration_.options.connections_max) return;
    const auto task = synchronizer_.next(read_clocks());
    if (!task) return;
    const auto idle = std::ranges::find_if(slots_, [](const Slot& slot) { return !slot.zone; });
    Slot& slot = idle != slots_.end()
                     ? *idle
                     : slots_.emplace_back(configuration_.dns_server, configuration_.credentials);
    slot.zone = task->zone;
    slot.connection.start(task->request);
    synchronizer_.work_ahead(task->zone);
    collect(slot, foreground_patience);
  }

  void wait() {
    // There is no pause here while a request is in flight, because exchange() waits for the
    // response.
    const std::int64_t now_ms = read_clocks().steady_ms;
    const std::int64_t due_ms = in_flight() > 0 ? now_ms : synchronizer_.due_ms();
    const std::int64_t pause_ms = std::clamp<std::int64_t>(due_ms - now_ms, 0, wait_max_ms);
    const Wakeup wakeup = follower_.wait(Clock::now() + std::chrono::milliseconds(pause_ms));
    if (wakeup.kind == Wakeup::Kind::lost)
      return synchronizer_.lose_stream(wakeup.reason, read_clocks());
    if (wakeup.kind != Wakeup::Kind::changes) return;
    for (const std::string& json : wakeup.events) {
      const auto event = read_event(json);
      if (!event) return synchronizer_.lose_stream("an event is malformed", read_clocks());
      synchronizer_.apply(*event);
    }
    synchronizer_.apply({wakeup.revision});
  }

  // Summaries go to standard error, so that standard output has only rows that programs can parse.
  void print_summaries() {
    if (!summaries_.empty()) io_.err << std::exchange(summaries_, {}) << std::flush;
  }

  // Logs an error. In a single pass, each error is logged only when the next error arrives, because
  // the last error is returned as the command's result.
  void note_error(const std::string& message) {
    // Errors during shutdown are ignored, because the stop signal interrupts the requests to ipam.
    if (follower_.is_stopping()) return;
    const std::string line = follows_ ? message : std::exchange(last_error_, message);
    if (!line.empty()) io_.print_note("Error: " + hints_.in_message(line));
    has_new_error_ = has_unreported_error_ = true;
    std::erase(recent_errors_, message);
    recent_errors_.push_front(message);
    if (recent_errors_.size() > recent_errors_max) recent_errors_.pop_back();
  }

  bool is_idle() const {
    return in_flight() == 0 && synchronizer_.due_ms() > read_clocks().steady_ms;
  }

  bool may_be_refreshing() const {
    return configuration_.options.refreshes_daily &&
           std::ranges::all_of(synchronizer_.statuses(), &ZoneStatus::is_in_sync);
  }

  void report_status() {
    has_unreported_error_ = false;
    const std::vector<ZoneStatus> statuses = synchronizer_.statuses();
    if (std::ranges::all_of(statuses, &ZoneStatus::is_in_sync)) recent_errors_.clear();
    ServiceStatus status;
    status.state = recent_errors_.empty() ? ServiceState::ok : ServiceState::failing;
    status.messages.assign(recent_errors_.begin(), recent_errors_.end());
    status.counts["zones"] = statuses.size();
    for (const ZoneStatus& zone : statuses) {
      status.counts["records"] += zone.records;
      status.counts["conflicts"] += zone.conflicts;
      status.messages.append_range(zone.held_back);
      const bool serves_plan = zone.is_in_sync && zone.conflicts == 0;
      if (!serves_plan && recent_errors_.empty()) status.state = ServiceState::pending;
    }
    reporter_.update(std::move(status));
  }

  void write_metrics() {
    if (configuration_.metrics_file.empty() || follower_.is_stopping()) return;
    const std::vector<ZoneStatus> statuses = synchronizer_.statuses();
    if (!std::exchange(has_new_error_, false) && statuses == written_) return;
    const auto replaced = replace_metrics(configuration_.metrics_file, metrics_text(statuses));
    if (!replaced && !has_metrics_error_) note_error(replaced.error());
    has_metrics_error_ = !replaced;
    written_ = statuses;
  }

  cli::Io& io_;
  const cli::Hints& hints_;
  const Configuration& configuration_;
  const bool follows_;
  Follower follower_;
  ServiceReporter reporter_;
  ApiSource source_;
  Report report_;
  Synchronizer synchronizer_;
  std::deque<Slot> slots_;
  std::string summaries_;
  std::string last_error_;
  std::vector<ZoneStatus> written_ = synchronizer_.statuses();
  std::deque<std::string> recent_errors_;  // The newest error comes first.
  bool has_unreported_error_ = false;
  bool has_new_error_ = false;
  bool has_metrics_error_ = false;
};

}  // namespace

cli::CommandResult run(cli::Context& context, const Configuration& configuration) {
  return Runner(context, configuration).run();
}

}  // namespace syncer::dns
