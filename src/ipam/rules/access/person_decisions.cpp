// Decides the commands for the sessions and personal tokens of people, and for what the directory
// says about them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

#include "base/assert.hpp"
#include "ipam/rules/decision.hpp"

namespace ipam {
namespace {

bool is_name_of_token(const Decision& decision, std::string_view name) {
  const Token* const token = decision.plan.tokens().find(name);
  const ExpiryClock clock{decision.counters.now, decision.boot_guard};
  return token != nullptr &&
         (!decision.rules.expired_tokens_free_their_name || !clock.has_expired(*token));
}

void store_person_token(Decision& decision, Token token) {
  decision.changes.push_back(TokenPut{token});
  decision.plan.put_token(std::move(token));
}

void drop_person_token(Decision& decision, TokenId id) {
  decision.changes.push_back(TokenRevoked{id});
  decision.plan.remove_token(id);
}

const Token* first_expired_of_people(const Decision& decision) {
  const Token* const first = decision.plan.tokens().first_to_expire_of_people();
  const ExpiryClock clock{decision.counters.now, decision.boot_guard};
  return first != nullptr && clock.has_expired(*first) ? first : nullptr;
}

void drop_expired_of_people(Decision& decision) {
  for (std::size_t count = 0; count < expired_per_sign_in_max; ++count) {
    const Token* const expired = first_expired_of_people(decision);
    if (expired == nullptr) return;
    drop_person_token(decision, expired->id);
  }
}

bool has_room_for_people(const Decision& decision) {
  return decision.plan.tokens().count_of_people() < people_tokens_max ||
         first_expired_of_people(decision) != nullptr;
}

Error no_room_for_people() {
  return {ErrorCode::too_many_tokens,
          fmt::format("the cluster already has {} sessions and personal tokens, which is the "
                      "maximum. An admin can revoke some with ipam token revoke --user",
                      people_tokens_max)};
}

Checked check_new_hash(const Decision& decision, const base::Sha256& hash) {
  if (decision.plan.tokens().find(hash) == nullptr) return {};
  return std::unexpected(
      Error{ErrorCode::invalid_argument, "a token with this secret already exists"});
}

// Gives the token an id, a revision, and creation and expiry times, and then stores it.
Token issue_person_token(Decision& decision, Token token, std::uint64_t ttl_seconds) {
  token.id = TokenId(decision.counters.next_token++);
  token.created_at = decision.counters.now;
  token.expires_at = decision.counters.now + static_cast<TimeMs>(ttl_seconds) * 1000;
  token.revision = decision.revision;
  store_person_token(decision, token);
  return token;
}

// Lists the groups that only `token` has. Quotes separate DNs, which have commas.
std::string group_difference(std::string_view title, const Token& token, const Token& other) {
  constexpr std::size_t named_max = 20;  // A person can have a thousand groups.
  std::vector<std::string> groups;
  std::ranges::set_difference(token.groups, other.groups, std::back_inserter(groups));
  if (groups.empty()) return {};
  const std::size_t unnamed = groups.size() - std::min(groups.size(), named_max);
  groups.resize(groups.size() - unnamed);
  return fmt::format(". {}: '{}'{}", title, fmt::join(groups, "', '"),
                     unnamed == 0 ? "" : fmt::format(" and {} more", unnamed));
}

void audit_person(Decision& decision, const Token& before, const Token& after) {
  const std::string tokens =
      fmt::format("The tokens of {} (subject {})", before.owner->name, before.owner->subject);
  const std::string id = to_string(before.id);
  if (after.is_suspended()) {
    if (before.owner->account != after.owner->account)
      decision.audit("person_suspended", id,
                     fmt::format("{} are suspended, because the account is {} in the directory",
                                 tokens, to_string(after.owner->account)));
    return;
  }
  if (before.is_suspended())
    decision.audit("person_resumed", id, tokens + " work again, because the account is active");
  if (before.groups == after.groups && before.owner->name == after.owner->name) return;
  if (decision.rules.audit_names_changed_groups) {
    const bool is_renamed = before.owner->name != after.owner->name;
    decision.audit("person_updated", id,
                   fmt::format("{} now have {}{}{}", tokens,
                               is_renamed ? "the name " + after.owner->name : "other groups",
                               group_difference("Added groups", after, before),
                               group_difference("Removed groups", before, after)));
    return;
  }
  decision.audit("person_updated", id,
                 fmt::format("{} now have the name {} and {} of the groups with grants, instead "
                             "of {}",
                             tokens, after.owner->name, after.groups.size(), before.groups.size()));
}

// Applies the update to all of the person's tokens.
void update_person(Decision& decision, const AccountUpdate& update, Revision checked_at) {
  const std::vector<const Token*> tokens = decision.plan.tokens().of_person(update.identity);
  if (tokens.empty()) return;
  // One token is enough for the audit log, because all of them have the same name and groups.
  const Token before = *tokens.front();
  for (const Token* const there : tokens) {
    TokenOwner owner = *there->owner;
    if (!update.name.empty()) owner.name = update.name;
    owner.account = update.account;
    owner.checked_at = checked_at;
    Token updated = *there;
    updated.groups = update.groups;
    updated.owner = std::move(owner);
    if (updated != *there) store_person_token(decision, std::move(updated));
  }
  audit_person(decision, before, *decision.plan.tokens().find(before.id));
}

void update_creator(Decision& decision, const CreatorUpdate& update) {
  const Token* const there = decision.plan.tokens().find(update.token);
  if (there == nullptr || !there->created_by) return;
  Token token = *there;
  token.created_by = TokenCreator{there->created_by->name, update.subject, update.account};
  if (token == *there) return;
  store_person_token(decision, token);
  decision.audit("token_updated", to_string(token.id),
                 fmt::format("The account of {} (subject {}), who created the token {}, is {} in "
                             "the directory",
                             token.created_by->name, update.subject, token.name,
                             to_string(update.account)));
}

void update_group(Decision& decision, const GroupUpdate& update) {
  const Grant* const there = decision.plan.grants().find(update.grant);
  if (there == nullptr) return;
  Grant grant = *there;
  grant.doubt = update.doubt.is_unknown ? update.doubt : GroupDoubt();
  if (grant == *there) return;
  decision.changes.emplace_back(GrantPut{grant});
  decision.audit("grant_updated", to_string(grant.id),
                 fmt::format("The group {} {}", grant.group,
                             grant.doubt ? "is not in the directory" : "now exists"));
  decision.plan.remove_grant(grant.id);
  decision.plan.add_grant(std::move(grant));
}

// Returns the session or personal token that authenticated the command, or nullptr if there is
// none.
const Token* token_of_sender(const Decision& decision) {
  const Token* const token =
      decision.permissions != nullptr ? decision.permissions->token() : nullptr;
  return token != nullptr && token->owner ? token : nullptr;
}

}  // namespace

Outcome Decision::decide(const SignIn& command) {
  const TokenTable& tokens = plan.tokens();
  const std::string identity = person_identity(command.issuer, command.subject);
  const bool has_usable_name = !command.name.empty() && !is_name_of_token(*this, command.name);
  if (auto checked = check_new_hash(*this, command.hash); !checked) return checked.error();
  // If the limit on people's tokens is reached, refuse only a person who has no tokens yet. For a
  // person with tokens, the command must go on to update the groups in those tokens.
  if (!has_room_for_people(*this) && tokens.of_person(identity).empty())
    return no_room_for_people();
  drop_expired_of_people(*this);

  Token session{.name = "session", .hash = command.hash, .groups = command.groups};
  std::erase_if(session.groups, [this](const std::string& group) {
    return group == everybody_group || plan.grants().of_group(group) == nullptr;
  });
  std::ranges::sort(session.groups);
  session.groups.erase(std::unique(session.groups.begin(), session.groups.end()),
                       session.groups.end());
  const bool is_followed = rules.access_follows_directory && is_directory_issuer(command.issuer);
  if (is_followed && counters.directory_issuer.empty()) counters.directory_issuer = command.issuer;
  session.owner = TokenOwner{.identity = identity,
                             .subject = command.subject,
                             .name = command.name,
                             .is_session = true,
                             .checked_at = is_followed ? revision : Revision()};

  const std::string name = has_usable_name ? command.name : "";
  update_person(*this, {identity, AccountState::active, name, session.groups},
                session.owner->checked_at);
  if (!has_usable_name || !Permissions(plan, &session, {}).can_read()) return std::monostate();

  std::vector<TokenId> sessions;
  for (const Token* const there : tokens.of_person(identity))
    if (there->is_session()) sessions.push_back(there->id);
  if (sessions.size() >= sessions_per_person_max ||
      (!sessions.empty() && !has_room_for_people(*this)))
    drop_person_token(*this, sessions.front());
  const Token issued = issue_person_token(*this, std::move(session), command.ttl_seconds);
  audit("signed_in", to_string(issued.id),
        fmt::format("{} signed in as the subject {} of {}", command.name, command.subject,
                    command.issuer));
  return issued;
}

Outcome Decision::decide(const CreatePersonalToken& command) {
  const Token* const session = token_of_sender(*this);
  if (session == nullptr || !session->is_session())
    return Error{ErrorCode::forbidden, "only a signed-in person can create a personal token"};
  if (auto checked = check_new_hash(*this, command.hash); !checked) return checked.error();
  const ExpiryClock clock{counters.now, boot_guard};
  std::vector<TokenId> expired;
  std::size_t valid = 0;
  for (const Token* const there : plan.tokens().of_person(session->owner->identity)) {
    if (there->is_session()) continue;
    if (clock.has_expired(*there)) {
      expired.push_back(there->id);
      continue;
    }
    ++valid;
    if (there->name == command.name)
      return Error{ErrorCode::token_exists,
                   fmt::format("you already have a token with the name {} ({})", command.name,
                               to_string(there->id))};
  }
  if (valid >= personal_tokens_per_person_max)
    return Error{ErrorCode::too_many_tokens,
                 fmt::format("you already have {} personal tokens; revoke one first", valid)};
  if (expired.empty() && plan.tokens().count_of_people() >= people_tokens_max)
    return no_room_for_people();

  Token token{.name = command.name, .hash = command.hash, .groups = session->groups};
  TokenOwner owner = *session->owner;
  owner.is_session = false;
  owner.is_read_only = command.is_read_only;
  token.owner = std::move(owner);
  for (const TokenId id : expired) drop_person_token(*this, id);
  const Token issued = issue_person_token(*this, std::move(token), command.ttl_seconds);
  audit("token_created", to_string(issued.id), "Created " + describe_person_token(issued));
  return issued;
}

Outcome Decision::decide(const RevokeOwnToken& command) {
  const Token* const sender = token_of_sender(*this);
  if (sender == nullptr)
    return Error{ErrorCode::forbidden, "this request needs a session or a personal token"};
  const auto* const id = std::get_if<TokenId>(&command.token);
  const auto* const name = std::get_if<std::string>(&command.token);
  for (const Token* const token : plan.tokens().of_person(sender->owner->identity)) {
    if (id != nullptr ? token->id != *id : token->is_session() || token->name != *name) continue;
    if (sender->owner->is_read_only && token != sender)
      return Error{ErrorCode::forbidden, "a read-only token can revoke only itself"};
    if (!token->is_session()) return decide(RevokeToken{token->id});
    audit("signed_out", to_string(token->id), token->owner->name + " signed out");
    drop_person_token(*this, token->id);
    return std::monostate();
  }
  return Error{ErrorCode::token_not_found,
               "token not found: " + (id != nullptr ? to_string(*id) : *name)};
}

Outcome Decision::decide(const RevokePerson& command) {
  std::vector<TokenId> found;
  for (const auto& [id, token] : plan.tokens().all())
    if (token.owner && token.owner->is_known_as(command.name)) found.push_back(id);
  if (found.empty())
    return Error{ErrorCode::token_not_found,
                 fmt::format("nobody with the name or the subject {} has a session or a personal "
                             "token. Both are compared exactly, as the audit log shows them",
                             command.name)};
  for (const TokenId id : found) decide(RevokeToken{id});
  return std::monostate();
}

Outcome Decision::decide(const FollowDirectory& command) {
  if (counters.directory_issuer.empty()) counters.directory_issuer = command.issuer;
  // A sign-in of command version 6 can still arrive, and shows only in its session's revision.
  const auto is_newer = [&command](const Token* token) {
    return token->owner->checked_at > command.as_of ||
           (token->is_session() && token->revision > command.as_of);
  };
  for (AccountUpdate update : command.accounts) {
    if (std::ranges::any_of(plan.tokens().of_person(update.identity), is_newer)) continue;
    if (is_name_of_token(*this, update.name)) update.name.clear();
    update_person(*this, update, command.as_of);
  }
  for (const CreatorUpdate& update : command.creators) update_creator(*this, update);
  for (const GroupUpdate& update : command.groups) update_group(*this, update);
  return std::monostate();
}

}  // namespace ipam
