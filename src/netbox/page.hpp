// One page of a NetBox list. Paging by `offset` counts all matches, and paging by `start` (an id)
// does not. A page shows one revision. Pure.
#pragma once

#include "api/query/pinned_reader.hpp"
#include "netbox/objects.hpp"

namespace netbox {

// As NetBox has them.
inline constexpr std::uint64_t results_default = 50;
inline constexpr std::uint64_t results_max = 1000;
// A page is kept until all are counted: one of large objects ends early, and `next` goes on there.
inline constexpr std::size_t results_bytes_max = 2 << 20;

// 0, and what is more than the most, are the most. The error is the answer.
base::Result<std::uint64_t, http::Response> read_limit(const api::Query& query,
                                                       std::uint64_t otherwise);

class Page {
 public:
  static base::Result<Page, http::Response> read(const api::Call& call);

  const std::optional<std::uint64_t>& start() const { return start_; }
  // For each object of the list, in its order. True: it is on this page, add() it.
  bool counts(std::uint64_t id);
  std::size_t add(const json::object& object);  // gives its bytes
  // Nothing that follows would change it.
  bool is_whole() const { return next_start_.has_value(); }
  http::Response response() const;

 private:
  std::string link_;  // to other pages, but for the number at its end
  std::uint64_t limit_ = 0;
  std::uint64_t offset_ = 0;
  std::optional<std::uint64_t> start_;
  std::optional<std::uint64_t> next_start_;
  std::uint64_t count_ = 0;
  std::string results_;
};

// A reader of memory alone, whose steps end when they have done enough.
class Walk : public api::PinnedReader {
 protected:
  // Nothing: it is called again.
  virtual std::optional<http::Response> go_on(const ipam::PinnedView& plan) = 0;
  // False: this step has to end before that. Each step may do one thing at least.
  bool may_visit() { return ++visits_ <= api::list_visits_max; }
  bool is_spent() const { return visits_ > api::list_visits_max; }  // may_visit() has said so
  void charge(std::size_t visits) { visits_ = std::min(visits_ + visits, api::list_visits_max); }

 private:
  Step step(const ipam::PinnedView& plan) final;

  std::size_t visits_ = 0;
};

}  // namespace netbox
