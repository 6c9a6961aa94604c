// An ordered set of small handles whose keys are read through them. It is a B-tree, because
// std::set takes 32 bytes beside each handle. This code does no I/O and is not thread-safe.
#pragma once

#include <absl/container/btree_set.h>

#include <cstddef>

#include "base/assert.hpp"

namespace ipam {

// T is a handle that is copied freely, and T() stands for none. KeyOf()(T) is its key, which does
// not change while the handle is in a tree.
template <class T, class KeyOf>
class BTree {
 public:
  using Key = decltype(KeyOf()(T()));

 private:
  // This tells a key from a handle, which can have the same type.
  struct Wanted {
    Key key;
  };
  struct IsBefore {
    using is_transparent = void;
    bool operator()(T a, T b) const { return KeyOf()(a) < KeyOf()(b); }
    bool operator()(T a, const Wanted& b) const { return KeyOf()(a) < b.key; }
    bool operator()(const Wanted& a, T b) const { return a.key < KeyOf()(b); }
  };
  using Items = absl::btree_set<T, IsBefore>;

 public:
  using Iterator = typename Items::const_iterator;  // insert() and erase() invalidate it.

  std::size_t size() const { return items_.size(); }
  bool empty() const { return items_.empty(); }
  Iterator begin() const { return items_.begin(); }
  Iterator end() const { return items_.end(); }
  Iterator lower_bound(const Key& key) const {
    return is_beyond(key) ? end() : items_.lower_bound(Wanted{key});
  }
  Iterator upper_bound(const Key& key) const {
    return is_beyond(key) ? end() : items_.upper_bound(Wanted{key});
  }
  // Returns T() if no item has the key.
  T find(const Key& key) const {
    const Iterator found = lower_bound(key);
    return found != end() && KeyOf()(*found) == key ? *found : T();
  }

  // Returns false and changes nothing if an item has the same key.
  bool insert(T item) {
    const std::size_t size_before = size();
    items_.insert(end(), item);
    return size() > size_before;
  }
  // REQUIRES: an item has the same key.
  void replace(T item) {
    const Iterator found = items_.find(item);
    ASSERT(found != end());
    const_cast<T&>(*found) = item;  // The order stays the same.
  }
  // Returns false if no item has the key.
  bool erase(const Key& key) { return items_.erase(Wanted{key}) > 0; }
  void clear() { items_.clear(); }

 private:
  // Most ids and addresses arrive in ascending order, and then need no search.
  bool is_beyond(const Key& key) const { return empty() || KeyOf()(*items_.rbegin()) < key; }

  Items items_;
};

}  // namespace ipam
