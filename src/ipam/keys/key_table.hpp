// A hash table of idempotency keys with 56 bytes per key and no further overhead. It uses linear
// hashing with chaining: slot n holds one entry and the head of bucket n, and each new slot splits
// one bucket. The table therefore never pauses to grow. Pure.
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
  KeySlot next = no_key_slot;  // The table's user links the entries with this field.
};

class KeyTable {
 public:
  // A fingerprint may be inserted more than once. A slot stays valid until it is erased.
  KeySlot insert(const KeyEntry& entry);
  void erase(KeySlot slot);
  // Returns the entry with the highest revision for this fingerprint, or nullptr.
  const KeyEntry* find(const KeyFingerprint& fingerprint) const;

  KeyEntry& operator[](KeySlot slot) { return at(slot).entry; }
  const KeyEntry& operator[](KeySlot slot) const { return at(slot).entry; }
  std::size_t size() const { return size_; }
  std::size_t memory_bytes() const;

 private:
  struct Slot {
    KeyEntry entry;
    KeySlot next_in_chain = no_key_slot;  // It continues the entry's bucket, or the free list.
    KeySlot bucket_head = no_key_slot;
  };
  static constexpr std::size_t chunk_slots = 1024;
  using Chunk = std::array<Slot, chunk_slots>;

  Slot& at(KeySlot slot) const { return (*chunks_[slot / chunk_slots])[slot % chunk_slots]; }
  KeySlot& head_of(const KeyFingerprint& fingerprint) const;
  void link(KeySlot slot);
  KeySlot add_slot();

  std::vector<std::unique_ptr<Chunk>> chunks_;
  KeySlot slots_ = 0;
  KeySlot first_free_ = no_key_slot;
  std::size_t size_ = 0;
};

}  // namespace ipam
