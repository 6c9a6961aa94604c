#include "syncer/notify/runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <random>
#include <utility>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "cli/support/service_options.hpp"
#include "client/json.hpp"
#include "syncer/follow/backoff.hpp"
#include "syncer/follow/follower.hpp"
#include "syncer/follow/refusal.hpp"
#include "syncer/follow/service_reporter.hpp"
#include "syncer/notify/receiver.hpp"
#include "syncer/notify/recorder.hpp"
#include "syncer/notify/webhook.hpp"

namespace syncer::notify {
namespace {

using Steady = client::WaitLimits::Clock;

constexpr std::chrono::seconds poll_interval{1};
// The minimum time between messages for people. A Teams workflow may post 25 in 300 seconds.
constexpr std::chrono::seconds message_interval{15};
// A chat message combines at most this many pages of history, even if more events are waiting.
constexpr std::size_t chat_pages_max = 100;
// After a stop signal, the delivery in flight may take this long to finish, so that a restart does
// not repeat its events.
constexpr std::chrono::seconds stop_grace{2};

std::string events_text(const Batch& batch) {
  if (batch.count() == 1) return "the event " + batch.first_id();
  return fmt::format("the {} events from {} to {}", batch.count(), batch.first_id(),
                     batch.last_id());
}

std::string reset_command(const cli::Context& context, const Options& options,
                          const std::string& start) {
  return context.hints.command("notify --reset --once --since " + start) + " " +
         options.repeated_options;
}

// Converts an unsuccessful history response to an error. Its exit code is `usage` if a retry cannot
// help.
cli::CommandError history_error(const cli::Context& context, const http::Response& response,
                                const Options& options) {
  const cli::Client& client = context.client;
  const Refusal refusal = classify_refusal(response);
  const client::Problem problem = client::read_problem(response);
  const std::string detail = as_one_line(problem.detail);
  if (refusal == Refusal::events_lost)
    return cli::usage(fmt::format(
        "events were lost, because --audit-retention deleted them before they were delivered. To "
        "continue with the oldest remaining event, run: {}",
        reset_command(context, options, "start")));
  if (refusal == Refusal::history_expired) {
    const std::string& event = problem.last_expired_event;
    return cli::usage(
        fmt::format("{}. To do that, run: {}", detail,
                    reset_command(context, options, parse_start(event) ? event : "EVENT_ID")));
  }
  if (refusal == Refusal::other_database)
    return cli::usage(fmt::format(
        "the position in {} or in --since does not belong to this database ({}). Check --server. "
        "To begin with the changes from now on, run: {}",
        options.state_file, detail, reset_command(context, options, "now")));
  cli::CommandError error = response.status == 200 ? client.not_ipam() : client.refused(response);
  error.code = refusal == Refusal::permanent ? cli::ExitCode::usage : cli::ExitCode::not_reachable;
  return error;
}

// Returns a warning if --site or --tenant names no label, and otherwise an empty string.
std::expected<std::string, cli::CommandError> check_label_filters(cli::Client& client,
                                                                  const Options& options) {
  for (const auto& [kind, name] : options.filters) {
    if (kind != "site" && kind != "tenant") continue;
    TRY(const auto body, client.get("/labels", {{"kind", kind}, {"name", name}}));
    TRY(const auto labels, client.list(body));
    if (labels.empty())
      return fmt::format("the {0} '{1}' is unknown or was renamed, so no new event matches. Check "
                         "--{0} with `ipam label list {0}`",
                         kind, as_one_line(name));
  }
  return std::string();
}

// Returns the VRF under which this command sends its status reports. This is --vrf, or else the
// first VRF that the API token can read. The token may have no access to the default VRF.
std::string vrf_of_report(cli::Context& context) {
  if (auto vrf = context.arguments.get("vrf")) return *std::move(vrf);
  const auto body = context.client.get_first("/vrfs", {}, 1);
  const boost::json::value vrfs = client::parse_or_null(body ? *body : "");
  const boost::json::array& first = client::elements_of(vrfs);
  const std::string name = first.empty() ? "" : client::string_of(client::member(first[0], "name"));
  return name == "default" ? "" : name;
}

// The state and the steps of the delivery loop. Each step returns false if the process must end.
// `result_` then holds the error, if there is one.
class Notifier {
 public:
  Notifier(cli::Context& context, const Options& options, Receiver& receiver, StateFile state,
           Position position)
      : context_(context),
        options_(options),
        receiver_(receiver),
        follower_(context.client),
        recorder_(std::move(state),
                  {options.metrics_file, context.arguments.get("name").value_or("")},
                  context.io.err),
        read_position_(std::move(position)),
        batch_(options.receiver.format) {}

