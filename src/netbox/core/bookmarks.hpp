// A cache that speeds up paging by offset. A recently read list is divided into sections, and a
// bookmark stores each section's start and number of objects. Only the first page request therefore
// scans the whole list. After a write, only the changed sections are counted again (see
// counted_walk.hpp). A cursor in the `next` link would not be enough, because many clients compute
// offsets themselves. The cache is not part of the replicated state. This code does no I/O and runs
// on the io thread.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "ipam/index/lookups/recent_changes.hpp"

namespace netbox {

// A section ends after this many matching objects, so the bookmarks take about half a byte per
// object.
inline constexpr std::uint32_t objects_per_bookmark = 128;
inline constexpr std::size_t bookmarked_lists_max = 32;

// A position in the sort order of a list.
struct ListPosition {
  std::uint64_t id = 0;      // the id of the object, or of its VRF if the list is sorted by address
  ipam::Prefix prefix = {};  // For a single address, the prefix length is 0.

  friend auto operator<=>(const ListPosition&, const ListPosition&) = default;
};

// One section of a list. It extends from `first` up to the start of the next section.
struct Bookmark {
  ListPosition first;
  std::uint32_t count = 0;
};

struct BookmarkedList {
  // The cache key. It identifies the list's filters and the VRFs that the caller may see.
  std::string key;
  // The counts were correct when `changes` was at the position `mark`.
  std::weak_ptr<ipam::RecentChanges> changes;
  ipam::RecentChanges::Mark mark = 0;
  // The sections of the list, in ascending order.
  std::shared_ptr<const std::vector<Bookmark>> bookmarks;
};

class Bookmarks {
 public:
  // Returns the cached list with this key, or nullptr. The pointer is valid until the next call of
  // keep().
  const BookmarkedList* find(const std::string& key) const {
    for (const BookmarkedList& list : lists_)
      if (list.key == key) return &list;
    return nullptr;
  }
  void keep(BookmarkedList list) {
    std::erase_if(lists_, [&list](const BookmarkedList& other) { return other.key == list.key; });
    lists_.push_front(std::move(list));
    if (lists_.size() > bookmarked_lists_max) lists_.pop_back();
  }

 private:
  std::deque<BookmarkedList> lists_;  // the most recently read list first
};

}  // namespace netbox
