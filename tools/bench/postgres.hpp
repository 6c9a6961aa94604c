// A PostgreSQL primary with streaming standbys on loopback, for comparison with ipam. A commit
// waits until a majority of the servers has synced it to disk, as a Raft commit does.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bench/http_load.hpp"
#include "bench/processes.hpp"

namespace bench {

struct PostgresLoad {
  std::string settings;  // Further lines for postgresql.conf.
  std::string schema;
  std::string before_run;  // SQL that runs before each start of pgbench, or empty.
  // A pgbench script that makes one transaction. Each client's variable `step` starts at 0.
  std::string script;
};

class Postgres {
 public:
  // Starts the servers and returns when all standbys are streaming. Throws on any failure.
  // `binaries` is the directory of initdb, postgres and pgbench. The data goes into a temporary
  // directory under `parent`.
  Postgres(std::string binaries, const std::string& parent, std::size_t nodes,
           std::size_t clients_max, const PostgresLoad& load);

  // Runs pgbench with the clients, times and rate of `load`.
  LoadResult run(const LoadOptions& load) const;
  // Runs at least `count` transactions without measuring them.
  void age(std::uint64_t count, std::size_t clients) const;
  pid_t primary_pid() const { return servers_.front()->pid(); }

 private:
  // Returns when the standbys have replayed the run, so that they do not slow down the next system.
  void run_pgbench(std::size_t clients, const std::vector<std::string>& options) const;
  void wait_for_standbys() const;
  void start_server(std::size_t node);
  std::string data_of(std::size_t node) const;
  // Runs a PostgreSQL program to its end and returns its output. Throws if the program fails.
  std::string run_program(std::vector<std::string> words) const;
  std::string query(const std::string& sql) const;

  const std::string binaries_;
  const std::string before_run_;
  // The user account that runs the servers, because PostgreSQL refuses to run as root.
  const std::optional<Account> account_;
  const std::vector<std::uint16_t> ports_;
  const std::string password_;
  const Folder folder_;
  const std::string connection_;  // The connection string for the primary.
  std::vector<std::unique_ptr<Process>> servers_;
};

}  // namespace bench
