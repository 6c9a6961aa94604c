#include "snapshot_faults.hpp"

#include <utility>
#include <vector>

#include "base/coverage.hpp"

namespace simulation {

using raft::NodeId;

namespace {

constexpr Time script_poll_interval = 10 * millisecond;
constexpr Time script_compaction_interval = 250 * millisecond;
constexpr Time script_time_max = 15 * second;
// Two scripts wait until the leader abandons a snapshot transfer, which takes up to a minute with
// some seeds. This is the longest such timeout that the scripts wait for.
constexpr Time script_give_up_max = 30 * second;

bool waits_for_give_up(SnapshotScript script) {
  return script == SnapshotScript::second_snapshot ||
         script == SnapshotScript::lost_acknowledgement;
}

}  // namespace

// ---- running scripts ----

bool SnapshotFaults::waits_briefly_for_receiver() const {
  const NodeSettings& settings = cluster_.settings();
  return settings.driver.snapshot_give_up_ticks * settings.tick <= script_give_up_max;
}

void SnapshotFaults::begin_one(base::Random& random) {
  if (active()) return;
  const SnapshotScript last = waits_briefly_for_receiver() ? SnapshotScript::lost_acknowledgement
                                                           : SnapshotScript::late_messages;
  queued_ = {static_cast<SnapshotScript>(random.between(0, static_cast<std::uint64_t>(last)))};
  poll();
}

void SnapshotFaults::begin_series() {
  queued_ = {SnapshotScript::entries_during_install, SnapshotScript::deposed_leader,
             SnapshotScript::late_messages};
  if (waits_briefly_for_receiver())
    queued_.insert(queued_.end(),
                   {SnapshotScript::second_snapshot, SnapshotScript::lost_acknowledgement});
  if (!active()) poll();
}

void SnapshotFaults::end_all() {
  queued_.clear();
  end_script();
}

void SnapshotFaults::poll() {
  is_polling_ = true;
  world_.events.push(world_.now + script_poll_interval, EventKind::snapshot_script);
}

void SnapshotFaults::advance() {
  if (steps_.empty() && !queued_.empty()) {
    begin(queued_.front());
    queued_.pop_front();
  }
  steps_.advance([this] { return can_continue(); });
  if (steps_.empty() || !can_continue()) end_script();
  is_polling_ = false;
  if (!steps_.empty() || !queued_.empty()) poll();
}

void SnapshotFaults::begin(SnapshotScript script) {
  if (!choose_nodes(script)) return;
  scene_.deadline =
      world_.now + script_time_max + (waits_for_give_up(script) ? script_give_up_max : 0);
  switch (script) {
    case SnapshotScript::deposed_leader: script_deposed_leader(); break;
    case SnapshotScript::entries_during_install: script_entries_during_install(); break;
    case SnapshotScript::late_messages: script_late_messages(); break;
    case SnapshotScript::second_snapshot: script_second_snapshot(); break;
    case SnapshotScript::lost_acknowledgement: script_lost_acknowledgement(); break;
  }
  // Let the receiver catch up before the next script starts.
  steps_.then([this] {
    drops_ = nullptr;
    scene_.receiver_last = world_.invariants.committed_last();
  });
  steps_.until([this] { return receiver().replica().applied() >= scene_.receiver_last; });
  steps_.wait(500 * millisecond);
}

// Chooses the leader and the snapshot receiver for a script. The other members must form a quorum
// without the receiver.
bool SnapshotFaults::choose_nodes(SnapshotScript script) {
  SimulatedNode* const lead = cluster_.leader();
  if (lead == nullptr) return false;
  const raft::Configuration& members = lead->core().configuration();
  std::vector<NodeId> candidates;
  for (const NodeId id : cluster_.running()) {
    const bool has_role = (id == lead->id()) == (script == SnapshotScript::deposed_leader);
    if (has_role && members.contains(id) && cluster_.node(id).is_of_cluster() &&
        raft::has_quorum(members, [id](NodeId other) { return other != id; }))
      candidates.push_back(id);
  }
  if (candidates.empty()) return false;
  scene_ = {};
  scene_.leader = lead->id();
  scene_.receiver = candidates[world_.random.below(candidates.size())];
  scene_.leader_generation = lead->generation();
  scene_.receiver_generation = receiver().generation();
  scene_.term = lead->core().term();
  scene_.needs_same_leader = scene_.receiver != scene_.leader;
  return true;
}

bool SnapshotFaults::can_continue() {
  if (!leader().running() || leader().generation() != scene_.leader_generation) return false;
  if (!receiver().running() || receiver().generation() != scene_.receiver_generation) return false;
  const bool leads = leader().core().is_leader() && leader().core().term() == scene_.term;
  return world_.now < scene_.deadline && (leads || !scene_.needs_same_leader);
}

void SnapshotFaults::end_script() {
  steps_.clear();
  drops_ = nullptr;
}

// ---- parts of steps ----

void SnapshotFaults::isolate_receiver() {
  drops_ = [this](const InFlight& in_flight) {
    return in_flight.message.from == scene_.receiver || in_flight.message.to == scene_.receiver;
  };
}

// Proposes `count` commands that each add a log entry but change nothing. The oracle checks the
// error that each command returns.
void SnapshotFaults::write(unsigned count) {
  if (leader().paused_until > world_.now) return;
  const ipam::Command command{"client", ipam::DeleteNetwork{ipam::NetworkId(1'000'000)}};
  for (unsigned i = 0; i < count; ++i) leader().write(command, [](server::WriteResult) {});
  leader().after_event();
}

void SnapshotFaults::compact_log(SimulatedNode& node) {
  if (world_.now < scene_.next_compaction) return;
  scene_.next_compaction = world_.now + script_compaction_interval;
  node.cut_log();
}

void SnapshotFaults::send_again(const InFlight& in_flight) {
  world_.network.send(world_.now, in_flight.message, nullptr, in_flight.frame);
}

template <class Body>
const Body* SnapshotFaults::to_receiver(const InFlight& in_flight) const {
  const raft::Message& message = in_flight.message;
  const bool is_of_transfer = message.from == scene_.leader && message.to == scene_.receiver;
  return is_of_transfer ? std::get_if<Body>(&message.body) : nullptr;
}

raft::Index SnapshotFaults::snapshot_index() const {
  return std::get<raft::InstallSnapshot>(scene_.install->message.body).meta.last.index;
}

bool SnapshotFaults::acknowledges_install(const InFlight& in_flight) const {
  const auto* response = std::get_if<raft::AppendEntriesResponse>(&in_flight.message.body);
  return response != nullptr && in_flight.message.from == scene_.receiver && scene_.install &&
         !response->rejected && response->index == snapshot_index();
}

// ---- scripts ----

// Appends steps that make the receiver fall so far behind that it needs a snapshot. The receiver is
// still isolated afterward.
void SnapshotFaults::leave_receiver_behind() {
  steps_.then([this] {
    isolate_receiver();
    scene_.receiver_last = leader().core().log().last_index();
    write(2);
  });
  steps_.until([this] {
    compact_log(leader());
    return leader().core().log().compacted().index > scene_.receiver_last;
  });
}

void SnapshotFaults::script_deposed_leader() {
  // The first proposals reach the others and will be committed, but the leader never learns it.
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) { return in_flight.message.to == scene_.leader; };
    write(3);
  });
  steps_.wait(100 * millisecond);
  steps_.then([this] {
    isolate_receiver();
    for (const NodeId id : cluster_.running())
      if (id != scene_.leader) cluster_.node(id).on_disconnected(scene_.leader);
    write(30);
  });
  steps_.until([this] {
    SimulatedNode* const successor = cluster_.leader();
    if (successor == nullptr || successor->id() == scene_.leader) return false;
    compact_log(*successor);
    return successor->core().log().compacted().term > scene_.term;
  });
}

