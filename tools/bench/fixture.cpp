#include "bench/fixture.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <stdexcept>
#include <thread>

#include "base/assert.hpp"

namespace bench {
namespace {

constexpr std::size_t fill_clients = 4;

// A cluster counts as idle if all its nodes together use less than a tenth of a core.
constexpr std::chrono::milliseconds idle_interval{250};
constexpr std::chrono::milliseconds idle_cpu_max{25};
constexpr unsigned idle_wait_seconds_max = 120;

std::chrono::nanoseconds cpu_time_of_cluster(const Cluster& cluster) {
  std::chrono::nanoseconds sum{0};
  for (std::size_t i = 0; i < cluster.size(); ++i)
    for (const auto& [thread, time] : cpu_times_of(cluster.node(i).pid())) sum += time;
  return sum;
}

std::vector<std::string> joined(std::vector<std::string> a, const std::vector<std::string>& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

void fill_by(Workload& transactions, Bed& bed, std::uint64_t count) {
  ASSERT(count % operations_per_transaction == 0);
  run_number(count / operations_per_transaction, bed.ipam.port(bed.ipam.leader()), fill_clients,
             transactions);
}

}  // namespace

Bed::Bed(const Settings& settings, std::size_t nodes, const std::vector<std::string>& more_options)
    : folder(settings.parent),
      ipam(settings.ipam, folder.path(), nodes, joined(settings.server_options, more_options)) {
  const std::string made = ask_for(201, ipam.port(ipam.leader()), "POST", "/api/v1/networks",
                                   fmt::format(R"({{"cidr":"{}"}})", network_cidr));
  network = boost::json::parse(made).at("id").as_string();
}

Settings baseline_of(Settings settings) {
  ASSERT(!settings.baseline.empty());
  settings.ipam = settings.baseline;
  return settings;
}

LoadOptions load_of(const Settings& settings, std::uint16_t port, std::size_t clients) {
  LoadOptions out;
  out.ports = {port};
  out.clients = clients;
  out.duration = settings.duration;
  out.rate = settings.rate;
  return out;
}

LoadResult run_round(Rounds& rounds, const LoadOptions& load, Workload& workload, CpuMeter meter) {
  LoadResult result = run_load(load, workload,
                               {{std::chrono::milliseconds(0), [&] { meter.begin(); }}});
  rounds.add(result, meter.use());
  return result;
}

LoadResult run_number(std::uint64_t count, std::uint16_t port, std::size_t clients,
                      Workload& workload, net::TlsContext::Pointer tls) {
  LoadOptions load;
  load.tls = std::move(tls);
  load.ports = {port};
  load.clients = clients;
  load.warm_up = std::chrono::milliseconds(0);
  load.duration = std::chrono::hours(4);
  load.requests_max = count;
  LoadResult result = run_load(load, workload);
  if (result.done < count)
    throw std::runtime_error(fmt::format("{} of {} requests were done: {}", result.done, count,
                                         result.first_failure));
  return result;
}

void fill(Bed& bed, std::uint64_t count) {
  AllocateMany many(bed.network, operations_per_transaction);
  fill_by(many, bed, count);
}

void fill_with_hosts(Bed& bed, std::uint64_t count) {
  AllocateHosts hosts(bed.network, operations_per_transaction, fill_clients);
  fill_by(hosts, bed, count);
}

void finish_background_work(const Cluster& cluster) {
  cluster.flush();
  wait_until("the background work of " + cluster.name(), idle_wait_seconds_max, [&] {
    const auto before = cpu_time_of_cluster(cluster);
    std::this_thread::sleep_for(idle_interval);
    return cpu_time_of_cluster(cluster) - before < idle_cpu_max;
  });
  ::sync();
}

std::string connections(std::size_t clients) {
  return fmt::format("{} connection{}", clients, clients == 1 ? "" : "s");
}

double mebibytes(std::uint64_t bytes) { return static_cast<double>(bytes) / (1 << 20); }

double seconds_since(std::chrono::steady_clock::time_point moment) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - moment).count();
}

}  // namespace bench
