// The commands for the sessions and personal tokens of people. No command holds a secret, only its
// hash.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ipam/model/access/grant.hpp"
#include "ipam/model/commands/tokens.hpp"

namespace ipam {

// Sessions and personal tokens keep only the groups that had a grant at the last sign-in, so their
// refusals end with this text. Refusals are stored, so a new wording needs a new command version.
inline constexpr const char* new_groups_advice =
    ". If you have joined a group, or your group has received its first grant, sign in to the web "
    "UI again";

// Signs in a person after a node has verified the person with the identity provider. The command
// also updates the name and the groups in all of the person's tokens. Its outcome is the new
// session. The outcome is std::monostate if no grant applies, if an API token has the same name, or
// if `name` is empty. A node that refuses the person still sends the command, with an empty name,
// so that the groups are updated.
struct SignIn {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string issuer = {};
  std::string subject = {};
  std::string name = {};
  std::vector<std::string> groups = {};  // at most person_groups_max groups
  base::Sha256 hash{};
  std::uint64_t ttl_seconds = 0;

  static void fields(auto& it, auto visit) {
    visit(it.issuer, it.subject, it.name, it.groups, it.hash, it.ttl_seconds);
  }
  friend bool operator==(const SignIn&, const SignIn&) = default;
};

// Creates a personal token. The request must be authenticated with a session.
struct CreatePersonalToken {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::own_tokens,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string name = {};
  bool is_read_only = false;
  base::Sha256 hash{};
  std::uint64_t ttl_seconds = 0;

  static void fields(auto& it, auto visit) {
    visit(it.name, it.is_read_only, it.hash, it.ttl_seconds);
  }
  friend bool operator==(const CreatePersonalToken&, const CreatePersonalToken&) = default;
};

// Revokes a session or a personal token of the person who sends the command. It needs no grant.
struct RevokeOwnToken {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::own_tokens,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  TokenReference token = {};

  static void fields(auto& it, auto visit) { visit(it.token); }
  friend bool operator==(const RevokeOwnToken&, const RevokeOwnToken&) = default;
};

// Revokes all sessions and personal tokens of everybody who has this name or subject.
struct RevokePerson {
  static constexpr CommandTraits traits{.since = 4, .permission = Permission::admin,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string name = {};

  static void fields(auto& it, auto visit) { visit(it.name); }
  friend bool operator==(const RevokePerson&, const RevokePerson&) = default;
};

struct AccountUpdate {
  std::string identity = {};
  AccountState account = AccountState::active;
  std::string name = {};                 // If this is empty, the person keeps their name.
  std::vector<std::string> groups = {};  // These are sorted, and each has a grant.

  static void fields(auto& it, auto visit) { visit(it.identity, it.account, it.name, it.groups); }
  friend bool operator==(const AccountUpdate&, const AccountUpdate&) = default;
};

struct CreatorUpdate {
  TokenId token = {};
  std::string subject = {};
  AccountState account = AccountState::active;

  static void fields(auto& it, auto visit) { visit(it.token, it.subject, it.account); }
  friend bool operator==(const CreatorUpdate&, const CreatorUpdate&) = default;
};

struct GroupUpdate {
  GrantId grant = {};
  GroupDoubt doubt = {};

  static void fields(auto& it, auto visit) { visit(it.grant, it.doubt); }
  friend bool operator==(const GroupUpdate&, const GroupUpdate&) = default;
};

// Stores differences that the leader has found in the directory. It skips the tokens and grants
// that no longer exist, and the people about whom the state has newer data.
struct FollowDirectory {
  static constexpr CommandTraits traits{.since = 7, .permission = Permission::server,
                                        .in_transaction = false, .cost = CommandCost::one_record};
  std::string issuer = {};  // It becomes Counters::directory_issuer if that is still empty.
  Revision as_of = {};      // The directory was read after this revision.
  // Together, these have at most directory_updates_max elements.
  std::vector<AccountUpdate> accounts = {};
  std::vector<CreatorUpdate> creators = {};
  std::vector<GroupUpdate> groups = {};

  std::size_t size() const { return accounts.size() + creators.size() + groups.size(); }

  static void fields(auto& it, auto visit) {
    visit(it.issuer, it.as_of, it.accounts, it.creators, it.groups);
  }
  friend bool operator==(const FollowDirectory&, const FollowDirectory&) = default;
};

}  // namespace ipam
