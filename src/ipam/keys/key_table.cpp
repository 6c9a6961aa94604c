#include "ipam/keys/key_table.hpp"

#include <bit>
#include <utility>

#include "base/assert.hpp"

namespace ipam {

// A bucket that does not exist yet is still part of the bucket that it will be split from.
KeySlot& KeyTable::head_of(const KeyFingerprint& fingerprint) const {
  const KeySlot span = std::bit_ceil(slots_);
  const KeySlot bucket = static_cast<KeySlot>(fingerprint.low) & (span - 1);
  return at(bucket < slots_ ? bucket : bucket - span / 2).bucket_head;
}

void KeyTable::link(KeySlot slot) {
  Slot& linked = at(slot);
  linked.next_in_chain = std::exchange(head_of(linked.entry.fingerprint), slot);
}

KeySlot KeyTable::add_slot() {
  if (slots_ % chunk_slots == 0) chunks_.push_back(std::make_unique<Chunk>());
  const KeySlot added = slots_++;
  if (added == 0) return added;
  KeySlot next = std::exchange(at(added - std::bit_floor(added)).bucket_head, no_key_slot);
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

void KeyTable::erase(KeySlot slot) {
  KeySlot* link = &head_of(at(slot).entry.fingerprint);
  for (; *link != slot; link = &at(*link).next_in_chain) ASSERT(*link != no_key_slot);
  *link = std::exchange(at(slot).next_in_chain, first_free_);
  first_free_ = slot;
  if (--size_ == 0) *this = {};
}

const KeyEntry* KeyTable::find(const KeyFingerprint& fingerprint) const {
  if (size_ == 0) return nullptr;
  const KeyEntry* found = nullptr;
  for (KeySlot slot = head_of(fingerprint); slot != no_key_slot; slot = at(slot).next_in_chain) {
    const KeyEntry& entry = at(slot).entry;
    if (entry.fingerprint == fingerprint && (found == nullptr || entry.revision > found->revision))
      found = &entry;
  }
  return found;
}

std::size_t KeyTable::memory_bytes() const {
  return chunks_.size() * sizeof(Chunk) + chunks_.capacity() * sizeof(void*);
}

}  // namespace ipam
