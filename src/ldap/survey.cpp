#include "ldap/survey.hpp"

#include <algorithm>
#include <utility>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ldap/account_status.hpp"

namespace ldap {
namespace {

// This is far below the number of entries that directories return by default.
constexpr std::size_t subjects_per_search = 50;

// People write a DN with any letter case, and with spaces after its commas.
std::string comparable_dn(std::string_view dn) {
  std::string text = base::lower_case(dn);
  std::erase(text, ' ');
  return text;
}

// Returns "ops" for "cn=ops,dc=example", "EXAMPLE\ops" and "ops@example.com".
std::string bare_name(std::string_view name) {
  if (!name.contains('=')) {
    name.remove_prefix(name.find('\\') + 1);
    return std::string(base::take_until(name, '@'));
  }
  base::take_until(name, '=');
  return std::string(base::take_until(name, ','));
}

}  // namespace

Outcome<void> Surveyor::begin() {
  TRY_VOID(lookup_.identify_server());
  // An account whose subject cannot be searched would look as if it had been deleted.
  const Filter any_user =
      is_domain() ? and_equal(any_present({"objectGUID"}), "sAMAccountType", user_account_type)
                  : both(any_present({"uid"}), any_present({"entryUUID"}));
  const Search request{
      lookup_.settings_.search_base, Search::Scope::subtree, any_user, {"sAMAccountName"}, 2};
  TRY(const auto users, lookup_.search("search for accounts", request));
  survey_.shows_accounts = users.size() > 1 || (!users.empty() && !is_service_account(users[0]));
  return {};
}

// An account that has lost its permissions can usually still see itself.
bool Surveyor::is_service_account(const Entry& user) const {
  const std::string& own = lookup_.settings_.bind_dn;
  return comparable_dn(user.dn) == comparable_dn(own) ||
         base::equal_ignoring_case(user.value("sAMAccountName"), bare_name(own));
}

Outcome<Survey> Surveyor::finish(const SurveyRequest& request) {
  for (auto next = request.subjects.begin(); next != request.subjects.end();) {
    std::vector<std::string> values;
    for (; next != request.subjects.end() && values.size() < subjects_per_search; ++next)
      values.push_back(is_domain() ? guid_bytes(*next) : *next);
    TRY(const auto users,
        lookup_.users_with({is_domain() ? "objectGUID" : "entryUUID"}, values, 0));
    for (const Entry& user : users) TRY_VOID(read_account(user, request));
  }

  std::set<std::string> unseen = request.groups;
  for (const auto& [subject, account] : survey_.accounts)
    for (const std::string& group : account.groups) unseen.erase(group);
  if (!unseen.empty()) {
    TRY(const std::string some_group, first_group(any_entry()));
    survey_.shows_groups = !some_group.empty();
  }
  for (const std::string& name : unseen) {
    lookup_.connection_.forget_responses();
    TRY(const std::string spelling, group_like(name));
    if (spelling != name) survey_.unknown_groups[name] = spelling;
  }
  return std::move(survey_);
}

// The unreadable name or groups of one person must not hide that somebody else has left.
Outcome<void> Surveyor::read_account(const Entry& user, const SurveyRequest& request) {
  lookup_.connection_.forget_responses();
  const auto adopted = lookup_.adopt(user);
  if (lookup_.person_.subject.empty()) return std::unexpected(adopted.error());
  Account& account = survey_.accounts[lookup_.person_.subject];
  const AccountStatus status = status_of(user, is_domain());
  account = {lookup_.person_.name, {}, status.is_disabled, status.expires_at_seconds};
  account.doubt = status.doubt;
  if (account.is_disabled) return {};
  if (const auto read = adopted ? read_groups(account) : adopted; !read) {
    if (lookup_.connection_.is_broken()) return std::unexpected(read.error());
    account.failure = read.error().detail;
  }
  std::erase_if(account.groups,
                [&request](const std::string& group) { return !request.groups.contains(group); });
  return {};
}

Outcome<void> Surveyor::read_groups(Account& account) {
  if (!is_domain()) {
    TRY(const auto namesakes, lookup_.users_with({"uid"}, lookup_.account_names_));
    account.shares_name = namesakes.size() > 1;
  }
  TRY(Person person, lookup_.read_person());
  account.groups = std::move(person.groups);
  return {};
}

// Nobody has a group whose members are hidden, nor a distribution group of Active Directory.
Filter Surveyor::any_group() const {
  if (!is_domain()) return any_present({"member", "uniqueMember", "memberUid"});
  const std::vector<std::string> security_group_types{"268435456", "536870912"};
  return any_equal({"sAMAccountType"}, security_group_types);
}

Outcome<std::string> Surveyor::group_like(const std::string& name) {
  Outcome<std::string> same =
      is_domain() ? first_group(any_equal({"sAMAccountName"}, {&name, 1})) : group_at(name);
  const std::string bare = bare_name(name);
  if (!same || !same->empty() || bare.empty()) return same;
  return first_group(any_equal({"cn", "sAMAccountName"}, {&bare, 1}));
}

Outcome<std::string> Surveyor::group_at(const std::string& dn) {
  if (!comparable_dn(dn).ends_with(comparable_dn(lookup_.group_base_))) return std::string();
  // A POSIX group may be empty. Unless no group shows members, they are probably not hidden.
  const Filter filter = survey_.shows_groups
                            ? any_present({"member", "uniqueMember", "memberUid", "gidNumber"})
                            : any_group();
  const auto reply = lookup_.connection_.search({dn, Search::Scope::entry, filter, {"cn"}});
  if (!reply) return directory_failed("cannot look up a group: " + reply.error());
  using enum ResultCode;
  const ResultCode code = reply->code;
  if (code != success && code != no_such_object && code != invalid_dn_syntax && code != referral &&
      code != insufficient_access_rights)
    return directory_failed("cannot look up a group: " + lookup_.connection_.describe(*reply));
  return reply->entries.empty() ? std::string() : reply->entries[0].dn;
}

Outcome<std::string> Surveyor::first_group(const Filter& filter) {
  const Search request{lookup_.group_base_,
                       Search::Scope::subtree,
                       both(filter, any_group()),
                       {"sAMAccountName"},
                       1};
  TRY(const auto groups, lookup_.search("look up a group", request));
  if (groups.empty()) return std::string();
  return is_domain() ? groups[0].value("sAMAccountName") : groups[0].dn;
}

}  // namespace ldap
