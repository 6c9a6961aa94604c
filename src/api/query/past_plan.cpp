#include "api/query/past_plan.hpp"

#include <algorithm>
#include <utility>

#include "api/core/problems.hpp"
#include "base/share.hpp"

namespace api {

struct PastPlans::Plan {
  explicit Plan(ipam::Revision revision)
      : vrfs{.at = revision, .visits_max = list_visits_max},
        networks{.at = revision, .visits_max = list_visits_max, .only_superseded = true} {}

  // Copies some of the networks that have not changed since. Returns true if more remain.
  bool copy_unchanged(const ipam::StateMachine& current) {
    if (!next_copied) return false;
    std::size_t visits = 0;
    current.visit_networks(std::exchange(next_copied, {}), [&](const ipam::Network& network) {
      if (visits++ == list_visits_max) next_copied = network.id;
      else if (network.revision <= networks.at && state.vrf(network.vrf)) load(network);
      return !next_copied;
    });
    return static_cast<bool>(next_copied);
  }

  // A network that changes after it was copied also arrives from state.db.
  void load(const ipam::Network& network) {
    if (!state.network(network.id)) state.load_network(network);
  }

  std::string client;  // The plan counts against the quota of its first reader.
  ipam::StateMachine state;
  ipam::NetworkId next_copied{1};  // This is 0 once all unchanged networks are copied.
  // These are the queries for the ids that have not been loaded yet.
  ipam::AtQuery<ipam::Vrf> vrfs;
  ipam::AtQuery<ipam::Network> networks;
};

std::shared_ptr<PastPlans::Plan> PastPlans::get(ipam::Revision at, std::string_view client) {
  const auto forget_those_gone = [this] {
    std::erase_if(plans_, [](const auto& entry) { return entry.second.expired(); });
  };
  forget_those_gone();
  if (const auto known = plans_.find(at); known != plans_.end()) return known->second.lock();
  // A plan without a reader counts against no quota, because it can be unloaded.
  base::Share share{past_plans_max};
  for (const auto& [revision, known] : plans_) {
    const long users = known.use_count();
    const std::shared_ptr<Plan> plan = known.lock();
    if (users == std::ranges::count(kept_, plan)) continue;
    ++share.taken;
    share.own += plan->client == client;
  }
  if (!share.has_room_for(1)) return nullptr;
  while (plans_.size() >= past_plans_max) {
    kept_.erase(kept_.begin());
    forget_those_gone();
  }
  auto plan = std::make_shared<Plan>(at);
  plan->client = client;
  plans_.emplace(at, plan);
  return plan;
}

void PastPlans::keep(std::shared_ptr<Plan> plan) {
  is_used_ = true;
  std::erase(kept_, plan);
  kept_.push_back(std::move(plan));
  if (kept_.size() > past_plans_kept_max) kept_.erase(kept_.begin());
}

Task<PlanAt> plan_at(Steps& steps, ipam::Revision at) {
  const Refusable<PlanAt> plan = co_await try_plan_at(steps, at);
  if (!plan) co_await steps.refuse(plan.error());
  co_return *plan;
}

Task<Refusable<PlanAt>> try_plan_at(Steps& steps, ipam::Revision at) {
  if (steps.view().plan_changed <= at) co_return PlanAt(PlanAt(), &steps.state());
  std::shared_ptr<PastPlans::Plan> past;
  while (!(past = steps.view().past_plans.get(at, steps.view().client))) {
    const http::Response refusal =
        problem(Problem::overloaded,
                "too many point-in-time reads of networks are in progress: try again later");
    co_await steps.wait_while_busy(refusal);
  }
  // Several readers may request the same piece, and the first one to receive it loads it.
  while (past->vrfs.from != past->vrfs.to) {
    const ipam::VrfId from = past->vrfs.from;
    const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Vrf>>(past->vrfs);
    if (piece.oldest > at) co_return std::unexpected(history_compacted(at, piece.oldest));
    if (past->vrfs.from != from) continue;
    for (const ipam::Vrf& vrf : piece.objects) past->state.load_vrf(vrf);
    past->vrfs.from = piece.next;
  }
  // Memory is read first, so that state.db returns every network that changes in the meantime.
  while (past->copy_unchanged(steps.state())) co_await steps.yield();
  while (past->networks.from != past->networks.to) {
    const ipam::NetworkId from = past->networks.from;
    const auto piece = co_await steps.ask<ipam::PieceAt<ipam::Network>>(past->networks);
    if (piece.oldest > at) co_return std::unexpected(history_compacted(at, piece.oldest));
    if (past->networks.from != from) continue;
    for (const ipam::Network& network : piece.objects) past->load(network);
    past->networks.from = piece.next;
  }
  steps.view().past_plans.keep(past);
  co_return PlanAt(past, &past->state);
}

}  // namespace api
