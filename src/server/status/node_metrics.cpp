#include "server/status/node_metrics.hpp"

#include "api/core/problems.hpp"

namespace server {

void NodeMetrics::on_answered(const api::Route* route, int status, double seconds) {
  std::size_t index = 0;
  for (const auto table : {api::route_table(), netbox::route_table()}) {
    const std::less<const api::Route*> is_before;
    if (!is_before(route, &table.front()) && !is_before(&table.back(), route)) {
      index += static_cast<std::size_t>(route - table.data());
      break;
    }
    index += table.size();
  }
  ++requests_[index].by_status[status];
  requests_[index].seconds.observe(seconds);
}

void NodeMetrics::on_role_changed(const raft::RoleChange& change) {
  switch (change.event) {
    case raft::RoleEvent::campaigns: ++campaigns[change.cause]; break;
    case raft::RoleEvent::leads: ++elections_won[change.cause]; break;
    case raft::RoleEvent::leads_no_more: ++leaderships_ended[change.cause]; break;
    case raft::RoleEvent::hand_over_failed: ++hand_overs_failed; break;
  }
}

void NodeMetrics::on_write(bool is_allocate, const WriteResult& result, double seconds) {
  if (const auto* failure = std::get_if<WriteFailure>(&result)) {
    switch (*failure) {
      case WriteFailure::unreadable:
      case WriteFailure::unknown: ++writes_unknown; break;
      case WriteFailure::overloaded: ++writes_overloaded; break;
      case WriteFailure::refused:
      case WriteFailure::too_new:
      case WriteFailure::too_large:
      case WriteFailure::stopping: ++writes_refused; break;
    }
    return;
  }
  writes.observe(seconds);
  const auto& decided = std::get<Decided>(result);
  if (!is_allocate || decided.replayed) return;
  const auto* error = std::get_if<ipam::Error>(&decided.outcome);
  ++allocations[error == nullptr ? "ok" : api::row_of(api::problem_of(error->code)).reason];
}

}  // namespace server
