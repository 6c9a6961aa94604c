// Remembers the length of recently read lists and where their pages begin, so that only the first
// page of a list has to scan all of it. A write to the address plan makes the bookmarks obsolete.
// A position in the `next` link was rejected, because many clients compute the offsets themselves.
// This is not part of the replicated state. Pure; lives on the io thread.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "ipam/model/model.hpp"

namespace netbox {

// A page scans at most this many matching objects before its first one.
inline constexpr std::uint64_t objects_per_bookmark = 128;
// Each list takes half a byte per object.
inline constexpr std::size_t bookmarked_lists_max = 32;

// A position in a scan by VRF and address.
struct Bookmark {
  ipam::VrfId vrf;
  std::size_t window = 0;
  ipam::Prefix position;
};

struct BookmarkedList {
  std::string key;  // identifies the state, the filters and the VRFs that the caller may see
  std::uint64_t count = 0;
  std::vector<Bookmark> bookmarks;  // one for every objects_per_bookmark objects
};

class Bookmarks {
 public:
  std::shared_ptr<const BookmarkedList> find(const std::string& key) const {
    for (const auto& list : lists_)
      if (list->key == key) return list;
    return nullptr;
  }
  void keep(BookmarkedList list) {
    if (find(list.key) != nullptr) return;
    lists_.push_front(std::make_shared<const BookmarkedList>(std::move(list)));
    if (lists_.size() > bookmarked_lists_max) lists_.pop_back();
  }

 private:
  std::deque<std::shared_ptr<const BookmarkedList>> lists_;  // the newest first
};

}  // namespace netbox
