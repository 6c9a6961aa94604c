#include "syncer/follow/follower.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "cli/common/output.hpp"
#include "client/event_stream.hpp"
#include "syncer/follow/stop_signals.hpp"

namespace syncer {

namespace {

// One wait() stops reading after this many bytes. The rest stays in the socket, so that a slow
// caller slows the server down instead of using more memory.
constexpr std::size_t wakeup_bytes_max = std::size_t{4} << 20;

}  // namespace

struct Follower::State {
  explicit State(cli::Client& followed) : client(followed) {}

  void lose(std::string reason) {
    body = nullptr;
    failure = std::move(reason);
    client.connection().leave_streaming_node();
  }

  // Parses more bytes of the stream, and adds each completed event to `wakeup`.
  void take(std::string_view bytes, Wakeup& wakeup) {
    parser.feed(bytes);
    while (auto event = parser.next()) {
      if (event->type == "error")
        return lose(cli::printable(client::reason_of_error_event(event->data)));
      // Ignore the ID of the empty event that opens the stream. With view=touched, the server sends
      // this event before it reports the missed changes. Using its ID would advance the revision
      // too early.
      const bool is_opening = std::exchange(is_new, false) && event->data.empty();
      if (is_opening) opening_id = event->id;
      if (event->data.empty() && event->id == opening_id) continue;
      const auto id = base::parse_integer<std::uint64_t>(event->id).value_or(0);
      wakeup.revision = std::max(wakeup.revision, id);
      if (!event->data.empty()) wakeup.events.push_back(std::move(event->data));
    }
    if (parser.too_large()) lose("the server's response is not a valid event stream");
  }

  // Waits for the first event until `deadline`, and then takes only what has already arrived.
  void read(Clock::time_point deadline, Wakeup& wakeup) {
    std::size_t bytes = 0;
    while (body) {
      const auto piece = body->read(wakeup.events.empty() ? deadline : Clock::now());
      if (!piece) return lose(piece.error().message);
      take(piece->bytes, wakeup);
      if (body && piece->is_last) return lose("the server ended the watch");
      bytes += piece->bytes.size();
      const bool has_enough = piece->bytes.empty() || bytes >= wakeup_bytes_max;
      if (has_enough && (!wakeup.events.empty() || Clock::now() >= deadline)) return;
    }
  }

  cli::Client& client;
  const StopSignals signals;
  const client::WaitLimits limits{.interrupt = signals.descriptor()};
  std::unique_ptr<client::BodyReader> body;  // Null if there is no stream.
  client::EventStream parser;
  bool is_new = false;  // True until the stream's first event arrives.
  std::string opening_id;
  std::optional<std::string> failure;  // A failure that wait() has not reported yet.
  std::uint64_t revision = 0;
};

Follower::Follower(cli::Client& client) : state_(std::make_unique<State>(client)) {
  client.connection().limit_waits(state_->limits);
}

Follower::~Follower() { state_->client.connection().limit_waits({}); }

void Follower::follow(std::uint64_t revision, const cli::Query& query) {
  State& state = *state_;
  state.body = nullptr;
  state.parser = {};
  state.is_new = true;
  state.opening_id.clear();
  state.failure.reset();
  state.revision = revision;
  cli::Query parameters{{"since", std::to_string(revision)}};
  parameters.append_range(query);
  auto body = state.client.open("/watch", parameters);
  if (body)
    state.body = std::move(*body);
  else
    state.lose(body.error().message);
}

Wakeup Follower::wait(Clock::time_point deadline) {
  State& state = *state_;
  Wakeup wakeup{.revision = state.revision};
  if (state.body && !is_stopping())
    state.read(deadline, wakeup);
  else if (!state.failure)
    state.limits.sleep_until(deadline);
  if (is_stopping()) return {.kind = Wakeup::Kind::stop, .revision = state.revision};
  state.revision = wakeup.revision;
  // The events that arrived before a failure are delivered first.
  if (!wakeup.events.empty()) {
    wakeup.kind = Wakeup::Kind::changes;
  } else if (state.failure) {
    wakeup.kind = Wakeup::Kind::lost;
    wakeup.reason = std::move(*state.failure);
    state.failure.reset();
  }
  return wakeup;
}

bool Follower::is_stopping() const { return state_->limits.are_reached(); }

const client::WaitLimits& Follower::limits() const { return state_->limits; }

}  // namespace syncer
