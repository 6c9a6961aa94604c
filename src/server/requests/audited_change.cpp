#include "server/requests/audited_change.hpp"

#include <fmt/format.h>

#include <asio/steady_timer.hpp>
#include <chrono>
#include <memory>
#include <utility>

#include "ipam/model/records/audit_actions.hpp"

namespace server {
namespace {

// A change waits this long for its event. A leader that has lost its quorum lasts about twice that.
constexpr std::chrono::milliseconds event_patience{500};

std::string describe_request(const raft::MemberChange& change) {
  const std::uint64_t id = change.node_id.value();
  if (change.action == raft::MemberAction::add)
    return fmt::format("Requested to add node {} at {}", id, change.address);
  if (change.action == raft::MemberAction::move)
    return fmt::format("Requested to move node {} to {}", id, change.address);
  return fmt::format("Requested to remove node {}", id);
}

struct AuditedChange {
  Replica& replica;
  ipam::Command event;
  asio::steady_timer timer;
  bool has_event_failed = false;
  bool is_committed = false;

  // A change that succeeded without its event still needs an author. Either result can come first.
  void repeat_failed_event() const {
    if (has_event_failed && is_committed) replica.write(event, [](const WriteResult&) {});
  }
};

}  // namespace

void change_members_as(std::string actor, raft::MemberChange change, asio::io_context& io,
                       Replica& replica, raft::Node& node,
                       std::move_only_function<void(raft::MemberChangeReply)> done) {
  if (change.action == raft::MemberAction::lead)
    return node.change_members(change, std::move(done));
  ipam::RecordEvent event{std::string(ipam::member_request_action),
                          fmt::format("node-{}", change.node_id.value()), describe_request(change)};
  const auto audited = std::make_shared<AuditedChange>(AuditedChange{
      replica, {std::move(actor), std::move(event)}, asio::steady_timer(io, event_patience)});
  // The result of the event cancels the timer, so this runs once in either case.
  audited->timer.async_wait([audited, &node, change = std::move(change),
                             done = std::move(done)](const std::error_code&) mutable {
    if (node.stopping() || !audited->replica.failure().empty())
      return done({.outcome = raft::MemberChangeOutcome::no_leader});
    node.change_members(
        change, [audited, done = std::move(done)](raft::MemberChangeReply reply) mutable {
          audited->is_committed = reply.outcome == raft::MemberChangeOutcome::committed;
          audited->repeat_failed_event();
          done(std::move(reply));
        });
  });
  replica.write(audited->event, [audited](const WriteResult& result) {
    audited->has_event_failed = !std::holds_alternative<Decided>(result);
    audited->timer.cancel();
    audited->repeat_failed_event();
  });
}

}  // namespace server
