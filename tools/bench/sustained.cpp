// `bench sustained` runs the load of host_turnover.hpp on aged systems, in alternating rounds.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <deque>
#include <filesystem>
#include <optional>
#include <stdexcept>

#include "bench/fixture.hpp"
#include "bench/host_turnover.hpp"
#include "bench/random_keys.hpp"

namespace bench {
namespace {

constexpr unsigned recovery_seconds_max = 300;

// The work and the writes of a round are counted from its first request, so it has no warm-up.
LoadOptions sustained_load(const Settings& settings) {
  LoadOptions out = load_of(settings, 0, settings.sustained.clients);
  out.warm_up = std::chrono::milliseconds(0);
  out.duration = settings.sustained.duration;
  return out;
}

struct SustainedRounds {
  Rounds rounds;
  std::vector<double> written_kb;    // The most that a node wrote for each request.
  std::vector<double> resident_mib;  // The memory of the largest node.
  std::vector<double> pause_ms;      // The longest time without an acknowledged write.
  std::vector<double> leader_us;     // The processor time of the leader or primary for each write.

  void add_costs(const LoadResult& result, std::chrono::nanoseconds of_leader) {
    pause_ms.push_back(milliseconds_of(result.longest_gap));
    leader_us.push_back(1000 * milliseconds_of(of_leader) / static_cast<double>(result.done));
  }
};

class AgedCluster {
 public:
  AgedCluster(const Settings& settings, std::string name, Security security)
      : system(std::move(name)),
        load_(sustained_load(settings)),
        folder_(settings.parent),
        ipam_(settings.ipam, folder_.path(), settings.nodes, settings.server_options, security),
        turnover_(settings.sustained.networks, load_.clients, ipam_.tls() ? create_token() : ""),
        keyed_(turnover_, load_.clients),
        hosts_(settings.sustained.networks * hosts_per_network) {
    const std::size_t leader = ipam_.leader();
    for (std::size_t i = 0; i < settings.sustained.networks; ++i)
      ipam_.create(leader, "/api/v1/networks",
                   fmt::format(R"({{"cidr":"10.{}.{}.0/24"}})", i / 256, i % 256));
    send(hosts_);
    filled_bytes_ = state_bytes();
    age_to(settings.sustained.age);
  }

  std::uint64_t writes() const { return keyed_.keys_count() - hosts_; }
  void age_to(std::uint64_t count) {
    if (count > writes()) send(count - writes());
  }
  double growth_per_write() const {
    return (state_bytes() - filled_bytes_) / static_cast<double>(writes());
  }

  // The round lasts until every node has committed its writes to state.db.
  void measure(const std::string& title, SustainedRounds& into) {
    const std::size_t leader = ipam_.leader();
    std::vector<std::uint64_t> before(ipam_.size());
    for (std::size_t i = 0; i < ipam_.size(); ++i) before[i] = ipam_.node(i).written_bytes();
    CpuMeter meter(ipam_, leader);
    meter.begin();
    LoadResult result = run_load(load_at(leader), keyed_);
    if (result.done == 0)
      throw std::runtime_error("nothing was acknowledged: " + result.first_failure);
    std::vector<double> resident, written;
    for (std::size_t i = 0; i < ipam_.size(); ++i)
      resident.push_back(mebibytes(ipam_.node(i).resident_bytes()));
    const auto ended = std::chrono::steady_clock::now();
    ipam_.flush();
    const double deferred_seconds = seconds_since(ended);
    result.seconds += deferred_seconds;
    finish_background_work(ipam_);
    const CpuUse use = meter.use();
    for (std::size_t i = 0; i < ipam_.size(); ++i)
      written.push_back(static_cast<double>(ipam_.node(i).written_bytes() - before[i]) / 1000 /
                        static_cast<double>(result.done));
    into.rounds.add(result, use);
    std::chrono::nanoseconds of_leader{0};
    for (const auto& [thread, time] : use.leader) of_leader += time;
    into.add_costs(result, of_leader);
    into.written_kb.push_back(spread_of(written).most);
    into.resident_mib.push_back(spread_of(resident).most);

    Rounds single;
    single.add(result, use);
    print_rounds(title, system, single);
    fmt::print(
        "  kB written each: {:.1f}; MiB resident: {:.0f}; leader: node {}; "
        "deferred work: {:.2f} s; writes so far: {}\n",
        fmt::join(written, " "), fmt::join(resident, " "), leader + 1, deferred_seconds, writes());
    std::fflush(stdout);
  }

  // Kills a follower as a load ends, and times its start until it has applied the whole log.
  void crash_after(std::chrono::milliseconds duration) {
    const std::size_t leader = ipam_.leader();
    const std::size_t node = ipam_.node_at(true);
    LoadOptions load = load_at(leader);
    load.duration = duration;
    run_load(load, keyed_);
    const std::uint64_t committed = ipam_.status(leader, "commit_index");
    ipam_.node(node).signal(SIGKILL);
    ipam_.node(node).wait();
    const auto began = std::chrono::steady_clock::now();
    ipam_.node(node).start();
    wait_until("the node after kill -9", recovery_seconds_max, [&] {
      return ipam_.is_ready(node) && ipam_.status(node, "applied_index") >= committed;
    });
    start_seconds.push_back(seconds_since(began));
    finish_background_work(ipam_);
  }

  const std::string system;
  SustainedRounds measured;
  std::vector<double> start_seconds;

