#include "raft/replica/memory_host.hpp"

#include <fmt/format.h>

#include <asio/executor_work_guard.hpp>
#include <asio/post.hpp>
#include <exception>
#include <memory>
#include <utility>

#include "base/assert.hpp"
#include "base/entropy.hpp"
#include "base/try.hpp"
#include "raft/transport/address.hpp"

namespace raft {
namespace {

// The log is kept in memory, so large commands cause a snapshot before the interval has passed.
constexpr std::uint64_t unsaved_bytes_max = 64u << 20;
// The first record distinguishes clusters, so the user need not choose an id.
constexpr std::uint64_t replica_cluster_id = 1;

NodeOptions node_options(const ReplicaOptions& options, const Identity& identity,
                         std::uint64_t origin) {
  NodeOptions node;
  node.identity = identity;
  node.address = options.address;
  node.credentials = {options.secret, !options.secret.empty()};
  node.warns_about_clocks = false;
  node.driver.origin = origin;
  node.driver.log_entries_kept = options.snapshot_interval_entries;
  CoreOptions& core = node.driver.core;
  core.id = identity.node_id;
  core.seed = base::fresh_id();
  core.process.run = origin;
  core.heartbeat_ticks = 2;  // A tick is 50 ms.
  core.first_wait_ticks_min = 5;
  core.election_timeout_ticks = 20;
  node.driver.disk_stall_ticks = core.election_timeout_ticks;
  return node;
}

Configuration initial_configuration(const ReplicaOptions& options) {
  Configuration configuration;
  if (!options.initial_members.contains(options.id)) return configuration;
  for (const auto& [id, address] : options.initial_members)
    configuration.members[NodeId(id)] = {.address = address, .voter = true};
  return configuration;
}

std::unexpected<ReplicaError> unavailable(const std::string& cause) {
  return std::unexpected(
      ReplicaError{ReplicaError::unavailable, cause + ", so the request had no effect"});
}

std::unexpected<ReplicaError> rejected(std::string cause) {
  return std::unexpected(ReplicaError{ReplicaError::rejected, std::move(cause)});
}

std::unexpected<ReplicaError> unconfirmed() {
  return std::unexpected(ReplicaError{
      ReplicaError::unknown, "the request was not confirmed, but it may still be committed"});
}

std::unexpected<ReplicaError> not_running() { return unavailable("this node is shutting down"); }
std::unexpected<ReplicaError> no_leader() { return unavailable("no leader was available"); }

Outcome<std::string> outcome_of(ProposalFailure failure) {
  if (failure == ProposalFailure::refused) return no_leader();
  if (failure == ProposalFailure::too_large)
    return rejected(fmt::format("a command can have at most {} bytes", command_bytes_max));
  return unconfirmed();
}

Outcome<> outcome_of(const MemberChangeReply& reply) {
  if (reply.outcome == MemberChangeOutcome::committed) return {};
  if (reply.outcome == MemberChangeOutcome::unknown) return unconfirmed();
  if (reply.outcome == MemberChangeOutcome::no_leader) return no_leader();
  switch (reply.refusal) {
    case Refusal::already_member: return rejected("a member already has this id or address");
    case Refusal::not_a_member: return rejected("no member has this id");
    case Refusal::too_many_members: return rejected("the cluster cannot have more members");
    case Refusal::would_lose_quorum: return rejected("too few of the other voters are running");
    default: return unavailable("another membership change is in progress");
  }
}

}  // namespace

Status check_member(std::uint64_t id, const std::string& address) {
  if (id == 0) return std::unexpected("a node id must be at least 1");
  const auto parts = split_address(address);
  if (!parts || parts->port == 0 || address.size() > address_bytes_max)
    return std::unexpected(
        fmt::format("the address of node {} must be host:port, but is \"{}\"", id, address));
  return {};
}

MemoryHost::MemoryHost(asio::io_context& io, StateMachine& state, ReplicaOptions options)
    : io_(io),
      state_(state),
      options_(std::move(options)),
      origin_(base::fresh_id()),
      logger_(options_.log_level, base::LogFormat::text),
      directory_(options_.directory) {}

Status MemoryHost::start() try {
  TRY(auto found, directory_.open({replica_cluster_id, NodeId(options_.id), base::fresh_id()}));
  if (found.snapshot) {
    state_.load(found.snapshot->state);
    applied_ = found.snapshot->header;
  } else {
    applied_.meta.configuration = initial_configuration(options_);
  }
  saved_ = applied_.meta.last.index;
  LoadedLog& log = found.log;
  if (log.regressed)
    logger_.warning("raft", "the log has lost entries, so this node waits for one that has them");
  DurableState durable{log.hard_state, log.compacted, std::move(log.entries), applied_.meta, {},
                       log.clock_offset_ms};
  node_.emplace(io_, logger_, node_options(options_, log.identity, origin_), std::move(found.store),
                std::move(durable), *this);
  node_->on_state_durable(saved_);
  return node_->start();
} catch (const std::exception& error) {
  return std::unexpected(
      fmt::format("cannot load {}: {}", options_.directory.string(), error.what()));
}

// ---- requests ----

void MemoryHost::propose(std::string command, Reply<Outcome<std::string>> reply) {
  if (phase_ != Phase::running) return reply(not_running());
  const auto id = node_->propose(base::share(std::move(command)));
  if (!id) return reply(unavailable("too many commands are waiting"));
  proposals_.emplace(id->sequence, std::move(reply));
}

void MemoryHost::on_proposal_failed(const FailedProposal& failed) {
  if (auto waiting = proposals_.extract(failed.id.sequence))
    waiting.mapped()(outcome_of(failed.failure));
}

void MemoryHost::read_barrier(Reply<Outcome<>> reply) {
  node_->read([this, reply = std::move(reply)](bool is_current) mutable {
    if (phase_ != Phase::running) return reply(not_running());
    if (!is_current) return reply(unavailable("no leader confirmed that this node is up to date"));
    reply({});
  });
}

void MemoryHost::add_member(NodeId id, std::string address, Reply<Outcome<>> reply) {
  if (const Status valid = check_member(id.value(), address); !valid)
    return reply(rejected(valid.error()));
  // Several initial members need each other's votes, but nothing would stop a single one.
  if (initial_configuration(options_).members.size() == 1)
    return reply(rejected("the only initial member would bootstrap a second cluster if it lost its "
                          "disk. Restart this node without initial members, and then try again"));
  change_members({MemberAction::add, id, std::move(address)}, std::move(reply));
}

void MemoryHost::remove_member(NodeId id, Reply<Outcome<>> reply) {
  if (!id) return reply(rejected("a node id must be at least 1"));
  change_members({MemberAction::remove, id, {}}, std::move(reply));
}

void MemoryHost::change_members(const MemberChange& change, Reply<Outcome<>> reply) {
  if (phase_ != Phase::running) return reply(not_running());
  // A follower learns of its own removal, but never receives the entry that completes it.
  const bool leaves = change.action == MemberAction::remove && change.node_id == node_->core().id();
  node_->change_members(
      change, [this, leaves, reply = std::move(reply)](const MemberChangeReply& result) mutable {
        reply(leaves && is_removed_ ? Outcome<>() : outcome_of(result));
      });
}

ReplicaStatus MemoryHost::status() const {
  ReplicaStatus now;
  if (phase_ != Phase::stopped) now.leader = node_->core().leader().value();
  for (const auto& [id, member] : configuration().members)
    now.members[id.value()] = {member.address, member.voter};
  return now;
}

// ---- the state ----

// An exception may leave the state half changed, so it must be neither saved nor read afterwards.
template <class Call>
bool MemoryHost::call_state(const char* name, Call call) {
  try {
    if (health_) call();
  } catch (const std::exception& error) {
    on_failure(fmt::format("StateMachine::{} failed: {}", name, error.what()));
  } catch (...) {
    on_failure(fmt::format("StateMachine::{} failed", name));
  }
  return health_.has_value();
}

void MemoryHost::apply(const AppliedEntry& entry) {
  applied_.meta.last = entry.position;
  unsaved_bytes_ += entry.content.size();
  if (entry.kind == EntryKind::command) apply_command(entry);
  if (entry.kind == EntryKind::configuration) apply_configuration(entry);
}

void MemoryHost::apply_command(const AppliedEntry& entry) {
  applied_.time_ms = entry.timestamp_ms;
  if (applied_.first_record.time_ms == 0) applied_.first_record.time_ms = entry.timestamp_ms;
  std::string result;
  if (!call_state("apply", [&] { result = state_.apply(entry.content); })) return;
  if (entry.id.origin != origin_) return;
  if (auto waiting = proposals_.extract(entry.id.sequence)) waiting.mapped()(std::move(result));
}

void MemoryHost::apply_configuration(const AppliedEntry& entry) {
  auto next = decode_configuration(entry.content);
  ASSERT(next);  // The core has already decoded it.
  applied_.meta.configuration = std::move(*next);
  // The random incarnations in the first configuration identify the cluster.
  Record& first = applied_.first_record;
  if (std::exchange(first.number, 1) == 0)
    for (const auto& [id, member] : configuration().members) first.hash ^= member.incarnation;
}

// ---- snapshots ----

void MemoryHost::on_applied_batch() {
  const bool is_due = applied_.meta.last.index - saved_ >= options_.snapshot_interval_entries ||
                      unsaved_bytes_ >= unsaved_bytes_max;
  if (!is_due || is_saving_) return;
  if (base::SharedBytes bytes = take_snapshot()) {
    is_saving_ = true;
    write_snapshot(std::move(bytes), [this](bool) { is_saving_ = false; });
  }
}

// Returns nullptr after a failure.
base::SharedBytes MemoryHost::take_snapshot() {
  Snapshot snapshot{applied_, {}};
  if (!call_state("save", [&] { snapshot.state = state_.save(); })) return nullptr;
  return base::share(encode(snapshot));
}

// REQUIRES: `bytes` hold the current state. The node may compact its log once they are durable.
void MemoryHost::write_snapshot(base::SharedBytes bytes, Done done) {
  saved_ = applied_.meta.last.index;
  unsaved_bytes_ = 0;
  asio::post(writer_, [this, index = saved_, bytes = std::move(bytes), done = std::move(done),
                       keep_running = asio::make_work_guard(io_)] {
    try {
      directory_.write_snapshot(*bytes);
      later([this, index] { node_->on_state_durable(index); });
    } catch (const std::exception& error) {
      const std::string reason = fmt::format("cannot write the snapshot: {}", error.what());
      later([this, reason] { on_failure(reason); });
    }
    later([this, done] { done(health_.has_value()); });
  });
}

// The log always continues the stored snapshot, so that one suffices. (Rejected: a new snapshot.
// A slow save() would block the io thread and depose this leader, and then each successor.)
void MemoryHost::make_snapshot(Made done) {
  asio::post(writer_, [this, done, keep_running = asio::make_work_guard(io_)] {
    std::string failure = "it is damaged";
    try {
      const base::SharedBytes bytes = base::share(directory_.read_snapshot());
      if (const auto stored = decode_snapshot(*bytes))
        return later([this, done, bytes, meta = stored->header.meta] {
          outgoing_ = bytes;
          done(meta, bytes->size());
        });
    } catch (const std::exception& error) {
      failure = error.what();
    }
    later([this, done, failure] { replace_unreadable_snapshot(failure, done); });
  });
}

void MemoryHost::replace_unreadable_snapshot(const std::string& failure, const Made& done) {
  logger_.warning("raft", "replacing the stored snapshot, which cannot be read: {}", failure);
  outgoing_ = phase_ == Phase::running ? take_snapshot() : nullptr;
  if (!outgoing_) return done(std::nullopt, 0);
  write_snapshot(outgoing_, [](bool) {});
  done(applied_.meta, outgoing_->size());
}

void MemoryHost::read_snapshot(std::uint64_t offset, std::size_t size, Bytes done) {
  ASSERT(outgoing_ != nullptr);
  later([done, chunk = base::share(outgoing_->substr(offset, size))] { done(chunk); });
}

void MemoryHost::begin_receive(std::uint64_t, Done done) {
  incoming_.clear();
  later([done] { done(true); });
}

void MemoryHost::write_chunk(std::uint64_t offset, base::SharedBytes data, Done done) {
  const bool is_next = offset == incoming_.size();
  if (is_next) incoming_ += *data;
  later([done, is_next] { done(is_next); });
}

// The state is loaded first, so a snapshot that load() refuses does not replace the stored one.
void MemoryHost::install_snapshot(const SnapshotMeta& meta, Done done) {
  base::SharedBytes bytes = base::share(std::exchange(incoming_, {}));
  const auto snapshot = decode_snapshot(*bytes);
  if (!snapshot || snapshot->header.meta.last != meta.last)
    on_failure("the snapshot from the leader is damaged. Restart this node to receive it again");
  if (!call_state("load", [&] { state_.load(snapshot->state); }))
    return later([done] { done(false); });
  applied_ = snapshot->header;
  write_snapshot(std::move(bytes), std::move(done));
}

// Runs `work` on the io thread after the current turn. Any thread may call this.
void MemoryHost::later(std::function<void()> work) { asio::post(io_, std::move(work)); }

// ---- failures and shutdown ----

void MemoryHost::on_log_damage(const std::string& damage) {
  if (!damage.empty()) logger_.warning("raft", "{}", damage);
}

void MemoryHost::on_removed() {
  if (!std::exchange(is_removed_, true))
    logger_.warning("raft", "this node stops, because it was removed from the cluster");
  stop();
}

void MemoryHost::on_failure(const std::string& reason) {
  if (!health_) return;
  logger_.error("raft", "{}", reason);
  health_ = std::unexpected(reason);
  stop();
}

void MemoryHost::stop() {
  if (phase_ != Phase::running) return;
  phase_ = Phase::stopping;
  later([this] { node_->stop([this] { finish_stop(); }); });
}

void MemoryHost::finish_stop() {
  phase_ = Phase::stopped;
  for (auto& [sequence, reply] : std::exchange(proposals_, {})) reply(unconfirmed());
  for (auto& reply : std::exchange(stop_waiters_, {})) reply(health_);
}

void MemoryHost::when_stopped(Reply<Status> reply) {
  if (phase_ == Phase::stopped) return reply(health_);
  stop_waiters_.push_back(std::move(reply));
}

}  // namespace raft
