// Which networks are the fullest, found a few at a time: what /metrics shows of single networks has
// to be bounded, and a look at a million of them at once would hold the io thread up. Pure.
#pragma once

#include <optional>
#include <tuple>
#include <vector>

#include "api/capacity/capacity.hpp"
#include "api/capacity/top_list.hpp"
#include "ipam/state_machine.hpp"

namespace server {

// Series of one metric; Prometheus keeps each of them apart.
inline constexpr std::size_t fullest_networks_max = 200;
// A fraction of a microsecond each: 20,000 are some milliseconds.
inline constexpr std::size_t networks_per_look_max = 20'000;

class FullestNetworks {
 public:
  explicit FullestNetworks(std::size_t count_max = fullest_networks_max,
                           std::size_t per_look_max = networks_per_look_max)
      : per_look_max_(per_look_max), round_(count_max), urgent_round_(count_max) {}

  // Looks at some more networks, all of them where there are per_look_max at most, and says which
  // were the fullest of the last round that is finished: first those that are running out, then
  // those that have reached their threshold, then host networks. Each group is sorted by the part
  // of the usable addresses that is no longer free.
  const std::vector<ipam::NetworkId>& look(const ipam::StateMachine& plan);
  // These describe the same round. The count has no limit, and is absent until a round is finished.
  const std::vector<ipam::NetworkId>& most_urgent() const { return most_urgent_; }
  std::optional<std::uint64_t> running_out_count() const { return running_out_count_; }

 private:
  void consider(const ipam::StateMachine& plan, const ipam::Network& network);
  void finish_round();

  const std::size_t per_look_max_;
  ipam::NetworkId next_;
  api::TopList<std::tuple<bool, bool, bool, double>, ipam::NetworkId> round_;
  api::TopList<api::Urgency, ipam::NetworkId> urgent_round_;
  std::uint64_t running_out_in_round_ = 0;
  std::vector<ipam::NetworkId> fullest_;
  std::vector<ipam::NetworkId> most_urgent_;
  std::optional<std::uint64_t> running_out_count_;
};

// 0 to 1.
double used_part(const ipam::NetworkStats& stats);

}  // namespace server