 private:
  std::string create_token() const {
    return text_of(
        ipam_.create(ipam_.leader(), "/api/v1/tokens", R"({"name":"bench","role":"allocator"})"),
        "secret");
  }
  LoadOptions load_at(std::size_t node) const {
    LoadOptions out = load_;
    out.ports = {ipam_.port(node)};
    out.tls = ipam_.tls();
    return out;
  }
  void send(std::uint64_t count) {
    run_number(count, ipam_.port(ipam_.leader()), load_.clients, keyed_, ipam_.tls());
    finish_background_work(ipam_);
  }
  double state_bytes() const {
    return static_cast<double>(std::filesystem::file_size(ipam_.data_of(0) + "/state.db"));
  }

  const LoadOptions load_;
  const Folder folder_;
  IpamCluster ipam_;
  HostTurnover turnover_;
  WithRandomKeys keyed_;
  const std::uint64_t hosts_;
  double filled_bytes_ = 0;
};

// Returns the rounds of PostgreSQL, which is stopped afterwards.
SustainedRounds alternate_with_postgres(const Settings& settings, Report& report,
                                        std::deque<AgedCluster>& clusters) {
  const SustainedSettings& sustained = settings.sustained;
  std::optional<Postgres> postgres;
  if (!settings.postgres.empty()) {
    postgres.emplace(settings.postgres, settings.parent, settings.nodes, sustained.clients,
                     postgres_turnover(sustained.networks, sustained.clients));
    postgres->age(sustained.age, sustained.clients);
  }
  SustainedRounds out;
  for (std::size_t round = 1; round <= settings.rounds; ++round) {
    const std::string title = fmt::format("round {}", round);
    for (AgedCluster& cluster : clusters) cluster.measure(title, cluster.measured);
    if (!postgres) continue;
    const auto before = cpu_time_of_family(postgres->primary_pid());
    const LoadResult result = postgres->run(sustained_load(settings));
    out.rounds.add(result);
    out.add_costs(result, cpu_time_of_family(postgres->primary_pid()) - before);
    Rounds single;
    single.add(result);
    print_rounds(title, "pg", single);
    for (const AgedCluster& cluster : clusters)
      report.add_round_ratios(cluster.system + " / PostgreSQL", cluster.measured.rounds.rates(),
                              out.rounds.rates());
  }
  return out;
}

void report_sustained(Report& report, const std::string& system, const SustainedRounds& measured) {
  report.add("release and allocate", system, measured.rounds);
  report.add("longest pause", system, "ms", measured.pause_ms);
  report.add("leader's CPU time for each write", system, "us", measured.leader_us);
  if (measured.written_kb.empty()) return;  // PostgreSQL lacks the other figures.
  report.add("written for each request", system, "kB", measured.written_kb);
  report.add("the largest node", system, "MiB", measured.resident_mib);
}

void measure_crashes(const SustainedSettings& sustained, Report& report, AgedCluster& cluster) {
  if (sustained.kills == 0) return;
  // The loads last from a quarter to half of a round, to end at different points between commits.
  const auto kills = static_cast<int>(sustained.kills);
  for (int i = 1; i <= kills; ++i)
    cluster.crash_after(sustained.duration * (kills + i) / (4 * kills));
  report.add("start after kill -9", cluster.system, "s", cluster.start_seconds);
}

void measure_late_round(std::uint64_t age, Report& report, AgedCluster& cluster) {
  cluster.age_to(age);
  report.add("earlier writes", "late", "writes", {static_cast<double>(cluster.writes())});
  SustainedRounds late;
  cluster.measure("late round", late);
  report_sustained(report, "late", late);
  report.add_round_ratios("late round / first round", late.rounds.rates(),
                          {cluster.measured.rounds.rates().front()});
}

}  // namespace

void measure_sustained(const Settings& settings, Report& report) {
  const SustainedSettings& sustained = settings.sustained;
  report.begin_rounds("sustained",
                      fmt::format("Sustained writes: {} hosts in {} networks, {}, {} nodes",
                                  sustained.networks * hosts_per_network, sustained.networks,
                                  connections(sustained.clients), settings.nodes));
  std::deque<AgedCluster> clusters;
  AgedCluster& ours = clusters.emplace_back(settings, "ipam", Security::none);
  if (!settings.baseline.empty())
    clusters.emplace_back(baseline_of(settings), "base", Security::none);
  if (sustained.has_tls) clusters.emplace_back(settings, "tls", Security::tls_and_tokens);
  const SustainedRounds postgres = alternate_with_postgres(settings, report, clusters);

  fmt::print("\nAll rounds\n");
  for (const AgedCluster& cluster : clusters)
    report_sustained(report, cluster.system, cluster.measured);
  if (!postgres.pause_ms.empty()) report_sustained(report, "pg", postgres);
  if (!settings.baseline.empty())
    report.add_round_ratios("ipam / baseline", ours.measured.rounds.rates(),
                            clusters[1].measured.rounds.rates());
  if (sustained.has_tls) clusters.pop_back();
  for (AgedCluster& cluster : clusters) measure_crashes(sustained, report, cluster);
  if (sustained.late_age > 0) measure_late_round(sustained.late_age, report, ours);
  for (const AgedCluster& cluster : clusters)
    report.add("growth of state.db for each write", cluster.system, "bytes",
               {cluster.growth_per_write()});
}

}  // namespace bench
