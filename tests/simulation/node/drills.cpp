#include "drills.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include "base/coverage.hpp"
#include "violation.hpp"

namespace simulation {

using base::coverage::Situation;
using raft::NodeId;

namespace {

constexpr Time drill_poll_interval = 20 * millisecond;

ipam::Command keyed_command(const std::string& name, ipam::TokenId token) {
  ipam::Command command{"client", ipam::CreateVrf{name, ""}};
  command.idempotency = {fmt::format("{}{}", key_prefix, name), 1, ipam::idempotency_seconds_max};
  command.token = token;
  return command;
}

ipam::Command token_command(std::uint8_t secret) {
  ipam::CreateToken create;
  create.name = "client";
  create.role = ipam::Role::admin;
  create.hash[0] = secret;
  return {"client", create};
}

}  // namespace

// ---- running drills ----

void Drills::begin_closing(std::function<void()> done) {
  done_ = std::move(done);
  abandon_at_.reset();
  // This empty step restarts the timer for the time limit of the next step.
  script_.then([] {});
  expect(120 * second, "liveness", "the last upgrade or replacement of a node",
         [this] { return cluster_.is_operator_done(); });
  await_convergence();
  retry_with_another_token();
  if (voters().size() >= 2) stall_leaders_state();
  if (voters().size() >= 3) deliver_late_time();
  if (cluster_.settings().is_standalone)
    for (const std::int64_t by_ms : {7'200'000, -7'200'000}) restart_before_step_is_saved(by_ms);
  slow_down_all_disks();
  // Add new drills at the end. Otherwise, the seeds that are recorded for mutation testing would
  // draw different random numbers.
  change_grants_during_writes();
  world_.events.push(world_.now, EventKind::drill);
}

void Drills::advance() {
  if (abandon_at_ && world_.now >= *abandon_at_) script_.clear();
  script_.advance([] { return true; });
  if (script_.empty()) return std::exchange(done_, nullptr)();
  world_.events.push(world_.now + drill_poll_interval, EventKind::drill);
}

// ---- shared steps ----

void Drills::expect(Time limit, const char* invariant, const char* wanted,
                    std::function<bool()> is_done) {
  script_.until([=, this, is_done = std::move(is_done)] {
    if (is_done()) return true;
    if (script_.step_age() <= limit) return false;
    throw Violation(invariant, fmt::format("waited in vain for {}{}", wanted, cluster_.describe()));
  });
}

void Drills::await_convergence() {
  // This empty step restarts the timer for the time limit of the next step.
  script_.then([] {});
  expect(60 * second, "liveness", "all nodes to converge in a drill",
         [this] { return cluster_.converged(); });
  script_.then([this] {
    subject_ = cluster_.leader()->id();
    term_ = subject().core().term();
  });
}

// Sends the command to a random voter, and again after each failure.
void Drills::write_and_wait(std::function<ipam::Command()> make_command) {
  script_.then([this] { decided_.reset(); });
  expect(30 * second, "liveness", "a write in a drill", [this, make = std::move(make_command)] {
    if (decided_ || is_writing_) return decided_.has_value();
    const std::vector<NodeId> ids = voters();
    SimulatedNode& node = cluster_.node(ids[world_.random.below(ids.size())]);
    if (!node.running()) return false;
    is_writing_ = true;
    node.write(make(), [this](server::WriteResult result) {
      is_writing_ = false;
      if (auto* const decided = std::get_if<server::Decided>(&result))
        decided_ = std::move(*decided);
    });
    node.after_event();
    return false;
  });
}

std::vector<NodeId> Drills::voters() const {
  std::vector<NodeId> ids;
  for (const auto& [id, member] : world_.oracle.configuration().members)
    if (member.voter) ids.push_back(id);
  return ids;
}

bool Drills::has_new_leader() {
  const SimulatedNode* const leader = cluster_.leader();
  return leader != nullptr && leader->core().term() > term_ &&
         leader->core().commit() == leader->core().log().last_index();
}

// Proposes a command that adds a log entry but changes nothing.
void Drills::write_nothing(SimulatedNode& node) {
  node.write({"client", ipam::DeleteNetwork{ipam::NetworkId(1'000'000)}},
             [](const server::WriteResult&) {});
  node.after_event();
}

bool Drills::is_due(Time interval) {
  if (world_.now < repeated_at_ + interval) return false;
  repeated_at_ = world_.now;
  return true;
}

// ---- the closing drills ----

// Retries writes with different credentials. The oracle checks that each retry gets the outcome of
// its first attempt.
void Drills::retry_with_another_token() {
  const auto token = [this] { return world_.oracle.machine().token(std::string("client"))->id; };
  const auto count_replay = [this] {
    base::coverage::count(Situation::retry_with_other_credentials, decided_->replayed);
  };
  // Authentication is turned on between the two attempts.
  write_and_wait([] { return keyed_command("anonymous", {}); });
  write_and_wait([] { return token_command(1); });
  write_and_wait([=] { return keyed_command("anonymous", token()); });
  script_.then(count_replay);
  // The token is replaced between the two attempts.
  write_and_wait([=] { return keyed_command("rotated", token()); });
  write_and_wait([] { return ipam::Command{"client", ipam::RevokeToken{std::string("client")}}; });
  write_and_wait([] { return token_command(2); });
  write_and_wait([=] { return keyed_command("rotated", token()); });
  script_.then(count_replay);
  await_convergence();
}

void Drills::stall_leaders_state() {
  constexpr Time stall = 10 * second;
  script_.then([this] {
    subject().state_stalled_until = world_.now + stall;
    write_nothing(subject());
  });
  expect(stall, "stalled_leader_is_replaced", "a leader with a working state.db",
         [this] { return has_new_leader() && cluster_.leader()->id() != subject_; });
  script_.until([this] { return world_.now >= subject().state_stalled_until; });
  await_convergence();
}

// Makes a node with a wrong clock the leader for a while. Its messages with the wrong time are
// delivered again some seconds after its term has ended.
void Drills::deliver_late_time() {
  script_.then([this] {
    other_ = faults_.ensure_wrong_clock(subject());
    if (!world_.oracle.configuration().is_voter(other_)) other_ = NodeId();
  });
  expect(30 * second, "liveness", "a transfer to the node with the wrong clock", [this] {
    SimulatedNode* const leader = cluster_.leader();
    if (!other_ || (leader != nullptr && leader->id() == other_)) return true;
    if (leader != nullptr && is_due(2 * second)) leader->transfer_leader(other_);
    return false;
  });
  await_convergence();
  script_.then([this] {
    observer_ = [this](const InFlight& in_flight) {
      const raft::MessageBody& body = in_flight.message.body;
      if (in_flight.message.from == subject_ && (std::holds_alternative<raft::LeaderTime>(body) ||
                                                 std::holds_alternative<raft::MemberClock>(body)))
        captured_.push_back(in_flight);
    };
  });
  script_.wait(600 * millisecond);
  script_.then([this] { observer_ = nullptr; });
  expect(30 * second, "liveness", "a transfer of leadership", [this] {
    if (subject().core().is_leader() && is_due(2 * second)) subject().transfer_leader(NodeId());
    return has_new_leader();
  });
  script_.wait(4 * second);
  script_.then([this] {
    base::coverage::count(Situation::late_time_of_earlier_leader,
                          other_ == subject_ && !captured_.empty());
    for (const InFlight& late : std::exchange(captured_, {}))
      world_.network.send(world_.now, late.message, nullptr, late.frame);
  });
  script_.until([this] {
    SimulatedNode* const leader = cluster_.leader();
    for (const NodeId id : leader != nullptr ? voters() : std::vector<NodeId>()) {
      SimulatedNode& node = cluster_.node(id);
      // Compare only nodes that have applied the same entries, because an entry can change the
      // replicated time.
      if (!node.running() || node.replica().applied() != leader->replica().applied()) continue;
      const std::int64_t off_ms =
          node.replica().expiry_clock().now - leader->replica().expiry_clock().now;
      if (std::abs(off_ms) > raft::ReplicatedClock::off_ms_max)
        throw Violation("followers_keep_time",
                        fmt::format("node {} is {} ms from its leader's time", id.value(), off_ms));
    }
    return script_.step_age() >= 500 * millisecond;
  });
  await_convergence();
}

// Cuts the power when a correction of the replicated time is in raft.db but not yet in state.db.
void Drills::restart_before_step_is_saved(std::int64_t by_ms) {
  script_.then([this, by_ms] {
    clock_steps_ = world_.oracle.clock_steps();
    subject().state_stalled_until = world_.now + second;
    faults_.set_all_clocks(by_ms);
  });
  expect(5 * second, "dates_follow_clock", "a correction of the time",
         [this] { return world_.oracle.clock_steps() > clock_steps_; });
  script_.then([this, by_ms] {
    index_ = subject().replica().applied();
    subject().stop(Stop::power_cut);
    subject().start();
    base::coverage::count(
        by_ms > 0 ? Situation::forward_step_replayed : Situation::backward_step_replayed,
        subject().replica().applied() < index_);
  });
  script_.wait(2 * second);
  script_.then([this] {
    const std::uint64_t steps = world_.oracle.clock_steps() - clock_steps_;
    if (steps != 1)
      throw Violation("clock_is_corrected_once",
                      fmt::format("one change of the clock caused {} corrections", steps));
  });
  await_convergence();
}

void Drills::slow_down_all_disks() {
  script_.then([this] {
    // With this delay, a leadership transfer could succeed, because it times out only after two
    // seconds. The leader must not attempt one.
    faults_.set_all_write_delays(1500 * millisecond);
    index_ = subject().core().log().last_index();
    repeated_at_ = 0;
  });
  expect(15 * second, "slow_cluster_keeps_leader", "commits on slow disks", [this] {
    if (!subject().core().is_leader() || subject().core().term() != term_)
      throw Violation("slow_cluster_keeps_leader",
                      fmt::format("node {} lost its leadership", subject_.value()));
    if (is_due(2 * second)) write_nothing(subject());
    return subject().core().commit() >= index_ + 3;
  });
  script_.then([this] {
    faults_.set_all_write_delays(2 * second);
    subject().stop(Stop::killed);
    subject().start();
  });
  expect(40 * second, "slow_election_ends", "a leader on slow disks", [this] {
    const SimulatedNode* const leader = cluster_.leader();
    return leader != nullptr && leader->core().term() > term_;
  });
  script_.then([this] {
    base::coverage::count(Situation::election_on_slow_disks);
    faults_.set_all_write_delays(0);
  });
  await_convergence();
}

}  // namespace simulation
