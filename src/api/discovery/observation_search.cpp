#include "api/discovery/observation_search.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "api/core/steps/step_work.hpp"
#include "api/discovery/finding_filter.hpp"
#include "api/discovery/finding_sieve.hpp"

namespace api {
namespace {

// Most observations cost only a comparison of their texts. One that is looked up in the address
// plan counts as several, so that a step takes about as long as a step of a list.
constexpr std::size_t observation_lookup_visits = 8;
constexpr std::size_t observation_step_visits = observation_lookup_visits * list_visits_max;

// This avoids mac_text(), which would allocate memory for every observation.
bool is_in_observed_mac(const TextMatch& word, ipam::MacNumber mac) {
  if (mac == 0) return false;
  constexpr std::string_view hexadecimal = "0123456789abcdef";
  std::array<char, 12> digits{};
  for (char& digit : digits) {
    digit = hexadecimal[(mac >> 44U) & 15U];
    mac <<= 4U;
  }
  return word.in_mac({digits.data(), digits.size()});
}

}  // namespace

bool ObservationSearch::advance(const ipam::PinnedView& plan) {
  const ipam::StateMachine& state = plan.current();
  if (state.observation_count() == 0) return true;
  step_visits_ = 0;
  bool is_paused = false;
  state.visit_vrfs(vrf_, [&](const ipam::Vrf& vrf) {
    if (has_more_) return false;
    if (std::exchange(vrf_, vrf.id) != vrf.id) next_ = {};
    const bool is_wanted = caller_.may_see(vrf.id) && filter_.admits_vrf(vrf.id);
    is_paused = ++step_visits_ > observation_step_visits || is_step_spent() ||
                (is_wanted && !search_vrf(plan, vrf));
    if (is_paused) return false;
    vrf_ = ipam::VrfId(vrf.id.value() + 1);
    next_ = {};
    return true;
  });
  return !is_paused && find_newest_days(state);
}

bool ObservationSearch::search_vrf(const ipam::PinnedView& plan, const ipam::Vrf& vrf) {
  const ipam::StateMachine& state = plan.current();
  if (address_) {
    if (const auto seen = state.observation(*address_, vrf.id)) consider(plan, vrf, *seen);
    return true;
  }
  while (step_visits_ <= observation_step_visits && !is_step_spent()) {
    bool has_next = false;
    state.visit_observations(vrf.id, next_, [&](const ipam::Observation&) {
      has_next = true;
      return false;
    });
    if (has_next && !search_block(plan, vrf)) continue;
    if (has_more_ || next_.family == ipam::Family::ipv6) return true;
    next_ = {ipam::Family::ipv6, 0};
  }
  return false;
}

bool ObservationSearch::search_block(const ipam::PinnedView& plan, const ipam::Vrf& vrf) {
  const ipam::StateMachine& state = plan.current();
  std::size_t work = 0;
  const ipam::ObservedTexts& texts = state.finding_index().texts_at(vrf.id, next_, work);
  const ipam::Rows rows = observed_rows(clue_, texts, nullptr);
  const auto begin = std::ranges::lower_bound(texts.addresses, next_.value);
  std::size_t visits = 0;
  for (std::size_t row = rows.next(static_cast<std::size_t>(begin - texts.addresses.begin()));
       row < texts.addresses.size() && !has_more_; row = rows.next(row + 1)) {
    next_.value = texts.addresses[row];
    if (step_visits_++ > observation_step_visits || is_step_over(visits++, list_visits_max))
      return false;
    consider(plan, vrf, state.observation(next_, vrf.id).value());
  }
  step_visits_ += work * observation_lookup_visits;
  next_.value = texts.last + 1;
  return has_more_ || texts.last == ipam::Prefix{{next_.family, 0}, 0}.last().value;
}

void ObservationSearch::consider(const ipam::PinnedView& plan, const ipam::Vrf& vrf,
                                 const ipam::Observation& seen) {
  const auto has_word = [&seen](const TextMatch& word) {
    return word.in(seen.hostname) || is_in_observed_mac(word, seen.mac) ||
           is_in_observed_mac(word, seen.other_mac);
  };
  const auto assumed = [](const auto&) { return true; };
  if (!address_ && !terms_.matches_words(has_word, assumed, assumed)) return;

  step_visits_ += observation_lookup_visits;
  const ipam::StateMachine& state = plan.current();
  const ipam::Network* const network = state.network_of(seen.address, vrf.id);
  if (network == nullptr) return;
  Finding finding = find_at(state, *network, seen.address, seen);
  const FindingStatus status = status_of(finding, ipam::day_of(state.counters().now));
  // The key `type` selects only among the objects of the address plan.
  const auto passes = [&](const Filter& filter) {
    return !filter.has(object_fields::object_type) &&
           admits_finding(filter, state, *network, finding, status);
  };
  const auto network_has = [network](const TextMatch& word) {
    return inherits_word(Subject{network, network}, word);
  };
  if (!passes(filter_)) return;
  if (!address_ && !terms_.matches_words(has_word, network_has, passes)) return;
  // A host is not listed twice if its allocation is among the results.
  const auto held = state.allocation_of(seen.address, vrf.id);
  if (held && (address_ || terms_.matches(plan, *held))) return;

  has_more_ = matches_.size() == limit_;
  if (has_more_) return;
  if (status == FindingStatus::stale) newest_days_.try_emplace(network->id);
  matches_.push_back({std::move(finding), network->id, network->prefix, vrf.name});
}

bool ObservationSearch::find_newest_days(const ipam::StateMachine& state) {
  const auto next = newest_days_.upper_bound(last_dated_);
  if (next == newest_days_.end()) return true;
  const ipam::Network* const network = caller_.network(state, next->first);
  if (network == nullptr || next->second.advance(state, *network, list_visits_max))
    last_dated_ = next->first;
  return false;
}

void ObservationSearch::write(JsonWriter& json, const DeviceSources& sources) const {
  if (matches_.empty()) return;
  json.key("observations");
  json.begin_array();
  for (const Match& match : matches_) {
    const auto newest = newest_days_.find(match.network_id);
    const ipam::Day day = newest != newest_days_.end() ? newest->second.day() : 0;
    json.begin_object();
    write_finding_fields(json, match.finding, status_of(match.finding, day), sources);
    json.id("network_id", match.network_id);
    json.prefix("network", match.prefix);
    json.text("vrf", match.vrf);
    json.end_object();
  }
  json.end_array();
  if (has_more_) json.boolean("more_observations", true);
}

}  // namespace api
