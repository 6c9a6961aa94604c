// `bench writes` compares the durable writes of ipam, PostgreSQL and etcd in alternating rounds.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "bench/bare_server.hpp"
#include "bench/fixture.hpp"
#include "bench/postgres.hpp"
#include "bench/random_keys.hpp"

namespace bench {
namespace {

PostgresLoad postgres_appends() {
  PostgresLoad out;
  // Checkpoints and autovacuum would run while other systems are measured. This favors PostgreSQL.
  out.settings = "max_wal_size = 16GB\ncheckpoint_timeout = 1d\nautovacuum = off\n";
  out.schema =
      "CREATE SEQUENCE host_numbers;"
      "CREATE TABLE allocations (address inet PRIMARY KEY, idempotency_key uuid NOT NULL UNIQUE,"
      " network_id text NOT NULL, hostname text NOT NULL, created_at timestamptz NOT NULL)";
  out.script =
      "INSERT INTO allocations VALUES ('10.0.0.0'::inet + nextval('host_numbers'),"
      " gen_random_uuid(), 'net-1', 'bench', now()) RETURNING address;\n";
  return out;
}

struct WriteRounds {
  Rounds keyed;
  Rounds unkeyed;
  Rounds baseline_keyed;
  Rounds baseline_unkeyed;
  Rounds postgres;
  Rounds etcd;
  Rounds bare;
};

class WriteComparison {
 public:
  explicit WriteComparison(const Settings& settings)
      : settings_(settings),
        bed_(settings),
        allocate_(bed_.network),
        body_(fmt::format(R"({{"network_id":"{}","hostname":"bench"}})", bed_.network)),
        bare_(ask_for(201, bed_.ipam.port(0), "POST", path, body_)) {
    if (!settings.baseline.empty()) {
      baseline_ = std::make_unique<Bed>(baseline_of(settings));
      baseline_allocate_ = std::make_unique<Allocate>(baseline_->network);
    }
    if (!settings.etcd.empty())
      etcd_ = start_etcd(settings.etcd, bed_.folder.path(), settings.nodes);
    if (!settings.postgres.empty())
      postgres_ = std::make_unique<Postgres>(
          settings.postgres, settings.parent, settings.nodes,
          *std::max_element(settings.clients.begin(), settings.clients.end()), postgres_appends());
    ::sync();
  }

  WriteRounds measure(std::size_t clients, bool at_follower) {
    WriteRounds out;
    EtcdPut put(clients);
    SameRequest same(request_bytes("POST", path, body_), 200);
    WithRandomKeys same_keyed(same, clients);
    const auto round_of = [&](Rounds& rounds, const Cluster& cluster, Workload& workload) {
      run_round(rounds, load_of(settings_, cluster.port(cluster.node_at(at_follower)), clients),
                workload, {cluster, cluster.leader()});
      finish_background_work(cluster);
    };
    // Alternate between starting with and without idempotency keys, because the first run meets a
    // cold cluster and is at a disadvantage.
    const auto rounds_of = [&](const Bed& bed, Workload& allocate, Rounds& keyed, Rounds& unkeyed) {
      WithRandomKeys with_keys(allocate, clients);
      const bool is_keyed_first = keyed.rates().size() % 2 == 0;
      if (!is_keyed_first) round_of(unkeyed, bed.ipam, allocate);
      round_of(keyed, bed.ipam, with_keys);
      if (is_keyed_first) round_of(unkeyed, bed.ipam, allocate);
    };
    for (std::size_t round = 0; round < settings_.rounds; ++round) {
      rounds_of(bed_, allocate_, out.keyed, out.unkeyed);
      if (baseline_)
        rounds_of(*baseline_, *baseline_allocate_, out.baseline_keyed, out.baseline_unkeyed);
      if (postgres_ && !at_follower)  // A standby does not accept writes.
        out.postgres.add(postgres_->run(load_of(settings_, 0, clients)));
      if (etcd_) round_of(out.etcd, *etcd_, put);
      run_round(out.bare, load_of(settings_, bare_.port(), clients), same_keyed,
                CpuMeter(BareServer::thread_name));
    }
    return out;
  }

  std::uint64_t addresses() const { return allocate_.addresses(); }

 private:
  static constexpr const char* path = "/api/v1/allocations";

  const Settings& settings_;
  Bed bed_;
  Allocate allocate_;
  const std::string body_;
  BareServer bare_;
  std::unique_ptr<Bed> baseline_;
  std::unique_ptr<Allocate> baseline_allocate_;
  std::unique_ptr<Cluster> etcd_;
  std::unique_ptr<Postgres> postgres_;
};

void report_writes(Report& report, std::size_t clients, const WriteRounds& rounds) {
  const auto add = [&](const std::string& work, const char* system, const Rounds& measured) {
    if (!measured.rates().empty()) report.add(work + ", " + connections(clients), system, measured);
  };
  add("allocate with keys", "ipam", rounds.keyed);
  add("allocate", "ipam", rounds.unkeyed);
  add("baseline with keys", "base", rounds.baseline_keyed);
  add("baseline", "base", rounds.baseline_unkeyed);
  add("PostgreSQL insert", "pg", rounds.postgres);
  add("put of 100 bytes", "etcd", rounds.etcd);
  add("the same bytes", "bare", rounds.bare);
  const auto compare = [&](const char* name, const Rounds& ours, const Rounds& other) {
    if (!other.rates().empty()) report.add_round_ratios(name, ours.rates(), other.rates());
  };
  compare("with keys / PostgreSQL", rounds.keyed, rounds.postgres);
  compare("with keys / baseline", rounds.keyed, rounds.baseline_keyed);
  compare("with keys / without keys", rounds.keyed, rounds.unkeyed);
  compare("with keys / etcd", rounds.keyed, rounds.etcd);
  compare("without keys / etcd", rounds.unkeyed, rounds.etcd);
  compare("with keys / bare server", rounds.keyed, rounds.bare);
  const auto compare_p99 = [&](const char* name, const Rounds& other) {
    if (!other.p99_ms().empty())
      report.add_round_ratios(name, rounds.keyed.p99_ms(), other.p99_ms());
  };
  compare_p99("p99 with keys / PostgreSQL", rounds.postgres);
  compare_p99("p99 with keys / baseline", rounds.baseline_keyed);
}

}  // namespace

void measure_writes(const Settings& settings, Report& report) {
  WriteComparison comparison(settings);
  for (const bool at_follower : {false, true}) {
    if (at_follower && (settings.nodes == 1 || settings.is_leader_only)) continue;
    const std::string place = at_follower ? "a follower" : "the leader";
    report.begin_rounds("writes at " + place,
                        fmt::format("Durable writes at {}, {} nodes", place, settings.nodes));
    for (const std::size_t clients : settings.clients)
      report_writes(report, clients, comparison.measure(clients, at_follower));
  }
  fmt::print("{} addresses were allocated, none twice\n", comparison.addresses());
}

}  // namespace bench
