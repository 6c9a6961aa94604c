// Lists of VRFs and networks, by id, from the plan of memory or of the past. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "api/core/caller.hpp"
#include "api/filter/candidates.hpp"
#include "api/query/pages.hpp"
#include "api/query/past_plan.hpp"
#include "api/query/reader_at.hpp"

namespace api {

// `stats=true`. They are those of now: the error is the answer where it comes with `at`.
base::Result<bool, http::Response> read_has_stats(const Query& query);
// Of a network that a list of now or of the past shows; none where it has gone since.
std::optional<ipam::NetworkStats> stats_now(const ipam::StateMachine& applied, ipam::NetworkId id);

class PlanList : public ReaderAt {
 public:
  PlanList(PageRequest page, std::optional<Moment> moment);
  ListBody& body() { return body_; }

 protected:
  // Called before the list begins, until it has no further question for state.db.
  virtual std::optional<ipam::HistoryQuery> look_up(const ipam::StateMachine&, const View&) {
    return std::nullopt;
  }
  // Once, before all else: why the list cannot be made, if so.
  virtual std::optional<http::Response> refuse(const ipam::StateMachine& plan);
  // Calls find() for what the list has from `first` on and before `end`, in the order of ids, and
  // gives where to go on; nothing at the end. Looks at some list_visits_max, stops at has_enough().
  virtual std::optional<std::uint64_t> look(const ipam::StateMachine& plan, std::uint64_t first,
                                            std::uint64_t end) = 0;
  // Where the window begins that is looked at before those from `position` on.
  virtual std::uint64_t window_before(std::uint64_t position);
  virtual std::uint64_t next_id(const ipam::StateMachine& state) const = 0;
  // The lowest id in use that is not below `id`, or ipam::number_max.
  virtual std::uint64_t first_from(const ipam::StateMachine& plan, std::uint64_t id) const = 0;
  // Of this step: what is applied, of whatever revision the list is.
  const ipam::StateMachine& applied() const { return *applied_; }
  // Enough for this step.
  bool has_enough() const {
    return !body_.page().descending &&
           (found_.size() >= body_.room() || found_bytes_ > list_step_bytes);
  }
  // What a look() that goes from id to id has before it.
  class Walk {
   public:
    Walk(const PlanList& list, std::uint64_t end) : list_(list), end_(end) {}
    bool goes_on_at(std::uint64_t id);
    std::optional<std::uint64_t> next() const { return next_; }

   private:
    const PlanList& list_;
    const std::uint64_t end_;
    std::size_t visits_ = 0;
    std::optional<std::uint64_t> next_;
  };
  void find(std::uint64_t id, std::string json) {
    found_bytes_ += json.size();
    found_.emplace_back(id, std::move(json));
  }

  Step go_on(const View& view) override;
  void accept(const ipam::HistoryAnswer& answer) override { (void)plan_.take(answer); }
  http::Response in_future(ipam::Revision wanted, ipam::Revision applied) const override;

 private:
  bool begin(const View& view);
  bool show(std::uint64_t id, const std::string& json);

  PlanAt plan_;
  const ipam::StateMachine* applied_ = nullptr;
  ListBody body_;
  DescendingWindow window_;
  bool begun_ = false;
  // Ascending: the next id to look at. Descending: those from here on have been looked at.
  std::uint64_t position_ = 1;
  std::vector<std::pair<std::uint64_t, std::string>> found_;
  std::size_t found_bytes_ = 0;
};

class NetworkList : public PlanList {
 public:
  // The list is refused if one of `vrfs` does not exist.
  NetworkList(Filter filter, std::vector<std::string> vrfs, Caller caller, bool has_stats,
              PageRequest page, std::optional<Moment> moment)
      : PlanList(std::move(page), moment),
        filter_(std::move(filter)),
        vrfs_(std::move(vrfs)),
        caller_(std::move(caller)),
        has_stats_(has_stats) {}

 protected:
  std::optional<ipam::HistoryQuery> look_up(const ipam::StateMachine& plan,
                                            const View& view) override {
    return filter_.resolve_at(plan, view, revision());
  }
  void accept(const ipam::HistoryAnswer& answer) override {
    if (!filter_.take(answer)) PlanList::accept(answer);
  }
  std::optional<std::uint64_t> known_count(const ipam::StateMachine& state) const override;
  std::optional<http::Response> refuse(const ipam::StateMachine& plan) override;
  std::optional<std::uint64_t> look(const ipam::StateMachine& plan, std::uint64_t first,
                                    std::uint64_t end) override;
  std::uint64_t next_id(const ipam::StateMachine& state) const override {
    return state.counters().next_network;
  }
  std::uint64_t first_from(const ipam::StateMachine& plan, std::uint64_t id) const override;

  std::uint64_t window_before(std::uint64_t position) override;

 private:
  Filter filter_;
  const std::vector<std::string> vrfs_;
  const Caller caller_;
  Candidates candidates_;
  const bool has_stats_;
  bool is_wide_ = true;  // so many that all networks are looked at, one by one
};

class VrfList : public PlanList {
 public:
  VrfList(Caller caller, PageRequest page, std::optional<Moment> moment)
      : PlanList(std::move(page), moment), caller_(std::move(caller)) {}

 protected:
  std::optional<std::uint64_t> look(const ipam::StateMachine& plan, std::uint64_t first,
                                    std::uint64_t end) override;
  std::uint64_t next_id(const ipam::StateMachine& state) const override {
    return state.counters().next_vrf;
  }
  std::uint64_t first_from(const ipam::StateMachine& plan, std::uint64_t id) const override;

 private:
  const Caller caller_;
};

}  // namespace api
