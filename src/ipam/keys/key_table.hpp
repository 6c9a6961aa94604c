// A hash table of idempotency keys with 60 bytes per key and no further overhead. It uses linear
// hashing with chaining. Each new slot adds one bucket by splitting another, so the table never
// pauses to grow. Cache misses dominate its cost. The chains are therefore in a small array of
// their own, and a Bloom filter in each bucket spares most new keys the walk along its chain. Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

using KeySlot = std::uint32_t;
inline constexpr int key_slot_bits = 26;
inline constexpr KeySlot no_key_slot = (1U << key_slot_bits) - 1;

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

  KeyEntry& operator[](KeySlot slot) { return at(entries_, slot); }
  const KeyEntry& operator[](KeySlot slot) const { return at(entries_, slot); }
  std::size_t size() const { return size_; }
  std::size_t memory_bytes() const;

 private:
  struct Link {
    KeySlot next = no_key_slot;  // It continues the entry's bucket, or the free list.
    std::uint32_t hash = 0;      // Its low bits choose the bucket, and the others the filter's bit.
  };
  struct Bucket {
    KeySlot head : key_slot_bits = no_key_slot;
    std::uint32_t filter : 32 - key_slot_bits = 0;  // Each entry of the chain sets one bit.
  };
  static constexpr std::size_t chunk_slots = 4096;
  template <class T>
  using Chunks = std::vector<std::unique_ptr<std::array<T, chunk_slots>>>;

  template <class T>
  static T& at(const Chunks<T>& chunks, KeySlot index) {
    return (*chunks[index / chunk_slots])[index % chunk_slots];
  }
  Bucket& bucket_of(std::uint32_t hash) const;
  void link(KeySlot slot);
  void relink(Bucket& bucket, KeySlot except);
  KeySlot add_slot();

  Chunks<KeyEntry> entries_;
  Chunks<Link> links_;
  Chunks<Bucket> buckets_;
  KeySlot capacity_ = 0;  // There are as many buckets as slots.
  KeySlot first_free_ = no_key_slot;
  std::size_t size_ = 0;
};

}  // namespace ipam
