// Counts unknown hosts and address conflicts for the metrics. Each Prometheus scrape starts a
// count. If there are many observations, the count continues in short steps on the io thread. This
// code does no I/O.
#pragma once

#include <optional>

#include "api/discovery/census.hpp"

namespace server {

// A step ends once it has read this many observations, which takes a few milliseconds.
inline constexpr std::size_t observations_per_step_max = 5'000;

class FindingGauges {
 public:
  explicit FindingGauges(std::size_t per_step_max = observations_per_step_max)
      : per_step_max_(per_step_max) {}

  // Starts or continues a count. Returns the last complete result, if there is one.
  const std::optional<api::FindingCounts>& read(const ipam::StateMachine& state) {
    if (!census_) census_.emplace();
    resume(state);
    return counts_;
  }
  // Continues an unfinished count by one step.
  void resume(const ipam::StateMachine& state) {
    if (!census_ || !census_->advance(state, per_step_max_)) return;
    counts_ = census_->counts();
    census_.reset();
  }

 private:
  const std::size_t per_step_max_;
  std::optional<api::Census> census_;
  std::optional<api::FindingCounts> counts_;
};

}  // namespace server
