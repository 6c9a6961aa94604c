// A base class that reads one page of a list and computes the list's total length. The list is
// divided into sections (see bookmarks.hpp). The class first counts the objects in every section
// that is new or has changed. It then walks only the sections that contain the page. A subclass
// walks its objects in order, and reports which positions a change affects. This code does no I/O.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/filter/filter.hpp"
#include "netbox/core/bookmarks.hpp"
#include "netbox/core/filter_parameters.hpp"
#include "netbox/core/page.hpp"

namespace netbox {

inline constexpr ListPosition list_end{UINT64_MAX};

// Returns true if the query has this filter, with or without a lookup suffix such as `__ic`.
bool has_filter(const api::Query& query, std::string_view name);

class CountedWalk {
 public:
  // The `start` function of a list's action. It is a named type so that route() can add the cache.
  struct Start {
    std::shared_ptr<CountedWalk> walk;
    Bookmarks* cache = nullptr;

    api::Task<http::Response> operator()(api::Steps& steps) const {
      return walk->read(steps, cache);
    }
  };

  virtual ~CountedWalk() = default;
  // Makes read() complete the filter if some parameters depend on custom fields.
  void defer_filter(const api::Query& query, FilterTable table, ipam::ObjectKind kind);

 protected:
  // `name` identifies this kind of list in the cache key of its bookmarks.
  CountedWalk(std::string_view name, const api::Call& call, api::Filter filter, Page page);

  // This is called once, in the first step, after the filter was resolved.
  virtual void begin() = 0;
  // Walks the list in ascending order, starting at `from`. It must call reaches() for each position
  // and stop when that returns false. It must call counts() for each match at that position.
  virtual void walk_from(const ListPosition& from) = 0;
  // find_affected() calls `outdate` for each range of positions in which the change may add or
  // remove a match.
  using Outdate = std::function<void(const ListPosition& first, const ListPosition& last)>;
  virtual void find_affected(const ipam::ChangedPlace& change, const Outdate& outdate) const = 0;
  virtual bool may_stream() const { return false; }

  // Returns false if the walk has to stop before this position.
  bool reaches(const ListPosition& position);
  bool has_stopped() const { return stop_ != Stop::none; }
  // Counts a matching object. Returns true if it belongs on the page, in which case the caller must
  // add it to page().
  bool counts(std::uint64_t id);
  void charge(std::size_t visits) { budget_.charge(visits); }

  const ipam::PinnedView& plan() const { return *plan_; }
  const api::Filter& filter() const { return filter_; }
  const api::Caller& caller() const { return caller_; }
  bool is_strict() const { return is_strict_; }
  Page& page() { return page_; }
  const Page& page() const { return page_; }

 private:
  enum class Stop : std::uint8_t { none, at_end, paused };

  api::Task<http::Response> read(api::Steps& steps, Bookmarks* cache);
  std::vector<bool> load_bookmarks(const Bookmarks* cache);
  api::Task<> count_sections(api::Steps& steps, const std::vector<bool>& is_outdated);
  std::size_t skip_to_page();
  api::Task<> walk_section(api::Steps& steps, std::size_t section);
  bool is_counting() const { return !counted_.empty(); }
  bool is_streamed() const { return may_stream() && page_.is_streamed(); }

  api::Filter filter_;
  Page page_;
  const api::Caller caller_;
  const bool is_strict_;
  struct DeferredFilter {
    api::Query query;
    FilterTable table;
    ipam::ObjectKind kind;
  };
  std::optional<DeferredFilter> deferred_;
  bool reads_labels_ = false;  // The filter compares the slugs or the ids of labels.
  const api::PinnedPlan* plan_ = nullptr;  // This is a variable of read().
  StepBudget budget_;

  BookmarkedList list_;
  std::vector<Bookmark> counted_;  // This holds the new bookmarks while sections are counted.
  std::size_t section_visits_ = 0;
  // The part of the current section that remains to be walked.
  ListPosition position_;
  ListPosition end_;
  Stop stop_ = Stop::none;
};

}  // namespace netbox
