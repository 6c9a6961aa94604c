#include "ipam/keys/idempotency.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/model/versions.hpp"

namespace ipam {

namespace {

constexpr int forgotten_per_command_max = 4;

std::size_t bytes_of(const StoredOutcome& stored) {
  return stored.key.size() + stored.outcome.size();
}

}  // namespace

IdempotencyKey owned_key(const Command& command, CommandVersion version) {
  IdempotencyKey key = command.idempotency;
  if (!key.key.empty() && command.token && rules_of(version).keys_belong_to_tokens)
    key.key = fmt::format("{}\n{}", command.actor, key.key);
  return key;
}

const StoredOutcome* IdempotencyKeys::find(std::string_view key) const {
  const auto it = by_key_.find(key);
  return it == by_key_.end() ? nullptr : &*it;
}

std::size_t IdempotencyKeys::Owned::part() const {
  return std::max(by_time.size() * legacy_key_bytes_max, bytes * legacy_keys_max);
}

// Keys of version 1 have no owner, so for them the one that has most is all of them.
void IdempotencyKeys::count(const StoredOutcome& stored, bool is_added) {
  const std::size_t owner_end = stored.key.rfind('\n');
  const auto owner =
      by_owner_.try_emplace(stored.key.substr(0, owner_end == std::string::npos ? 0 : owner_end))
          .first;
  Owned& owned = owner->second;
  owners_by_part_.erase({owned.part(), owner->first});
  for (auto* keys : {&by_time_, &owned.by_time}) {
    if (is_added) keys->insert(&stored);
    else keys->erase(&stored);
  }
  for (std::size_t* bytes : {&bytes_, &owned.bytes})
    *bytes = is_added ? *bytes + bytes_of(stored) : *bytes - bytes_of(stored);
  if (owned.by_time.empty()) by_owner_.erase(owner);
  else owners_by_part_.emplace(owned.part(), owner->first);
}

void IdempotencyKeys::forget(const StoredOutcome& stored, std::vector<Change>& changes) {
  const auto it = by_key_.find(stored);
  ASSERT(it != by_key_.end());
  count(*it, false);
  changes.push_back(OutcomeForgotten{it->key});
  by_key_.erase(it);
}

void IdempotencyKeys::forget_next(std::vector<Change>& changes) {
  forget(**by_time_.begin(), changes);
}

void IdempotencyKeys::forget(TimeMs now, std::vector<Change>& changes) {
  for (int i = 0; i < forgotten_per_command_max; ++i) {
    if (by_time_.empty() || (*by_time_.begin())->forgotten_at > now) return;
    forget_next(changes);
  }
}

void IdempotencyKeys::store(const IdempotencyKey& key, Revision revision, TimeMs now,
                            const Outcome& outcome, std::vector<Change>& changes) {
  StoredOutcome stored;
  stored.key = key.key;
  stored.request_hash = key.request_hash;
  stored.forgotten_at = now + TimeMs{key.retention_seconds} * 1000;
  stored.revision = revision;
  stored.outcome = encode_outcome(outcome);
  while (!by_key_.empty() && (by_key_.size() >= legacy_keys_max ||
                              bytes_ + bytes_of(stored) > legacy_key_bytes_max))
    forget(**by_owner_.find(owners_by_part_.rbegin()->second)->second.by_time.begin(), changes);
  changes.push_back(OutcomeStored{stored});
  load(std::move(stored));
}

void IdempotencyKeys::load(StoredOutcome stored) {
  const auto [it, is_new] = by_key_.insert(std::move(stored));
  ASSERT(is_new);
  count(*it, true);
}

void IdempotencyKeys::move_ends(TimeMs by, Revision revision, std::vector<Change>& changes) {
  const IdempotencyKeys before = std::exchange(*this, {});
  for (StoredOutcome later : before.by_key_) {
    if (later.revision > revision) {
      later.forgotten_at = std::max<TimeMs>(later.forgotten_at + by, 0);
      changes.push_back(OutcomeStored{later});
    }
    load(std::move(later));
  }
}

void IdempotencyKeys::for_each(const std::function<void(const StoredOutcome&)>& visit) const {
  for (const StoredOutcome& stored : by_key_) visit(stored);
}

Outcome stored_outcome(const StoredOutcome& stored) {
  auto outcome = decode_outcome(stored.outcome);
  ASSERT(outcome);
  return *std::move(outcome);
}

Error key_reused(std::string_view key, Revision revision) {
  return {ErrorCode::idempotency_key_reused,
          fmt::format("the idempotency key {} came with another request before, at revision {}; "
                      "nothing was done: use a new key for a new request",
                      key, revision.value())};
}

}  // namespace ipam
