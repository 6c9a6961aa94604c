#include "server.hpp"

#include <utility>

#include "ipam/gap.hpp"
#include "ipam/model/outcome_summary.hpp"

namespace hosts {
namespace {

void note_quarantine(Quarantines& rows, const ipam::Change& change) {
  if (const auto* const put = std::get_if<ipam::QuarantinePut>(&change))
    rows[{put->quarantine.network_id, put->quarantine.first}] = put->quarantine;
  if (const auto* const ended = std::get_if<ipam::QuarantineEnded>(&change))
    rows.erase({ended->network_id, ended->first});
  if (const auto* const gone = std::get_if<ipam::NetworkDeleted>(&change))
    std::erase_if(rows, [gone](const auto& row) { return row.first.first == gone->id; });
}

// The other rows that state.db would hold after the given entries.
class Tables {
 public:
  explicit Tables(const std::vector<std::shared_ptr<const Server::Entry>>& entries) {
    for (const auto& entry : entries)
      for (const ipam::Change& change : entry->changes)
        std::visit([this](const auto& one) { this->note(one); }, change);
  }

  std::vector<ipam::Allocation> active_allocations() const {
    std::vector<ipam::Allocation> rows;
    for (const auto& [key, row] : allocations_)
      if (row.status == ipam::AllocationStatus::allocated) rows.push_back(row);
    return rows;
  }

  ipam::StateMachine load(const ipam::Counters& counters, const Quarantines& quarantines) const {
    ipam::StateMachine state;
    state.load_counters(counters);
    for (const auto& [key, row] : vrfs_) state.load_vrf(row);
    for (const auto& [key, row] : labels_) state.load_label(row);
    for (const auto& [key, row] : vlans_) state.load_vlan(row);
    for (const auto& [key, row] : fields_) state.load_record(row);
    for (const auto& [key, row] : observations_) state.load_observation(row);
    for (const auto& [key, row] : vacated_) state.load_vacated(row);
    for (const auto& [key, row] : networks_) state.load_network(row);
    for (const ipam::Allocation& row : active_allocations()) state.load_allocation(row);
    for (const auto& [key, row] : quarantines) state.load_quarantine(row);
    for (const auto& [key, row] : last_held_) state.load_last_held(row);
    for (const ipam::Departure& row : departures_) state.load_departure(row);
    for (const auto& [id, row] : pool_uses_) state.load_pool_use(row);
    for (const auto& [key, row] : reservations_) state.load_reservation(row);
    for (const auto& [key, row] : tokens_) state.load_token(row);
    for (const auto& [key, row] : grants_) state.load_grant(row);
    for (const auto& [key, row] : offsets_) state.load_clock_offset(row);
    for (const auto& [key, row] : keys_)
      state.load_key(row, ipam::counted_outcome_bytes(row.outcome));
    state.finish_loading();
    return state;
  }

 private:
  void note(const ipam::VrfPut& put) { vrfs_[put.vrf.id] = put.vrf; }
  void note(const ipam::LabelPut& put) { labels_[put.record.id] = put.record; }
  void note(const ipam::RecordPut<ipam::CustomField>& put) { fields_[put.record.id] = put.record; }
  void note(const ipam::VlanPut& put) { vlans_[put.record.id] = put.record; }
  void note(const ipam::NetworkPut& put) { networks_[put.network.id] = put.network; }
  void note(const ipam::AllocationPut& put) { allocations_[put.allocation.id] = put.allocation; }
  void note(const ipam::TokenPut& put) { tokens_[put.token.id] = put.token; }
  void note(const ipam::GrantPut& put) { grants_[put.grant.id] = put.grant; }
  void note(const ipam::KeyStored& put) { keys_[put.record.revision] = put.record; }
  void note(const ipam::ClockOffsetPut& put) { offsets_[put.offset.after] = put.offset; }
  void note(const ipam::ReservationPut& put) {
    reservations_[put.reservation.id] = put.reservation;
  }
  void note(const ipam::ObservationPut& put) {
    observations_[{put.observation.vrf, put.observation.address}] = put.observation;
  }
  void note(const ipam::DeparturePut& put) { departures_.push_back(put.departure); }
  void note(const ipam::PoolUsePut& put) { pool_uses_[put.use.network_id] = put.use; }
  void note(const ipam::VacatedPut& put) { vacated_[{put.range.vrf, put.range.first}] = put.range; }
  void note(const ipam::LastHeldPut& put) {
    last_held_[{put.held.network_id, put.held.owner}] = put.held;
  }

  void note(const ipam::LabelDeleted& gone) { labels_.erase(gone.id); }
  void note(const ipam::RecordDeleted<ipam::CustomField>& gone) { fields_.erase(gone.id); }
  void note(const ipam::VlanDeleted& gone) { vlans_.erase(gone.id); }
  void note(const ipam::ReservationDeleted& gone) { reservations_.erase(gone.id); }
  void note(const ipam::TokenRevoked& gone) { tokens_.erase(gone.id); }
  void note(const ipam::GrantDeleted& gone) { grants_.erase(gone.id); }
  void note(const ipam::DepartureForgotten& gone) { std::erase(departures_, gone.departure); }
  void note(const ipam::VacatedEnded& gone) { vacated_.erase({gone.vrf, gone.first}); }
  void note(const ipam::KeyRemoved& gone) { keys_.erase(gone.revision); }
  void note(const ipam::LastHeldForgotten& gone) {
    last_held_.erase({gone.network_id, gone.owner});
  }
  void note(const ipam::VrfDeleted& gone) {
    vrfs_.erase(gone.id);
    std::erase_if(observations_, [&](const auto& row) { return row.first.vrf == gone.id; });
    std::erase_if(vacated_, [&](const auto& row) { return row.first.vrf == gone.id; });
  }
  void note(const ipam::NetworkDeleted& gone) {
    networks_.erase(gone.id);
    pool_uses_.erase(gone.id);
    const auto is_inside = [&](const auto& row) { return row.first.first == gone.id; };
    std::erase_if(last_held_, is_inside);
  }
  void note(const ipam::ObservationsDeleted& gone) {
    observations_.erase(observations_.lower_bound({gone.vrf, gone.first}),
                        observations_.upper_bound({gone.vrf, gone.last}));
  }
  void note(const auto&) {}

