// The base class of lists that walk through many networks, ordered by VRF and address. A subclass
// produces the items for each range of addresses. Each page shows the address plan as it is when
// that page is requested. This code does no I/O and runs on the io thread.
#pragma once

#include <compare>
#include <optional>
#include <string>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"
#include "api/query/pages.hpp"

namespace api {

struct AddressPlace {
  ipam::VrfId vrf = ipam::vrf_default;
  ipam::Address address = {};

  friend auto operator<=>(const AddressPlace&, const AddressPlace&) = default;
};

// The part of a request that all such lists share.
struct AddressWalkRequest {
  Caller caller;
  Filter filter;
  PageRequest page;
  ipam::AddressRange range;  // the addresses that the parameters `within`, `from` and `to` allow

  // Reads the request. `others` names the parameters that must not be treated as filters. On
  // failure, returns the HTTP error response.
  static std::expected<AddressWalkRequest, http::Response> read(
      const Call& call, std::initializer_list<std::string_view> others = {});
};

class AddressWalk {
 public:
  explicit AddressWalk(AddressWalkRequest request) : request_(std::move(request)) {}
  virtual ~AddressWalk() = default;

  Task<http::Response> read(Steps& steps);

 protected:
  // Returns the length of the complete list, if it is known without a walk.
  virtual std::optional<std::uint64_t> known_count(const ipam::StateMachine&) const {
    return std::nullopt;
  }
  // This is awaited once, before the first walk.
  virtual Task<> prepare(Steps&, const ipam::PinnedView&) { co_return; }
  // Returns the first position at or after `from` that can have an item, or nullopt if none is
  // left.
  virtual std::optional<AddressPlace> skip(const ipam::PinnedView&, const AddressPlace& from) {
    return from;
  }
  // Calls add() for the items in `range`, which lies in `network` and overlaps none of its subnets.
  // Returns the address at which to continue, or nullopt if the range is finished.
  virtual std::optional<ipam::Address> walk(const ipam::PinnedView& plan,
                                            const ipam::Network& network,
                                            const ipam::AddressRange& range) = 0;

  // Counts one visit. Returns false if the step or the page is full.
  bool may_visit();
  // Counts other work of this step, such as the last visits of prepare().
  void count_visits(std::size_t visits) { step_visits_ += visits; }
  bool wants_texts() const { return body_->wants_texts(); }
  FirstHosts* first_hosts() const { return body_->first_hosts(); }
  // Adds an item to the page. Returns false, without adding the item, if the page is full.
  bool add(const AddressPlace& place, std::string_view item);
  // Returns true if the parameters `within`, `from` and `to` exclude no address.
  bool has_all_addresses() const;
  const Filter& filter() const { return request_.filter; }
  const Caller& caller() const { return request_.caller; }

 private:
  using Position = std::optional<AddressPlace>;  // This is nullopt at the end of the list.

  Task<> walk_page(Steps& steps, const ipam::PinnedView& plan, ListBody& body);
  Position advance(const ipam::PinnedView& plan, const AddressPlace& here);
  Position start_of_vrf(const ipam::PinnedView& plan, ipam::VrfId from) const;
  Position following(const ipam::PinnedView& plan, const AddressPlace& place) const;

  AddressWalkRequest request_;
  ListBody* body_ = nullptr;  // This is the body that the current step fills.
  std::size_t step_visits_ = 0;
  std::size_t step_bytes_ = 0;
};

}  // namespace api
