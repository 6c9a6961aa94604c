// The measurements of docs/design/performance.md, one function each. They print as they go, and
// give all to the report.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace bench {

class Report;

struct SustainedSettings {
  std::size_t networks = 500;
  std::size_t clients = 64;
  std::chrono::milliseconds duration{20'000};
  std::uint64_t age = 100'000;  // The number of writes before the first round.
  std::uint64_t late_age = 0;   // The number of writes before a further round, or 0 for none.
  std::size_t kills = 0;
  bool has_tls = false;  // A cluster with TLS and tokens takes part.
  std::uint64_t slow_disk_mb_s = 0;  // Each round is repeated on a disk of this speed, unless 0.
  std::chrono::seconds history_duration{0};  // Each round also times reads of the history.
};

struct Settings {
  std::string ipam;    // the binary
  std::string baseline;  // Another ipam binary to compare with, or empty for no comparison.
  std::string etcd;    // the binary; empty: no comparison
  std::string postgres;  // The directory of the PostgreSQL binaries, or empty for no comparison.
  std::string parent;  // where the folders of the clusters are made: on the disk to be measured
  std::size_t nodes = 3;
  std::vector<std::size_t> clients{1, 16, 64, 256};
  std::chrono::milliseconds duration{3000};  // of each round
  std::size_t rounds = 3;
  double rate = 0;  // requests a second of all clients together; 0: each sends when it is answered
  std::size_t tries = 30;  // `failover` kills the leader this many times.
  std::vector<std::string> server_options;  // for `ipam server`
  std::uint64_t records = 10'000'000;       // allocations at the most
  std::size_t burden = 1;                   // of the guard: each request asks for so much
  bool is_leader_only = false;              // `writes` skips the requests to a follower.
  SustainedSettings sustained;
};

// Measures random releases and allocations of named hosts, in turns with PostgreSQL.
void measure_sustained(const Settings& settings, Report& report);
// Measures allocations with and without idempotency keys, at the leader and at a follower. The
// rounds alternate with those of PostgreSQL and etcd.
void measure_writes(const Settings& settings, Report& report);
// Addresses, allocations and networks, linearizable and stale, at the leader and a follower; beside
// a bare server.
void measure_reads(const Settings& settings, Report& report);
// CPU and memory of nodes that nobody asks anything.
void measure_idle(const Settings& settings, Report& report);

// How long nothing is acknowledged around the death of a leader, its SIGTERM, or a hand-over.
void measure_failover(const Settings& settings, Report& report);
// Memory for each of `records` allocations; how long a start with them takes.
void measure_memory(const Settings& settings, Report& report);

// The guard of CI: what an allocation and a stale read cost, as multiples of what the bare server's
// answer costs in the same run. False: one of them is above its bound.
bool keeps_its_cost(const Settings& settings, Report& report);

// `bench observations`: the allocation rate with and without observations, and their memory.
int measure_observations(std::uint64_t records, std::uint64_t probes);

}  // namespace bench