  std::map<ipam::VrfId, ipam::Vrf> vrfs_;
  std::map<ipam::LabelId, ipam::Label> labels_;
  std::map<ipam::VlanId, ipam::Vlan> vlans_;
  std::map<ipam::CustomFieldId, ipam::CustomField> fields_;
  std::map<Spot, ipam::Observation> observations_;
  std::map<Spot, ipam::VacatedRange> vacated_;
  std::vector<ipam::Departure> departures_;
  std::map<ipam::NetworkId, ipam::PoolUse> pool_uses_;
  std::map<ipam::NetworkId, ipam::Network> networks_;
  std::map<ipam::AllocationId, ipam::Allocation> allocations_;
  std::map<std::pair<ipam::NetworkId, std::string>, ipam::LastHeld> last_held_;
  std::map<ipam::ReservationId, ipam::Reservation> reservations_;
  std::map<ipam::TokenId, ipam::Token> tokens_;
  std::map<ipam::GrantId, ipam::Grant> grants_;
  std::map<ipam::Revision, ipam::ClockOffset> offsets_;
  std::map<ipam::Revision, ipam::KeyRecord> keys_;
};

}  // namespace

Server::Server(ipam::CommandVersion version) { start(version); }

Server::Reply Server::send(const http::Request& request, const api::Caller& caller,
                           const std::function<void()>& meanwhile) {
  const api::Action action = netbox::has_path(request.path)
                                 ? netbox::route(request, caller)
                                 : api::route(request, caller, world_->now);
  if (const auto* const write = std::get_if<api::Write>(&action.body); write && !write->is_dry_run)
    commands_.insert(write->command.body.index());
  if (const auto* const issue = std::get_if<api::IssueToken>(&action.body))
    commands_.insert(issue->command.body.index());
  Reply reply;
  world_->before_proposal = [&] {
    if (std::holds_alternative<api::IssueToken>(action.body)) return;  // It cannot be undone.
    reply.has_revision = true;
    if (meanwhile) meanwhile();
  };
  reply.response = world_->perform(action);
  world_->before_proposal = nullptr;
  return reply;
}

void Server::restart() {
  const std::uint64_t digest = world_->state.digest();
  load(world_->state.counters());
  if (world_->state.digest() != digest)
    throw Violation("restart changed the state", "the digests differ");
}

void Server::restore(const Backup& backup) {
  const ipam::TimeMs now = world_->now;
  rewind(backup);
  world_->now = now;
  const ipam::Gap gap = ipam::make_gap(backup.counters, world_->revision(), 1000, "of a restore");
  world_->store(gap.revision, gap.changes);
  std::vector<ipam::Quarantine> quarantines;
  quarantines.reserve(quarantines_.size());
  for (const auto& [key, row] : quarantines_) quarantines.push_back(row);
  const ipam::Gap grace =
      ipam::grant_grace(gap.counters, gap.revision,
                        ipam::grace_period(gap.counters, now, ipam::grace_seconds_default),
                        Tables(entries_).active_allocations(), quarantines);
  world_->store(grace.revision, grace.changes);
  world_->hub = std::make_unique<api::WatchHub>(grace.revision);
  load(grace.counters);
}

bool Server::is_unchanged_since(const Backup& backup) const {
  const auto [missing, later] = std::ranges::mismatch(backup.entries, entries_);
  return missing == backup.entries.end() &&
         std::all_of(later, entries_.end(), [](const auto& one) { return one->changes.empty(); });
}

void Server::rewind(const Backup& backup) {
  start(world_->version);
  auto on_stored = std::exchange(world_->on_stored, nullptr);
  for (const auto& entry : backup.entries) world_->store(entry->revision, entry->changes);
  world_->on_stored = std::move(on_stored);
  world_->hub = std::make_unique<api::WatchHub>(world_->revision());
  entries_ = backup.entries;
  quarantines_ = backup.quarantines;
  load(backup.counters);
}

void Server::apply(const ipam::CommandBody& body) {
  commands_.insert(body.index());
  const api::Write write{{.body = body}, [](const ipam::Outcome&) { return http::Response(); }};
  world_->perform(api::Action{.body = write});
}

std::shared_ptr<const Plan> Server::plan() const {
  return std::make_shared<const Plan>(world_->state, quarantines_);
}

void Server::start(ipam::CommandVersion version) {
  entries_.clear();
  quarantines_.clear();
  world_ = std::make_unique<api_test::World>();
  world_->version = world_->rules = version;
  world_->on_stored = [this](ipam::Revision revision, const std::vector<ipam::Change>& changes) {
    entries_.push_back(std::make_shared<const Entry>(Entry{revision, changes}));
    for (const ipam::Change& change : changes) note_quarantine(quarantines_, change);
  };
}

void Server::load(const ipam::Counters& counters) {
  try {
    world_->state = Tables(entries_).load(counters, quarantines_);
  } catch (const std::runtime_error& error) {
    throw Violation("restart failed", error.what());
  }
}

}  // namespace hosts
