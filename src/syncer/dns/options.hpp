// Defines the options of the DNS synchronization, the reports that it produces, and its clocks.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <limits>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncer/dns/message.hpp"
#include "syncer/follow/backoff.hpp"

namespace syncer::dns {

enum class Mode : std::uint8_t { follow, once, dry_run };

struct Options {
  std::vector<std::string> zones;
  Mode mode = Mode::follow;
  bool resets = false;
  std::uint32_t ttl_seconds = 300;
  std::int64_t interval_ms = 300'000;
  std::uint64_t deletions_percent_max = 50;
  // The maximum number of RRsets in one update message. The server writes its journal once for each
  // message, so large messages make a pass faster.
  std::size_t message_rrsets_max = 500;
  // The limit on simultaneous connections to the DNS server. BIND allows ten concurrent zone
  // transfers by default, and the secondary servers need some of them.
  std::size_t connections_max = 4;
  // If true, the owned records are added again on each day, so that they are not scavenged.
  bool refreshes_daily = false;

  void adapt_to_active_directory() {
    message_rrsets_max = 49;  // With the bookmark, an update has at most 50 names.
    connections_max = 1;
    refreshes_daily = true;
  }
};

// One row of the report, which describes one DNS record. `action` is "add", "delete", "adopt",
// "keep", "conflict", "skip", "shared" or "unknown".
struct Row {
  std::string_view action;
  Record record;
  std::string reason = {};
};

// Remembers which rows were already reported. The zone is compared with the address plan
// periodically, and a lasting problem should be reported only once.
class SeenRows {
 public:
  // Call these two functions around each comparison. A remembered row is forgotten if the
  // comparison does not produce it again.
  void begin_comparison() { earlier_ = std::exchange(current_, {}); }
  void end_comparison() { earlier_.clear(); }
  bool is_new(const Row& row) {
    const std::string key =
        std::string(row.action) + ' ' + row.record.name + ' ' + row.record.value;
    return current_.insert(key).second && !earlier_.contains(key);
  }

 private:
  std::set<std::string> current_;
  std::set<std::string> earlier_;
};

// Counts what the first successful pass over a zone did, or what a dry run would do.
struct Summary {
  std::uint64_t revision = 0;
  std::uint64_t planned = 0;
  std::uint64_t found = 0;  // The number of A, AAAA, PTR and CNAME records that the zone had.
  std::uint64_t added = 0;
  std::uint64_t deleted = 0;
  std::uint64_t adopted = 0;
  std::uint64_t conflicts = 0;
};

struct Observer {
  // Receives each report row. `zone` is empty if the row is not about a particular zone.
  std::function<void(const std::string& zone, const Row& row)> on_row;
  std::function<void(const std::string& message)> on_error;
  std::function<void(const std::string& zone, const Summary& summary)> on_summary;
};

struct ZoneStatus {
  std::string zone;
  bool is_in_sync = false;
  std::uint64_t records = 0;
  std::uint64_t conflicts = 0;
  std::int64_t last_success_ms = 0;
  std::vector<std::string> held_back = {};  // Describes the first few conflicts.

  friend bool operator==(const ZoneStatus&, const ZoneStatus&) = default;
};

struct Now {
  std::int64_t steady_ms = 0;  // Deadlines use this clock.
  std::int64_t wall_ms = 0;    // Bookmarks and metrics use this clock.
};

inline constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

// The longest delay before a retry, which transfers a whole zone or reads the whole address plan.
inline constexpr std::chrono::seconds comparison_delay_max{30};

}  // namespace syncer::dns
