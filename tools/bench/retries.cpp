// `bench retries`: checks that a retry gets the original response after a period of full load,
// after a restart of all nodes, and on a node that received the key in a snapshot.
#include <fmt/format.h>
#include <signal.h>

#include <stdexcept>

#include "bench/fixture.hpp"
#include "bench/random_keys.hpp"

namespace bench {
namespace {

constexpr std::size_t retry_load_clients = 64;
constexpr unsigned retry_response_seconds_max = 30;
// The timeout for a restart or a snapshot transfer. Both are slow with millions of allocations.
constexpr unsigned retry_recovery_seconds_max = 600;

// One allocation with an idempotency key, and its original response.
class RetriedRequest {
 public:
  explicit RetriedRequest(const Bed& bed)
      : cluster_(bed.ipam),
        body_(fmt::format(R"({{"network_id":"{}","hostname":"retried"}})", bed.network)),
        first_(send(cluster_.leader())) {
    if (first_.status != 201) throw std::runtime_error("the first request failed: " + first_.body);
  }

  // Retries the request on one node, and returns true if the node replays the original response.
  // Any other response is printed.
  bool is_replayed_by(std::size_t node) const {
    const Answer retry = send(node);
    if (retry.is_replayed && retry.status == first_.status && retry.body == first_.body)
      return true;
    fmt::print("  node {} returned {} {} Idempotent-Replayed: {}\n  the first response was {}\n",
               node + 1, retry.status, retry.is_replayed ? "with" : "without", retry.body,
               first_.body);
    return false;
  }

  bool is_replayed_by_all() const {
    for (std::size_t node = 0; node < cluster_.size(); ++node)
      if (!is_replayed_by(node)) return false;
    return true;
  }

 private:
  // Sends the request to one node. It repeats the request only while the node is unavailable, for
  // example during an election.
  Answer send(std::size_t node) const {
    Answer out;
    wait_until(fmt::format("a response from node {}", node + 1), retry_response_seconds_max, [&] {
      out = ask(cluster_.port(node), "POST", "/api/v1/allocations", body_, "bench-retried")
                .value_or(Answer{});
      return out.status != 0 && out.status != 503;
    });
    return out;
  }

  const IpamCluster& cluster_;
  const std::string body_;
  const Answer first_;
};

// Restarts all nodes, and returns the seconds from starting the processes until all nodes are
// ready.
double restart_all_nodes(IpamCluster& cluster) {
  for (std::size_t i = 0; i < cluster.size(); ++i) cluster.node(i).signal(SIGTERM);
  for (std::size_t i = 0; i < cluster.size(); ++i) cluster.node(i).wait();
  const auto began = std::chrono::steady_clock::now();
  for (std::size_t i = 0; i < cluster.size(); ++i) cluster.node(i).start();
  for (std::size_t i = 0; i < cluster.size(); ++i)
    wait_until("the restart", retry_recovery_seconds_max, [&] { return cluster.is_ready(i); });
  return seconds_since(began);
}

// Adds a node and returns its position in the cluster. Throws unless the node installed a snapshot
// that includes the log entry `index`. This ensures that the node got the idempotency key from the
// snapshot and not from the log.
std::size_t add_node_by_snapshot(IpamCluster& cluster, std::uint64_t index) {
  const std::uint64_t wanted = cluster.status(cluster.leader(), "commit_index");
  const std::size_t node = cluster.start_new();
  cluster.add(node);
  wait_until("the new node", retry_recovery_seconds_max, [&] {
    return cluster.status(node, "applied_index") >= wanted && cluster.is_ready(node);
  });
  constexpr std::string_view message = "installing the snapshot up to log entry ";
  const std::string log = read_file(cluster.data_of(node) + ".log");
  const std::size_t at = log.find(message);
  if (at == std::string::npos || std::stoull(log.substr(at + message.size())) < index)
    throw std::runtime_error("the new node did not log a snapshot that includes the key. Raise "
                             "--retry-after, so that the leader compacts its log.");
  return node;
}

void make_leader(const IpamCluster& cluster, std::size_t node) {
  wait_until("the leadership transfer to the new node", retry_response_seconds_max, [&] {
    const std::size_t leader = cluster.leader();
    if (leader == node) return true;
    ask(cluster.port(leader), "POST", "/api/v1/cluster/transfer-leader",
        fmt::format(R"({{"node_id":{}}})", node + 1));
    return false;
  });
}

}  // namespace

void measure_retries(const Settings& settings, Report& report) {
  report.begin("retries", fmt::format("A retry after {} s of allocations with idempotency keys, "
                                      "{} connections, {} nodes",
                                      settings.retry_delay.count(), retry_load_clients,
                                      settings.nodes));
  Bed bed(settings);
  const RetriedRequest request(bed);
  const std::size_t leader = bed.ipam.leader();
  const std::uint64_t index = bed.ipam.status(leader, "commit_index");

  Allocate allocate(bed.network);
  WithRandomKeys keyed(allocate, retry_load_clients);
  LoadOptions load = load_of(settings, bed.ipam.port(leader), retry_load_clients);
  load.warm_up = std::chrono::milliseconds(0);
  load.duration = settings.retry_delay;
  const LoadResult result = run_load(load, keyed);
  if (result.failed > 0)
    fmt::print("  {} tries failed, the first with: {}\n", result.failed, result.first_failure);
  report.add("keys sent", "ipam", "keys", {static_cast<double>(keyed.keys_count())});
  report.add("allocations with keys", "ipam", "a second", {result.rate()});

  bool all_passed = true;
  const auto record = [&](const std::string& when, bool passed) {
    report.add("first response " + when, "ipam", "(1 is yes)", {passed ? 1.0 : 0.0});
    all_passed = all_passed && passed;
  };
  record("after the load", request.is_replayed_by_all());
  report.add("restart of all nodes", "ipam", "s", {restart_all_nodes(bed.ipam)});
  record("after a restart", request.is_replayed_by_all());
  const std::size_t node = add_node_by_snapshot(bed.ipam, index);
  const bool passed_as_follower = request.is_replayed_by(node);
  // Make the new node the leader, so that it must answer the retry from its own data.
  make_leader(bed.ipam, node);
  record("after a snapshot", passed_as_follower && request.is_replayed_by(node));
  if (!all_passed) throw std::runtime_error("a retry did not get the original response");
}

}  // namespace bench
