// `bench memory`: the memory and the startup time of a large state.
#include <fmt/format.h>
#include <signal.h>

#include <filesystem>
#include <optional>

#include "bench/fixture.hpp"

namespace bench {
namespace {

using Clock = std::chrono::steady_clock;

constexpr unsigned start_seconds_max = 600;

// A cluster that holds `records` hosts, and one of whose nodes is restarted in each round.
class FilledCluster {
 public:
  explicit FilledCluster(const Settings& settings)
      : bed_(settings), count_(static_cast<double>(settings.records)), empty_(largest_node()) {
    fill_with_hosts(bed_, settings.records);
    finish_background_work(bed_.ipam);
    live.push_back((largest_node() - empty_) / count_);
  }

  void restart() {
    const std::size_t node = bed_.ipam.node_at(true);
    bed_.ipam.node(node).signal(SIGTERM);
    bed_.ipam.node(node).wait();
    const auto began = Clock::now();
    bed_.ipam.node(node).start();
    wait_until("the node after a restart", start_seconds_max,
               [&] { return bed_.ipam.is_ready(node); });
    starts.push_back(seconds_since(began));
    restarted.push_back((static_cast<double>(bed_.ipam.node(node).resident_bytes()) - empty_) /
                        count_);
  }

  std::vector<double> live, restarted, starts;

 private:
  double largest_node() {
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < bed_.ipam.size(); ++i)
      bytes = std::max(bytes, bed_.ipam.node(i).resident_bytes());
    return static_cast<double>(bytes);
  }

  Bed bed_;
  const double count_;
  const double empty_;
};

// Reports the baseline's times, and the ratio of the two times in each round.
void compare_seconds(Report& report, const std::vector<double>& ours,
                     const std::vector<double>& baseline) {
  if (baseline.empty()) return;
  std::vector<double> ratios;
  for (std::size_t i = 0; i < ours.size(); ++i) ratios.push_back(ours[i] / baseline[i]);
  report.add("the time of the baseline", "base", "s", baseline);
  report.add("time / baseline", "ipam", "times", ratios);
}

}  // namespace

void measure_memory(const Settings& settings, Report& report) {
  report.begin("memory", fmt::format("{} hosts, {} nodes: the largest node", settings.records,
                                     settings.nodes));
  FilledCluster ours(settings);
  std::optional<FilledCluster> baseline;
  if (!settings.baseline.empty()) baseline.emplace(baseline_of(settings));
  for (std::size_t round = 0; round < settings.rounds; ++round) {
    ours.restart();
    if (baseline) baseline->restart();
  }
  report.add("memory for each, as they came", "ipam", "bytes", ours.live);
  report.add("memory for each, after a restart", "ipam", "bytes", ours.restarted);
  report.add("from the start of the process to ready", "ipam", "s", ours.starts);
  if (!baseline) return;
  compare_seconds(report, ours.starts, baseline->starts);
  report.add("memory for each, as they came", "base", "bytes", baseline->live);
  report.add("memory for each, after a restart", "base", "bytes", baseline->restarted);
}

}  // namespace bench
