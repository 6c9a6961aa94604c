#include "ldap/accounts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <span>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "base/try.hpp"
#include "ldap/account_status.hpp"

namespace ldap {
namespace {

constexpr std::string_view active_directory_capability = "1.2.840.113556.1.4.800";
// The order in which the bytes of a GUID are printed, with -1 for a hyphen.
constexpr std::array guid_layout{
    3, 2, 1, 0, -1, 5, 4, -1, 7, 6, -1, 8, 9, -1, 10, 11, 12, 13, 14, 15};
constexpr const char* no_attributes = "1.1";  // RFC 4511 §4.5.1.8
// By default, Active Directory returns at most 1,000 entries for one search.
constexpr std::size_t values_per_search = 500;

constexpr std::string_view wrong_password = "the password is wrong";
// Active Directory puts these codes into the diagnostic message of a refused bind.
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> bind_causes{{
    {"data 52e,", wrong_password},
    {"data 52f,", "the account is restricted, for example by the group Protected Users"},
    {"data 530,", "the account may not sign in at this time"},
    {"data 531,", "the account may sign in only at certain computers"},
    {"data 532,", "the password has expired"},
    {"data 533,", "the account is disabled"},
    {"data 701,", "the account has expired"},
    {"data 773,", "the password must be changed"},
    {"data 775,", "the account is locked"},
}};

std::optional<std::string_view> stated_cause(const Reply& reply) {
  if (reply.policy_error == PolicyError::expired) return "the password has expired";
  if (reply.policy_error == PolicyError::locked) return "the account is locked or disabled";
  if (reply.policy_error == PolicyError::must_change) return "the password must be changed";
  for (const auto& [code, cause] : bind_causes)
    if (reply.diagnostic.contains(code)) return cause;
  return std::nullopt;
}

std::string why_bind_was_refused(const Connection& connection, const Reply& reply) {
  if (const auto cause = stated_cause(reply)) return std::string(*cause);
  if (reply.code != ResultCode::invalid_credentials)
    return fmt::format("the directory does not allow this bind ({})", connection.describe(reply));
  return fmt::format("the password is wrong, or the account is locked or disabled ({})",
                     connection.describe(reply));
}

// Directories differ in the code that they return for a locked or disabled account.
bool is_about_account(ResultCode code) {
  using enum ResultCode;
  return code == invalid_credentials || code == inappropriate_authentication ||
         code == constraint_violation || code == unwilling_to_perform || code == no_such_object ||
         code == insufficient_access_rights || code == invalid_dn_syntax;
}

bool is_about_base(ResultCode code) {
  using enum ResultCode;
  return code == referral || code == no_such_object || code == invalid_dn_syntax ||
         code == insufficient_access_rights;
}

std::string_view remedy_for(ResultCode code) {
  using enum ResultCode;
  switch (code) {
    case auth_method_not_supported:
      return "The server accepts no simple binds. Allow them over TLS";
    case stronger_auth_required:
    case confidentiality_required:
      return "The server demands stronger protection. Allow simple binds over TLS, and connect to "
             "the server's own LDAPS port instead of a proxy that ends TLS";
    case referral:
      return "The server refers to another one. Set --ldap-url to a server that has the entry";
    case busy:
    case unavailable:
      return "The server is busy or unavailable. Try again, or add another one to --ldap-url";
    case time_limit_exceeded:
    case size_limit_exceeded:
    case admin_limit_exceeded:
      return "Raise the directory's size limit or time limit for the service account";
    default: return "Check the directory's log";
  }
}

std::string with_remedy(const Connection& connection, const Reply& reply) {
  return fmt::format("{}. {}", connection.describe(reply), remedy_for(reply.code));
}

std::unexpected<Failure> step_failed(std::string_view step, std::string_view cause) {
  return directory_failed(fmt::format("cannot {}: {}", step, cause));
}

std::unexpected<Failure> attribute_missing(std::string_view step, std::string_view attribute) {
  return step_failed(step, fmt::format("the directory returned no usable {}. Let the service "
                                       "account read that attribute",
                                       attribute));
}

// Returns the GUID as the tools of Active Directory print it, or an empty string if it is invalid.
std::string guid_text(std::string_view bytes) {
  if (bytes.size() != 16) return {};
  std::string text;
  for (const int index : guid_layout)
    text += index < 0 ? "-" : fmt::format("{:02x}", static_cast<std::uint8_t>(bytes[index]));
  return text;
}

// The last four bytes of a SID identify the account within its domain.
std::string domain_of(const std::string& sid) {
  return sid.size() > 4 ? sid.substr(0, sid.size() - 4) : "";
}

// A SID has a revision, a count, a big-endian authority and little-endian numbers of four bytes.
std::string sid_text(std::string_view sid) {
  const auto byte = [sid](std::size_t index) -> std::uint64_t {
    return index < sid.size() ? static_cast<std::uint8_t>(sid[index]) : 0;
  };
  std::uint64_t authority = 0;
  for (std::size_t at = 2; at < 8; ++at) authority = authority << 8U | byte(at);
  std::string text = fmt::format("S-{}-{}", byte(0), authority);
  for (std::size_t at = 8; at < sid.size() && at < 8 + 4 * byte(1); at += 4)
    text += fmt::format("-{}",
                        byte(at) | byte(at + 1) << 8U | byte(at + 2) << 16U | byte(at + 3) << 24U);
  return text;
}

// Returns "alice" for alice@example.com if the domain is DC=example,DC=com, and otherwise "".
std::string name_in_domain(std::string_view principal, std::string_view domain_dn) {
  const std::size_t at = principal.rfind('@');
  if (at == std::string_view::npos) return {};
  std::string dn = "dc=";
  for (const char letter : principal.substr(at + 1))
    dn += letter == '.' ? ",dc=" : std::string(1, letter);
  return base::equal_ignoring_case(dn, domain_dn) ? std::string(principal.substr(0, at)) : "";
}

// Chooses the same name whichever one was typed, so that the audit log has one name for a person.
std::string main_name(const std::string& dn, const std::vector<std::string>& names) {
  const std::string lower_dn = base::lower_case(dn);
  for (const std::string& name : names)
    if (lower_dn.starts_with("uid=" + base::lower_case(name) + ",")) return name;
  return names.empty() ? "" : *std::ranges::min_element(names);
}

}  // namespace

std::string guid_bytes(const std::string& subject) {
  if (subject.size() != 36) return subject;
  std::string bytes(16, '\0');
  std::string_view rest = subject;
  for (const int index : guid_layout) {
    const unsigned byte = base::parse_integer<unsigned>(rest.substr(0, 2), 16).value_or(0);
    if (index >= 0) bytes[index] = static_cast<char>(byte);
    rest.remove_prefix(index < 0 ? 1 : 2);
  }
  return guid_text(bytes) == subject ? bytes : subject;
}

Outcome<void> AccountLookup::find(std::string_view typed_name, std::int64_t now_seconds) {
  TRY_VOID(identify_server());
  std::string_view name = base::trim(typed_name);
  if (person_.is_in_active_directory && name.contains('\\')) base::take_until(name, '\\');
  if (name.empty()) return refused("the name is empty");
  TRY(const Entry entry, only_entry_named({std::string(name)}));
  TRY_VOID(adopt(entry));
  const AccountStatus status = status_of(entry, person_.is_in_active_directory);
  person_.obstacle = status.obstacle_at(now_seconds);
  person_.doubt = status.doubt;
  // Otherwise, a second uid could claim the name and the POSIX groups of another person.
  if (account_names_.size() > 1) TRY_VOID(only_entry_named(account_names_));
  return {};
}

Outcome<std::vector<Entry>> AccountLookup::users_with(const Names& attributes,
                                                      const Names& values, int entries_max) {
  Search request{settings_.search_base, Search::Scope::subtree, any_equal(attributes, values),
                 {"uid", "entryUUID", "pwdReset", "pwdAccountLockedTime", "pwdEndTime",
                  "nsAccountLock", "shadowExpire"},
                 entries_max};
  if (person_.is_in_active_directory) {
    request.attributes = {"sAMAccountName", "objectGUID", "userAccountControl", "accountExpires"};
    request.filter = and_equal(request.filter, "sAMAccountType", user_account_type);
  }
  return search("search for the user", request);
}

Outcome<Entry> AccountLookup::only_entry_named(const Names& names) {
  const bool is_domain = person_.is_in_active_directory;
  const Names keys = is_domain ? Names{"sAMAccountName", "userPrincipalName"} : Names{"uid"};
  TRY(auto entries, users_with(keys, names));
  // Every account also has the implicit principal name NAME@DOMAIN, but an explicit one wins.
  const std::string short_name = is_domain ? name_in_domain(names.front(), group_base_) : "";
  if (entries.empty() && !short_name.empty()) {
    TRY(entries, users_with({"sAMAccountName"}, {short_name}));
  }
  if (entries.empty())
    return refused(fmt::format("no user below {} has this name as {}. Check the name, --ldap-base, "
                               "and that the service account may read the entry{}",
                               settings_.search_base, fmt::join(keys, " or "),
                               person_.has_skipped_referrals
                                   ? ". ipam does not follow the referrals below this base"
                                   : ""));
  if (entries.size() > 1)
    return refused(fmt::format("{} and {} share a name. Rename one of them", entries[0].dn,
                               entries[1].dn));
  return entries.front();
}

Outcome<void> AccountLookup::verify(std::string_view password) {
  const std::string_view step = "check the password";
  TRY(const Reply reply, bind(step, person_.dn, password));
  // The server itself has supplied the name, so this is not the person's fault.
  if (reply.code == ResultCode::invalid_dn_syntax)
    return step_failed(step, with_remedy(connection_, reply));
  const bool is_accepted = reply.code == ResultCode::success && !reply.policy_error;
  if (is_accepted && person_.obstacle.empty()) return bind_as_service();
  return refused(
      fmt::format("{} was refused, because {}", person_.dn,
                  is_accepted ? person_.obstacle : why_bind_was_refused(connection_, reply)));
}

Outcome<Person> AccountLookup::read_person() {
  TRY(person_.groups, person_.is_in_active_directory ? active_directory_groups() : nested_groups());
  return person_;
}

Outcome<void> AccountLookup::bind_as_service() {
  const std::string_view step = "bind as the service account";
  TRY(const Reply reply, bind(step, settings_.bind_dn, service_password_));
  if (reply.code == ResultCode::success) return {};
  // A restricted or empty replica responds in this way, and the next server may work.
  if (reply.code == ResultCode::unwilling_to_perform || reply.code == ResultCode::no_such_object)
    return step_failed(step, connection_.describe(reply) + ". Check --ldap-bind-dn");
  const std::string cause = reply.code == ResultCode::invalid_dn_syntax
                                ? "its name is not a distinguished name"
                                : why_bind_was_refused(connection_, reply);
  Failure failure{
      Failure::Kind::service_password,
      fmt::format("cannot {}: {}. Check --ldap-bind-dn and --ldap-password-file", step, cause)};
  failure.can_lock_account = reply.code == ResultCode::invalid_credentials &&
                             stated_cause(reply).value_or(wrong_password) == wrong_password;
  if (failure.can_lock_account)
    failure.detail += ". An unknown name counts as a wrong password, so give the account's full DN "
                      "or NAME@DOMAIN";
  return std::unexpected(failure);
}

// Only a server other than Active Directory can hide its root entry.
Outcome<void> AccountLookup::identify_server() {
  const std::string_view step = "read the root entry";
  const auto reply = connection_.search(
      {"", Search::Scope::entry, any_entry(), {"supportedCapabilities", "defaultNamingContext"}});
  if (!reply) return step_failed(step, reply.error());
  if (reply->code != ResultCode::success && reply->code != ResultCode::no_such_object &&
      reply->code != ResultCode::insufficient_access_rights)
    return step_failed(step, with_remedy(connection_, *reply));
  const Entry root = reply->entries.empty() ? Entry() : reply->entries.front();
  person_.is_in_active_directory =
      std::ranges::contains(root.values("supportedCapabilities"), active_directory_capability);
  // A domain's groups have unique names, and are often outside the unit that contains the people.
  if (person_.is_in_active_directory) group_base_ = root.value("defaultNamingContext");
  if (group_base_.empty()) group_base_ = settings_.search_base;
  return {};
}

Outcome<void> AccountLookup::adopt(const Entry& entry) {
  const std::string_view step = "read the user's entry";
  const bool is_domain = person_.is_in_active_directory;
  const char* const name_key = is_domain ? "sAMAccountName" : "uid";
  const char* const subject_key = is_domain ? "objectGUID" : "entryUUID";
  account_names_ = entry.values(name_key);
  person_.dn = entry.dn;
  person_.name = main_name(entry.dn, account_names_);
  person_.subject = is_domain ? guid_text(entry.value(subject_key))
                              : base::lower_case(entry.value(subject_key));
  if (person_.dn.empty()) return step_failed(step, "it has no distinguished name");
  if (person_.name.empty()) return attribute_missing(step, name_key);
  if (person_.subject.empty()) return attribute_missing(step, subject_key);
  return {};
}

// memberOf lacks nested groups, and the matching rule for chains lacks the primary group.
Outcome<AccountLookup::Names> AccountLookup::active_directory_groups() {
  const std::string_view step = "read the groups";
  const Search request{person_.dn, Search::Scope::entry, any_entry(), {"tokenGroups", "objectSid"}};
  TRY(const auto entries, search(step, request));
  Names sids = entries.empty() ? Names() : entries.front().values("tokenGroups");
  if (sids.empty())  // Every user has at least a primary group.
    return step_failed(step,
                       "the directory returned no tokenGroups. " + std::string(domain_read_remedy));
  const std::string domain = domain_of(entries.front().value("objectSid"));
  if (domain.empty()) return attribute_missing(step, "objectSid");
  TRY(const auto groups, groups_with({"objectSid"}, sids));
  std::set<std::string> names;
  for (const Entry& group : groups) {
    names.insert(group.value("sAMAccountName"));
    std::erase(sids, group.value("objectSid"));
  }
  if (names.contains("")) return attribute_missing(step, "sAMAccountName");
  // The SIDs of other domains, including those from a migration, have no group here.
  std::erase_if(sids, [&domain](const std::string& sid) { return domain_of(sid) != domain; });
  if (!sids.empty())
    return step_failed(step, fmt::format("the service account cannot see {} of them, including {}. "
                                         "Let it read all groups of the domain",
                                         sids.size(), sid_text(sids.front())));
  return Names(names.begin(), names.end());
}

// A group is named by its DN, because whoever may create a group anywhere could repeat a cn.
Outcome<AccountLookup::Names> AccountLookup::nested_groups() {
  std::set<std::string> names;
  Names level;
  const auto add = [&names, &level](const std::vector<Entry>& groups) {
    for (const Entry& group : groups)
      if (names.insert(group.dn).second) level.push_back(group.dn);
  };
  TRY(const auto posix_groups, groups_with({"memberUid"}, account_names_));
  add(posix_groups);
  level.push_back(person_.dn);
  for (std::size_t depth = 0; !level.empty(); ++depth) {
    if (depth > group_levels_max)
      return step_failed("read the groups",
                         fmt::format("they are nested more than {} levels deep", group_levels_max));
    TRY(const auto groups, groups_with({"member", "uniqueMember"}, std::exchange(level, {})));
    add(groups);
  }
  return Names(names.begin(), names.end());
}

Outcome<std::vector<Entry>> AccountLookup::groups_with(const Names& attributes,
                                                       const Names& values) {
  std::vector<Entry> groups;
  for (std::size_t first = 0; first < values.size(); first += values_per_search) {
    const std::size_t count = std::min(values_per_search, values.size() - first);
    Search request{group_base_, Search::Scope::subtree,
                   any_equal(attributes, std::span(values).subspan(first, count)), {no_attributes}};
    if (person_.is_in_active_directory) {
      request.filter = and_equal(request.filter, "objectClass", "group");
      request.attributes = {"sAMAccountName", "objectSid"};
    }
    TRY(const auto entries, search("read the groups", request));
    groups.append_range(entries);
  }
  return groups;
}

// Returns a reply only if it is a verdict on the account.
Outcome<Reply> AccountLookup::bind(std::string_view step, std::string_view dn,
                                   std::string_view password) {
  auto reply = connection_.bind(dn, password);
  if (!reply) return step_failed(step, reply.error());
  if (reply->code == ResultCode::success) return *std::move(reply);
  if (reply->diagnostic.contains("80090346"))
    return step_failed(step, "the server requires channel binding (error 80090346), which a simple "
                             "bind cannot provide. Check its policy LdapEnforceChannelBinding, or "
                             "sign in with OpenID Connect");
  if (!is_about_account(reply->code)) return step_failed(step, with_remedy(connection_, *reply));
  return *std::move(reply);
}

// An incomplete result is an error, unless it has as many entries as the request asked for.
Outcome<std::vector<Entry>> AccountLookup::search(std::string_view step, const Search& request) {
  auto reply = connection_.search(request);
  if (!reply) return step_failed(step, reply.error());
  // Active Directory always refers to its other partitions, which hold no accounts of the domain.
  if (reply->has_references && !person_.is_in_active_directory)
    person_.has_skipped_referrals = true;
  const bool is_full = request.entries_max > 0 && std::ssize(reply->entries) >= request.entries_max;
  if (reply->code == ResultCode::success || is_full) return std::move(reply->entries);
  if (!is_about_base(reply->code)) return step_failed(step, with_remedy(connection_, *reply));
  return step_failed(step, connection_.describe(*reply) + ". " + base_remedy(request.base_dn));
}

std::string AccountLookup::base_remedy(const std::string& dn) const {
  // Once the person has been found, --ldap-base is known to work.
  if (!person_.dn.empty()) return "Let the service account read " + dn;
  return fmt::format(
      "Check that --ldap-base exists on this server, and that the service account may read it{}",
      group_base_ == dn ? "" : ". The server's domain is " + group_base_);
}

}  // namespace ldap
