// `bench observations` measures how fast the state machine allocates the next free address with and
// without observations, and how much memory the observations use. All observed addresses are in the
// network that is allocated from, below its first free address. The two state machines are measured
// in alternating rounds, and the fastest round of each is reported.
#include <fmt/format.h>
#include <malloc.h>

#include <algorithm>
#include <ctime>
#include <stdexcept>

#include "bench/measurements.hpp"
#include "ipam/state_machine.hpp"

namespace bench {
namespace {

class ObservedNetwork {
 public:
  ObservedNetwork() { apply({.body = ipam::CreateNetwork{prefix_, {}, {}}}); }

  // Records `count` observed hosts with MAC addresses, `step` addresses apart.
  void observe(std::uint64_t count, std::uint64_t step) {
    for (std::uint64_t done = 0; done < count;) {
      ipam::Observe report;
      for (; done < count && report.sightings.size() < ipam::observe_sightings_max; ++done)
        report.sightings.push_back({{ipam::Family::ipv4, prefix_.base.value + 1 + done * step},
                                    ipam::day_of(now_ms),
                                    0x0200'0000'0000 + done});
      apply({.body = std::move(report)});
    }
  }

  // Returns the CPU time that these allocations take, in seconds.
  double allocate(std::uint64_t count) {
    ipam::Allocate request;
    request.network = ipam::NetworkId(1);
    const ipam::Command command{.body = request};
    const std::clock_t began = std::clock();
    for (std::uint64_t i = 0; i < count; ++i) apply(command);
    return static_cast<double>(std::clock() - began) / CLOCKS_PER_SEC;
  }

 private:
  static constexpr ipam::TimeMs now_ms = 1'700'000'000'000;

  void apply(const ipam::Command& command) {
    const ipam::Applied applied = machine_.apply(ipam::Revision(++revision_), now_ms, command);
    if (const auto* const error = std::get_if<ipam::Error>(&applied.outcome))
      throw std::runtime_error(error->detail);
  }

  ipam::Prefix prefix_ = *ipam::parse_prefix("10.0.0.0/8");
  ipam::StateMachine machine_;
  std::uint64_t revision_ = 0;
};

double observed_heap_bytes() {
  const auto info = mallinfo2();
  return static_cast<double>(info.uordblks + info.hblkhd);
}

void compare_allocation_rates(ObservedNetwork& observed, std::uint64_t allocated,
                              std::uint64_t probes) {
  constexpr std::uint64_t rounds = 20;
  const std::uint64_t per_round = std::max<std::uint64_t>(1, probes / rounds);
  ObservedNetwork plain;
  plain.allocate(allocated);
  double without = plain.allocate(per_round);
  double with = observed.allocate(per_round);
  for (std::uint64_t round = 1; round < rounds; ++round) {
    without = std::min(without, plain.allocate(per_round));
    with = std::min(with, observed.allocate(per_round));
  }
  const auto count = static_cast<double>(per_round);
  fmt::print("  allocations per second: {:.0f} without observations, {:.0f} with them ({:.1f}%)\n",
             count / without, count / with, 100 * without / with);
}

}  // namespace

int measure_observations(std::uint64_t records, std::uint64_t probes) {
  for (const std::uint64_t step : {1U, 2U}) {
    fmt::print("{} observations {}\n", records,
               step == 1 ? "in a row" : "on every second address, with allocations in between");
    ObservedNetwork observed;
    const double before = observed_heap_bytes();
    observed.observe(records, step);
    const double stored = observed_heap_bytes() - before;
    const double first_ms = 1000 * observed.allocate(1);
    const auto count = static_cast<double>(records);
    fmt::print("  bytes per observation: {:.1f} for the record, {:.1f} for the index\n",
               stored / count, (observed_heap_bytes() - before - stored) / count);
    fmt::print("  first allocation, which builds the index: {:.1f} ms\n", first_ms);
    const std::uint64_t gaps = records * (step - 1);
    observed.allocate(gaps);
    compare_allocation_rates(observed, 1 + gaps, probes);
  }
  return 0;
}

}  // namespace bench
