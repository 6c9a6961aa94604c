// Lists prefixes, addresses and VRFs in steps. Lists are ordered by VRF and address, and scan only
// the ranges that their filters can match. With `start`, they are ordered by id.
#include <set>

#include "netbox/filter.hpp"
#include "netbox/handlers.hpp"
#include "netbox/page.hpp"

namespace netbox {
namespace {

enum class Listed : std::uint8_t { prefixes, addresses, vrfs };

// Showing so much of an object counts as a visit.
constexpr std::size_t bytes_per_visit = 64;
// With this length a position is behind all networks that begin at its address.
constexpr int beyond_all_lengths = 129;

class List : public Walk {
 public:
  List(Listed listed, const api::Call& call, Filter filter, Page page)
      : listed_(listed),
        caller_(call.caller),
        display_(call),
        filter_(std::move(filter)),
        page_(std::move(page)),
        id_(page_.start().value_or(0)) {}

 private:
  std::optional<http::Response> go_on(const ipam::PinnedView& plan) override {
    plan_ = &plan;
    if (page_.start() || listed_ == Listed::vrfs) walk_by_id();
    else walk_by_address();
    if (is_spent()) return std::nullopt;
    return page_.response();
  }

  void walk_by_id() {
    const auto visit = [this](const auto& object) {
      id_ = object.id.value();
      if (page_.is_whole() || !may_visit()) return false;
      offer(object);
      return true;
    };
    switch (listed_) {
      case Listed::prefixes: return plan_->visit_networks(ipam::NetworkId(id_), visit);
      case Listed::addresses: return plan_->visit_allocations(ipam::AllocationId(id_), visit);
      case Listed::vrfs: return plan_->visit_vrfs(ipam::VrfId(id_), visit);
    }
  }

  void walk_by_address() {
    if (!vrf_) choose_windows();
    plan_->visit_vrfs(vrf_, [this](const ipam::Vrf& vrf) {
      if (std::exchange(vrf_, vrf.id) != vrf.id) enter_window(0);
      if (!may_visit()) return false;
      if (!caller_.may_see(vrf_) || !filter_.admits_vrf_id(vrf_)) return true;
      for (; window_ < windows_.size() && may_visit(); enter_window(window_ + 1)) {
        if (listed_ == Listed::prefixes) walk_networks(windows_[window_]);
        else walk_addresses(windows_[window_].last().value);
        if (is_spent()) break;
      }
      return !is_spent();
    });
  }

  void enter_window(std::size_t index) {
    window_ = index;
    if (index < windows_.size()) position_ = windows_[index];
  }

  // This runs in the first step, when nothing has changed yet.
  void choose_windows() {
    std::set<ipam::Prefix> all;
    for (const std::uint64_t id : filter_.ids) {
      if (listed_ == Listed::prefixes) {
        if (const auto* network = plan_->network(ipam::NetworkId(id))) all.insert(network->prefix);
      } else if (const auto held = plan_->current().allocation(ipam::AllocationId(id))) {
        all.insert(Interface{held->first, {}}.host());
      }
    }
    for (const Interface& one : filter_.addresses) all.insert(one.host());
    for (const Interface& one : filter_.prefixes) all.insert(one.network());
    for (const Interface& one : filter_.contains)
      for (int length = one.network().length; length >= 0; --length)
        all.insert(Interface{one.address, length}.network());
    is_exact_ = !all.empty() || !filter_.ids.empty();
    if (!is_exact_) {
      for (const auto* around : {&filter_.parents, &filter_.within, &filter_.within_include})
        for (const Interface& one : *around) all.insert(one.network());
      if (all.empty()) all = {{{ipam::Family::ipv4, 0}, 0}, {{ipam::Family::ipv6, 0}, 0}};
    }
    for (const ipam::Prefix& one : all)
      if (is_exact_ || windows_.empty() || !windows_.back().contains(one)) windows_.push_back(one);
  }

  void walk_networks(const ipam::Prefix& window) {
    plan_->visit_networks_from(vrf_, position_, [&](const ipam::Network& network) {
      position_ = network.prefix;
      const bool is_in = is_exact_ ? window == position_ : window.contains(position_);
      if (!is_in || !may_visit()) return false;
      offer(network);
      return true;
    });
  }

  // In stretches that one network hands out, or none: each ends with it, or where another begins.
  void walk_addresses(ipam::U128 last) {
    ipam::Address& at = position_.base;
    while (may_visit()) {
      ipam::U128 end = last;
      plan_->visit_networks_from(vrf_, {at, beyond_all_lengths}, [&](const ipam::Network& next) {
        end = std::min(end, next.prefix.base.value - 1);
        return false;
      });
      if (const ipam::Network* const network = plan_->network_of(at, vrf_)) {
        end = std::min(end, network->prefix.last().value);
        plan_->visit_allocations_in(network->id, at.value, [&](const ipam::Allocation& held) {
          at = held.first;
          if (at.value > end || !may_visit()) return false;
          offer(held, *network);
          return true;
        });
      }
      if (is_spent() || end == last) return;
      at.value = end + 1;
    }
  }

  void offer(const ipam::Network& network) {
    if (caller_.may_see(network.vrf) && filter_.admits(network) && page_.counts(network.id.value()))
      show(display_.prefix(*plan_, network));
  }
  void offer(const ipam::Allocation& held) { offer(held, *plan_->network(held.network_id)); }
  void offer(const ipam::Allocation& held, const ipam::Network& network) {
    if (caller_.may_see(network.vrf) && filter_.admits(held, network) &&
        page_.counts(held.id.value()))
      show(display_.address(*plan_, held));
  }
  void offer(const ipam::Vrf& vrf) {
    if (caller_.may_see(vrf.id) && filter_.admits(vrf) && page_.counts(vrf.id.value()))
      show(display_.vrf(plan_->current(), vrf));
  }
  void show(const json::object& object) { charge(page_.add(object) / bytes_per_visit); }

  const Listed listed_;
  const api::Caller caller_;
  const Display display_;
  const Filter filter_;
  Page page_;
  const ipam::PinnedView* plan_ = nullptr;  // during a step
  std::uint64_t id_;                        // by id: the next one to look at

  std::vector<ipam::Prefix> windows_;  // where to look in each VRF, ascending
  bool is_exact_ = false;              // at these themselves, not within them
  // The next place to look at; no VRF before the first step.
  ipam::VrfId vrf_;
  std::size_t window_ = 0;
  ipam::Prefix position_;
};

api::Body read_list(Listed listed, const api::Call& call, Choices statuses) {
  auto filter = Filter::read(call.query, statuses);
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  return api::ReadList{call.consistency,
                       std::make_shared<List>(listed, call, *std::move(filter), *std::move(page))};
}

}  // namespace

api::Body list_prefixes(const api::Call& call) {
  return read_list(Listed::prefixes, call, prefix_statuses);
}

api::Body list_addresses(const api::Call& call) {
  return read_list(Listed::addresses, call, address_statuses);
}

api::Body list_vrfs(const api::Call& call) { return read_list(Listed::vrfs, call, {}); }

}  // namespace netbox
