// The tokens: by id, by name and by the hash of their secret. Part of the replicated state. Pure;
// owned by AddressPlan.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/model.hpp"

namespace ipam {

class TokenTable {
 public:
  // nullptr: no such token.
  const Token* find(TokenId id) const;
  const Token* find(std::string_view name) const;  // It finds only the tokens of programs.
  // The comparison takes as long for every hash that begins as a token's does.
  const Token* find(const base::Sha256& hash) const;

  // Returns the sessions and personal tokens of one person, oldest first.
  std::vector<const Token*> of_person(const std::string& identity) const;
  const Token* first_to_expire_of_people() const;
  std::size_t count_of_people() const { return by_person_.size(); }
  std::size_t count_of_programs() const { return names_.size(); }

  // Adds it, or replaces the one of the same id. REQUIRES: no other has its name.
  void put(Token token);
  // REQUIRES: it exists.
  Token remove(TokenId id);

  const std::map<TokenId, Token>& all() const { return tokens_; }

 private:
  void forget_keys(const Token& token);

  std::map<TokenId, Token> tokens_;
  std::map<std::string, TokenId, std::less<>> names_;
  std::multimap<std::uint64_t, TokenId> by_hash_;  // by how their hash begins
  // These two have only the tokens that have an owner.
  std::set<std::pair<std::string, TokenId>> by_person_;
  std::set<std::pair<TimeMs, TokenId>> by_expiry_;
};

// Returns a person's identity, which is a hash of the issuer and the subject. The name is not used,
// because names can change and be reused (OpenID Connect Core §5.7). The result is stored, so its
// format must never change.
std::string person_identity(const std::string& issuer, const std::string& subject);

// The issuer of an OpenID Connect provider is an HTTP URL instead.
inline bool is_directory_issuer(std::string_view issuer) { return issuer.starts_with("ldap:"); }

// The issuer that a node's settings give, and the one that its sign-ins use. They differ if the
// directory's search base has changed, which does not change who the people are.
struct Issuers {
  std::string configured = {};
  std::string active = {};

  // No sign-in can update the groups of a person from any other issuer.
  bool accept(const TokenOwner& owner) const;
};
Issuers issuers_of(const std::string& configured, const Counters& counters);

// Returns a phrase for the audit log, such as "the personal token laptop of alice".
// REQUIRES: the token has an owner.
std::string describe_person_token(const Token& token);

}  // namespace ipam
