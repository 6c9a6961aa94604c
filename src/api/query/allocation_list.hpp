// GET /allocations, piece by piece: the active ones from memory, what changed since and what has
// ended from state.db. Pure.
#pragma once

#include <map>
#include <string>

#include "api/core/caller.hpp"
#include "api/filter/candidates.hpp"
#include "api/query/pages.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/reader_at.hpp"

namespace api {

class AllocationList : public ReaderAt {
 public:
  // `has_ended`: also those that are not active.
  // `from` is the lowest address of the list.
  // REQUIRES: a caller that is limited names a network.
  AllocationList(Filter filter, std::optional<ipam::Address> from, Caller caller, bool has_ended,
                 PageRequest page, std::optional<Moment> moment);
  ListBody& body() { return body_; }

 protected:
  Step go_on(const View& view) override;
  void accept(const ipam::HistoryAnswer& answer) override;
  std::optional<std::uint64_t> known_count(const ipam::StateMachine& state) const override;
  http::Response in_future(ipam::Revision wanted, ipam::Revision applied) const override;

 private:
  using Key = ipam::U128;  // the number of the id, or the first address

  std::optional<http::Response> begin(const View& view);
  std::optional<Step> prepare_filter(const View& view);
  bool read_cursor();
  void visit_active(const View& view, Key first,
                    const ipam::PinnedView::Visit<ipam::Allocation>& visit) const;
  void take_answer(const ipam::HistoryAnswer& answer);
  void gather(const View& view);
  bool gather_by_owner(const View& view);
  void gather_active(const View& view);
  void ask_for_history();
  void ask_for_holders(const View& view);
  void take_piece(const ipam::PieceAt<ipam::Allocation>& piece);
  void take_holders(const std::vector<ipam::Allocation>& holders);
  void find(const ipam::Allocation& allocation);
  Key key_of(const ipam::Allocation& allocation) const;
  std::string text_of(Key key) const;
  bool show_found();

  Filter filter_;
  const std::optional<ipam::Address> from_;
  // These are set if the filter has exactly one, so that the list need not visit all allocations.
  std::optional<ipam::NetworkId> network_id_;
  std::optional<ipam::Address> ip_;
  Candidates candidates_;
  // A filtered list of the current revision reads this view, so that concurrent writes do not send
  // it to state.db for the many ids that it skips. If the view is lost, it continues without it.
  std::shared_ptr<const ipam::PinnedView> pinned_;
  // Without that view, these have the networks of the list's revision if the filter needs them.
  PlanAt plan_;
  const ipam::StateMachine* networks_ = nullptr;  // valid during one step
  std::optional<ipam::HistoryAnswer> answer_;     // waits for the networks of the next step
  const Caller caller_;
  const bool has_ended_;
  const bool from_memory_;  // what is there still; only what changed since comes from state.db
  ListBody body_;
  bool by_address_ = false;
  ipam::Family family_ = ipam::Family::ipv4;  // of the network, by address
  bool begun_ = false;
  bool has_tried_owner_ = false;

  // Ascending: the next key to look at. Descending: what has been looked at begins here.
  Key position_ = 1;
  // The window that is being looked at goes from the position to here, this not included; without
  // it to the end.
  std::optional<Key> window_end_;
  DescendingWindow window_;
  Key window_begin_ = 1;  // of a descending one
  bool gathered_ = false;
  bool ended_ = false;
  std::optional<ipam::HistoryQuery> question_;
  // What the window has, and by address also what changed behind it.
  std::map<Key, std::string> found_;
  std::size_t window_bytes_ = 0;  // of what was found in this window
  ipam::Revision seen_;  // by address: what was superseded up to here has been looked at
  ipam::Revision seen_next_;
};

}  // namespace api
