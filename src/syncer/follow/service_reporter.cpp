#include "syncer/follow/service_reporter.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "cli/common/output.hpp"
#include "syncer/follow/refusal.hpp"
#include "syncer/follow/service_schedule.hpp"

namespace syncer {
namespace {

// If a node does not respond to a report within this time, the next node is tried.
constexpr std::chrono::seconds service_report_timeout{3};
constexpr std::size_t service_hash_digits = 6;

std::string default_service_name(const ServiceDescription& description) {
  std::array<char, 65> buffer{};  // Linux limits a host name to 64 bytes.
  const bool has_name = ::gethostname(buffer.data(), buffer.size()) == 0;
  std::string host = has_name ? buffer.data() : "unknown";
  std::erase_if(host, [](char c) { return !api::is_service_name(std::string{'a', c}); });
  const base::Sha256 hash = base::sha256(
      fmt::format("{}\n{}\n{}", description.kind, description.vrf, description.target));
  return fmt::format("{}-{}-{}", description.kind, host,
                     base::to_hex(hash).substr(0, service_hash_digits));
}

ServiceStatus within_report_limits(ServiceStatus status) {
  ASSERT(status.counts.size() <= api::service_counts_max);
  for (const auto& [name, count] : status.counts) ASSERT(api::is_service_word(name));
  std::erase(status.messages, "");
  status.messages.resize(std::min(status.messages.size(), api::service_messages_max));
  for (std::string& message : status.messages) message = api::as_service_text(message);
  return status;
}

}  // namespace

class ServiceReporter::Sender {
 public:
  Sender(cli::ServiceSettings settings, ServiceDescription description)
      : settings_(std::move(settings)),
        description_(std::move(description)),
        name_(settings_.name.value_or(default_service_name(description_))),
        interval_seconds_(
            settings_.interval_seconds.value_or(api::service_interval_seconds_default)),
        schedule_(std::chrono::seconds(interval_seconds_)) {
    if (!description_.is_single_run) thread_ = std::thread([this] { run(); });
  }
  Sender(const Sender&) = delete;
  Sender& operator=(const Sender&) = delete;

  ~Sender() {
    std::unique_lock lock(mutex_);
    if (!thread_.joinable()) {
      if (schedule_.needs_last_report()) report(settings_.client, lock);
      return;
    }
    is_stopping_ = true;
    lock.unlock();
    wakeup_.notify_one();
    thread_.join();
  }

  void update(ServiceStatus status) {
    const std::scoped_lock lock(mutex_);
    if (status.state == ServiceState::ok) last_success_ = Clock::now();
    if (status_ == status) return;
    status_ = std::move(status);
    schedule_.status_changed();
    wakeup_.notify_one();
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Outcome = ServiceSchedule::Outcome;

  // This is the reporting thread.
  void run() {
    const auto reported =
        settings_.with_new_client([this](cli::Client& client) { report_until_stopped(client); });
    if (!reported) warn(reported.error());
  }

  void report_until_stopped(cli::Client& client) {
    // Do not retry here. ServiceSchedule repeats a failed report later, with the status that is
    // current then.
    client.connection().set_retry_policy({.time = std::chrono::milliseconds(0)});
    std::unique_lock lock(mutex_);
    while (!is_stopping_) {
      const auto due = schedule_.next_report();
      if (!due)
        wakeup_.wait(lock);
      else if (Clock::now() < started_ + *due)
        wakeup_.wait_until(lock, started_ + *due);
      else
        report(client, lock);
    }
    if (schedule_.needs_last_report()) report(client, lock);
  }

  // Sends one report. The lock is released while the request is in flight.
  void report(cli::Client& client, std::unique_lock<std::mutex>& lock) {
    ASSERT(lock.owns_lock());
    const Clock::time_point now = Clock::now();
    schedule_.report_began(std::chrono::floor<ServiceSchedule::Time>(now - started_));
    std::string body = boost::json::serialize(body_at(now));
    lock.unlock();
    client.connection().limit_waits({.deadline = now + service_report_timeout});
    const Outcome outcome = send(client, std::move(body));
    client.connection().limit_waits({});
    lock.lock();
    schedule_.report_ended(outcome);
  }

  boost::json::object body_at(Clock::time_point now) const {
    ASSERT(status_.has_value());
    const ServiceStatus status = status_.value_or(ServiceStatus());
    boost::json::object counts;
    for (const auto& [name, count] : status.counts) counts[name] = count;
    boost::json::array messages;
    for (const std::string& message : status.messages) messages.emplace_back(message);
    boost::json::object body{{"kind", description_.kind},
                             {"state", std::string(to_string(status.state))},
                             {"target", api::as_service_text(description_.target)},
                             {"interval_seconds", interval_seconds_}};
    body["counts"] = std::move(counts);
    body["messages"] = std::move(messages);
    if (!description_.vrf.empty()) body["vrf"] = description_.vrf;
    if (last_success_)
      body["seconds_since_success"] =
          std::chrono::floor<std::chrono::seconds>(now - *last_success_).count();
    return body;
  }

  Outcome send(cli::Client& client, std::string body) {
    const auto response = client.perform(
        client::with_body(client::api_request(http::Method::put, "/services/" + name_),
                          "application/json", std::move(body)));
    if (!response) {
      // Print a warning only in a single run. A long-running command retries the report, and it
      // already logs elsewhere that the server is unreachable.
      if (description_.is_single_run) warn(response.error());
      return Outcome::unavailable;
    }
    if (response->status < 300) return Outcome::stored;
    warn(client.refused(*response));
    return classify_refusal(*response) == Refusal::temporary ? Outcome::unavailable
                                                             : Outcome::refused;
  }

  // Prints the warning with a single `<<`, so that the line cannot be interleaved with the
  // command's own output.
  void warn(const cli::CommandError& error) {
    if (std::exchange(warning_, error.message) == error.message) return;
    settings_.log << fmt::format("Warning: the status of {} {} reported: {}\n", name_,
                                 error.is_in_doubt ? "may not have been" : "was not",
                                 cli::printable(error.message));
  }

  const cli::ServiceSettings settings_;
  const ServiceDescription description_;
  const std::string name_;
  const std::uint64_t interval_seconds_;
  const Clock::time_point started_ = Clock::now();
  std::string warning_;  // The last warning. Only the thread that sends the reports uses it.

  std::mutex mutex_;  // It guards the following members.
  std::condition_variable wakeup_;
  ServiceSchedule schedule_;
  std::optional<ServiceStatus> status_;
  std::optional<Clock::time_point> last_success_;
  bool is_stopping_ = false;

  std::thread thread_;  // The reporting thread. It is not started for a single run.
};

ServiceReporter::ServiceReporter(cli::ServiceSettings settings, ServiceDescription description) {
  ASSERT(api::is_service_word(description.kind));
  if (settings.is_dry_run || (description.is_single_run && !settings.interval_seconds)) return;
  sender_ = std::make_unique<Sender>(std::move(settings), std::move(description));
}

ServiceReporter::~ServiceReporter() = default;

void ServiceReporter::update(ServiceStatus status) {
  status = within_report_limits(std::move(status));
  if (sender_) sender_->update(std::move(status));
}

}  // namespace syncer
