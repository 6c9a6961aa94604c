// A list that walks through many networks in the order of VRFs and addresses. A subclass says what
// each stretch of addresses contributes. Each page shows the address plan as it is when that page
// is requested. Pure; lives on the io thread.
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
  ipam::AddressRange range;  // It follows from `within`, `from` and `to`.
  std::optional<AddressPlace> after;

  // `others` are the parameters that are not filters here. The error is the response.
  static base::Result<AddressWalkRequest, http::Response> read(
      const Call& call, std::initializer_list<std::string_view> others = {});
};

class AddressWalk : public ReaderAt {
 public:
  explicit AddressWalk(AddressWalkRequest request);
  ListBody& body() { return body_; }

 protected:
  // Is called in each step before the walk continues. It returns false to end the step.
  virtual bool prepare(const ipam::PinnedView&) { return true; }
  // Returns the lowest place from `from` on that can have an item, or nothing if none is left.
  virtual std::optional<AddressPlace> skip(const ipam::PinnedView&, const AddressPlace& from) {
    return from;
  }
  // Calls add() for the addresses of a range that has no subnet of the network in it. Returns the
  // address at which to continue if it has not finished the range.
  virtual std::optional<ipam::Address> walk(const ipam::PinnedView& plan,
                                            const ipam::Network& network,
                                            const ipam::AddressRange& range) = 0;

  // Counts one visit. Returns false if the step or the page is full.
  bool may_visit();
  bool wants_texts() const { return body_.wants_texts(); }
  // Returns false if the page is full, in which case the item is not in it.
  bool add(const AddressPlace& place, std::string_view item);
  // Whether the parameters `within`, `from` and `to` leave out no address.
  bool has_all_addresses() const;
  const Filter& filter() const { return filter_; }
  const Caller& caller() const { return caller_; }

 private:
  Step go_on(const View& view) final;
  void accept(const ipam::HistoryAnswer&) final {}  // It never queries state.db.
  void begin(const ipam::PinnedView& plan);
  void advance(const ipam::PinnedView& plan);
  void move_to_vrf(const ipam::PinnedView& plan, ipam::VrfId from);
  void move_past(const ipam::PinnedView& plan, const AddressPlace& place);

  const Caller caller_;
  Filter filter_;
  const ipam::AddressRange range_;
  const std::optional<AddressPlace> after_;
  ListBody body_;
  // The copies that Paged makes share one view, so they agree about the page.
  std::shared_ptr<std::optional<ipam::PinnedView>> plan_ =
      std::make_shared<std::optional<ipam::PinnedView>>();
  bool has_begun_ = false;
  bool is_page_full_ = false;
  std::optional<AddressPlace> position_;  // It is empty at the end.
  std::size_t step_visits_ = 0;
  std::size_t step_bytes_ = 0;
};

}  // namespace api
