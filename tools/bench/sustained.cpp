// `bench sustained` runs the load of host_turnover.hpp on aged systems, in alternating rounds.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <deque>
#include <filesystem>
#include <future>
#include <optional>
#include <stdexcept>

#include "bench/fixture.hpp"
#include "bench/host_turnover.hpp"
#include "bench/random_keys.hpp"
#include "bench/slow_disk.hpp"

namespace bench {
namespace {

constexpr unsigned recovery_seconds_max = 300;
constexpr double writes_per_second_beside_reads = 300;
constexpr std::chrono::milliseconds history_read_interval{10};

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
  std::vector<double> history_ms;    // The slowest read of the history.

  void add_costs(const LoadResult& result, std::chrono::nanoseconds of_leader) {
    pause_ms.push_back(milliseconds_of(result.longest_gap));
    leader_us.push_back(1000 * milliseconds_of(of_leader) / static_cast<double>(result.done));
  }
};

class AgedCluster {
 public:
  AgedCluster(const Settings& settings, std::string name, Security security,
              const std::optional<SlowDisk>& disk)
      : system(std::move(name)),
        load_(sustained_load(settings)),
        folder_(settings.parent),
        ipam_(settings.ipam, folder_.path(), settings.nodes, settings.server_options, security,
              disk ? disk->launcher() : std::vector<std::string>()),
        turnover_(settings.sustained.networks, load_.clients, ipam_.tls() ? create_token() : ""),
        keyed_(turnover_, load_.clients),
        hosts_(settings.sustained.networks * hosts_per_network) {
    const std::size_t leader = ipam_.leader();
    if (disk) disk->require_in(ipam_.node(leader));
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
        "deferred work: {:.2f} s; writes so far: {}; longest pause: {:.0f} ms\n",
        fmt::join(written, " "), fmt::join(resident, " "), leader + 1, deferred_seconds, writes(),
        into.pause_ms.back());
    std::fflush(stdout);
  }

