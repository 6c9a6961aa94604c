// `bench growth` measures the latency of one allocation as a cluster gains allocations or networks.
// Filling a cluster takes minutes, and the speed of a machine can drift by half in that time. Each
// size is therefore compared with a small reference cluster in alternating rounds.
#include <fmt/format.h>

#include <string>
#include <vector>

#include "bench/fixture.hpp"

namespace bench {
namespace {

constexpr std::uint64_t reference_allocations = 10'000;

// Creates /30 subnets in the upper half of the network from which the benchmark allocates.
class MakeNetworks : public Workload {
 public:
  std::string_view request(std::size_t) override {
    std::string operations;
    for (std::size_t i = 0; i < operations_per_transaction; ++i, ++made_)
      operations += fmt::format(R"({}{{"op":"network.create","cidr":"10.{}.{}.{}/30"}})",
                                i == 0 ? "" : ",", 128 + (made_ >> 14), made_ >> 6 & 255,
                                (made_ & 63) * 4);
    bytes_ = request_bytes("POST", "/api/v1/transactions",
                           fmt::format(R"({{"operations":[{}]}})", operations));
    return bytes_;
  }
  bool accept(std::size_t, const http::Response& response) override {
    return response.status == 200 || response.status == 201;
  }

 private:
  std::uint64_t made_ = 0;
  std::string bytes_;
};

// A cluster with one client that allocates and releases addresses.
struct ProbedCluster {
  explicit ProbedCluster(const Settings& settings) : bed(settings), allocate(bed.network, 1) {}

  // Adds one round to `rounds` and returns its median latency in milliseconds.
  double probe(const Settings& settings, Rounds& rounds) {
    const std::size_t leader = bed.ipam.leader();
    const LoadResult result = run_round(rounds, load_of(settings, bed.ipam.port(leader), 1),
                                        allocate, {bed.ipam, leader});
    finish_background_work(bed.ipam);
    return milliseconds_of(result.latency.at(0.5));
  }

  Bed bed;
  AllocateAndRelease allocate;
};

// Reports the latency of `grown`, which holds `count` allocations or networks. Returns, for each
// round, the percentage by which its median latency exceeded that of `reference`.
std::vector<double> compare(const Settings& settings, Report& report, const std::string& what,
                            std::uint64_t count, ProbedCluster& grown, ProbedCluster& reference) {
  finish_background_work(grown.bed.ipam);
  Rounds grown_rounds, reference_rounds;
  std::vector<double> increases;
  for (std::size_t round = 0; round < settings.rounds; ++round) {
    const double grown_ms = grown.probe(settings, grown_rounds);
    const double reference_ms = reference.probe(settings, reference_rounds);
    increases.push_back(100 * (grown_ms / reference_ms - 1));
  }
  const auto cpu = grown_rounds.cpu_us();
  report.add_row(what, {what, "p50 ms", "p99 ms", "reference p50", "leader io us", "all nodes us"},
                 {static_cast<double>(count), grown_rounds.p50().median, grown_rounds.p99().median,
                  reference_rounds.p50().median, cpu.at("leader/io"), cpu.at("all")});
  return increases;
}

// Fills a cluster with allocations in stages. Returns the result of compare() at the largest size,
// or an empty vector if --records is too small.
std::vector<double> grow_allocations(const Settings& settings, Report& report) {
  ProbedCluster grown(settings), reference(settings);
  fill(reference.bed, reference_allocations);
  std::vector<double> increases;
  std::uint64_t count = 0;
  for (std::uint64_t wanted = reference_allocations; wanted <= settings.records; wanted *= 10) {
    fill(grown.bed, wanted - count);
    count = wanted;
    increases = compare(settings, report, "allocations", count, grown, reference);
  }
  return increases;
}

// Fills a cluster with networks in stages, and returns the result of compare() at the largest size.
// The reference cluster has one network.
std::vector<double> grow_networks(const Settings& settings, Report& report) {
  ProbedCluster grown(settings), reference(settings);
  std::vector<double> increases = compare(settings, report, "networks", 1, grown, reference);
  MakeNetworks networks;
  std::uint64_t subnets = 0;
  for (std::uint64_t wanted = operations_per_transaction; wanted <= settings.networks;
       wanted *= 10) {
    run_number((wanted - subnets) / operations_per_transaction,
               grown.bed.ipam.port(grown.bed.ipam.leader()), 1, networks);
    subnets = wanted;
    increases = compare(settings, report, "networks", subnets + 1, grown, reference);
  }
  return increases;
}

}  // namespace

void measure_growth(const Settings& settings, Report& report) {
  report.begin("growth", fmt::format("One allocation after another on one connection, {} nodes",
                                     settings.nodes));
  const std::vector<double> by_allocations = grow_allocations(settings, report);
  const std::vector<double> by_networks = grow_networks(settings, report);
  if (!by_allocations.empty())
    report.add("p50 above the reference, allocations", "ipam", "%", by_allocations);
  report.add("p50 above the reference, networks", "ipam", "%", by_networks);
}

}  // namespace bench