void SnapshotFaults::script_entries_during_install() {
  leave_receiver_behind();
  steps_.then([this] {
    drops_ = nullptr;
    receiver().next_install_takes = 3 * second;
  });
  steps_.until([this] { return receiver().is_installing(); });
  steps_.then([this] {
    scene_.needs_same_leader = false;
    // Without a target, leadership goes to the voter with the most complete log.
    leader().transfer_leader(NodeId());
  });
}

void SnapshotFaults::script_late_messages() {
  leave_receiver_behind();
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) {
      if (!scene_.chunk && to_receiver<raft::SnapshotChunk>(in_flight)) scene_.chunk = in_flight;
      if (to_receiver<raft::InstallSnapshot>(in_flight)) scene_.install = in_flight;
      if (acknowledges_install(in_flight)) scene_.acknowledgement = in_flight;
      return false;
    };
  });
  steps_.until([this] { return scene_.chunk && scene_.acknowledgement; });
  steps_.then([this] { write(2); });
  steps_.until([this] { return receiver().replica().applied() > snapshot_index(); });
  steps_.then([this] {
    drops_ = nullptr;
    send_again(*scene_.install);
    send_again(*scene_.chunk);
    scene_.chunk.reset();
  });
  steps_.wait(200 * millisecond);
  leave_receiver_behind();
  // Drop the chunks of the next snapshot transfer until the acknowledgement of the previous
  // transfer has arrived.
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) {
      if (scene_.chunk && acknowledges_install(in_flight) && can_continue())
        base::coverage::count(base::coverage::Situation::late_install_acknowledgement,
                              leader().core().awaits_snapshot(scene_.receiver));
      if (!to_receiver<raft::SnapshotChunk>(in_flight)) return false;
      scene_.chunk = in_flight;
      return true;
    };
  });
  steps_.until([this] { return scene_.chunk.has_value(); });
  steps_.then([this] { send_again(*scene_.acknowledgement); });
  steps_.wait(200 * millisecond);
}

void SnapshotFaults::script_second_snapshot() {
  leave_receiver_behind();
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) {
      if (to_receiver<raft::InstallSnapshot>(in_flight)) {
        scene_.install = in_flight;
        return true;
      }
      const auto* chunk = to_receiver<raft::SnapshotChunk>(in_flight);
      if (!chunk || !scene_.install || chunk->meta.last.index <= snapshot_index()) return false;
      scene_.chunk = in_flight;
      return true;
    };
  });
  steps_.until([this] { return scene_.install.has_value(); });
  steps_.then([this] { write(2); });
  steps_.until([this] { return scene_.chunk.has_value(); });
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) {
      return to_receiver<raft::SnapshotChunk>(in_flight) != nullptr;
    };
    receiver().next_install_takes = 2 * second;
    send_again(*scene_.install);
  });
  steps_.until([this] { return receiver().is_installing(); });
  steps_.then([this] { send_again(*scene_.chunk); });
}

void SnapshotFaults::script_lost_acknowledgement() {
  leave_receiver_behind();
  steps_.then([this] {
    drops_ = [this](const InFlight& in_flight) {
      if (to_receiver<raft::InstallSnapshot>(in_flight)) scene_.install = in_flight;
      if (acknowledges_install(in_flight)) scene_.acknowledgement = in_flight;
      if (scene_.acknowledgement && to_receiver<raft::SnapshotChunk>(in_flight))
        scene_.chunk = in_flight;
      return !scene_.chunk && acknowledges_install(in_flight);
    };
  });
  steps_.until([this] { return scene_.chunk.has_value(); });
}

}  // namespace simulation
