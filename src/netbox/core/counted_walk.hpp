// Reads one page of a list together with the length of the list. It first counts the sections that
// the bookmarks lack or that have changed, and then walks only the sections that hold the page.
// A subclass walks its objects in order, and says which positions a change affects. Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/filter/filter.hpp"
#include "netbox/core/bookmarks.hpp"
#include "netbox/core/page.hpp"

namespace netbox {

inline constexpr ListPosition list_end{UINT64_MAX};

// Returns true if the query has this filter, with or without a lookup.
bool has_filter(const api::Query& query, std::string_view name);

class CountedWalk : public Walk {
 public:
  // The bookmarks must outlive this object.
  void use(Bookmarks& bookmarks) { bookmarks_ = &bookmarks; }

 protected:
  // `name` tells this kind of list from the others.
  CountedWalk(std::string_view name, const api::Call& call, api::Filter filter, Page page);

  // This is called once, in the first step, after the filter was resolved.
  virtual void begin() = 0;
  // Calls reaches() for ascending positions from `from` on until it returns false, and counts() for
  // each match at the position last reached.
  virtual void walk_from(const ListPosition& from) = 0;
  // Reports the positions from `first` to `last` at which the change may add or remove a match.
  using Outdate = std::function<void(const ListPosition& first, const ListPosition& last)>;
  virtual void find_affected(const ipam::ChangedPlace& change, const Outdate& outdate) const = 0;

  // Returns false if the walk has to stop before this position.
  bool reaches(const ListPosition& position);
  bool has_stopped() const { return stop_ != Stop::none; }
  // Returns true if the object is on the page. The caller then adds it to page().
  bool counts(std::uint64_t id);

  const ipam::PinnedView& plan() const { return *plan_; }
  const api::Filter& filter() const { return filter_; }
  Page& page() { return page_; }
  const Page& page() const { return page_; }

 private:
  enum class Stop : std::uint8_t { none, at_end, paused };

  std::optional<http::Response> go_on(const ipam::PinnedView& plan) final;
  void find_outdated_sections();
  bool count_outdated_sections();
  void finish_counting();
  bool fill_page();
  // Returns false if the step ends before the section does.
  bool walk_section();

  api::Filter filter_;
  Page page_;
  Bookmarks* bookmarks_ = nullptr;
  bool reads_labels_ = false;  // The filter compares the slugs or the ids of labels.
  const ipam::PinnedView* plan_ = nullptr;

  BookmarkedList list_;
  std::vector<bool> is_outdated_;  // It has one element for each bookmark while they are counted.
  std::vector<Bookmark> counted_;  // These replace the bookmarks.
  std::size_t section_visits_ = 0;
  std::size_t section_ = 0;  // The index of the bookmark whose section is being walked.
  std::optional<ListPosition> position_;  // It is empty between two sections.
  ListPosition end_;
  Stop stop_ = Stop::none;
};

}  // namespace netbox
