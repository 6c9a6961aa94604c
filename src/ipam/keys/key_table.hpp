// A hash table of idempotency keys that takes about 60 bytes per key. It is designed to minimize
// cache misses, which dominate its cost. Entries never move, and a separate index with linear
// probing locates them. Inserting a key therefore makes only one random memory access. The index is
// divided into shards that grow separately, so that rehashing never causes a long pause. This code
// does no I/O.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

using KeySlot = std::uint32_t;
inline constexpr KeySlot no_key_slot = std::numeric_limits<KeySlot>::max();

struct KeyEntry {
  KeyFingerprint fingerprint;
  std::uint64_t request_hash = 0;
  Revision revision;
  TimeMs deadline = 0;
  std::uint32_t bytes = 0;
  KeySlot next = no_key_slot;  // The user of the table links entries into lists with this field.
};

class KeyTable {
 public:
  // Inserts the entry and returns its slot, which stays valid until it is erased. The same
  // fingerprint may be inserted more than once.
  KeySlot insert(const KeyEntry& entry);
  // A start stores all entries and then indexes them once, which saves the rehashing. Until then,
  // the entries cannot be found or erased.
  KeySlot store(const KeyEntry& entry);
  void index_stored();
  void erase(KeySlot slot);
  // Returns the entry with the highest revision for this fingerprint, or nullptr.
  const KeyEntry* find(const KeyFingerprint& fingerprint) const;

  KeyEntry& operator[](KeySlot slot) { return (*chunks_[slot / chunk_slots])[slot % chunk_slots]; }
  const KeyEntry& operator[](KeySlot slot) const {
    return (*chunks_[slot / chunk_slots])[slot % chunk_slots];
  }
  std::size_t size() const { return size_; }
  std::size_t memory_bytes() const;

 private:
  struct Cell {
    std::uint32_t hash = 0;
    KeySlot slot = no_key_slot;
  };
  // One part of the hash index. At most three quarters of its cells are in use, so linear probing
  // always reaches an empty cell.
  struct Shard {
    std::vector<Cell> cells;
    std::size_t used = 0;

    std::size_t home_of(std::uint32_t hash) const;
    std::size_t after(std::size_t index) const { return index + 1 < cells.size() ? index + 1 : 0; }
    void place(Cell cell);
    void insert(Cell cell);
    void erase(Cell cell);
  };
  static constexpr std::size_t chunk_slots = 1024;
  static constexpr std::size_t shard_count = 256;

  KeySlot take_slot();

  std::vector<std::unique_ptr<std::array<KeyEntry, chunk_slots>>> chunks_;
  std::array<Shard, shard_count> shards_;
  KeySlot slots_ = 0;  // The number of slots that have ever been taken.
  // The head of the list of free slots, which is linked through KeyEntry::next.
  KeySlot first_free_ = no_key_slot;
  std::size_t size_ = 0;
};

}  // namespace ipam
