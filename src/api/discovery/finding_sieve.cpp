#include "api/discovery/finding_sieve.hpp"

#include <algorithm>
#include <utility>

namespace api {
namespace {

using RunHolder = ipam::FindingRun::Holder;

constexpr std::size_t finding_runs_per_visit = 16;

bool tests_only(const Condition& condition, Field* field) {
  return condition.field == field && condition.alternatives.empty() &&
         (condition.kinds & bit_of_kind(ipam::ObjectKind::allocation)) != 0;
}

bool admits_discovery(const Filter& filter, const FieldValue& value) {
  return std::ranges::all_of(filter.conditions(), [&value](const Condition& one) {
    return !tests_only(one, object_fields::discovery) || one.admits_value(value);
  });
}

}  // namespace

ipam::Rows observed_rows(const Clue& clue, const ipam::ObservedTexts& texts,
                         const ipam::Network* network) {
  const auto all_if = [](bool holds) { return holds ? ipam::Rows::all() : ipam::Rows(); };
  if (clue.kind == Clue::Kind::network)
    return all_if(network == nullptr || clue.network_test(*network));
  if (clue.kind == Clue::Kind::text) {
    const bool is_missing = clue.text.source == ipam::TextSource::own && clue.text.place;
    if (is_missing) return all_if(clue.text.holds_if_missing);
    return texts.signatures.find(clue.text.needle);
  }
  ipam::Rows rows = all_if(clue.kind == Clue::Kind::all);
  for (const Clue& part : clue.parts) {
    if (clue.kind == Clue::Kind::all)
      rows &= observed_rows(part, texts, network);
    else
      rows |= observed_rows(part, texts, network);
  }
  return rows;
}

bool FindingSieve::narrows(const Filter& filter) {
  return std::ranges::any_of(filter.conditions(), [](const Condition& one) {
    return tests_only(one, object_fields::discovery) || tests_only(one, object_fields::last_seen);
  });
}

FindingSieve::FindingSieve(NetworkScans& scans, const Filter& filter, Items items,
                           FindingStatuses statuses)
    : scans_(scans),
      items_(items),
      listed_(statuses),
      admits_unscanned_(items == Items::allocations && admits_discovery(filter, Nothing())) {
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    const std::string_view name = finding_status_names.at(i);
    admitted_[i] = statuses[i] && admits_discovery(filter, name);
    admitted_if_silent_[i] = statuses[i] && is_unanswered(static_cast<FindingStatus>(i)) &&
                             admits_discovery(filter, EitherText{name, "silent"});
  }
  std::vector<Clue> clues;
  for (const Condition& one : filter.conditions()) {
    if (tests_only(one, object_fields::last_seen)) day_conditions_.push_back(&one);
    clues.push_back(Clue::of_condition(one));
  }
  clue_ = Clue::all_of(std::move(clues));
}

std::optional<ipam::AddressRange> FindingSieve::next(ipam::VrfId vrf, const ipam::Address& from,
                                                     std::size_t& work) {
  if (vrf != vrf_ || from < from_ || (found_ && found_->last < from)) {
    vrf_ = vrf;
    from_ = from;
    search(work);
  }
  if (!found_) return std::nullopt;
  return ipam::AddressRange{std::max(from, found_->first), found_->last};
}

void FindingSieve::search(std::size_t& work) {
  using Reach = ipam::FindingIndex::Reach;
  const FindingStatuses wanted =
      items_ == Items::allocations ? admitted_ | admitted_if_silent_ : listed_;
  const bool wants_unseen = (admits_unscanned_ || wanted[ipam::number_of(FindingStatus::unseen)]) &&
                            admits_day({}) && items_ != Items::findings_without_hosts;
  const auto pause_at = [this](const ipam::Address& address) { found_ = {address, address}; };
  const auto take = [&](const ipam::Stretch& stretch) {
    if (!stretch.runs.empty()) search_stretch(stretch, work);
    if (!found_ && work >= list_visits_max) pause_at({from_.family, stretch.last});
    return !found_;
  };
  found_.reset();
  scans_.state().finding_index().visit(vrf_, from_, wants_unseen ? Reach::all : Reach::observed,
                                       work, take);
  if (!found_ && from_.family == ipam::Family::ipv4) pause_at({ipam::Family::ipv6, 0});
}

