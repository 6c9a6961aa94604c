#include "syncer/dhcp/decisions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"

namespace syncer::dhcp {
namespace {

constexpr std::string_view last_success_gauge = "last_success_timestamp_seconds";

}  // namespace

void Schedule::round_ended(Round round, Time now) {
  ended_ = now;
  if (round == Round::no_export) {
    next_ = earliest_ = std::max(earliest_, now + backoff_.next());
    return;
  }
  backoff_.reset();
  if (round != Round::undisturbed) earliest_ = now + pause;
  next_ = now + interval;
}

void Schedule::plan_changed() { next_ = std::min(next_, earliest_); }

// Schedules an early round after the change stream was lost. The round still waits for `pause`,
// which prevents a busy loop if the stream keeps failing.
void Schedule::stream_lost() { next_ = std::min(next_, ended_ + pause); }

std::string metrics_text(const Gauges& gauges, std::string_view prefix) {
  const auto gauge_text = [prefix](std::string_view name, std::string_view help,
                                   std::int64_t value) {
    return fmt::format("# HELP {0}{1} {2}\n# TYPE {0}{1} gauge\n{0}{1} {3}\n", prefix, name, help,
                       value);
  };
  return gauge_text("in_sync",
                    "1 if the last round left the DHCP server equal to the address plan.",
                    gauges.is_in_sync ? 1 : 0) +
         gauge_text("hosts", "The number of hosts in the DHCP server's file.",
                    static_cast<std::int64_t>(gauges.hosts)) +
         gauge_text(last_success_gauge, "The time of the last successful round.",
                    gauges.last_success_seconds);
}

std::int64_t last_success_in(std::string_view metrics, std::string_view prefix) {
  const std::string name = fmt::format("{}{}", prefix, last_success_gauge);
  for (const std::string_view line : base::split_list(metrics, "\n")) {
    const auto words = base::split_list(line, " ");
    if (words.size() == 2 && words[0] == name)
      return base::parse_integer<std::int64_t>(words[1]).value_or(0);
  }
  return 0;
}

}  // namespace syncer::dhcp
