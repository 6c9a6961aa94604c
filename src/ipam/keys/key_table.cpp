#include "ipam/keys/key_table.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "ipam/model/plan_limits.hpp"

namespace ipam {
namespace {

static_assert(idempotency_keys_max < no_key_slot);

constexpr std::size_t shard_cells_min = 8;

std::uint32_t short_hash(const KeyFingerprint& fingerprint) {
  return static_cast<std::uint32_t>(fingerprint.low);
}

}  // namespace

// Returns the cell at which probing starts. The mapping preserves the order of the hashes, so
// rehashing writes a shard from front to back.
std::size_t KeyTable::Shard::home_of(std::uint32_t hash) const {
  return static_cast<std::size_t>(std::uint64_t{hash} * cells.size() >> 32);
}

void KeyTable::Shard::place(Cell cell) {
  std::size_t index = home_of(cell.hash);
  while (cells[index].slot != no_key_slot) index = after(index);
  cells[index] = cell;
}

// Inserts a cell that `used` already counts, and first grows the shard if it is too full. A shard
// grows by only a quarter, so that the memory per key always stays below 64 bytes.
void KeyTable::Shard::insert(Cell cell) {
  if (4 * used > 3 * cells.size()) {
    const std::size_t size = std::max(shard_cells_min, cells.size() + cells.size() / 4);
    for (const Cell& kept : std::exchange(cells, std::vector<Cell>(size)))
      if (kept.slot != no_key_slot) place(kept);
  }
  place(cell);
}

// Backward-shift deletion: each following cell moves into the gap, unless that would put it before
// the cell at which its probing starts.
void KeyTable::Shard::erase(Cell cell) {
  const auto distance = [this](std::size_t from, std::size_t to) {
    return from <= to ? to - from : to + cells.size() - from;
  };
  std::size_t gap = home_of(cell.hash);
  while (cells[gap].slot != cell.slot) gap = after(gap);
  for (std::size_t index = after(gap); cells[index].slot != no_key_slot; index = after(index))
    if (distance(home_of(cells[index].hash), index) >= distance(gap, index))
      cells[std::exchange(gap, index)] = cells[index];
  cells[gap] = {};
  --used;
}

KeySlot KeyTable::take_slot() {
  if (first_free_ != no_key_slot) return std::exchange(first_free_, (*this)[first_free_].next);
  if (slots_ % chunk_slots == 0)
    chunks_.push_back(std::make_unique<std::array<KeyEntry, chunk_slots>>());
  return slots_++;
}

KeySlot KeyTable::store(const KeyEntry& entry) {
  const KeySlot slot = take_slot();
  (*this)[slot] = entry;
  ++shards_[entry.fingerprint.high % shard_count].used;
  ++size_;
  return slot;
}

KeySlot KeyTable::insert(const KeyEntry& entry) {
  const KeySlot slot = store(entry);
  shards_[entry.fingerprint.high % shard_count].insert({short_hash(entry.fingerprint), slot});
  return slot;
}

void KeyTable::index_stored() {
  ASSERT(size_ == slots_);
  for (Shard& shard : shards_)
    shard.cells.assign(shard.used == 0 ? 0 : std::max(shard_cells_min, shard.used * 3 / 2), Cell());
  for (KeySlot slot = 0; slot < slots_; ++slot) {
    const KeyFingerprint& fingerprint = (*this)[slot].fingerprint;
    shards_[fingerprint.high % shard_count].place({short_hash(fingerprint), slot});
  }
}

void KeyTable::erase(KeySlot slot) {
  KeyEntry& erased = (*this)[slot];
  shards_[erased.fingerprint.high % shard_count].erase({short_hash(erased.fingerprint), slot});
  erased.next = std::exchange(first_free_, slot);
  if (--size_ == 0) *this = {};
}

const KeyEntry* KeyTable::find(const KeyFingerprint& fingerprint) const {
  const Shard& shard = shards_[fingerprint.high % shard_count];
  if (shard.used == 0) return nullptr;
  const std::uint32_t hash = short_hash(fingerprint);
  const KeyEntry* found = nullptr;
  for (std::size_t index = shard.home_of(hash); shard.cells[index].slot != no_key_slot;
       index = shard.after(index)) {
    if (shard.cells[index].hash != hash) continue;
    const KeyEntry& entry = (*this)[shard.cells[index].slot];
    if (entry.fingerprint == fingerprint && (found == nullptr || entry.revision > found->revision))
      found = &entry;
  }
  return found;
}

std::size_t KeyTable::memory_bytes() const {
  std::size_t bytes = sizeof *this + chunks_.size() * chunk_slots * sizeof(KeyEntry) +
                      chunks_.capacity() * sizeof(void*);
  for (const Shard& shard : shards_) bytes += shard.cells.capacity() * sizeof(Cell);
  return bytes;
}

}  // namespace ipam
