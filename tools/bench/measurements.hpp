// The measurements of docs/design/performance.md, one function each. They print as they go, and
// give all to the report.
#pragma once

#include <time.h>

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace bench {

class Report;

// Processor time of the thread that asks.
inline std::int64_t thread_ns() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * std::int64_t{1'000'000'000} + time.tv_nsec;
}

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
  std::uint64_t networks = 1'000'000;       // at the most
  std::uint64_t entries = 1'000'000;        // of the log, that a follower missed
  std::size_t minutes = 30;                 // of the steady load
  std::string file;                         // to import; empty: one that is made
  std::size_t burden = 1;                   // of the guard: each request asks for so much
  bool is_leader_only = false;              // `writes` skips the requests to a follower.
  std::chrono::seconds retry_delay{120};    // `retries` runs its load for this time.
  SustainedSettings sustained;
};

// Measures random releases and allocations of named hosts, in turns with PostgreSQL.
void measure_sustained(const Settings& settings, Report& report);
// Measures allocations with and without idempotency keys, at the leader and at a follower. The
// rounds alternate with those of PostgreSQL and etcd.
void measure_writes(const Settings& settings, Report& report);
// Retries a request after a full load, after a restart and on a node that received a snapshot.
// Throws if a retry does not get the original response.
void measure_retries(const Settings& settings, Report& report);
// Addresses, allocations and networks, linearizable and stale, at the leader and a follower; beside
// a bare server.
void measure_reads(const Settings& settings, Report& report);
// Transactions of 1,000 allocations.
void measure_batches(const Settings& settings, Report& report);
// Allocations with 1, 3, 5 and 7 nodes.
void measure_nodes(const Settings& settings, Report& report);
// CPU and memory of nodes that nobody asks anything.
void measure_idle(const Settings& settings, Report& report);

// How long nothing is acknowledged around the death of a leader, its SIGTERM, or a hand-over.
void measure_failover(const Settings& settings, Report& report);
// A follower that was away for `entries`: by the log, and by a snapshot.
void measure_catchup(const Settings& settings, Report& report);
// A new node gets a state of `records` allocations.
void measure_snapshot(const Settings& settings, Report& report);

// `minutes` at 70 % of the highest load: allocations and releases.
void measure_steady(const Settings& settings, Report& report);
// Memory for each of `records` allocations; how long a start with them takes.
void measure_memory(const Settings& settings, Report& report);
// The latency of one client as allocations or networks are added, compared with a small cluster.
void measure_growth(const Settings& settings, Report& report);
// `ipam import` of a file of prefixes.
void measure_import(const Settings& settings, Report& report);

// The guard of CI: what an allocation and a stale read cost, as multiples of what the bare server's
// answer costs in the same run. False: one of them is above its bound.
bool keeps_its_cost(const Settings& settings, Report& report);

// `bench filters`: filtered lists, and the memory of tags.
int measure_filters(std::uint64_t networks, std::uint64_t records);

// `bench observations`: the allocation rate with and without observations, and their memory.
int measure_observations(std::uint64_t records, std::uint64_t probes);

// `bench engine`: the pure parts.
int measure_engine(std::uint64_t records, std::uint64_t probes);
// The part of it that no number of records changes: each kind of entry of the log, `count` times.
void measure_entries(std::uint64_t count);
// And what it does change, up to so many records.
void measure_engine_growth(std::uint64_t records);

}  // namespace bench
