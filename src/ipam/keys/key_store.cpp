#include "ipam/keys/key_store.hpp"

#include <algorithm>

#include "ipam/model/outcome_codec.hpp"
#include "ipam/model/outcome_summary.hpp"
#include "ipam/model/versions.hpp"

namespace ipam {
namespace {

// Looks up an idempotency key in the store for command versions 1 and 2. As in KeyIndex, a key that
// was stored without an owner matches every caller.
const StoredOutcome* find_legacy(const IdempotencyKeys& keys, const CommandKey& key) {
  if (keys.size() == 0) return nullptr;
  const StoredOutcome* const owned = keys.find(owned_key(key.command, key.version).key);
  return owned != nullptr || !key.command.token ? owned : keys.find(key.command.idempotency.key);
}

// The actor name of a client that authenticates with the local.token file. Before command version
// 4, that client's idempotency keys had no owner.
constexpr std::string_view local_token_owner = "cli";

std::string_view key_owner(const Command& command, CommandVersion version) {
  const bool is_local =
      command.actor == local_token_owner && rules_of(version).local_token_owns_keys;
  return command.token || !command.groups.empty() || is_local ? command.actor : std::string_view();
}

const KeyEntry* find_indexed(const KeyIndex& index, const CommandKey& key) {
  const KeyEntry* const owned = index.find(key.fingerprint);
  // Also look for the key under the owner "cli". During an upgrade, a lagging node can propose a
  // retry in an older command version, in which this client's keys have no owner.
  if (owned == nullptr && key.owner.empty() && key.command.actor == local_token_owner)
    return index.find(fingerprint_of(local_token_owner, key.command.idempotency.key));
  if (owned != nullptr || key.owner.empty() || !index.has_owner("")) return owned;
  return index.find(fingerprint_of("", key.command.idempotency.key));
}

}  // namespace

CommandKey::CommandKey(const Command& keyed, CommandVersion written_in, const Token* token)
    : command(keyed),
      version(written_in),
      // A person's idempotency keys are owned by a newline followed by the person's identity. This
      // cannot collide with a token's name, because names have no control characters.
      person(token != nullptr && token->owner ? '\n' + token->owner->identity : std::string()),
      owner(person.empty() ? key_owner(keyed, written_in) : person),
      fingerprint(fingerprint_of(owner, keyed.idempotency.key)) {}

void KeyStore::expire(const ExpiryClock& clock, std::vector<Change>& changes) {
  const TimeMs now = std::min(clock.now, clock.time_for(Revision()));
  legacy.forget(now, changes);
  index.expire(now, changes);
}

bool KeyStore::replay(const CommandKey& key, const ExpiryClock& clock, Applied& applied) {
  const IdempotencyKey& given = key.command.idempotency;
  const auto is_retry = [&](std::uint64_t request_hash, Revision revision) {
    applied.replayed = request_hash == given.request_hash;
    if (applied.replayed)
      applied.first_revision = revision;
    else
      applied.outcome = key_reused(given.key, revision);
    return applied.replayed;
  };
  if (const StoredOutcome* const known = find_legacy(legacy, key)) {
    if (known->forgotten_at > clock.time_for(known->revision)) {
      if (is_retry(known->request_hash, known->revision)) applied.outcome = stored_outcome(*known);
      return true;
    }
    legacy.forget(*known, applied.changes);
  }
  const KeyEntry* const known = find_indexed(index, key);
  if (known == nullptr || index.expiry_of(*known) <= clock.time_for(known->revision)) return false;
  applied.needs_stored_outcome = is_retry(known->request_hash, known->revision);
  return true;
}

bool KeyStore::contains(const CommandKey& key) const {
  return find_legacy(legacy, key) != nullptr || find_indexed(index, key) != nullptr;
}

void KeyStore::store(const CommandKey& key, Revision revision, TimeMs now, Applied& applied) {
  const Rules& rules = rules_of(key.version);
  if (!rules.keys_are_indexed)
    return legacy.store(owned_key(key.command, key.version), revision, now, applied.outcome,
                        applied.changes);
  const IdempotencyKey& given = key.command.idempotency;
  index.store({.revision = revision,
               .fingerprint = key.fingerprint,
               .owner = std::string(key.owner),
               .request_hash = given.request_hash,
               .retention_seconds = given.retention_seconds,
               .outcome = rules.wording_is_not_replicated ? encode_with_summary(applied.outcome)
                                                          : encode_outcome(applied.outcome)},
              now, given.keys_max > 0 ? given.keys_max : idempotency_keys_default, applied.changes);
}

void KeyStore::shift(TimeMs by, Revision after, std::vector<Change>& changes) {
  legacy.move_ends(by, after, changes);
  index.shift(by, after, changes);
}

KeyUsage KeyStore::usage() const {
  return {legacy.size() + index.size(), legacy.bytes() + index.bytes(), index.oldest_stored_at()};
}

}  // namespace ipam
