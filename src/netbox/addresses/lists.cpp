// Lists prefixes, aggregates, addresses, IP ranges and VRFs in steps. Lists are ordered by VRF and
// address, and scan only the ranges that their filters can match. With `start`, they are ordered by
// id.
#include <fmt/format.h>

#include <set>

#include "netbox/addresses/address_filters.hpp"
#include "netbox/addresses/aggregates.hpp"
#include "netbox/core/bookmarks.hpp"
#include "netbox/core/handlers.hpp"
#include "netbox/core/page.hpp"

namespace netbox {
namespace {

// Rendering this many bytes of an object counts as one visit.
constexpr std::size_t bytes_per_visit = 64;
// A position with this length sorts after all networks that begin at its address.
constexpr int beyond_all_lengths = 129;

// Requests with the same result have the same objects in the same order, if the state is the same.
std::string identity_of_list(const api::Call& call, Listed listed) {
  std::string key = std::to_string(static_cast<int>(listed));
  for (const ipam::VrfId vrf : call.caller.vrfs) key += fmt::format(",{}", vrf.value());
  std::multiset<std::pair<std::string, std::string>> filters;
  for (const auto& pair : call.query.pairs())
    if (!is_page_parameter(pair.first)) filters.insert(pair);
  for (const auto& [name, value] : filters)
    key += fmt::format("&{}:{}={}:{}", name.size(), name, value.size(), value);
  return key;
}

class List : public Walk {
 public:
  List(Listed listed, const api::Call& call, api::Filter filter, Page page)
      : listed_(listed),
        caller_(call.caller),
        display_(call),
        filter_(std::move(filter)),
        page_(std::move(page)),
        id_(page_.start().value_or(0)) {
    scanned_.key = identity_of_list(call, listed);
  }

  void use(Bookmarks& bookmarks) {
    if (!is_by_id()) bookmarks_ = &bookmarks;
  }

 private:
  bool is_by_id() const { return page_.start() || listed_ == Listed::vrfs; }
  bool lists_networks() const {
    return listed_ == Listed::prefixes || listed_ == Listed::aggregates;
  }
  Page* page_to_stream() override { return &page_; }

  std::optional<http::Response> go_on(const ipam::PinnedView& plan) override {
    if (std::exchange(plan_, &plan) == nullptr) begin();
    if (is_by_id()) walk_by_id();
    else walk_by_address();
    if (is_spent()) return std::nullopt;
    scanned_.count = page_.count();
    if (bookmarks_ != nullptr && scanned_.count > objects_per_bookmark)
      bookmarks_->keep(std::move(scanned_));
    return page_.response();
  }

  // This runs in the first step, when nothing has changed yet.
  void begin() {
    filter_.resolve(plan_->current());
    choose_windows();
    if (bookmarks_ == nullptr) return;
    scanned_.key += fmt::format("@{}:{}", revision().value(), plan_->current().counters().digest);
    const auto known = bookmarks_->find(scanned_.key);
    if (known == nullptr) return;
    bookmarks_ = nullptr;
    const std::uint64_t index =
        std::min<std::uint64_t>(page_.offset() / objects_per_bookmark, known->bookmarks.size() - 1);
    const Bookmark& bookmark = known->bookmarks[index];
    vrf_ = bookmark.vrf;
    window_ = bookmark.window;
    position_ = bookmark.position;
    page_.resume(index * objects_per_bookmark, known->count);
  }

  bool goes_on() { return !page_.is_whole() && may_visit(); }
  bool has_stopped() const { return page_.is_whole() || is_spent(); }

  void walk_by_id() {
    const auto visit = [this](const auto& object) {
      id_ = object.id.value();
      if (!goes_on()) return false;
      offer(object);
      return true;
    };
    switch (listed_) {
      case Listed::aggregates:
      case Listed::prefixes: return plan_->visit_networks(ipam::NetworkId(id_), visit);
      case Listed::addresses: return plan_->visit_allocations(ipam::AllocationId(id_), visit);
      case Listed::ranges: return plan_->visit_reservations(ipam::ReservationId(id_), visit);
      case Listed::vrfs: return plan_->visit_vrfs(ipam::VrfId(id_), visit);
    }
  }

