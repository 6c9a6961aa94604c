#include "ipam/keys/key_table.hpp"

#include <bit>
#include <utility>

#include "ipam/model/plan_limits.hpp"

namespace ipam {
namespace {

static_assert(idempotency_keys_max < no_key_slot);

std::uint32_t filter_bit(const KeyFingerprint& fingerprint) {
  return 1U << fingerprint.high % (32 - key_slot_bits);
}

}  // namespace

// A bucket that does not exist yet is still part of the bucket that it will be split from.
KeyTable::Bucket& KeyTable::bucket_of(const KeyFingerprint& fingerprint) const {
  const KeySlot span = std::bit_ceil(capacity_);
  const KeySlot number = static_cast<KeySlot>(fingerprint.low) & (span - 1);
  return bucket_at(number < capacity_ ? number : number - span / 2);
}

void KeyTable::link(KeySlot slot) {
  Slot& linked = at(slot);
  Bucket& bucket = bucket_of(linked.entry.fingerprint);
  linked.next_in_chain = bucket.head;
  bucket = {slot, bucket.filter | filter_bit(linked.entry.fingerprint)};
}

KeySlot KeyTable::add_slot() {
  if (capacity_ % chunk_slots == 0) {
    slots_.push_back(std::make_unique<std::array<Slot, chunk_slots>>());
    buckets_.push_back(std::make_unique<std::array<Bucket, chunk_slots>>());
  }
  const KeySlot added = capacity_++;
  if (added == 0) return added;
  KeySlot next = std::exchange(bucket_at(added - std::bit_floor(added)), {}).head;
  while (next != no_key_slot) link(std::exchange(next, at(next).next_in_chain));
  return added;
}

KeySlot KeyTable::insert(const KeyEntry& entry) {
  const KeySlot slot = first_free_ != no_key_slot
                           ? std::exchange(first_free_, at(first_free_).next_in_chain)
                           : add_slot();
  at(slot).entry = entry;
  link(slot);
  ++size_;
  return slot;
}

// The other entries of the chain are linked again, which also clears the entry's bit.
void KeyTable::erase(KeySlot slot) {
  KeySlot next = std::exchange(bucket_of(at(slot).entry.fingerprint), {}).head;
  while (next != no_key_slot) {
    const KeySlot one = std::exchange(next, at(next).next_in_chain);
    if (one != slot) link(one);
  }
  at(slot).next_in_chain = std::exchange(first_free_, slot);
  if (--size_ == 0) *this = {};
}

const KeyEntry* KeyTable::find(const KeyFingerprint& fingerprint) const {
  if (size_ == 0) return nullptr;
  const Bucket bucket = bucket_of(fingerprint);
  if ((bucket.filter & filter_bit(fingerprint)) == 0) return nullptr;
  const KeyEntry* found = nullptr;
  for (KeySlot slot = bucket.head; slot != no_key_slot; slot = at(slot).next_in_chain) {
    const KeyEntry& entry = at(slot).entry;
    if (entry.fingerprint == fingerprint && (found == nullptr || entry.revision > found->revision))
      found = &entry;
  }
  return found;
}

std::size_t KeyTable::memory_bytes() const {
  return slots_.size() * chunk_slots * (sizeof(Slot) + sizeof(Bucket)) +
         (slots_.capacity() + buckets_.capacity()) * sizeof(void*);
}

}  // namespace ipam
