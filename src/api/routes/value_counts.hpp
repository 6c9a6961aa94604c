// Counts how often each string occurs, for GET /fields. One request looks up hundreds of thousands
// of strings, and std::unordered_map spent most of its time on divisions and on following pointers.
// This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace api {

class ValueCounts {
 public:
  using Entry = std::pair<std::string, std::uint64_t>;

  const std::vector<Entry>& entries() const { return entries_; }

  // Adds to the count of a known string. Returns false if the string is not known.
  bool increase(std::string_view value, std::uint64_t count) {
    const std::uint32_t hash = hash_of(value);
    const std::size_t mask = slots_.size() - 1;
    for (std::size_t at = hash & mask; slots_[at].number != 0; at = (at + 1) & mask) {
      if (slots_[at].hash != hash) continue;
      Entry& entry = entries_[slots_[at].number - 1];
      if (entry.first != value) continue;
      entry.second += count;
      return true;
    }
    return false;
  }

  // REQUIRES: the string is not known.
  void insert(std::string_view value, std::uint64_t count) {
    entries_.emplace_back(value, count);
    if (entries_.size() * 2 > slots_.size())
      for (const Slot slot : std::exchange(slots_, std::vector<Slot>(slots_.size() * 4)))
        if (slot.number != 0) place(slot);
    place({hash_of(value), static_cast<std::uint32_t>(entries_.size())});
  }

 private:
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t number = 0;  // The entries are numbered from 1, and an empty slot has 0.
  };

  static std::uint32_t hash_of(std::string_view value) {
    return static_cast<std::uint32_t>(std::hash<std::string_view>()(value));
  }
  void place(Slot slot) {
    const std::size_t mask = slots_.size() - 1;
    std::size_t at = slot.hash & mask;
    while (slots_[at].number != 0) at = (at + 1) & mask;
    slots_[at] = slot;
  }

  std::vector<Entry> entries_;
  std::vector<Slot> slots_ = std::vector<Slot>(16);  // The size is a power of two.
};

}  // namespace api
