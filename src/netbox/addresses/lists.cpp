// Lists prefixes, aggregates, addresses, IP ranges and VRFs. The work is divided into short steps.
// A list is normally ordered by VRF and address, and only the address ranges that its filters can
// match are scanned. If the request has the `start` parameter, the list is ordered by id.
#include <algorithm>
#include <map>
#include <set>

#include "api/catalog/few_records.hpp"
#include "api/filter/candidates.hpp"
#include "api/filter/sparse_hosts.hpp"
#include "ipam/model/imports/netbox_id.hpp"
#include "netbox/addresses/address_filters.hpp"
#include "netbox/core/counted_walk.hpp"
#include "netbox/core/handlers.hpp"

namespace netbox {
namespace {

// The number of rendered JSON bytes that count as one visited object. Each step may visit only a
// limited number of objects.
constexpr std::size_t bytes_per_visit = 64;
// A position with this prefix length sorts after all networks that begin at the same address.
constexpr int beyond_all_lengths = 129;
// The maximum number of addresses in a filter for which the containing IP ranges are looked up
// directly, without a scan. The limit is low because each address is looked up in every VRF within
// one step.
constexpr std::size_t ranges_looked_up_max = 16;

class List : public CountedWalk {
 public:
  List(Listed listed, const api::Call& call, api::Filter wanted, Page asked)
      : CountedWalk(std::to_string(static_cast<int>(listed)), call, std::move(wanted),
                    std::move(asked)),
        listed_(listed),
        display_(call),
        reads_nesting_(has_filter(call.query, "depth") || has_filter(call.query, "children")) {}

 private:
  bool is_by_id() const { return page().start() || listed_ == Listed::vrfs; }
  bool lists_networks() const {
    return listed_ == Listed::prefixes || listed_ == Listed::aggregates;
  }
  ipam::Table table() const {
    if (lists_networks()) return ipam::Table::networks;
    return listed_ == Listed::ranges ? ipam::Table::reservations : ipam::Table::allocations;
  }
  ipam::ObjectKind kind() const {
    if (listed_ == Listed::vrfs) return ipam::ObjectKind::vrf;
    if (lists_networks()) return ipam::ObjectKind::network;
    return listed_ == Listed::ranges ? ipam::ObjectKind::reservation : ipam::ObjectKind::allocation;
  }
  bool may_stream() const override { return true; }

  void begin() override {
    if (listed_ == Listed::vrfs) return;
    const api::Clue names = clue_of_dns_names(filter());
    // If the list is ordered by address, choose the candidates without the filter's address
    // condition. The walk by address applies that condition itself.
    candidates_ = api::Candidates(
        table(), is_by_id() ? filter() : filter().without(api::object_fields::addresses),
        caller().vrfs, &names);
    if (is_by_id()) return;
    if (candidates_.has_sieve()) hosts_ = api::SparseHosts(filter(), caller().vrfs, &names);
    choose_windows();
    const auto ids = few_ids();
    if (!ids) return;
    places_.emplace();
    for (const std::uint64_t id : *ids)
      visit_one(id, [&](const auto& object) { places_->emplace(position_of(object), id); });
  }

  void find_affected(const ipam::ChangedPlace& change, const Outdate& outdate) const override {
    if (change.kind != kind()) return;
    if (listed_ == Listed::vrfs) return outdate({change.id}, {change.id});
    if (!admits_vrf(ipam::VrfId(change.id))) return;
    const ipam::Prefix& block = change.block;
    if (reads_nesting_)
      outdate({change.id}, {change.id + 1});
    else if (listed_ == Listed::prefixes)
      outdate({change.id, block}, {change.id, block});
    else
      outdate({change.id, {block.base, 0}}, {change.id, {block.last(), beyond_all_lengths}});
  }

  void walk_from(const ListPosition& from) override {
    if (is_by_id()) return walk_by_id(from.id);
    candidates_.index_hostnames(plan().current());
    if (hosts_.collect(plan())) charge(api::list_visits_max);
    if (!places_) return walk_by_address(from);
    for (auto it = places_->lower_bound(from); it != places_->end() && reaches(it->first); ++it)
      visit_one(it->second, [this](const auto& object) { offer(object); });
  }

  // ---- by id ----

  template <class Visit>
  void visit_candidates(const api::Candidates& candidates, std::uint64_t from,
                        const Visit& visit) const {
    const ipam::StateMachine& state = plan().current();
    if (lists_networks())
      candidates.visit<ipam::Network>(state, plan(), from, visit);
    else if (listed_ == Listed::ranges)
      candidates.visit<ipam::Reservation>(state, plan(), from, visit);
    else
      candidates.visit<ipam::Allocation>(state, plan(), from, visit);
  }

  template <class Visit>
  void visit_one(std::uint64_t id, const Visit& visit) const {
    visit_candidates({}, id, [&](const auto& object) {
      if (object.id.value() == id) visit(object);
      return false;
    });
  }

