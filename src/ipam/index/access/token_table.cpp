#include "ipam/index/access/token_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

#include "base/assert.hpp"

namespace ipam {

namespace {

std::uint64_t beginning_of(const base::Sha256& hash) {
  std::uint64_t value = 0;
  for (std::size_t i = 0; i < sizeof value; ++i) value = value << 8 | hash[i];
  return value;
}

}  // namespace

const Token* TokenTable::find(TokenId id) const {
  const auto it = tokens_.find(id);
  return it == tokens_.end() ? nullptr : &it->second;
}

const Token* TokenTable::find(std::string_view name) const {
  const auto it = names_.find(name);
  return it == names_.end() ? nullptr : &tokens_.at(it->second);
}

const Token* TokenTable::find(const base::Sha256& hash) const {
  const auto [begin, end] = by_hash_.equal_range(beginning_of(hash));
  for (auto it = begin; it != end; ++it) {
    const Token& token = tokens_.at(it->second);
    if (base::equal_in_constant_time(token.hash, hash)) return &token;
  }
  return nullptr;
}

std::vector<const Token*> TokenTable::of_person(const std::string& identity) const {
  std::vector<const Token*> found;
  for (auto it = by_person_.lower_bound({identity, TokenId()});
       it != by_person_.end() && it->first == identity; ++it)
    found.push_back(&tokens_.at(it->second));
  return found;
}

const Token* TokenTable::first_to_expire_of_people() const {
  return by_expiry_.empty() ? nullptr : &tokens_.at(by_expiry_.begin()->second);
}

void TokenTable::put(Token token) {
  const TokenId id = token.id;
  if (const auto it = tokens_.find(id); it != tokens_.end()) forget_keys(it->second);
  if (token.owner) {
    by_person_.emplace(token.owner->identity, id);
    by_expiry_.emplace(token.expires_at.value(), id);
  } else {
    const bool is_free = names_.emplace(token.name, id).second;
    ASSERT(is_free);
  }
  by_hash_.emplace(beginning_of(token.hash), id);
  tokens_.insert_or_assign(id, std::move(token));
}

Token TokenTable::remove(TokenId id) {
  const auto it = tokens_.find(id);
  ASSERT(it != tokens_.end());
  forget_keys(it->second);
  Token removed = std::move(it->second);
  tokens_.erase(it);
  return removed;
}

void TokenTable::forget_keys(const Token& token) {
  if (token.owner) {
    by_person_.erase({token.owner->identity, token.id});
    by_expiry_.erase({token.expires_at.value(), token.id});
  } else {
    names_.erase(token.name);
  }
  const auto [begin, end] = by_hash_.equal_range(beginning_of(token.hash));
  for (auto it = begin; it != end; ++it)
    if (it->second == token.id) {
      by_hash_.erase(it);
      return;
    }
}

std::string person_identity(const std::string& issuer, const std::string& subject) {
  constexpr std::ptrdiff_t bytes_kept = 16;
  const base::Sha256 hash = base::sha256(issuer + '\n' + subject);
  return fmt::format("{:02x}", fmt::join(hash.begin(), hash.begin() + bytes_kept, ""));
}

bool Issuers::accept(const TokenOwner& owner) const {
  return owner.identity == person_identity(active, owner.subject) ||
         owner.identity == person_identity(configured, owner.subject);
}

Issuers issuers_of(const std::string& configured, const Counters& counters) {
  const bool is_recorded = is_directory_issuer(configured) && !counters.directory_issuer.empty();
  return {configured, is_recorded ? counters.directory_issuer : configured};
}

std::string describe_person_token(const Token& token) {
  const TokenOwner& owner = *token.owner;
  if (owner.is_session) return "a session of " + owner.name;
  return std::string(owner.is_read_only ? "the read-only" : "the") + " personal token " +
         token.name + " of " + owner.name;
}

}  // namespace ipam
