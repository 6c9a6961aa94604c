#include "ipam/keys/key_index.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "base/sha256.hpp"
#include "ipam/model/outcome_summary.hpp"
#include "ipam/model/plan_limits.hpp"

namespace ipam {
namespace {

constexpr int expired_per_command_max = 4;

TimeMs retention_ms(std::uint32_t seconds) { return TimeMs{seconds} * 1000; }

KeyEntry key_entry_of(const KeyRecord& record, std::size_t outcome_bytes) {
  return {record.fingerprint, record.request_hash, record.revision, record.deadline,
          static_cast<std::uint32_t>(key_row_bytes + outcome_bytes)};
}

}  // namespace

KeyFingerprint fingerprint_of(std::string_view owner, std::string_view key) {
  fmt::memory_buffer text;
  text.append(owner);
  text.push_back('\n');
  text.append(key);
  const base::Sha256 hash = base::sha256({text.data(), text.size()});
  KeyFingerprint fingerprint;
  for (std::size_t i = 0; i < 8; ++i) {
    fingerprint.high = fingerprint.high << 8 | hash[i];
    fingerprint.low = fingerprint.low << 8 | hash[8 + i];
  }
  return fingerprint;
}

std::size_t KeyIndex::Owner::share() const {
  return std::max(keys * idempotency_bytes_per_key_max, bytes);
}

TimeMs KeyIndex::offset_of(Revision revision) const {
  const auto later = offsets_.lower_bound(revision);
  return later == offsets_.begin() ? 0 : std::prev(later)->second;
}

TimeMs KeyIndex::expiry_of(const KeyEntry& entry) const {
  return entry.deadline + offset_of(entry.revision);
}

KeyIndex::Front KeyIndex::front_of(Owners::iterator owner, std::uint32_t retention_seconds) const {
  const KeyEntry& entry = table_[owner->second.by_retention.at(retention_seconds).first];
  return {expiry_of(entry), entry.revision, owner, retention_seconds};
}

// Sets an owner's number of keys and bytes. The owner's node in `owners_by_share_` is reused to
// avoid a memory allocation, because this function runs for every idempotency key.
void KeyIndex::resize(Owners::iterator owner, std::size_t keys, std::size_t bytes) {
  Owner& usage = owner->second;
  auto node = owners_by_share_.extract({usage.share(), owner->first});
  bytes_ = bytes_ - usage.bytes + bytes;
  usage.keys = keys;
  usage.bytes = bytes;
  if (keys == 0) {
    owners_.erase(owner);
  } else if (node) {
    node.value().first = usage.share();
    owners_by_share_.insert(std::move(node));
  } else {
    owners_by_share_.emplace(usage.share(), owner->first);
  }
}

void KeyIndex::load(const KeyRecord& record, std::size_t outcome_bytes) {
  enqueue(record, table_.store(key_entry_of(record, outcome_bytes)));
}

void KeyIndex::enqueue(const KeyRecord& record, KeySlot slot) {
  const auto owner = owners_.try_emplace(record.owner).first;
  Queue& queue = owner->second.by_retention[record.retention_seconds];
  if (queue.first == no_key_slot) {
    queue.first = slot;
    fronts_.insert(front_of(owner, record.retention_seconds));
  } else {
    table_[queue.last].next = slot;
  }
  queue.last = slot;
  resize(owner, owner->second.keys + 1, owner->second.bytes + table_[slot].bytes);
}

void KeyIndex::remove(Front front, bool is_early, std::vector<Change>& changes) {
  Owner& owner = front.owner->second;
  Queue& queue = owner.by_retention.at(front.retention_seconds);
  const KeyEntry entry = table_[queue.first];
  table_.erase(std::exchange(queue.first, entry.next));
  auto node = fronts_.extract(front);
  ASSERT(!node.empty());
  if (entry.next == no_key_slot) {
    owner.by_retention.erase(front.retention_seconds);
  } else {
    node.value() = front_of(front.owner, front.retention_seconds);
    fronts_.insert(std::move(node));
  }
  resize(front.owner, owner.keys - 1, owner.bytes - entry.bytes);
  changes.emplace_back(KeyRemoved{entry.revision, is_early});
}

void KeyIndex::expire(TimeMs now, std::vector<Change>& changes) {
  for (int i = 0; i < expired_per_command_max; ++i) {
    if (fronts_.empty() || fronts_.begin()->expiry > now) return;
    remove(*fronts_.begin(), false, changes);
  }
}

KeyIndex::Front KeyIndex::next_victim() {
  const auto owner = owners_.find(owners_by_share_.rbegin()->second);
  Front victim = front_of(owner, owner->second.by_retention.begin()->first);
  for (const auto& [retention_seconds, queue] : owner->second.by_retention)
    victim = std::min(victim, front_of(owner, retention_seconds));
  return victim;
}

void KeyIndex::store(KeyRecord record, TimeMs now, std::size_t keys_max,
                     std::vector<Change>& changes) {
  const std::size_t bytes_max =
      std::max(keys_max * idempotency_bytes_per_key_max, legacy_key_bytes_max);
  const std::size_t outcome_bytes = counted_outcome_bytes(record.outcome);
  const std::size_t needed = key_row_bytes + outcome_bytes;
  // Evict keys until the new key fits, but free at most about twice the room that it needs. If the
  // limit was lowered, the store therefore shrinks gradually.
  const std::size_t keys_before = size();
  const std::size_t bytes_before = bytes_;
  while (size() > 0 && ((size() >= keys_max && keys_before - size() < 2) ||
                        (bytes_ + needed > bytes_max && bytes_before - bytes_ < 2 * needed))) {
    const Front victim = next_victim();
    remove(victim, victim.expiry > now, changes);
  }
  record.deadline = now + retention_ms(record.retention_seconds) - offset_of(record.revision);
  enqueue(record, table_.insert(key_entry_of(record, outcome_bytes)));
  changes.emplace_back(std::in_place_type<KeyStored>, std::move(record));
}

void KeyIndex::shift(TimeMs by, Revision after, std::vector<Change>& changes) {
  if (size() == 0) return;
  auto offset = offsets_.try_emplace(after, offset_of(after)).first;
  for (; offset != offsets_.end(); ++offset) {
    offset->second += by;
    changes.emplace_back(ClockOffsetPut{{offset->first, offset->second}});
  }
  for (const Front& front : std::exchange(fronts_, {}))
    fronts_.insert(front_of(front.owner, front.retention_seconds));
}

std::optional<TimeMs> KeyIndex::oldest_stored_at() const {
  const auto oldest = std::ranges::min_element(fronts_, {}, &Front::revision);
  if (oldest == fronts_.end()) return std::nullopt;
  return oldest->expiry - retention_ms(oldest->retention_seconds);
}

void KeyIndex::add_to(Digest& digest) const {
  for (const auto& [after, offset_ms] : offsets_) digest.add(ClockOffset{after, offset_ms});
  for (const auto& [name, owner] : owners_) {
    digest.add(name);
    for (const auto& [retention_seconds, queue] : owner.by_retention) {
      digest.add(retention_seconds);
      for (KeySlot slot = queue.first; slot != no_key_slot; slot = table_[slot].next) {
        const KeyEntry& entry = table_[slot];
        digest.add(entry.fingerprint);
        digest.add(entry.request_hash);
        digest.add(entry.revision);
        digest.add(entry.deadline);
        digest.add(entry.bytes);
      }
    }
  }
}

}  // namespace ipam