  // Reads of the history use the thread of state.db, so they wait for its commits.
  void time_history_reads(std::chrono::seconds duration, SustainedRounds& into) {
    const std::size_t leader = ipam_.leader();
    LoadOptions load = load_at(leader);
    load.duration = duration;
    load.rate = writes_per_second_beside_reads;
    auto writer = std::async(std::launch::async, [&] { return run_load(load, keyed_); });
    double slowest_ms = 0;
    while (writer.wait_for(history_read_interval) == std::future_status::timeout) {
      const auto began = std::chrono::steady_clock::now();
      const auto answer = ipam_.get(leader, "/api/v1/history?ip=10.0.0.1");
      if (!answer || answer->status != 200)
        throw std::runtime_error("a read of the history failed: " +
                                 (answer ? answer->body : "no response"));
      slowest_ms = std::max(slowest_ms, 1000 * seconds_since(began));
    }
    into.history_ms.push_back(slowest_ms);
    fmt::print("  slowest read of the history beside {:.0f} writes/s: {:.0f} ms\n",
               writer.get().rate(), slowest_ms);
    std::fflush(stdout);
    finish_background_work(ipam_);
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
  SustainedRounds on_slow_disk;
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

std::string at_slow_speed(const SustainedSettings& sustained) {
  return fmt::format(" at {} MB/s", sustained.slow_disk_mb_s);
}

void measure_each_cluster(const SustainedSettings& sustained, const std::string& title,
                          std::deque<AgedCluster>& clusters, SustainedRounds AgedCluster::*into) {
  for (AgedCluster& cluster : clusters) {
    cluster.measure(title, cluster.*into);
    if (sustained.history_duration.count() > 0)
      cluster.time_history_reads(sustained.history_duration, cluster.*into);
  }
}

// Returns the rounds of PostgreSQL, which is stopped afterwards.
SustainedRounds alternate_with_postgres(const Settings& settings, Report& report,
                                        std::deque<AgedCluster>& clusters,
                                        std::optional<SlowDisk>& disk) {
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
    measure_each_cluster(sustained, title, clusters, &AgedCluster::measured);
    if (disk) {
      disk->set_slow(true);
      measure_each_cluster(sustained, title + at_slow_speed(sustained), clusters,
                           &AgedCluster::on_slow_disk);
      disk->set_slow(false);
    }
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

// `disk` is appended to the name of each figure.
void report_sustained(Report& report, const std::string& system, const SustainedRounds& measured,
                      const std::string& disk = "") {
  report.add("release and allocate" + disk, system, measured.rounds);
  report.add("longest pause" + disk, system, "ms", measured.pause_ms);
  report.add("leader's CPU time for each write" + disk, system, "us", measured.leader_us);
  if (measured.written_kb.empty()) return;  // PostgreSQL lacks the other figures.
  report.add("written for each request" + disk, system, "kB", measured.written_kb);
  report.add("the largest node" + disk, system, "MiB", measured.resident_mib);
  if (!measured.history_ms.empty())
    report.add("slowest read of the history" + disk, system, "ms", measured.history_ms);
}

void compare_with_baseline(Report& report, const SustainedRounds& ours,
                           const SustainedRounds& baseline, const std::string& disk = "") {
  report.add_round_ratios("ipam / baseline" + disk, ours.rounds.rates(), baseline.rounds.rates());
  if (!ours.history_ms.empty())
    report.add_round_ratios("slowest read / baseline" + disk, ours.history_ms, baseline.history_ms);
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
  const std::string system = cluster.system == "ipam" ? "late" : "late " + cluster.system;
  cluster.age_to(age);
  report.add("earlier writes", system, "writes", {static_cast<double>(cluster.writes())});
  SustainedRounds late;
  cluster.measure("late round", late);
  report_sustained(report, system, late);
  report.add_round_ratios(system + " round / first round", late.rounds.rates(),
                          {cluster.measured.rounds.rates().front()});
}

}  // namespace

void measure_sustained(const Settings& settings, Report& report) {
  const SustainedSettings& sustained = settings.sustained;
  report.begin_rounds("sustained",
                      fmt::format("Sustained writes: {} hosts in {} networks, {}, {} nodes",
                                  sustained.networks * hosts_per_network, sustained.networks,
                                  connections(sustained.clients), settings.nodes));
  std::optional<SlowDisk> disk;
  if (sustained.slow_disk_mb_s > 0) disk.emplace(settings.parent, sustained.slow_disk_mb_s);
  std::deque<AgedCluster> clusters;
  AgedCluster& ours = clusters.emplace_back(settings, "ipam", Security::none, disk);
  if (!settings.baseline.empty())
    clusters.emplace_back(baseline_of(settings), "base", Security::none, disk);
  if (sustained.has_tls) clusters.emplace_back(settings, "tls", Security::tls_and_tokens, disk);
  const SustainedRounds postgres = alternate_with_postgres(settings, report, clusters, disk);

  fmt::print("\nAll rounds\n");
  for (const AgedCluster& cluster : clusters)
    report_sustained(report, cluster.system, cluster.measured);
  if (!postgres.pause_ms.empty()) report_sustained(report, "pg", postgres);
  if (!settings.baseline.empty())
    compare_with_baseline(report, ours.measured, clusters[1].measured);
  if (disk) {
    const std::string speed = at_slow_speed(sustained);
    for (const AgedCluster& cluster : clusters)
      report_sustained(report, cluster.system, cluster.on_slow_disk, speed);
    if (!settings.baseline.empty())
      compare_with_baseline(report, ours.on_slow_disk, clusters[1].on_slow_disk, speed);
  }
  if (sustained.has_tls) clusters.pop_back();
  for (AgedCluster& cluster : clusters) measure_crashes(sustained, report, cluster);
  if (sustained.late_age > 0)
    for (AgedCluster& cluster : clusters) measure_late_round(sustained.late_age, report, cluster);
  for (const AgedCluster& cluster : clusters)
    report.add("growth of state.db for each write", cluster.system, "bytes",
               {cluster.growth_per_write()});
}

}  // namespace bench