  void walk_by_address() {
    plan_->visit_vrfs(vrf_, [this](const ipam::Vrf& vrf) {
      if (std::exchange(vrf_, vrf.id) != vrf.id) enter_window(0);
      if (!goes_on()) return false;
      if (!caller_.may_see(vrf_) || !filter_.admits_vrf(vrf_)) return true;
      for (; window_ < windows_.size() && goes_on(); enter_window(window_ + 1)) {
        if (lists_networks()) walk_networks(windows_[window_]);
        else walk_addresses(windows_[window_].last().value);
        if (has_stopped()) break;
      }
      return !has_stopped();
    });
  }

  void enter_window(std::size_t index) {
    window_ = index;
    if (index < windows_.size()) position_ = windows_[index];
  }

  void choose_windows() {
    std::set<ipam::Prefix> all;
    const auto ids = filter_.required<std::uint64_t>(api::object_fields::id);
    for (const std::uint64_t id : ids) {
      if (lists_networks()) {
        if (const auto* network = plan_->network(ipam::NetworkId(id))) all.insert(network->prefix);
      } else if (listed_ == Listed::ranges) {
        if (const auto* range = plan_->current().reservation(ipam::ReservationId(id)))
          all.insert(Interface{range->first, {}}.host());
      } else if (const auto held = plan_->current().allocation(ipam::AllocationId(id))) {
        all.insert(Interface{held->first, {}}.host());
      }
    }
    const auto blocks = [this](api::Field* field, api::Comparison comparison) {
      return filter_.required<api::WantedAddresses>(field, comparison);
    };
    for (api::Field* const field : {first_address_field, api::object_fields::addresses})
      for (const auto& one : blocks(field, api::Comparison::equal)) all.insert(one.prefix);
    if (lists_networks())
      for (const auto& one : blocks(api::object_fields::addresses, api::Comparison::covers))
        for (int length = one.prefix.length; length >= 0; --length)
          all.insert(Interface{one.prefix.base, length}.network());
    is_exact_ = !all.empty() || !ids.empty();
    if (!is_exact_) {
      for (const auto inside : {api::Comparison::within, api::Comparison::strictly_within})
        for (const auto& one : blocks(api::object_fields::addresses, inside))
          all.insert(one.prefix);
      if (all.empty()) all = {{{ipam::Family::ipv4, 0}, 0}, {{ipam::Family::ipv6, 0}, 0}};
    }
    for (const ipam::Prefix& one : all)
      if (is_exact_ || windows_.empty() || !windows_.back().contains(one)) windows_.push_back(one);
  }

  void walk_networks(const ipam::Prefix& window) {
    plan_->visit_networks_from(vrf_, position_, [&](const ipam::Network& network) {
      position_ = network.prefix;
      const bool is_in = is_exact_ ? window == position_ : window.contains(position_);
      if (!is_in || !goes_on()) return false;
      offer(network);
      return true;
    });
  }

  // Walks in ranges that each belong to one network or to none. A range ends where its network ends
  // or another one begins.
  void walk_addresses(ipam::U128 last) {
    ipam::Address& at = position_.base;
    while (goes_on()) {
      ipam::U128 end = last;
      plan_->visit_networks_from(vrf_, {at, beyond_all_lengths}, [&](const ipam::Network& next) {
        end = std::min(end, next.prefix.base.value - 1);
        return false;
      });
      if (const ipam::Network* const network = plan_->network_of(at, vrf_)) {
        end = std::min(end, network->prefix.last().value);
        const auto visit = [&](const auto& held) {
          at = held.first;
          if (at.value > end || !goes_on()) return false;
          offer(held, *network);
          return true;
        };
        if (listed_ == Listed::ranges) plan_->visit_reservations_in(network->id, at.value, visit);
        else plan_->visit_allocations_in(network->id, at.value, visit);
      }
      if (has_stopped() || end == last) return;
      at.value = end + 1;
    }
  }

