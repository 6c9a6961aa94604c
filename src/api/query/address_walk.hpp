// The base class of lists that walk through many networks, ordered by VRF and address. A subclass
// produces the items for each range of addresses. Each page shows the address plan as it is when
// that page is requested. This code does no I/O and runs on the io thread.
#pragma once

#include <compare>
#include <memory>
#include <optional>
#include <string>

#include "api/core/caller.hpp"
#include "api/filter/filter.hpp"
#include "api/query/pages.hpp"
#include "api/query/reader_at.hpp"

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
  std::optional<AddressPlace> after;

  // Reads the request. `others` names the parameters that must not be treated as filters. On
  // failure, returns the HTTP error response.
  static base::Result<AddressWalkRequest, http::Response> read(
      const Call& call, std::initializer_list<std::string_view> others = {});
};

class AddressWalk : public ReaderAt {
 public:
  explicit AddressWalk(AddressWalkRequest request);
  ListBody& body() { return body_; }

 protected:
  // This is called in each step before the walk continues. Returning false ends the step.
  virtual bool prepare(const ipam::PinnedView&) { return true; }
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
  bool wants_texts() const { return body_.wants_texts(); }
  // Adds an item to the page. Returns false, without adding the item, if the page is full.
  bool add(const AddressPlace& place, std::string_view item);
  // Returns true if the parameters `within`, `from` and `to` exclude no address.
  bool has_all_addresses() const;
  const Filter& filter() const { return filter_; }
  const Caller& caller() const { return caller_; }

 private:
  Step go_on(const View& view) final;
  void accept(const ipam::HistoryAnswer&) final {}  // This list never queries state.db.
  void begin(const ipam::PinnedView& plan);
  void advance(const ipam::PinnedView& plan);
  void move_to_vrf(const ipam::PinnedView& plan, ipam::VrfId from);
  void move_past(const ipam::PinnedView& plan, const AddressPlace& place);

  const Caller caller_;
  Filter filter_;
  const ipam::AddressRange range_;
  const std::optional<AddressPlace> after_;
  ListBody body_;
  // The view that the list reads. It is a shared pointer because the class Paged copies this list,
  // and all copies must read the same revision.
  std::shared_ptr<std::optional<ipam::PinnedView>> plan_ =
      std::make_shared<std::optional<ipam::PinnedView>>();
  bool has_begun_ = false;
  bool is_page_full_ = false;
  std::optional<AddressPlace> position_;  // This is nullopt once the walk has ended.
  std::size_t step_visits_ = 0;
  std::size_t step_bytes_ = 0;
};

}  // namespace api
