// Schedules the reverse DNS lookups of one scan. The caller supplies the time, sends the queries
// and reports how each query ended. Hosts and name servers are identified by their indexes. This
// code does no I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "scan/sweep.hpp"

namespace scan {

inline constexpr std::size_t queries_in_flight_max = 16;
inline constexpr Time query_timeout = std::chrono::seconds(2);
// The time limit for all name lookups. The manual promises at most 30 seconds, and the spare second
// allows for a busy machine.
inline constexpr Time lookups_time_max = std::chrono::seconds(29);

class Lookups {
 public:
  // REQUIRES: there is at least one server.
  Lookups(std::size_t host_count, std::size_t server_count);

  struct Query {
    std::size_t host = 0;
    std::size_t server = 0;
  };
  // Returns a query that must be sent now, if there is one. The query counts as in flight from then
  // on.
  std::optional<Query> start(Time now);
  // Returns the hosts whose queries have timed out. The caller must call fail() for each.
  std::vector<std::size_t> overdue(Time now) const;
  // These two functions report how a host's query ended. After a failure, the lookup is repeated
  // with the next server until all servers have been tried. New lookups begin with the server that
  // last succeeded, so a dead server costs only one timeout. REQUIRES: the host has a query in
  // flight.
  void succeed(std::size_t host);
  void fail(std::size_t host);

  // Returns the time of the next timeout, or nullopt if no query is in flight.
  std::optional<Time> next_timeout() const;

 private:
  struct Attempt {
    Query query;
    std::size_t number = 1;
    Time deadline = {};
  };
  Attempt take(std::size_t host);

  const std::size_t host_count_;
  const std::size_t server_count_;
  std::size_t next_host_ = 0;
  std::size_t preferred_server_ = 0;
  std::deque<Attempt> retries_;
  std::map<std::size_t, Attempt> in_flight_;  // The key is the index of the host.
};

}  // namespace scan