  void walk_by_id(std::uint64_t from) {
    const auto visit = [this](const auto& object) {
      if (candidates_.ends_step(object.id.value())) charge(api::list_visits_max);
      if (!reaches({object.id.value()})) return false;
      offer(object);
      return true;
    };
    if (listed_ == Listed::vrfs) return plan().visit_vrfs(ipam::VrfId(from), visit);
    candidates_.gather(plan().current(), plan().current());
    visit_candidates(candidates_, from, visit);
  }

  // Returns the ids of all objects that can match, if the filter or an index narrows them down to a
  // few. Otherwise it returns nullopt.
  std::optional<std::vector<std::uint64_t>> few_ids() const {
    const ipam::StateMachine& state = plan().current();
    std::vector<std::uint64_t> ids = filter().required<std::uint64_t>(api::object_fields::id);
    if (!ids.empty()) return ids;
    const auto held = blocks(api::object_fields::addresses, api::Comparison::covers);
    if (listed_ == Listed::ranges && !held.empty() && held.size() <= ranges_looked_up_max) {
      state.for_each_vrf([&](const ipam::Vrf& vrf) {
        for (const api::WantedAddresses& one : held)
          if (const auto* const range = state.reservation_of(one.prefix.base, vrf.id))
            ids.push_back(range->id.value());
      });
      return ids;
    }
    if (is_exact_ || !candidates_.is_selective()) return std::nullopt;
    for (std::uint64_t id = candidates_.next(state, 1); id < ipam::number_max;
         id = candidates_.next(state, id + 1)) {
      if (ids.size() == api::few_records_max) return std::nullopt;
      ids.push_back(id);
    }
    return ids;
  }

  // ---- by address ----

  static ListPosition position_of(const ipam::Network& network) {
    return {network.vrf.value(), network.prefix};
  }
  template <class Held>
  ListPosition position_of(const Held& held) const {
    return {plan().network(held.network_id)->vrf.value(), {held.first, 0}};
  }

  bool admits_vrf(ipam::VrfId vrf) const {
    return caller().may_see(vrf) && filter().admits_vrf(vrf) &&
           (listed_ != Listed::aggregates || vrf == ipam::vrf_default);
  }

  std::vector<api::WantedAddresses> blocks(api::Field* field, api::Comparison comparison) const {
    return filter().required<api::WantedAddresses>(field, comparison);
  }

  void choose_windows() {
    std::set<ipam::Prefix> all;
    for (api::Field* const field : {first_address_field, api::object_fields::addresses})
      for (const auto& one : blocks(field, api::Comparison::equal)) all.insert(one.prefix);
    if (lists_networks())
      for (const auto& one : blocks(api::object_fields::addresses, api::Comparison::covers))
        for (int length = one.prefix.length; length >= 0; --length)
          all.insert(Interface{one.prefix.base, length}.network());
    is_exact_ = !all.empty();
    if (!is_exact_) {
      for (const auto inside : {api::Comparison::within, api::Comparison::strictly_within})
        for (const auto& one : blocks(api::object_fields::addresses, inside))
          all.insert(one.prefix);
      if (all.empty()) all = {{{ipam::Family::ipv4, 0}, 0}, {{ipam::Family::ipv6, 0}, 0}};
    }
    for (const ipam::Prefix& one : all)
      if (is_exact_ || windows_.empty() || !windows_.back().contains(one)) windows_.push_back(one);
  }

  void walk_by_address(const ListPosition& from) {
    plan().visit_vrfs(ipam::VrfId(from.id), [&](const ipam::Vrf& vrf) {
      const std::uint64_t id = vrf.id.value();
      if (!reaches({id})) return false;
      if (!admits_vrf(vrf.id)) return true;
      const ipam::Prefix lowest = id == from.id ? from.prefix : ipam::Prefix();
      for (const ipam::Prefix& window : windows_) {
        const ipam::Prefix first =
            std::max(lowest, lists_networks() ? window : ipam::Prefix{window.base, 0});
        if (window.last() < first.base) continue;
        if (!reaches({id, first})) break;
        if (lists_networks())
          walk_networks(vrf.id, window, first);
        else
          walk_addresses(vrf.id, first.base, window.last().value);
      }
      return !has_stopped();
    });
  }

  void walk_networks(ipam::VrfId vrf, const ipam::Prefix& window, const ipam::Prefix& first) {
    for (std::optional<ipam::Prefix> from = first; from;) {
      const auto visit = [&](const ipam::Network& network) {
        const bool is_in = is_exact_ ? window == network.prefix : window.contains(network.prefix);
        if (!is_in || !reaches(position_of(network))) return false;
        offer(network);
        // The subnets are skipped, because an aggregate is never inside another network.
        if (listed_ == Listed::aggregates) from = {network.prefix.last(), beyond_all_lengths};
        return !from;
      };
      plan().visit_networks_from(vrf, *std::exchange(from, std::nullopt), visit);
    }
  }

