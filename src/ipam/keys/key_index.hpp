// The index of idempotency keys for command version 3 and later. It decides whether a key is known,
// and which keys expire or are evicted. The stored outcomes of the commands are not kept in memory,
// because only a retry needs them. This code does no I/O.
//
// Keys with the same owner and the same retention time form a queue. The queue is in revision
// order, which is also the order in which its keys expire. Keys are removed only from the front. An
// expired key in the middle of a queue is ignored until it reaches the front, and the same key can
// be stored again in the meantime.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/keys/key_table.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/digest.hpp"

namespace ipam {

// The estimated size of an idempotency key's database row, not counting the stored outcome.
inline constexpr std::size_t key_row_bytes = 64;

// REQUIRES: the owner contains no line feed.
KeyFingerprint fingerprint_of(std::string_view owner, std::string_view key);

class KeyIndex {
 public:
  KeyIndex() = default;
  // Copying is disabled because the members hold references to each other.
  KeyIndex(const KeyIndex&) = delete;
  KeyIndex& operator=(const KeyIndex&) = delete;

  // Returns the key's entry, which may have expired, or nullptr. The pointer is valid until the
  // index changes.
  const KeyEntry* find(const KeyFingerprint& fingerprint) const { return table_.find(fingerprint); }
  TimeMs expiry_of(const KeyEntry& entry) const;
  bool has_owner(std::string_view owner) const { return owners_.contains(owner); }

  // Removes some of the keys that have expired by `now`. The number per call is limited, so that no
  // command is delayed for long.
  void expire(TimeMs now, std::vector<Change>& changes);
  // Sets the record's deadline and stores the record. Older keys are evicted if the index exceeds
  // `keys_max` keys or the corresponding byte limit. Eviction takes keys from the owner that uses
  // the largest share, starting with the keys that expire first.
  // REQUIRES: the revision is higher than that of all stored keys.
  void store(KeyRecord record, TimeMs now, std::size_t keys_max, std::vector<Change>& changes);
  // Adds `by` to the expiry time of all keys with a revision above `after`.
  void shift(TimeMs by, Revision after, std::vector<Change>& changes);

  // These three functions load the stored state. Load all clock offsets first, and then the keys in
  // revision order. `outcome_bytes` comes from counted_outcome_bytes(), so the record's outcome
  // may be left empty.
  void load(const ClockOffset& offset) { offsets_[offset.after] = offset.offset_ms; }
  void load(const KeyRecord& record, std::size_t outcome_bytes);
  void finish_loading() { table_.index_stored(); }

  std::size_t size() const { return table_.size(); }
  std::size_t bytes() const { return bytes_; }
  std::size_t memory_bytes() const { return table_.memory_bytes(); }
  // Returns the time at which the oldest key was stored. The cost is proportional to the number of
  // queues.
  std::optional<TimeMs> oldest_stored_at() const;
  // Adds the index to the digest. An index that has never had a key leaves the digest unchanged.
  void add_to(Digest& digest) const;

 private:
  struct Queue {
    KeySlot first = no_key_slot;
    KeySlot last = no_key_slot;
  };
  struct Owner {
    std::map<std::uint32_t, Queue> by_retention;
    std::size_t keys = 0;
    std::size_t bytes = 0;

    // Returns the owner's share of the key limit or of the byte limit, whichever is larger.
    std::size_t share() const;
  };
  using Owners = std::map<std::string, Owner, std::less<>>;
  struct Front {
    TimeMs expiry = 0;
    Revision revision;
    Owners::iterator owner;
    std::uint32_t retention_seconds = 0;

    friend bool operator<(const Front& a, const Front& b) {
      return std::pair(a.expiry, a.revision) < std::pair(b.expiry, b.revision);
    }
  };

  TimeMs offset_of(Revision revision) const;
  Front front_of(Owners::iterator owner, std::uint32_t retention_seconds) const;
  Front next_victim();
  void remove(Front front, bool is_early, std::vector<Change>& changes);
  void enqueue(const KeyRecord& record, KeySlot slot);
  void resize(Owners::iterator owner, std::size_t keys, std::size_t bytes);

  KeyTable table_;
  Owners owners_;
  std::set<Front> fronts_;  // the first key of every queue
  std::set<std::pair<std::size_t, std::string_view>> owners_by_share_;
  std::map<Revision, TimeMs> offsets_;
  std::size_t bytes_ = 0;
};

}  // namespace ipam
