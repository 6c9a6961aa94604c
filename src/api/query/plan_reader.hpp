// A reader that calls one function with the VRFs and networks as they were at a given revision or
// time. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <utility>

#include "api/query/nearby_plan.hpp"
#include "api/query/reader_at.hpp"

namespace api {

// Responds with the result of the function, or with an error if that revision or time cannot be
// read.
class PlanReader final : public ReaderAt {
 public:
  // The plan is valid only during the call, and it may have no allocations.
  using Use = std::function<http::Response(const ipam::StateMachine& plan)>;
  // If `wanted` is given, the plan may lack all other networks.
  PlanReader(std::optional<Moment> moment, Use use,
             std::optional<WantedNetworks> wanted = std::nullopt)
      : ReaderAt(moment), use_(std::move(use)), plan_(std::move(wanted)) {}

 private:
  Step go_on(const View& view) override {
    const ipam::StateMachine* const plan = plan_.state(view, revision());
    if (plan == nullptr) return plan_.step();
    return use_(*plan);
  }
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }

  const Use use_;
  NearbyPlan plan_;
};

}  // namespace api
