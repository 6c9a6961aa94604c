#include "ipam/rules/addresses/full_networks.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace ipam {
namespace {

// An error is not counted against the cost of a command, so its search needs a limit of its own.
constexpr std::size_t quarantines_read_max = 1000;

}  // namespace

Error with_quarantines(const Decision& decision, Error error,
                       std::span<const NetworkState* const> networks) {
  if (!decision.rules.full_networks_name_quarantines || error.code != ErrorCode::network_full)
    return error;
  U128 count = 0;
  U128 earliest_count = 0;
  TimeMs earliest = time_ms_max;
  std::size_t read = 0;
  for (const NetworkState* const state : networks) {
    count += state->quarantined;
    const U128 last = state->network.prefix.last().value;
    for (U128 from = state->network.prefix.base.value; read < quarantines_read_max; ++read) {
      const Quarantine* const one =
          decision.plan.first_quarantine_in(state->network.id, from, last);
      if (one == nullptr) break;
      if (one->ends_at < earliest) earliest_count = 0;
      earliest = std::min(earliest, one->ends_at);
      if (one->ends_at == earliest) earliest_count += one->last.value - one->first.value + 1;
      if (one->last.value == last) break;
      from = one->last.value + 1;
    }
  }
  if (count == 0) return error;
  error.detail += fmt::format(
      "; {} in quarantine{} until {}",
      count == 1 ? "1 address is" : to_string(count) + " addresses are",
      earliest_count == count ? "" : fmt::format(", {} of them", to_string(earliest_count)),
      to_rfc3339(earliest));
  return error;
}

}  // namespace ipam
