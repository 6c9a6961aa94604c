#include "api/discovery/report_comparison.hpp"

#include <algorithm>

#include "api/core/handlers.hpp"
#include "api/core/render.hpp"
#include "api/discovery/false_answers.hpp"
#include "api/filter/finding.hpp"
#include "ipam/model/addresses/host_macs.hpp"
#include "ipam/model/versions.hpp"

namespace api {
namespace {

bool is_cached(const ipam::Sighting& sighting) {
  return sighting.evidence == ipam::Evidence::cache;
}

// Puts the strongest evidence for an address last, so that it prevails, and names the rivals.
void arrange_sightings(std::vector<ipam::Sighting>& sightings, bool is_leasable) {
  if (sightings.size() < 2) return;
  std::ranges::stable_sort(sightings, [](const ipam::Sighting& a, const ipam::Sighting& b) {
    return evidence_of(a) < evidence_of(b);
  });
  ipam::Sighting* previous = nullptr;
  for (ipam::Sighting& sighting : sightings) {
    if (!is_leasable || evidence_of(sighting) != ipam::seen_by_reply) continue;
    if (previous != nullptr && previous->day == sighting.day && previous->mac != sighting.mac)
      previous->rival = sighting.mac;
    previous = &sighting;
  }
}

// A replaced device is a rival only if it is seen after its successor, so it goes last.
void put_holder_first(std::vector<ipam::Sighting>& sightings,
                      const ipam::SightingContext& context) {
  if (context.departures.empty() || context.planned_mac == 0) return;
  const auto is_holder = [&](const ipam::Sighting& one) {
    return ipam::main_mac(context.recorded_macs, one.mac) == context.planned_mac;
  };
  std::ranges::stable_sort(sightings, [&](const ipam::Sighting& a, const ipam::Sighting& b) {
    return is_holder(a) && !is_holder(b);
  });
}

// Returns true if a router lists the client that has the lease. Another entry for that address may
// then be an old one of a standby router.
bool shows_lessee(const std::vector<ipam::Sighting>& sightings, const ipam::Observation& known) {
  return (known.evidence & ipam::seen_as_lease) != 0 &&
         std::ranges::any_of(sightings, [&](const ipam::Sighting& one) {
           return is_cached(one) && one.mac == known.mac;
         });
}

bool differs_only_in_evidence(ipam::Observation next, const ipam::Observation& known) {
  next.evidence = known.evidence;
  // The first lease of a host that was known otherwise is no news either.
  if (!known.client.exists() || is_same_client(known.client, next.client))
    next.client = known.client;
  return next == known;
}

}  // namespace

void ReportComparison::Answers::add(const ipam::Sighting& sighting, bool is_in_pool) {
  const auto other = claims.lower_bound({sighting.address, 0});
  if (other == claims.end() || other->first != sighting.address) ++addresses;
  if (claims.emplace(sighting.address, sighting.mac).second && (sighting.mac != 0 || !is_in_pool))
    ++by_mac[sighting.mac];
}

// Each phase finishes before the next begins, because judge() needs all answers from a network.
// Entries are freed one by one, so that no step has to free all of them.
Task<Refusable<>> ReportComparison::run(Steps& steps) {
  const ipam::Vrf* const vrf = steps.state().vrf(report_.vrf);
  if (vrf == nullptr || !caller_.may_see(vrf->id))
    co_return std::unexpected(vrf_not_found(report_.vrf));
  vrf_ = vrf->id;
  const ipam::TimeMs now = report_.now.value_or(steps.state().counters().now);
  today_ = ipam::day_of(now);
  if (ipam::rules_of(steps.view().version).clients_are_remembered) reported_at_ = now;
  std::size_t visits = 0;
  for (ipam::Sighting& sighting : report_.sightings) {
    locate(steps.state(), std::move(sighting));
    if (++visits % list_visits_max == 0) co_await steps.yield();
  }
  for (auto it = answers_.begin(); it != answers_.end(); it = answers_.erase(it)) {
    judge(steps.state(), it->first, it->second);
    if (++visits % list_visits_max == 0) co_await steps.yield();
  }
  for (auto it = addresses_.begin(); it != addresses_.end(); it = addresses_.erase(it)) {
    compare(steps.state(), it->first, it->second);
    if (++visits % list_visits_max == 0) co_await steps.yield();
  }
  if (report_.is_damaged) coverage_.disregard_absences();
  co_await coverage_.conclude(steps, today_, report_.is_split, changes_);
  if (has_changes()) co_return {};
  co_return std::unexpected(response());
}

void ReportComparison::locate(const ipam::StateMachine& state, ipam::Sighting sighting) {
  const ipam::Address address = sighting.address;
  const ipam::Network* const network = state.network_of(address, vrf_);
  const auto allocation = state.allocation_of(address, vrf_);
  const auto is_usable = [&] {
    const ipam::UsableRange usable = ipam::usable_range(network->prefix, network->is_pool());
    return allocation || (usable.first <= address && address <= usable.last);
  };
  if (network == nullptr || !is_usable()) {
    // An echo reply and a router's entry for its address are one host.
    constexpr ipam::EvidenceSet both = ipam::seen_by_ping | ipam::seen_in_cache;
    ipam::EvidenceSet& kinds = outside_evidence_[address];
    const bool had_both = (kinds & both) == both;
    kinds |= evidence_of(sighting);
    if (had_both || (kinds & both) != both) ++outside_;
    return;
  }
  const auto [entry, is_new] = addresses_.try_emplace(address);
  Reported& reported = entry->second;
  if (is_new)
    reported = {network->id, network->gateway() == address,
                state.sighting_context(network->id, address, report_.began_at)};
  reported.context.reported_at = reported_at_;
  // An earlier command version cannot hold a DUID, and the report must not be refused for that.
  if (!reported_at_ || sighting.evidence != ipam::Evidence::lease) sighting.duid.clear();
  sighting.day = std::min(sighting.day, today_);
  // A released host that had many addresses is no proxy.
  const auto former = former_holder(sighting, reported.context);
  const bool is_trusted = report_.is_trusted || sighting.evidence == ipam::Evidence::lease;
  if (!is_trusted && !allocation && !reported.is_gateway && !(former && former->mac != 0)) {
    NetworkAnswers& answers = answers_[reported.network_id];
    answers.all.add(sighting, reported.context.is_leasable);
    if (sighting.evidence == ipam::Evidence::reply)
      answers.replies.add(sighting, reported.context.is_leasable);
  }
  if (!allocation && !ipam::is_recent(sighting.day, today_) && state.observation(address, vrf_))
    repeats_outdated_.insert(reported.network_id);
  reported.sightings.push_back(std::move(sighting));
}

void ReportComparison::judge(const ipam::StateMachine& state, ipam::NetworkId id,
                             const NetworkAnswers& answers) {
  const ipam::Network* const network = state.network(id);
  if (network == nullptr || answers.all.addresses < proxy_addresses_min) return;
  const ipam::U128 unallocated = unallocated_count(state, *network);
  const auto is_proxy_in = [&](const Answers& some, ipam::MacNumber mac) {
    const auto claimed = some.by_mac.find(mac);
    return claimed != some.by_mac.end() &&
           is_proxy(network->prefix.base.family, claimed->second, some.addresses, unallocated);
  };
  for (const auto& [mac, claimed] : answers.all.by_mac)
    if (mac != 0 && is_proxy_in(answers.all, mac))
      suspects_[{id, mac}] = {network->prefix, is_proxy_in(answers.replies, mac)};
  if (const auto pinged = answers.all.by_mac.find(0);
      pinged != answers.all.by_mac.end() &&
      is_blanket_answer(pinged->second, unallocated_count_outside_pools(state, *network)) &&
      count_unconfirmed(*network) >= proxy_addresses_min)
    suspects_[{id, 0}] = {network->prefix};
}

// Counts the unallocated addresses that answered although no router lists a real host there.
std::uint64_t ReportComparison::count_unconfirmed(const ipam::Network& network) const {
  const auto confirms = [&](const ipam::Sighting& one) {
    return is_cached(one) && one.mac != 0 && !suspects_.contains({network.id, one.mac});
  };
  std::uint64_t count = 0;
  for (auto it = addresses_.lower_bound(network.prefix.base);
       it != addresses_.end() && network.prefix.contains(it->first); ++it) {
    const Reported& reported = it->second;
    if (reported.network_id == network.id && !reported.context.is_allocated &&
        !reported.is_gateway && std::ranges::none_of(reported.sightings, confirms))
      ++count;
  }
  return count;
}

bool ReportComparison::drop_if_false(const Reported& reported, const ipam::Sighting& sighting) {
  const auto suspect = suspects_.find({reported.network_id, sighting.mac});
  if (suspect == suspects_.end() || sighting.evidence == ipam::Evidence::lease) return false;
  if (sighting.mac != 0 &&
      (reported.is_gateway || std::ranges::contains(reported.context.recorded_macs, sighting.mac)))
    return false;
  if (sighting.evidence == ipam::Evidence::reply && !suspect->second.has_false_replies)
    return false;
  ++suspect->second.dropped;
  return true;
}

void ReportComparison::compare(const ipam::StateMachine& state, const ipam::Address& address,
                               Reported& reported) {
  const std::optional<ipam::Observation> stored = state.observation(address, vrf_);
  std::vector<ipam::Sighting>& sightings = reported.sightings;
  const bool shows_stored_host = std::ranges::any_of(
      sightings, [&](const ipam::Sighting& one) { return stored && one.mac == stored->mac; });
  std::erase_if(sightings, [&](const ipam::Sighting& one) { return drop_if_false(reported, one); });
  // A quarantined address already counts as used.
  const bool fills_pool = reported.context.is_leasable && !state.quarantine_of(address, vrf_);
  if (shows_stored_host || !sightings.empty())
    coverage_.add(reported.network_id, address, sightings, fills_pool);
  arrange_sightings(sightings, reported.context.is_leasable);
  put_holder_first(sightings, reported.context);
  merge(stored, reported);
}

void ReportComparison::merge(const std::optional<ipam::Observation>& stored, Reported& reported) {
  std::optional<ipam::Observation> known = stored;
  const std::size_t changes_before = changes_.sightings.size();
  std::set<ipam::MacNumber> cached;
  std::uint64_t hosts = 0, recorded = 0;
  const bool has_lessee =
      reported.context.is_leasable && stored && shows_lessee(reported.sightings, *stored);
  for (ipam::Sighting& sighting : reported.sightings) {
    // A reply and a router's entry for it are one host.
    if (is_cached(sighting)) cached.insert({0, sighting.mac});
    if (sighting.evidence != ipam::Evidence::reply || !cached.contains(sighting.mac)) ++hosts;
    if (has_lessee && is_cached(sighting) && sighting.mac != stored->mac) continue;
    // Skip a sighting that is too old to keep and that its source will repeat. Otherwise, it would
    // be deleted and added again for ever.
    const bool is_repeated = is_cached(sighting) || sighting.evidence == ipam::Evidence::lease ||
                             repeats_outdated_.contains(reported.network_id);
    if (is_repeated && !reported.context.is_allocated && !ipam::is_recent(sighting.day, today_))
      continue;
    auto next = ipam::merged(known ? &*known : nullptr, vrf_, sighting, reported.context);
    if (!next) continue;
    if (!known || !differs_only_in_evidence(*next, *known)) recorded += sighting.rival != 0 ? 2 : 1;
    known = std::move(next);
    changes_.sightings.push_back(std::move(sighting));
  }
  // Sightings without a net effect are dropped. Otherwise every report would write them again.
  if (known == stored) changes_.sightings.resize(changes_before);
  recorded = known == stored ? 0 : std::min(recorded, hosts);
  recorded_ += recorded;
  unchanged_ += hosts - recorded;
}

ipam::Observe ReportComparison::take_command() {
  ipam::Observe command{.vrf = vrf_};
  command.began_at = report_.began_at;
  std::size_t start = 0;  // `taken_` counts through the three lists in this order.
  const auto take = [&](auto& from, auto& to) {
    while (command.size() < ipam::observe_sightings_max && taken_ - start < from.size())
      to.push_back(std::move(from[taken_++ - start]));
    start += from.size();
  };
  take(changes_.sightings, command.sightings);
  take(changes_.absences, command.absences);
  take(changes_.pools, command.pools);
  return command;
}

http::Response ReportComparison::response() const {
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.count("recorded", recorded_);
  json.count("unchanged", unchanged_);
  json.count("outside", outside_);
  json.key("suspect");
  json.begin_array();
  for (const auto& [source, suspect] : suspects_) {
    json.begin_object();
    json.id("network_id", source.first);
    json.prefix("cidr", suspect.prefix);
    write_mac(json, "mac", source.second);
    json.count("count", suspect.dropped);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return json_response(200, std::move(body));
}

}  // namespace api
