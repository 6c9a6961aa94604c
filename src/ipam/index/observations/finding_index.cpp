#include "ipam/index/observations/finding_index.hpp"

#include <algorithm>
#include <memory>
#include <string>

#include "ipam/index/address_plan.hpp"

namespace ipam {
namespace {

constexpr std::size_t observed_address_bytes = 24;  // An IP address and a MAC address have these.

U128 end_of_family(Family family) { return Prefix{{family, 0}, 0}.last().value; }

void erase_summaries(auto& spaces, VrfId vrf, const Address& first, U128 last) {
  const auto space = spaces.find({vrf, first.family});
  if (space == spaces.end()) return;
  auto& by_last = space->second;
  auto it = by_last.lower_bound(first.value);
  while (it != by_last.end() && it->second.first <= last) it = by_last.erase(it);
  if (by_last.empty()) spaces.erase(space);
}

// Returns how far up to `last` a new summary may reach. It replaces the small summaries that follow
// it, so that neither writes nor reads that start anywhere fragment the index.
U128 make_room_for_summary(auto& by_last, U128 first, U128 last) {
  for (auto it = by_last.lower_bound(first); it != by_last.end() && it->second.first <= last;
       it = by_last.erase(it))
    if (it->second.observations > block_rows_max / 2) return it->second.first - 1;
  return last;
}

class StretchBuilder {
 public:
  StretchBuilder(const NetworkState& state, Stretch& stretch)
      : state_(state), stretch_(stretch), next_(state.allocations.lower_bound(stretch.first)) {}

  // Shortens the stretch if it has too many observations.
  void fill(const ObservationTable& observations) {
    const Network& network = state_.network;
    const Address first{network.prefix.base.family, stretch_.first};
    observations.visit(network.vrf, first, stretch_.last, [&](PackedObservation one) {
      const bool has_room = stretch_.observations < block_rows_max;
      if (has_room)
        add_observed(one.unpacked(network.vrf));
      else
        stretch_.last = one.value() - 1;
      return has_room;
    });
    add_unseen_until(stretch_.last);
    stretch_.runs.shrink_to_fit();
    stretch_.network = &network;
    stretch_.is_whole_network =
        first == network.prefix.base && stretch_.last == network.prefix.last().value;
  }

 private:
  using Holder = FindingRun::Holder;

  static Holder kind_of(PackedAllocation held) {
    return held && held.first_value() != held.last().value ? Holder::block : Holder::host;
  }

  // Unpacking the allocation would take several times as long.
  MacNumber planned_mac(PackedAllocation held) {
    if (!held.read_texts(texts_)) return planned_mac_of(held.unpacked());
    for (const StoredText& text : texts_.all())
      if (text.place == TextPlace::metadata && text.key == mac_key)
        return parse_mac_number(text.value).value_or(0);
    return 0;
  }

  bool has_host_until(U128 last) const {
    return next_ != state_.allocations.end() && (*next_).first_value() <= last;
  }

  void add_unseen_until(U128 last) {
    if (!has_host_until(last)) return;
    add({.first = (*next_).first_value(),
         .last = last,
         .holder = kind_of(state_.first_allocation_in(last, last))});
    next_ = state_.allocations.upper_bound(last);
  }

  void add_observed(const Observation& seen) {
    const U128 at = seen.address.value;
    if (at > stretch_.first) add_unseen_until(at - 1);
    const bool begins_here = has_host_until(at);
    const PackedAllocation held = begins_here ? *next_ : state_.first_allocation_in(at, at);
    if (begins_here) ++next_;
    PlannedUse planned{.is_allocated = static_cast<bool>(held)};
    if (!held)
      planned.is_reserved = state_.network.gateway() == seen.address ||
                            state_.first_reservation_in(at, at) != nullptr;
    else if (seen.mac != 0)
      planned.mac = planned_mac(held);
    ++stretch_.observations;
    stretch_.newest_scan = std::max({stretch_.newest_scan, seen.last_scanned(), Day{1}});
    add({at, at, 1, seen.last_seen, undated_status(seen, planned),
         held ? kind_of(held) : Holder::none});
  }

  void add(const FindingRun& run) {
    FindingRun* const before = stretch_.runs.empty() ? nullptr : &stretch_.runs.back();
    if (before != nullptr && before->observations > 0 && run.observations > 0 &&
        before->status == run.status && before->holder == run.holder &&
        before->last_seen == run.last_seen) {
      before->last = run.last;
      ++before->observations;
      return;
    }
    if (run.can_be_stale())
      stretch_.oldest_host = std::min(stretch_.oldest_host.value_or(run.last_seen), run.last_seen);
    stretch_.statuses.set(number_of(run.status));
    stretch_.has_blocks = stretch_.has_blocks || run.holder == Holder::block;
    stretch_.runs.push_back(run);
  }