  // Walks the addresses from `at` to `last` in segments. All addresses of a segment have the same
  // most specific network, or no network. A segment ends where that network ends or where another
  // network begins.
  void walk_addresses(ipam::VrfId vrf, ipam::Address at, ipam::U128 last) {
    while (reaches({vrf.value(), {at, 0}})) {
      ipam::U128 end = last;
      plan().visit_networks_from(vrf, {at, beyond_all_lengths}, [&](const ipam::Network& next) {
        end = std::min(end, next.prefix.base.value - 1);
        return false;
      });
      if (const ipam::Network* const network = plan().network_of(at, vrf)) {
        end = std::min(end, network->prefix.last().value);
        const auto visit = [&](const auto& held) {
          if (held.first.value > end || !reaches({vrf.value(), {held.first, 0}})) return false;
          offer(held, *network);
          return true;
        };
        if (listed_ == Listed::ranges)
          plan().visit_reservations_in(network->id, at.value, visit);
        else
          hosts_.visit(plan(), network->id, at.value, visit);
      }
      if (end == last) return;
      at.value = end + 1;
    }
  }

  // ---- one object ----

  bool admits(const auto& object, const ipam::Network& network) const {
    return caller().may_see(network.vrf) &&
           filter().admits(api::Subject{&object, &network, &plan()});
  }

  void offer(const ipam::Network& network) {
    if (!admits(network, network)) return;
    if (listed_ == Listed::prefixes) {
      if (counts(network.id.value())) show(display_.prefix(plan(), network));
    } else if (ipam::is_netbox_aggregate(network, plan().context(network)) &&
               counts(network.id.value())) {
      show(display_.aggregate(plan().current(), network));
    }
  }
  void offer(const ipam::Reservation& range) { offer(range, *plan().network(range.network_id)); }
  void offer(const ipam::Reservation& range, const ipam::Network& network) {
    if (admits(range, network) && counts(range.id.value()))
      show(display_.range(plan().current(), range, &network, plan().vrf(network.vrf)));
  }
  void offer(const ipam::Allocation& held) { offer(held, *plan().network(held.network_id)); }
  void offer(const ipam::Allocation& held, const ipam::Network& network) {
    // Skip allocations of several addresses, because a NetBox IP address is a single address.
    if (held.first != held.last || !admits(held, network)) return;
    const bool is_shown = counts(held.id.value());
    hosts_.note_match(is_shown);
    if (is_shown) show(display_.address(plan(), held));
  }
  void offer(const ipam::Vrf& vrf) {
    if (vrf.id == ipam::vrf_default || !caller().may_see(vrf.id)) return;
    if (filter().admits(api::Subject{&vrf, nullptr, &plan()}) && counts(vrf.id.value()))
      show(display_.vrf(plan().current(), vrf));
  }
  void show(const json::object& object) { charge(page().add(object) / bytes_per_visit); }

  const Listed listed_;
  const Display display_;
  // True if the filter uses `depth` or `children`, so that a match depends on other networks.
  const bool reads_nesting_;
  api::Candidates candidates_;
  api::SparseHosts hosts_;
  // The list positions and ids of all objects that can match. It is set only if there are few of
  // them.
  std::optional<std::map<ListPosition, std::uint64_t>> places_;
  std::vector<ipam::Prefix> windows_;  // the prefixes to search in each VRF, in ascending order
  // If true, only the exact prefixes in `windows_` match, and their subnets do not.
  bool is_exact_ = false;
};

api::Body read_list(Listed listed, const api::Call& call) {
  const auto kind = listed == Listed::addresses ? ipam::ObjectKind::allocation
                    : listed == Listed::ranges  ? ipam::ObjectKind::reservation
                    : listed == Listed::vrfs    ? ipam::ObjectKind::vrf
                                                : ipam::ObjectKind::network;
  auto filter = read_filter(call.query, filters_of(listed), kind);
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  auto list = std::make_shared<List>(listed, call, *std::move(filter), *std::move(page));
  list->defer_filter(call.query, filters_of(listed), kind);
  return api::Run{call.consistency, CountedWalk::Start{std::move(list)}};
}

}  // namespace

api::Body list_prefixes(const api::Call& call) { return read_list(Listed::prefixes, call); }
api::Body list_aggregates(const api::Call& call) { return read_list(Listed::aggregates, call); }
api::Body list_addresses(const api::Call& call) { return read_list(Listed::addresses, call); }
api::Body list_ranges(const api::Call& call) { return read_list(Listed::ranges, call); }
api::Body list_vrfs(const api::Call& call) { return read_list(Listed::vrfs, call); }

}  // namespace netbox