  // Counts a match at the current position. Returns true if it is on the page.
  bool counts(std::uint64_t id) {
    if (bookmarks_ != nullptr && page_.count() % objects_per_bookmark == 0)
      scanned_.bookmarks.push_back({vrf_, window_, position_});
    return page_.counts(id);
  }

  bool admits(const auto& object, const ipam::Network& network) const {
    return caller_.may_see(network.vrf) && filter_.admits(api::Subject{&object, &network, plan_});
  }

  void offer(const ipam::Network& network) {
    if (!admits(network, network)) return;
    if (listed_ == Listed::prefixes) {
      if (counts(network.id.value())) show(display_.prefix(*plan_, network));
    } else if (is_aggregate(network, plan_->context(network)) && counts(network.id.value())) {
      show(display_.aggregate(plan_->current(), network));
    }
  }
  void offer(const ipam::Reservation& range) { offer(range, *plan_->network(range.network_id)); }
  void offer(const ipam::Reservation& range, const ipam::Network& network) {
    if (admits(range, network) && counts(range.id.value()))
      show(display_.range(plan_->current(), range, &network, plan_->vrf(network.vrf)));
  }
  void offer(const ipam::Allocation& held) { offer(held, *plan_->network(held.network_id)); }
  void offer(const ipam::Allocation& held, const ipam::Network& network) {
    // A block of several addresses is not an IP address.
    if (held.first == held.last && admits(held, network) && counts(held.id.value()))
      show(display_.address(*plan_, held));
  }
  void offer(const ipam::Vrf& vrf) {
    if (vrf.id == ipam::vrf_default || !caller_.may_see(vrf.id)) return;
    if (filter_.admits(api::Subject{&vrf, nullptr, plan_}) && page_.counts(vrf.id.value()))
      show(display_.vrf(plan_->current(), vrf));
  }
  void show(const json::object& object) { charge(page_.add(object) / bytes_per_visit); }

  const Listed listed_;
  const api::Caller caller_;
  const Display display_;
  api::Filter filter_;
  Page page_;
  const ipam::PinnedView* plan_ = nullptr;  // It is set during a step.
  // The next id to examine, in a list that is ordered by id.
  std::uint64_t id_;

  std::vector<ipam::Prefix> windows_;  // where to look in each VRF, ascending
  bool is_exact_ = false;              // Only the windows themselves match, not their contents.
  // The next place to look at; no VRF before the first step.
  ipam::VrfId vrf_;
  std::size_t window_ = 0;
  ipam::Prefix position_;

  Bookmarks* bookmarks_ = nullptr;  // set while this scan is to be remembered
  BookmarkedList scanned_;
};

api::Body read_list(Listed listed, const api::Call& call) {
  auto filter = read_filter(call.query, filters_of(listed));
  if (!filter) return api::Answer{filter.error()};
  auto page = Page::read(call);
  if (!page) return api::Answer{page.error()};
  return api::ReadList{call.consistency,
                       std::make_shared<List>(listed, call, *std::move(filter), *std::move(page))};
}

}  // namespace

api::Body list_prefixes(const api::Call& call) { return read_list(Listed::prefixes, call); }
api::Body list_aggregates(const api::Call& call) { return read_list(Listed::aggregates, call); }
api::Body list_addresses(const api::Call& call) { return read_list(Listed::addresses, call); }
api::Body list_ranges(const api::Call& call) { return read_list(Listed::ranges, call); }
api::Body list_vrfs(const api::Call& call) { return read_list(Listed::vrfs, call); }

void use_bookmarks(api::Body& body, Bookmarks& bookmarks) {
  if (const auto* const read = std::get_if<api::ReadList>(&body))
    if (auto* const list = dynamic_cast<List*>(read->reader.get())) list->use(bookmarks);
}

}  // namespace netbox