  const NetworkState& state_;
  Stretch& stretch_;
  AllocationsByAddress::Iterator next_;  // No run covers the beginning of this allocation yet.
  StoredTexts texts_;
};

Stretch build_stretch(const AddressPlan& plan, VrfId vrf, const Address& from,
                      std::map<U128, Stretch>& others) {
  const NetworkState* const state = plan.network_of(vrf, from);
  const Prefix around = state != nullptr ? state->network.prefix : Prefix{{from.family, 0}, 0};
  const NetworkState* const inner =
      plan.vrf(vrf)->tree.first_beginning_in(around, from, around.last());
  const U128 last = inner != nullptr ? inner->network.prefix.base.value - 1 : around.last().value;
  Stretch stretch{from.value, make_room_for_summary(others, from.value, last)};
  if (state != nullptr) StretchBuilder(*state, stretch).fill(plan.observations());
  return stretch;
}

}  // namespace

FindingIndex& AddressPlan::finding_index() {
  if (!finding_index_) finding_index_ = std::make_shared<FindingIndex>(*this);
  return *finding_index_;
}

void AddressPlan::forget_findings(VrfId vrf, const Address& first, const Address& last) {
  if (finding_index_) finding_index_->forget(vrf, first, last.value);
}

void FindingIndex::visit(VrfId vrf, Address from, Reach reach, std::size_t& work,
                         const std::function<bool(const Stretch&)>& take) {
  if (plan_.vrf(vrf) == nullptr) return;
  std::map<U128, Stretch>& by_last = stretches_[{vrf, from.family}];
  const U128 end = end_of_family(from.family);
  for (auto it = by_last.lower_bound(from.value);; ++it) {
    const auto is_known = [&] { return it != by_last.end() && it->second.first <= from.value; };
    if (!is_known() && reach == Reach::observed) {
      const std::optional<Address> start = skip_unobserved(vrf, from);
      if (!start) return;
      from = *start;
      it = by_last.lower_bound(from.value);
    }
    if (!is_known()) {
      Stretch built = build_stretch(plan_, vrf, from, by_last);
      work += built.observations;
      const U128 last = built.last;
      it = by_last.emplace(last, std::move(built)).first;
    }
    ++work;
    if (!take(it->second) || it->first == end) return;
    from.value = it->first + 1;
  }
}

// Prefers the beginning of the next observed network, so that one stretch can cover all of it.
std::optional<Address> FindingIndex::skip_unobserved(VrfId vrf, const Address& from) const {
  const PackedObservation next = plan_.observations().first_in(vrf, from, ~U128{0});
  if (!next) return std::nullopt;
  const Address seen{from.family, next.value()};
  const NetworkState* const state = plan_.network_of(vrf, seen);
  if (state == nullptr) return seen;
  if (state->children_count == 0) return std::max(from, state->network.prefix.base);
  const PackedAllocation held = state->first_allocation_in(seen.value, seen.value);
  return held ? std::max(from, held.first()) : seen;
}

const ObservedTexts& FindingIndex::texts_at(VrfId vrf, const Address& address, std::size_t& work) {
  std::map<U128, ObservedTexts>& by_last = texts_[{vrf, address.family}];
  ++work;
  const auto known = by_last.lower_bound(address.value);
  if (known != by_last.end() && known->second.first <= address.value) return known->second;

  U128 last = make_room_for_summary(by_last, address.value, end_of_family(address.family));
  std::vector<Observation> rows;
  std::size_t name_bytes = 0;
  plan_.observations().visit(vrf, address, last, [&](PackedObservation one) {
    const bool has_room = rows.size() < block_rows_max;
    if (has_room)
      name_bytes += rows.emplace_back(one.unpacked(vrf)).hostname.size();
    else
      last = one.value() - 1;
    return has_room;
  });
  work += rows.size();
  const std::size_t count = std::max<std::size_t>(rows.size(), 1);
  ObservedTexts texts{address.value, last, rows.size(), std::vector<U128>(rows.size()),
                      Signatures(count, observed_address_bytes + name_bytes / count,
                                 static_cast<std::uint64_t>(last))};
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const Observation& seen = rows[row];
    const auto sign = [&](const std::string& text) {
      if (!text.empty()) texts.signatures.add(row, {TextPlace::other, {}, text});
    };
    texts.addresses[row] = seen.address.value;
    sign(to_string(seen.address));
    sign(seen.hostname);
    for (const MacNumber mac : {seen.mac, seen.other_mac})
      if (mac != 0) sign(mac_text(mac));
  }
  return by_last.emplace(last, std::move(texts)).first->second;
}

void FindingIndex::forget(VrfId vrf, const Address& first, U128 last) {
  erase_summaries(stretches_, vrf, first, last);
}

void FindingIndex::forget_texts(VrfId vrf, const Address& first, U128 last) {
  erase_summaries(texts_, vrf, first, last);
}

}  // namespace ipam
