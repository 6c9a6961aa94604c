#include "raft/node/node.hpp"

#include <time.h>

#include <algorithm>
#include <asio/post.hpp>
#include <utility>

#include "base/assert.hpp"

namespace raft {
namespace {

constexpr unsigned hand_over_ticks = 20;  // how long a stopping leader waits for a successor
constexpr unsigned drain_ticks = 4;       // and then for its last messages to leave
constexpr unsigned disk_check_ticks = 10;  // a full log may grow by some MiB meanwhile
constexpr unsigned clock_check_ticks = 20;
constexpr std::chrono::milliseconds turn_delay_max{5};

// A node belongs to no epoch until its log names the members. The initial members do not count,
// because an emptied node still has them after its cluster was recovered.
std::uint64_t epoch_of(const RaftCore& core) {
  return core.configuration().members.empty() || core.configuration_index() == Index()
             ? 0
             : core.configuration().epoch;
}

// A quarter more than the reserve has to be free before it counts as enough again: a node at the
// edge would hand over to and fro.
bool is_low(const sqlite::Space& space, bool was_low) {
  const std::uint64_t reserve = sqlite::reserve_bytes(space);
  return space.free_bytes < (was_low ? reserve + reserve / 4 : reserve);
}

double seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

// A learner that no leader has ever heard cannot have continued this cluster. If it reports a
// recovery, it was added with the data of another one.
bool has_joined(const Configuration& configuration, NodeId id) {
  const auto found = configuration.members.find(id);
  return found != configuration.members.end() &&
         (!found->second.learner() || found->second.incarnation != 0);
}

NodeOptions completed(NodeOptions options, const LogStore& store) {
  options.driver.tick_ms = static_cast<std::uint64_t>(options.tick.count());
  options.driver.core.process.incarnation = store.identity().incarnation;
  options.driver.core.founders_all_vote = true;
  options.driver.core.cold_term_step_max = server_term_step_max;
  return options;
}

DurableState with_loss(DurableState durable, const LogStore& store) {
  durable.lost = store.lost().value_or(durable.lost);
  return durable;
}

}  // namespace

Node::Node(asio::io_context& io, base::Logger& logger, const NodeOptions& options,
           std::unique_ptr<LogStore> store, DurableState durable, Host& host)
    : io_(io),
      logger_(logger),
      options_(completed(options, *store)),
      host_(host),
      loop_(logger, options_.driver, with_loss(std::move(durable), *store), host, *this),
      storage_(io, std::move(store), [this](const std::string& reason) { loop_.fail(reason); },
               [&host](const std::string& damage) { host.on_log_damage(damage); }),
      tick_timer_(io) {
  if (options_.address.empty()) return;
  Handshake self;
  self.cluster_id = options_.identity.cluster_id;
  self.node_id = options_.identity.node_id;
  self.cluster_epoch = epoch_of(loop_.core());
  self.command_version_in_force = loop_.core().configuration().command_version();
  self.command_version_floor = options_.driver.core.command_version_floor;
  self.process = options_.driver.core.process;
  self.address = options_.address;
  self.note = options_.note;
  self.first_record = host.first_record();
  TransportEvents events;
  events.on_message = [this](Message message) { receive(std::move(message)); };
  events.on_disconnect = [this](NodeId peer) { loop_.on_peer_disconnected(peer); };
  events.on_bytes_arriving = [this](NodeId peer) { loop_.on_bytes_arriving(peer); };
  transport_ = std::make_unique<Transport>(io_, logger_, self, std::move(events),
                                           TransportLimits{}, options_.credentials);
}

Node::~Node() = default;

std::expected<void, std::string> Node::start() {
  if (transport_) {
    const bool elsewhere = !options_.listen_address.empty();
    auto listening = transport_->listen(elsewhere ? options_.listen_address : options_.address);
    if (!listening) return listening;
  }
  schedule_tick();
  schedule_turn();
  return {};
}

std::optional<ProposalId> Node::propose(base::SharedBytes command) {
  if (stopping_) return std::nullopt;
  has_new_proposal_ = true;
  return loop_.propose(std::move(command));
}

void Node::read(std::move_only_function<void(bool)> done) {
  // Without turns and ticks it would wait for ever, and keep the process from its end.
  if (stopping_ || loop_.failed()) return done(false);
  loop_.read(std::move(done));
}

void Node::change_members(const MemberChange& change,
                          std::move_only_function<void(MemberChangeReply)> done) {
  loop_.change_members(change, std::move(done));
}

void Node::broadcast(const base::SharedBytes& data) {
  ASSERT(data != nullptr);
  for (const PeerStatus& peer : peers())
    if (core().configuration().contains(peer.id))
      send({core().id(), peer.id, Term(), HostMessage{data}});
  flush_messages();
}

void Node::send_overdue_heartbeats() {
  if (transport_) loop_.send_overdue_heartbeats();
}

// A broadcast does not concern Raft, so the driver never sees it.
void Node::receive(Message message) {
  if (std::holds_alternative<RequestVote>(message.body)) watch_reports();
  const auto* const from_host = std::get_if<HostMessage>(&message.body);
  if (from_host == nullptr) return loop_.receive(std::move(message));
  if (options_.on_broadcast && core().configuration().members.contains(message.from))
    options_.on_broadcast(message.from, *from_host->data);
}

std::chrono::milliseconds Node::write_stall() const {
  if (!write_began_) return std::chrono::milliseconds(0);
  return std::chrono::floor<std::chrono::milliseconds>(std::chrono::steady_clock::now() -
                                                       *write_began_);
}

// ---- the shell ----

bool Node::send(const Message& message) { return transport_ && transport_->send(message); }

void Node::flush_messages() {
  if (transport_) transport_->flush();
}

void Node::persist(PersistBatch batch, std::function<void()> done) {
  const std::size_t entries = batch.entries.size();
  write_began_ = std::chrono::steady_clock::now();
  storage_.persist(std::move(batch),
                   [this, entries, done = std::move(done)](std::chrono::nanoseconds taken) {
                     write_began_.reset();
                     if (options_.observer != nullptr)
                       options_.observer->on_written(seconds(taken), entries);
                     done();
                   });
}

ClockReading Node::clocks() {
  const auto milliseconds = [](clockid_t clock) {
    timespec now{};
    clock_gettime(clock, &now);
    return static_cast<std::int64_t>(now.tv_sec) * 1000 + now.tv_nsec / 1'000'000;
  };
  // CLOCK_MONOTONIC stands while the machine is suspended, but leases go on.
  const ClockReading real{milliseconds(CLOCK_REALTIME), milliseconds(CLOCK_BOOTTIME)};
  return options_.simulated_clocks ? options_.simulated_clocks(real) : real;
}

// Whatever is ready on the io thread before the turn comes shares its write and its messages.
void Node::schedule_turn() {
  if (std::exchange(turn_scheduled_, true)) return;
  post_turn(std::chrono::steady_clock::now() + turn_delay_max);
}

// While each pass over the ready handlers brings another proposal, the turn goes to the back of the
// queue again. The thread never waits here, so a single client gets its turn at once.
void Node::post_turn(std::chrono::steady_clock::time_point deadline) {
  asio::post(io_, [this, deadline] {
    if (std::exchange(has_new_proposal_, false) && std::chrono::steady_clock::now() < deadline)
      return post_turn(deadline);
    turn_scheduled_ = false;
    turn();
  });
}

void Node::on_role_changed(const RoleChange& change) {
  if (options_.observer != nullptr) options_.observer->on_role_changed(change);
}

void Node::turn() {
  if (loop_.failed()) return;
  send_overdue_heartbeats();
  const auto began = std::chrono::steady_clock::now();
  loop_.turn();
  if (options_.observer != nullptr) {
    options_.observer->on_turn(seconds(std::chrono::steady_clock::now() - began));
    watch_commits();
  }
  if (transport_) transport_->set_first_record(host_.first_record());
  update_peers();
  const RaftCore& core = loop_.core();
  if (transport_) transport_->follow(core.is_leader() ? NodeId() : core.leader());
  if (core.leader() != logged_leader_ || core.term() != logged_term_) {
    if (core.leader() && core.leader() != last_leader_) {
      last_leader_ = core.leader();
      if (options_.observer != nullptr) options_.observer->on_leader_changed();
    }
    // Of itself it says why, when it wins.
    if (core.leader() && core.leader() != logged_leader_ && !core.is_leader())
      logger_.info("raft", "node {} follows node {} in term {}", core.id().value(),
                   core.leader().value(), core.term().value());
    logged_leader_ = core.leader();
    logged_term_ = core.term();
  }
}

void Node::watch_commits() {
  const RaftCore& core = loop_.core();
  if (!core.is_leader()) return appended_.clear();
  const auto now = std::chrono::steady_clock::now();
  for (; !appended_.empty() && appended_.front().first <= core.commit(); appended_.pop_front())
    options_.observer->on_committed(seconds(now - appended_.front().second));
  const Index last = core.log().last_index();
  if (last > core.commit() && (appended_.empty() || appended_.back().first < last))
    appended_.emplace_back(last, now);
}

void Node::schedule_tick() {
  tick_timer_.expires_after(options_.tick);
  tick_timer_.async_wait([this](const std::error_code& ec) {
    if (ec) return;
    // A thread that was held up ticks once, not for all the time that it missed: its peers did not
    // get the chance to be heard meanwhile.
    watch_reports();
    send_overdue_heartbeats();
    loop_.tick();
    watch_disk_space();
    watch_clocks();
    if (stopping_) continue_stop();
    if (!stopping_ || stopped_) schedule_tick();
  });
}

// A leader whose disk is nearly full hands over before it has to stop.
void Node::watch_disk_space() {
  if (stopping_ || loop_.failed() || ticks_until_disk_check_-- > 0) return;
  ticks_until_disk_check_ = disk_check_ticks;
  storage_.measure_space(options_.returns_free_pages, [this](std::optional<sqlite::Space> space) {
    const bool low = space && is_low(*space, disk_low_);
    if (low == disk_low_) return;
    disk_low_ = low;
    if (low)
      logger_.warning("raft",
                      "only {} of {} MiB are free on the disk that holds raft.db, and at least {} "
                      "MiB should be free. While space is low, this node avoids being the leader "
                      "if another node can lead. Free some disk space, because the node stops when "
                      "the disk is full",
                      space->free_bytes >> 20, space->total_bytes >> 20,
                      sqlite::reserve_bytes(*space) >> 20);
    else
      logger_.info("raft", "there is now enough room on the disk that holds raft.db");
    loop_.on_disk_low(low);
  });
}

void Node::watch_clocks() {
  if (!options_.warns_about_clocks || ticks_until_clock_check_-- > 0) return;
  ticks_until_clock_check_ = clock_check_ticks;
  std::map<NodeId, std::int64_t> offsets_ms;
  for (const auto& [id, member] : core().configuration().members)
    if (const auto offset_ms = clock_offset_ms(id)) offsets_ms.emplace(id, *offset_ms);
  for (const ClockWatch::News& news : clock_watch_.look(core().id(), offsets_ms))
    logger_.write(news.is_off ? base::LogLevel::warning : base::LogLevel::info, "raft", news.text);
}

void Node::watch_reports() {
  const std::vector<PeerStatus> all = peers();
  for (const PeerStatus& peer : all) {
    if (peer.reports_recovery && has_joined(core().configuration(), peer.id)) dropped_by_ = peer.id;
    if (peer.reports_upgrade) outdated_by_ = peer.id;
  }
  const auto is_untried = [](const PeerStatus& peer) {
    return !peer.is_reached && !peer.reaches_us && peer.failure.empty();
  };
  RecoveryReport report = RecoveryReport::none;
  if (std::ranges::any_of(all, is_untried)) report = RecoveryReport::awaited;
  if (is_left_behind()) report = RecoveryReport::received;
  loop_.on_recovery_report(report);
}

void Node::update_peers() {
  const RaftCore& core = loop_.core();
  if (!transport_ || core.configuration_position() == peers_as_of_) return;
  peers_as_of_ = core.configuration_position();
  transport_->set_cluster(epoch_of(core), core.configuration().command_version());
  std::map<NodeId, std::string> addresses;
  if (core.configuration().members.empty()) addresses = options_.known_addresses;
  for (const auto& [id, member] : core.configuration().members) addresses[id] = member.address;
  addresses.erase(core.id());
  transport_->set_peers(addresses);
  for (const auto& [id, address] : addresses)
    transport_->call_as_voter(id, core.configuration().is_voter(id));
}

// ---- the end ----

void Node::stop(std::function<void()> done) {
  ASSERT(!stopping_);
  stopping_ = true;
  stopped_ = std::move(done);
  drain_ticks_left_ = drain_ticks;
  if (loop_.failed()) return finish_stop();
  if (is_alone_and_idle()) return end_alone();
  // Or it is handing over already.
  if (loop_.hand_over(HandOverCause::stopping) || loop_.core().transfer_target())
    hand_over_ticks_left_ = hand_over_ticks;
}

// Nobody to hand over to, and no message that has to leave first.
bool Node::is_alone_and_idle() const { return !transport_ && loop_.pending_proposals() == 0; }

void Node::end_alone() {
  loop_.fail_pending();
  turn();
  finish_stop();
}

// Called each tick.
void Node::continue_stop() {
  if (!stopped_) return;
  if (is_alone_and_idle()) return end_alone();
  if (loop_.failed()) return finish_stop();
  if (loop_.core().is_leader() && hand_over_ticks_left_ > 0) {
    --hand_over_ticks_left_;
    return;
  }
  // What was appended before is committed by the successor, once it has won: who asked here hears
  // of it only as long as this node follows.
  if (drain_ticks_left_ == drain_ticks && loop_.owes_outcomes()) return;
  if (--drain_ticks_left_ == drain_ticks / 2) loop_.fail_pending();
  if (drain_ticks_left_ == 0) finish_stop();
}

void Node::finish_stop() {
  if (transport_) transport_->close();
  tick_timer_.cancel();
  if (auto done = std::exchange(stopped_, nullptr)) done();
}

}  // namespace raft
