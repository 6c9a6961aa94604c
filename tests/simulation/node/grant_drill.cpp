// A drill that creates and deletes grants while their grantees write and the leader fails. Only the
// order in the Raft log may decide the outcome. A write must succeed exactly if its entry lies
// between the creation and the deletion of the grant.
#include <fmt/format.h>

#include "base/coverage.hpp"
#include "drills.hpp"
#include "violation.hpp"

namespace simulation {
namespace {

constexpr const char* grantee_group = "branch";
constexpr const char* grantee_token = "branch-ci";

// Returns the prefix that the grant covers. The random workload creates no network in this range.
ipam::Prefix delegated_prefix() { return *ipam::parse_prefix("172.16.0.0/20"); }

ipam::Command grant_command() {
  return {"client",
          ipam::CreateGrant{
              .group = grantee_group, .role = ipam::Role::allocator, .within = delegated_prefix()}};
}

// Returns an allocation command from the token, or from a signed-in user if `token` is unset. The
// user has no access except through the grant. The token keeps the viewer role without the grant.
ipam::Command grantee_command(ipam::TokenId token) {
  ipam::Allocate allocate;
  allocate.network = delegated_prefix();
  ipam::Command command{token ? grantee_token : "person", allocate};
  command.token = token;
  if (!token) command.groups = {grantee_group};
  return command;
}

}  // namespace

void Drills::change_grants_during_writes() {
  write_and_wait([] {
    return ipam::Command{"client", ipam::CreateNetwork{delegated_prefix(), "", {}}};
  });
  write_and_wait([] {
    ipam::CreateToken create{grantee_token, ipam::Role::viewer};
    create.hash[0] = 3;
    create.groups = {grantee_group};
    return ipam::Command{"client", create};
  });
  for (const bool has_failover : {false, true}) {
    change_grant(grant_command, has_failover);
    script_.then([this] {
      grant_ = std::get<ipam::Grant>(decided_->outcome).id;
      check_grantee_writes(true);
    });
    change_grant(
        [this] {
          return ipam::Command{"client", ipam::DeleteGrant{grant_}};
        },
        has_failover);
    script_.then([this] { check_grantee_writes(false); });
  }
}

// Appends the steps that create or delete the grant while grantees write. The outcome of the change
// is stored in `decided_`, and those of the grantees' writes in `grantee_writes_`.
void Drills::change_grant(const std::function<ipam::Command()>& make_command, bool has_failover) {
  script_.then([this] {
    decided_.reset();
    grantee_writes_.clear();
    repeated_at_ = 0;
    ++grant_changes_;
  });
  // This write completes before the grant changes. The following writes race with the change.
  write_as_grantees();
  script_.until([this] {
    send_grantee_write();
    return world_.random.chance(40);
  });
  script_.then([=, this] { send_grant_change(make_command()); });
  script_.until([this] {
    send_grantee_write();
    return world_.random.chance(50);
  });
  if (has_failover)
    script_.then([this] {
      base::coverage::count(base::coverage::Situation::grant_change_in_failover,
                            !decided_ && voters().size() >= 3);
      if (subject().running()) subject().stop(Stop::killed);
      if (voters().size() < 3) subject().start();
    });
  expect(30 * second, "liveness", "the change of a grant", [=, this] {
    if (decided_) return true;
    if (world_.random.chance(20)) send_grantee_write();
    if (is_due(second)) send_grant_change(make_command());
    return false;
  });
  write_as_grantees();
  script_.then([this] {
    if (!subject().running()) subject().start();
  });
  await_convergence();
  script_.then([this] {
    for (const raft::NodeId id : voters()) {
      server::Replica& replica = cluster_.node(id).replica();
      world_.oracle.check_digest(id, replica.applied(), replica.state_machine().digest());
    }
  });
}

// Waits until a write that was sent after the previous step has an outcome.
void Drills::write_as_grantees() {
  script_.then([this] { index_ = world_.oracle.last(); });
  expect(30 * second, "liveness", "a write of a grantee", [this] {
    if (!grantee_writes_.empty() && grantee_writes_.rbegin()->first.value() > index_.value())
      return true;
    if (world_.random.chance(30)) send_grantee_write();
    return false;
  });
}

void Drills::send_grantee_write() {
  const ipam::TokenId token = world_.oracle.machine().token(std::string(grantee_token))->id;
  send_to_any_voter(grantee_command(world_.random.chance(50) ? token : ipam::TokenId()),
                    [this, change = grant_changes_](server::Decided decided) {
                      if (change == grant_changes_)
                        grantee_writes_.emplace(decided.revision, std::move(decided.outcome));
                    });
}

// Sends the command that changes the grant. All attempts use the same idempotency key, so each
// response names the log entry at which the change took effect.
void Drills::send_grant_change(ipam::Command command) {
  command.idempotency = {fmt::format("{}grant-{}", key_prefix, grant_changes_), 1,
                         ipam::idempotency_seconds_max};
  repeated_at_ = world_.now;
  send_to_any_voter(command, [this, change = grant_changes_](server::Decided decided) {
    if (const auto* const error = std::get_if<ipam::Error>(&decided.outcome))
      throw Violation("log_decides_grants", "a grant was not changed: " + error->detail);
    if (change == grant_changes_) decided_ = std::move(decided);
  });
}

void Drills::send_to_any_voter(const ipam::Command& command,
                               const std::function<void(server::Decided)>& on_decided) {
  const std::vector<raft::NodeId> ids = voters();
  SimulatedNode& node = cluster_.node(ids[world_.random.below(ids.size())]);
  if (!node.running()) return;
  node.write(command, [on_decided](server::WriteResult result) {
    if (auto* const decided = std::get_if<server::Decided>(&result))
      on_decided(std::move(*decided));
  });
  node.after_event();
}

void Drills::check_grantee_writes(bool was_created) const {
  const ipam::Revision change = decided_->replayed ? decided_->first_revision : decided_->revision;
  ASSERT(grantee_writes_.begin()->first < change && change < grantee_writes_.rbegin()->first);
  for (const auto& [revision, outcome] : grantee_writes_) {
    const auto* const error = std::get_if<ipam::Error>(&outcome);
    const bool has_grant = (revision > change) == was_created;
    if (has_grant ? error == nullptr
                  : error != nullptr && error->code == ipam::ErrorCode::forbidden)
      continue;
    throw Violation("log_decides_grants",
                    fmt::format("the grant was {} at {}, and the write at {} got: {}",
                                was_created ? "created" : "deleted", change.value(),
                                revision.value(), error != nullptr ? error->detail : "an address"));
  }
}

}  // namespace simulation