  cli::CommandResult run() {
    while (wait_until(std::max(next_read_, next_message_)) && read_and_deliver()) {
    }
    if (const auto saved = recorder_.save(); !saved && !result_)
      end_with(cli::failed(saved.error() + ". The latest events will be delivered again"));
    if (result_) return std::unexpected(*result_);
    return {};
  }

 private:
  bool read_and_deliver() {
    const auto page = read();
    if (!page) return deliver() && retry_read(page.error());
    read_backoff_.reset();
    if (!std::exchange(has_start_, true) && !save_start(*page)) return false;
    read_position_ = page->next;
    const bool combines = is_chat(options_.receiver.format);
    for (const Event& event : page->events) {
      batch_.add(event);
      if (!combines && batch_.count() == receiver_.events_max() && !deliver()) return false;
    }
    if (combines && page->has_more && ++combined_pages_ < chat_pages_max) return true;
    if (!deliver()) return false;
    if (filter_warning_.empty()) recorder_.advance(read_position_);
    // Text omits no event, so a pause within a backlog would delay later events without limit.
    if (page->has_more && !combines) next_message_ = {};
    if (page->has_more) return true;
    recorder_.note_waiting(std::nullopt);
    if (!save()) return false;
    note_success(/*reports_now=*/true);
    if (page->events.empty()) next_read_ = Steady::now() + poll_interval;
    return !options_.is_single_run;
  }

  std::expected<Page, cli::CommandError> read() {
    const auto response = context_.client.perform(page_request(read_position_, options_.filters));
    if (!response)
      return std::unexpected(
          cli::CommandError{cli::ExitCode::not_reachable, response.error().message});
    auto page = response->status == 200 ? read_page(*response, read_position_) : std::nullopt;
    const bool is_position_refused =
        response->status == 410 && classify_refusal(*response) != Refusal::temporary;
    if (!reporter_ && (page || is_position_refused)) start_reports();
    if (!page) return std::unexpected(history_error(context_, *response, options_));
    // The labels are checked after the page was read, so that no rename within it goes unnoticed.
    if (!has_start_ || page->next != read_position_) {
      const auto warning = check_label_filters(context_.client, options_);
      if (!warning)
        return std::unexpected(
            cli::CommandError{cli::ExitCode::not_reachable, warning.error().message});
      if (std::exchange(filter_warning_, *warning) != *warning && !warning->empty())
        cli::print_message(context_, "Warning: " + *warning);
    }
    return *std::move(page);
  }

  bool retry_read(const cli::CommandError& error) {
    if (follower_.is_stopping()) return false;
    if (options_.is_single_run || error.code == cli::ExitCode::usage) return end_with(error);
    note_failure(error.message, ". The request is repeated until it succeeds");
    next_read_ = Steady::now() + read_backoff_.next();
    return true;
  }

  // Saves the start position from the first page that the server returned. The position is not
  // saved earlier, so that --reset with an invalid position leaves the state file unchanged.
  bool save_start(const Page& page) {
    const bool stays = !filter_warning_.empty() && read_position_.since != "now";
    recorder_.advance(stays ? read_position_ : page.start);
    return save();
  }

  // Delivers the batch and retries until the delivery succeeds. Does nothing if the batch is empty.
  bool deliver() {
    combined_pages_ = 0;
    if (batch_.count() == 0) return true;
    recorder_.note_waiting(batch_.first_time());
    delivery_backoff_.reset();
    while (true) {
      if (follower_.is_stopping() || (recorder_.is_failing() && !save())) return false;
      const Attempt attempt = receiver_.deliver(
          batch_, {.interrupt = follower_.limits().interrupt, .grace = stop_grace});
      if (attempt.is_delivered) break;
      if (!retry_delivery(attempt)) return false;
    }
    recorder_.advance(batch_.end());
    delivered_count_ += batch_.count();
    batch_ = Batch(options_.receiver.format);
    if (options_.receiver.is_for_people()) next_message_ = Steady::now() + message_interval;
    note_success(/*reports_now=*/false);
    return true;
  }

