#include "bench/pgbench_log.hpp"

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <stdexcept>
#include <string>

namespace bench {

LoadResult read_pgbench_log(std::istream& log, std::chrono::milliseconds warm_up,
                            std::chrono::milliseconds duration) {
  using std::chrono::microseconds;
  LoadResult out;
  microseconds begin{0};
  microseconds last{0};
  std::istringstream fields;
  for (std::string line; std::getline(log, line);) {
    fields.clear();
    fields.str(line);
    // Receives the client, transaction and script numbers, which are not needed.
    std::int64_t unused = 0;
    std::int64_t latency_us = 0;
    std::int64_t end_seconds = 0;
    std::int64_t end_us = 0;
    if (!(fields >> unused >> unused >> latency_us >> unused >> end_seconds >> end_us))
      throw std::runtime_error("the pgbench log has a failed or unreadable transaction: " + line);
    const microseconds previous = last;
    last = std::chrono::seconds(end_seconds) + microseconds(end_us);
    if (begin.count() == 0) begin = last + warm_up;
    if (last < begin || last >= begin + duration) continue;
    ++out.done;
    out.longest_gap =
        std::max<std::chrono::nanoseconds>(out.longest_gap, last - std::max(previous, begin));
    out.latency.record(microseconds(latency_us));
  }
  if (out.done == 0)
    throw std::runtime_error("pgbench completed no transaction after the warm-up; raise --seconds");
  const microseconds measured = std::min<microseconds>(duration, last - begin);
  out.seconds = std::chrono::duration<double>(measured).count();
  return out;
}

}  // namespace bench
