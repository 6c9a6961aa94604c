#include "ipam/rules/addresses/full_networks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <vector>

#include "ipam/index/usage/subnet_supply.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"

namespace ipam {
namespace {

// An error is not counted against the cost of a command, so its search needs a limit of its own.
constexpr std::size_t quarantines_read_max = 1000;

// With a `source`, only the quarantined addresses of that reservation count.
std::string quarantines_text(const Decision& decision,
                             std::span<const NetworkState* const> networks,
                             const Reservation* source) {
  U128 count = 0;
  U128 earliest_count = 0;
  TimeMs earliest = time_ms_max;
  std::size_t read = 0;
  for (const NetworkState* const state : networks) {
    if (source == nullptr) count += state->quarantined;
    const Prefix& whole = state->network.prefix;
    const U128 last = (source != nullptr ? source->last : whole.last()).value;
    for (U128 from = (source != nullptr ? source->first : whole.base).value;
         read < quarantines_read_max; ++read) {
      const Quarantine* const one =
          decision.plan.first_quarantine_in(state->network.id, from, last);
      if (one == nullptr) break;
      const U128 size = std::min(one->last.value, last) - std::max(one->first.value, from) + 1;
      if (source != nullptr) count += size;
      if (one->ends_at < earliest) earliest_count = 0;
      earliest = std::min(earliest, one->ends_at);
      if (one->ends_at == earliest) earliest_count += size;
      if (one->last.value >= last) break;
      from = one->last.value + 1;
    }
  }
  if (count == 0) return "";
  const bool is_cut = source != nullptr && read == quarantines_read_max;
  return fmt::format(
      "; {}{} in quarantine{} until {}", is_cut ? "at least " : "",
      count == 1 ? "1 address is" : to_string(count) + " addresses are",
      earliest_count == count ? "" : fmt::format(", {} of them", to_string(earliest_count)),
      to_rfc3339(earliest));
}

// Names the vacated addresses that the request could otherwise have had in one network.
std::string vacated_text(const Decision& decision, const NetworkState& state,
                         const Reservation* source) {
  const AddressPlan& plan = decision.plan;
  const Network& network = state.network;
  const Address first = source != nullptr ? source->first : network.prefix.base;
  const Address last = source != nullptr ? source->last : network.prefix.last();
  const AddressSet& unused = source != nullptr ? state.withheld->nobodys : state.free;
  std::vector<VacatedRange> ranges;
  U128 count = 0;
  plan.vacated().visit(network.vrf, first, last.value, plan.today(), [&](const auto& part) {
    const U128 here = unused.free_count(part.first.value, part.last.value);
    if (here > 0) ranges.push_back(part);
    count += here;
    return true;
  });
  if (count == 0) return "";
  const auto [soonest, latest] = std::ranges::minmax(ranges, {}, &VacatedRange::last_day);
  const std::string fact = fmt::format(
      "; {} vacated{} through {}",
      count == 1 ? "1 address is" : to_string(count) + " addresses are",
      soonest.last_day == latest.last_day ? "" : ", some of them", date_text(soonest.last_day));
  // What the refused write itself has vacated cannot be forgotten beforehand.
  const auto is_here = [&](const VacatedRange& one) {
    return one.vrf == network.vrf && one.first <= last && first <= one.last;
  };
  if (std::ranges::any_of(decision.notes.vacated, is_here)) return fact;
  return fmt::format("{}; if no device uses {} any more, run {}", fact, count == 1 ? "it" : "them",
                     forgetting_command(plan, ranges));
}

}  // namespace

bool has_waiting_addresses(const AddressPlan& plan, const NetworkState& state) {
  return state.quarantined > 0 || plan.unvacated(state).free_count() < state.free.free_count();
}

Error with_waiting(const Decision& decision, Error error,
                   std::span<const NetworkState* const> networks, const Reservation* source) {
  if (!decision.rules.full_networks_name_quarantines || error.code != ErrorCode::network_full)
    return error;
  error.detail += quarantines_text(decision, networks,
                                   decision.rules.refusals_name_what_matters ? source : nullptr);
  std::string vacated;
  for (const NetworkState* const state : networks)
    if (vacated.empty()) vacated = vacated_text(decision, *state, source);
  error.detail += vacated;
  return error;
}

std::string alert_advice(const Decision& decision, const NetworkState& parent) {
  if (!decision.rules.full_parents_advise_alerts) return "";
  const Network& network = parent.network;
  const SupplyUse subnets = decision.plan.usage().measure(network.id).subnets;
  const bool can_warn = can_warn_of_shortage(network, are_subnets_meant_to_fill(network, subnets));
  if (subnets.size == 0 || (can_warn && is_nearly_full(subnets, low_percent_of(network))))
    return "";
  return fmt::format("; to get an alert before {} runs out, {}set a {}threshold",
                     name_in_alert(decision, network),
                     is_capacity_silenced(network) ? "remove its metadata capacity.warn and " : "",
                     can_warn ? "lower " : "");
}

}  // namespace ipam