  bool retry_delivery(const Attempt& attempt) {
    if (follower_.is_stopping()) return false;
    const std::string problem = fmt::format("cannot deliver {} to {}: {}", events_text(batch_),
                                            receiver_.name(), attempt.text);
    if (attempt.exit_code != cli::ExitCode::ok)
      return end_with({attempt.exit_code,
                       problem + ". The receiver accepts no more events, and nothing was skipped"});
    std::string advice;
    if (attempt.is_rejected)
      advice = fmt::format(". To skip {}, {}run: {}", batch_.count() == 1 ? "it" : "them",
                           options_.is_single_run ? "" : "stop this process and ",
                           reset_command(context_, options_, batch_.last_id()));
    if (options_.is_single_run) return end_with(cli::failed(problem + advice));
    const auto delay =
        std::max<std::chrono::milliseconds>(delivery_backoff_.next(), attempt.retry_after);
    // Every failed attempt is logged, because the retry delay keeps their number small.
    logged_problem_.clear();
    note_failure(problem,
                 fmt::format(". The next attempt is in {} s{}",
                             std::chrono::round<std::chrono::seconds>(delay).count(), advice));
    return wait_until(Steady::now() + delay);
  }

  // Saves the state file, and retries until that succeeds. With --once, it fails instead of
  // retrying.
  bool save() {
    for (auto saved = recorder_.save(); !saved; saved = recorder_.save()) {
      if (options_.is_single_run) return end_with(cli::failed(saved.error()));
      note_failure(saved.error(), ". Delivery is paused until the file can be saved");
      if (!wait_until(Steady::now() + poll_interval)) return false;
    }
    return true;
  }

  bool wait_until(Steady::time_point time) const { return follower_.limits().sleep_until(time); }

  bool end_with(cli::CommandError error) {
    report(ServiceState::failing, error.message);
    result_ = std::move(error);
    return false;
  }

  void note_failure(const std::string& problem, const std::string& consequence) {
    if (std::exchange(logged_problem_, problem) != problem)
      context_.io.print_note(fmt::format("Error: {}{}", problem, consequence));
    report(ServiceState::failing, problem);
  }

  void note_success(bool reports_now) {
    recorder_.note_success();
    const bool has_recovered = !std::exchange(logged_problem_, {}).empty();
    if (has_recovered)
      context_.io.err << fmt::format("Delivery to {} has resumed.\n", receiver_.name())
                      << std::flush;
    // Status updates are rate-limited, because each one wakes the reporter's thread, which would
    // slow down the delivery of a backlog.
    if (!reports_now && !has_recovered && Steady::now() < reported_at_ + poll_interval) return;
    if (!filter_warning_.empty()) return report(ServiceState::failing, filter_warning_);
    report(ServiceState::ok, delivered_count_ > 0
                                 ? "the receiver accepted the latest delivery"
                                 : "no event has been due, so the receiver has not been checked");
  }

  void start_reports() {
    const std::string target = fmt::format("{} ({})", receiver_.name(), recorder_.state_path());
    reporter_.emplace(
        cli::service_settings(context_),
        ServiceDescription{"notify", vrf_of_report(context_), target, options_.is_single_run});
  }

  void report(ServiceState state, const std::string& message) {
    reported_at_ = Steady::now();
    if (reporter_) reporter_->update({state, {{"delivered", delivered_count_}}, {message}});
  }

  cli::Context& context_;
  const Options& options_;
  Receiver& receiver_;
  Follower follower_;
  Recorder recorder_;
  std::optional<ServiceReporter> reporter_;  // Created after the server's first response.
  Backoff read_backoff_{request_delay_max, std::random_device()()};
  Backoff delivery_backoff_{retry_delay_max, std::random_device()()};

  // The position up to which the history has been read. It is ahead of the saved position while
  // batch_ holds undelivered events.
  Position read_position_;
  bool has_start_ = false;
  Batch batch_;
  std::size_t combined_pages_ = 0;
  Steady::time_point next_read_;
  Steady::time_point next_message_;
  // While this is set, only deliveries move the saved position. A run with the corrected filter
  // therefore finds the events that this one has passed over.
  std::string filter_warning_;

  std::uint64_t delivered_count_ = 0;
  Steady::time_point reported_at_;
  std::string logged_problem_;  // The problem that was logged last, or empty after a success.
  std::optional<cli::CommandError> result_;
};

}  // namespace

cli::CommandResult run(cli::Context& context, const Options& options) {
  ASSERT(!options.state_file.empty());
  context.client.connection().keep_open(false);  // service_settings() is called only later.
  TRY(const auto receiver, Receiver::open(options.receiver, context.environment));
  auto state = StateFile::lock(options.state_file);
  if (!state) return std::unexpected(cli::usage(state.error()));
  Position position = options.start;
  if (!options.resets) {
    const auto saved = state->read();
    if (!saved) return std::unexpected(cli::usage(saved.error()));
    position = saved->value_or(options.start);
  }
  return Notifier(context, options, *receiver, *std::move(state), std::move(position)).run();
}

}  // namespace syncer::notify
