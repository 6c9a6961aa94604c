#include "ipam/keys/key_table.hpp"

#include <bit>
#include <utility>

#include "ipam/model/plan_limits.hpp"

namespace ipam {
namespace {

static_assert(idempotency_keys_max < no_key_slot);

std::uint32_t short_hash(const KeyFingerprint& fingerprint) {
  return static_cast<std::uint32_t>(fingerprint.low);
}

std::uint32_t filter_bit(std::uint32_t hash) {
  return 1U << (hash >> key_slot_bits) % (32 - key_slot_bits);
}

}  // namespace

// A bucket that does not exist yet is still part of the bucket that it will be split from.
KeyTable::Bucket& KeyTable::bucket_of(std::uint32_t hash) const {
  const KeySlot span = std::bit_ceil(capacity_);
  const KeySlot number = hash & (span - 1);
  return at(buckets_, number < capacity_ ? number : number - span / 2);
}

void KeyTable::link(KeySlot slot) {
  Link& linked = at(links_, slot);
  Bucket& bucket = bucket_of(linked.hash);
  linked.next = bucket.head;
  bucket = {slot, bucket.filter | filter_bit(linked.hash)};
}

// Empties the bucket and links its entries again, which also rebuilds its filter.
void KeyTable::relink(Bucket& bucket, KeySlot except) {
  for (KeySlot next = std::exchange(bucket, {}).head; next != no_key_slot;) {
    const KeySlot slot = std::exchange(next, at(links_, next).next);
    if (slot != except) link(slot);
  }
}

KeySlot KeyTable::add_slot() {
  if (capacity_ % chunk_slots == 0) {
    entries_.push_back(std::make_unique<std::array<KeyEntry, chunk_slots>>());
    links_.push_back(std::make_unique<std::array<Link, chunk_slots>>());
    buckets_.push_back(std::make_unique<std::array<Bucket, chunk_slots>>());
  }
  const KeySlot added = capacity_++;
  if (added > 0) relink(at(buckets_, added - std::bit_floor(added)), no_key_slot);
  return added;
}

KeySlot KeyTable::insert(const KeyEntry& entry) {
  const KeySlot slot = first_free_ != no_key_slot
                           ? std::exchange(first_free_, at(links_, first_free_).next)
                           : add_slot();
  at(entries_, slot) = entry;
  at(links_, slot).hash = short_hash(entry.fingerprint);
  link(slot);
  ++size_;
  return slot;
}

void KeyTable::erase(KeySlot slot) {
  Link& erased = at(links_, slot);
  relink(bucket_of(erased.hash), slot);
  erased.next = std::exchange(first_free_, slot);
  if (--size_ == 0) *this = {};
}

const KeyEntry* KeyTable::find(const KeyFingerprint& fingerprint) const {
  if (size_ == 0) return nullptr;
  const std::uint32_t hash = short_hash(fingerprint);
  const Bucket bucket = bucket_of(hash);
  if ((bucket.filter & filter_bit(hash)) == 0) return nullptr;
  const KeyEntry* found = nullptr;
  for (KeySlot slot = bucket.head; slot != no_key_slot; slot = at(links_, slot).next) {
    if (at(links_, slot).hash != hash) continue;
    const KeyEntry& entry = at(entries_, slot);
    if (entry.fingerprint == fingerprint && (found == nullptr || entry.revision > found->revision))
      found = &entry;
  }
  return found;
}

std::size_t KeyTable::memory_bytes() const {
  return entries_.size() * chunk_slots * (sizeof(KeyEntry) + sizeof(Link) + sizeof(Bucket)) +
         3 * entries_.capacity() * sizeof(void*);
}

}  // namespace ipam