void FindingSieve::search_stretch(const ipam::Stretch& stretch, std::size_t& work) {
  const ipam::Network& network = *stretch.network;
  const ipam::Day newest =
      stretch.is_whole_network ? stretch.newest_scan : scans_.newest_day(network).value_or(0);
  const FindingStatuses admitted = admitted_in(network, newest);
  FindingStatuses present = stretch.statuses;
  present[ipam::number_of(FindingStatus::stale)] = stretch.has_stale(newest);
  if ((present & admitted).none() && !stretch.has_blocks) return;
  for (auto run = std::ranges::lower_bound(stretch.runs, from_.value, {}, &ipam::FindingRun::last);
       run != stretch.runs.end(); ++run) {
    const bool is_candidate = may_match(*run, newest, admitted);
    const bool needs_clue = run->holder == RunHolder::none && !clue_.is_empty();
    if (found_ && (!is_candidate || needs_clue)) return;
    if (!is_candidate) continue;
    if (found_) {
      found_->last.value = run->last;
    } else if (!needs_clue) {
      found_ = {{from_.family, run->first}, {from_.family, run->last}};
    } else if (const auto at =
                   first_with_clue(network, std::max(run->first, from_.value), run->last, work)) {
      found_ = {{from_.family, *at}, {from_.family, *at}};
      return;
    }
  }
  work += stretch.runs.size() / finding_runs_per_visit;
}

FindingStatuses FindingSieve::admitted_in(const ipam::Network& network, ipam::Day newest) const {
  if (newest == 0) return admits_unscanned_ ? listed_ : FindingStatuses();
  const FindingStatuses either = admitted_ | admitted_if_silent_;
  // NetworkScans::was_scanned_after() explains why an enlarged network has no silent hosts.
  return either != admitted_ && ipam::day_of(ipam::last_growth_of(network)) < newest ? either
                                                                                     : admitted_;
}

bool FindingSieve::admits_day(const ipam::FindingRun& run) const {
  return std::ranges::all_of(day_conditions_, [&run](const Condition* one) {
    if (run.observations == 0) return one->admits_value(std::string_view());
    return one->admits_value(Quantity{run.last_seen * object_fields::day_length_ms});
  });
}

bool FindingSieve::may_match(const ipam::FindingRun& run, ipam::Day newest,
                             FindingStatuses admitted) const {
  const std::size_t status = ipam::number_of(run.status_on(newest));
  // A filter can take the finding of a block from any of its addresses.
  if (run.holder == RunHolder::block) return listed_[status];
  if (run.holder == RunHolder::none && items_ == Items::allocations) return false;
  if (run.holder == RunHolder::host && items_ == Items::findings_without_hosts) return false;
  return admitted[status] && admits_day(run);
}

std::optional<ipam::U128> FindingSieve::first_with_clue(const ipam::Network& network,
                                                        ipam::U128 first, ipam::U128 last,
                                                        std::size_t& work) const {
  while (true) {
    const ipam::ObservedTexts& texts =
        scans_.state().finding_index().texts_at(vrf_, {from_.family, first}, work);
    const auto begin = std::ranges::lower_bound(texts.addresses, first) - texts.addresses.begin();
    const std::size_t row =
        observed_rows(clue_, texts, &network).next(static_cast<std::size_t>(begin));
    if (row < texts.addresses.size() && texts.addresses[row] <= last) return texts.addresses[row];
    if (texts.last >= last) return std::nullopt;
    first = texts.last + 1;
  }
}

}  // namespace api
