// The idempotency keys of all command versions. Versions 1 and 2 store theirs in IdempotencyKeys,
// and later versions in KeyIndex. Every version searches both stores, because a retry can have a
// different command version than its first request. This code does no I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "ipam/index/idempotency.hpp"
#include "ipam/keys/key_index.hpp"
#include "ipam/model/boot_guard.hpp"

namespace ipam {

// The idempotency key of one command. It refers to the command, which must outlive it.
struct CommandKey {
  // `token` is the command's token, or nullptr if it has none.
  CommandKey(const Command& keyed, CommandVersion written_in, const Token* token);
  CommandKey(const CommandKey&) = delete;
  CommandKey& operator=(const CommandKey&) = delete;

  const Command& command;
  CommandVersion version;
  // For a signed-in person, keys belong to the person's identity, and `owner` points into this
  // string.
  std::string person;
  std::string_view owner;
  KeyFingerprint fingerprint;
};

struct KeyStore {
  void expire(const ExpiryClock& clock, std::vector<Change>& changes);
  // Returns true if the key is known and has not expired. `applied` is then complete, and the
  // command must not be executed.
  bool replay(const CommandKey& key, const ExpiryClock& clock, Applied& applied);
  // Returns whether the key is stored, even if it has expired.
  bool contains(const CommandKey& key) const;
  // Stores applied.outcome. REQUIRES: replay() returned false.
  void store(const CommandKey& key, Revision revision, TimeMs now, Applied& applied);
  // Keeps the remaining time of the keys with a revision above `after` when the clock is corrected.
  void shift(TimeMs by, Revision after, std::vector<Change>& changes);

  KeyUsage usage() const;

  IdempotencyKeys legacy;
  KeyIndex index;
};

}  // namespace ipam
