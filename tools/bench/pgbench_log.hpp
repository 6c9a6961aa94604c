// Converts the per-transaction log of `pgbench --log` into a LoadResult.
#pragma once

#include <chrono>
#include <istream>

#include "bench/http_load.hpp"

namespace bench {

// Counts the transactions that completed within `duration` after the warm-up. The warm-up starts
// with the first completed transaction, so the time to connect is not counted. Throws if a line is
// not a successful transaction, or if the log ends during the warm-up.
LoadResult read_pgbench_log(std::istream& log, std::chrono::milliseconds warm_up,
                            std::chrono::milliseconds duration);

}  // namespace bench
