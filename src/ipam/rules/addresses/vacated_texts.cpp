#include "ipam/rules/addresses/vacated_texts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <vector>

#include "base/shell_quoting.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {
namespace {

constexpr std::size_t vacated_ranges_named_max = 8;  // A warning must fit into a header.

std::string_view origin_of(VacatedBy cause, bool is_one) {
  if (cause == VacatedBy::pool) return "left a DHCP pool";
  if (cause == VacatedBy::nat) return is_one ? "was in a NAT mapping" : "were in NAT mappings";
  if (cause == VacatedBy::gateway) return is_one ? "was a gateway" : "were gateways";
  return is_one ? "belonged to a host that has moved" : "belonged to hosts that have moved";
}

// Unlike origin_of(), this also fits a dry run of the write that vacates the addresses.
std::string_view vacating_of(VacatedBy cause, bool is_one) {
  if (cause == VacatedBy::pool) return is_one ? "leaves a DHCP pool" : "leave a DHCP pool";
  if (cause == VacatedBy::nat)
    return is_one ? "is in a NAT mapping that ends" : "are in NAT mappings that end";
  if (cause == VacatedBy::gateway) return is_one ? "stops being a gateway" : "stop being gateways";
  return is_one ? "belongs to a host that moves" : "belong to hosts that move";
}

std::string_view user_of(VacatedBy cause) {
  if (cause == VacatedBy::nat) return "firewall rule";
  return cause == VacatedBy::pool ? "client" : "device";
}

// One sentence can describe the ranges of each group.
using AlikeRanges = std::map<std::tuple<VrfId, Family, VacatedBy, Day>, std::vector<VacatedRange>>;

void add_alike(AlikeRanges& alike, const VacatedRange& range) {
  alike[{range.vrf, range.first.family, range.cause, range.last_day}].push_back(range);
}

// `state` stands between the origin of the addresses and their last day.
std::string vacated_sentences(const AddressPlan& plan, const std::vector<VacatedRange>& ranges,
                              std::string_view state, decltype(&origin_of) cause_of = origin_of) {
  const VacatedRange& lowest = ranges.front();
  const bool is_one = lowest.first == ranges.back().last;
  std::string subject = held_range(lowest.first, ranges.back().last);
  // The two ends of a NAT entry lie far apart.
  if (ranges.size() == 2 && lowest.cause == VacatedBy::nat)
    subject = held_range(lowest.first, lowest.last) + " and " +
              held_range(ranges.back().first, ranges.back().last);
  else if (!is_one)
    subject.insert(0, ranges.size() > 1 ? "Some addresses of " : "The addresses ");
  return fmt::format("{} {}, and {} {} through {}. When no {} uses {} any more, run {}.", subject,
                     cause_of(lowest.cause, is_one), is_one ? "is" : "are", state,
                     date_text(lowest.last_day), user_of(lowest.cause), is_one ? "it" : "them",
                     forgetting_command(plan, ranges));
}

}  // namespace

void join_vacated(std::vector<VacatedRange>& ranges) {
  std::ranges::sort(ranges, {}, &VacatedRange::first);
  std::vector<VacatedRange> joined;
  for (const VacatedRange& range : ranges) {
    if (!joined.empty() &&
        (range.first <= joined.back().last || range.first.value == joined.back().last.value + 1))
      joined.back().last = std::max(joined.back().last, range.last);
    else
      joined.push_back(range);
  }
  ranges = std::move(joined);
}

std::string vacated_origin(const VacatedRange& range) {
  return fmt::format("{} {}", held_range(range.first, range.last),
                     origin_of(range.cause, range.first == range.last));
}

std::string forgetting_command(const Vrf& vrf, std::span<const VacatedRange> ranges) {
  std::string text = "`ipam observation forget --vacated";
  const std::size_t count = std::min(ranges.size(), vacated_ranges_named_max);
  for (const VacatedRange& range : ranges.first(count))
    text += ' ' + held_range(range.first, range.last);
  if (vrf.id != vrf_default)
    text += (vrf.name.starts_with('-') ? " --vrf=" : " --vrf ") + base::shell_word(vrf.name);
  return text + (count < ranges.size() ? "` for the first of them" : "`");
}

std::string forgetting_command(const AddressPlan& plan, std::span<const VacatedRange> ranges) {
  const Vrf& vrf = plan.vrf(ranges.front().vrf)->vrf;
  if (ranges.size() <= vacated_ranges_named_max) return forgetting_command(vrf, ranges);
  std::vector<VacatedRange> joined(1, ranges.front());
  for (const VacatedRange& next : ranges.subspan(1)) {
    const Address gap{next.first.family, joined.back().last.value + 1};
    if (gap < next.first && plan.vacated().first_in(vrf.id, gap, next.first.value - 1) != nullptr)
      joined.push_back(next);
    else
      joined.back().last = next.last;
  }
  return forgetting_command(vrf, joined);
}

void warn_of_vacated(Decision& decision) {
  const AddressPlan& plan = decision.plan;
  AlikeRanges alike;
  for (const VacatedRange& noted : decision.notes.vacated)
    plan.vacated().visit(noted.vrf, noted.first, noted.last.value, plan.today(),
                         [&](const VacatedRange& part) {
                           add_alike(alike, part);
                           return true;
                         });
  // These come first, because the last warnings of a large write do not fit into its response.
  std::vector<Warning>& warnings = decision.notes.warnings;
  auto place = warnings.begin();
  const auto cause_of = decision.rules.vacating_texts_fit_dry_runs ? vacating_of : origin_of;
  for (auto& [kind, ranges] : alike) {
    join_vacated(ranges);
    const bool is_pool = ranges.front().cause == VacatedBy::pool;
    place = warnings.emplace(place, vacated_sentences(plan, ranges, "vacated", cause_of),
                             is_pool ? "POOL_QUARANTINE" : "VACATES_ADDRESS");
    ++place;
  }
}

void warn_of_gaps_in_pool(Decision& decision, std::span<const VacatedRange> parts) {
  AlikeRanges alike;
  for (const VacatedRange& part : parts) add_alike(alike, part);
  for (auto& [kind, ranges] : alike) {
    join_vacated(ranges);
    decision.warn(
        {vacated_sentences(decision.plan, ranges, "kept out of the DHCP pool"), "VACATED_IN_POOL"});
  }
}

void warn_of_dropped_ranges(Decision& decision) {
  const std::vector<VacatedRange>& dropped = decision.notes.dropped;
  std::vector<std::string> named;
  for (const VacatedRange& range : dropped) {
    if (named.size() == vacated_ranges_named_max) break;
    const VrfState* const state = decision.plan.vrf(range.vrf);
    if (state != nullptr &&
        (decision.vrfs.empty() || std::ranges::contains(decision.vrfs, range.vrf)))
      named.push_back(held_range(range.first, range.last) + in_vrf(state->vrf));
  }
  const bool is_one = dropped.size() == 1;
  std::string text =
      fmt::format("At most {} ranges can be vacated, so this write ends the protection of {} early",
                  vacated_ranges_max, is_one ? "one" : fmt::format("{} of them", dropped.size()));
  if (!named.empty())
    text += fmt::format("{} {}", named.size() < dropped.size() ? ", including" : ":",
                        fmt::join(named, ", "));
  text +=
      ". Reserve the addresses that a device may still use, and end other ranges with `ipam "
      "observation forget --vacated`.";
  decision.notes.warnings.emplace(decision.notes.warnings.begin(), std::move(text),
                                  "VACATED_LIMIT");
}

}  // namespace ipam
