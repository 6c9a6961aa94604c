#include "api/auth/new_session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "api/auth/proxy_sign_in.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "api/core/warnings.hpp"
#include "base/ascii.hpp"
#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/index/access/grant_table.hpp"
#include "ipam/index/access/token_table.hpp"

namespace api {
namespace {

constexpr std::size_t groups_in_sign_in_refusal_max = 20;
constexpr std::size_t claims_in_sign_in_refusal_max = 50;
// Both lists must fit into the Warning headers of one response.
constexpr std::size_t listed_name_bytes_max = 700;

std::string first_quoted_names(const std::vector<std::string>& names, std::size_t count_max) {
  std::vector<std::string> shown;
  std::size_t bytes = 0;
  for (const std::string& name : names) {
    if (shown.size() == count_max || bytes >= listed_name_bytes_max) break;
    bytes += shown.emplace_back(quoted(name)).size();
  }
  if (shown.empty()) return "none";
  const std::size_t more = names.size() - shown.size();
  return fmt::format("{}{}", fmt::join(shown, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

// Points out a grant that misses one of the groups only by its spelling.
std::string misspelled_grant(const VerifiedPerson& person, const ipam::GrantTable& grants) {
  std::map<std::string, std::string> spellings;
  for (const std::string& group : person.groups) spellings[base::lower_case(group)] = group;
  for (const auto& [id, grant] : grants.all()) {
    const bool has_spelling = grant.doubt && !grant.doubt->spelling.empty();
    const std::string name = base::lower_case(has_spelling ? grant.doubt->spelling : grant.group);
    auto found = spellings.find(name);
    if (found == spellings.end()) found = spellings.find(name.substr(name.find('\\') + 1));
    if (found != spellings.end() && found->second != grant.group)
      return fmt::format("A grant for {} exists, but with another spelling. ",
                         quoted(found->second));
  }
  return {};
}

std::string explain_groups(const VerifiedPerson& person, const ipam::GrantTable& grants) {
  const std::string groups = first_quoted_names(person.groups, groups_in_sign_in_refusal_max);
  if (person.is_from_directory)
    return fmt::format("The groups are: {}. {}An admin can give one of them a grant, with the name "
                       "that `ipam server --check-directory` prints. Then sign in again",
                       groups, misspelled_grant(person, grants));
  std::string advice = fmt::format("{}", fmt::join(person.group_problems, " "));
  if (advice.empty())
    advice = "An admin can give one of the groups a grant, or check --oidc-groups-claim.";
  return fmt::format(
      "The provider sent these claims: {}. The groups are: {}. {} Then sign in again",
      first_quoted_names(person.claim_names, claims_in_sign_in_refusal_max), groups, advice);
}

std::string why_no_session(const VerifiedPerson& person, const ipam::GrantTable& grants) {
  return fmt::format(
      "{} is authenticated, but was not signed in, because none of their groups has a grant. {}",
      quoted(person.name), explain_groups(person, grants));
}

// Returns a warning if a session would have less access than the person may expect. Having no group
// is no surprise if all grants are for everybody.
std::vector<ipam::Warning> session_warnings(const VerifiedPerson& person,
                                            const ipam::GrantTable& grants) {
  const auto is_granted = [&grants](const std::string& group) {
    return group != ipam::everybody_group && grants.of_group(group) != nullptr;
  };
  const auto is_for_group = [](const auto& entry) {
    return entry.second.group != ipam::everybody_group;
  };
  std::string text;
  if (std::ranges::none_of(person.groups, is_granted) &&
      std::ranges::any_of(grants.all(), is_for_group))
    text = fmt::format(
        "{} has only the access that everybody has, because none of their groups has a grant. {}.",
        quoted(person.name), explain_groups(person, grants));
  else if (!person.group_problems.empty())
    text = fmt::format("{} may lack some access. {}", quoted(person.name),
                       fmt::join(person.group_problems, " "));
  else if (const auto hint = person.is_from_directory ? misspelled_grant(person, grants) : "";
           !hint.empty())
    text = fmt::format("{} may lack some access. {}An admin can add it again with this name.",
                       quoted(person.name), hint);
  if (text.empty()) return {};
  std::ranges::replace(text, '"', '\'');  // add_warnings() does not keep double quotes.
  return {text};
}

std::string why_name_is_taken(const VerifiedPerson& person, const ipam::Token& namesake) {
  return fmt::format(
      "{} cannot sign in, because an ordinary token has this name in the audit log. An admin can "
      "run `ipam token revoke {}`, and a personal token can then replace it{}",
      quoted(namesake.name), ipam::to_string(namesake.id),
      person.is_from_directory
          ? ""
          : ". If the token must stay, choose another claim with --oidc-name-claim");
}

std::expected<void, std::string> check_verified_person(const VerifiedPerson& person,
                                                       std::size_t granted_groups,
                                                       const ipam::Token* namesake,
                                                       const ipam::ExpiryClock& clock) {
  TRY_VOID(check_person_name("the user name from the provider", person.name));
  if (namesake != nullptr && !clock.has_expired(*namesake))
    return std::unexpected(why_name_is_taken(person, *namesake));
  if (granted_groups > ipam::person_groups_max)
    return std::unexpected(
        fmt::format("{} cannot sign in, because more than {} of their groups have a grant",
                    quoted(person.name), ipam::person_groups_max));
  return {};
}

http::Response render_session(const SessionRules& rules, const ipam::Token& session,
                              const std::string& secret) {
  ASSERT(session.is_session());
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.text("user", session.owner->name);
  json.moment("expires_at", session.expires_at.value());
  json.end_object();
  http::Response response = json_response(200, std::move(body));
  response.headers.push_back(set_session_cookie(rules, secret));
  response.headers.push_back({"Cache-Control", "no-store"});
  return response;
}

}  // namespace

Body new_session(const SessionRules& rules, const VerifiedPerson& person,
                 const ipam::StateMachine& state, const ipam::ExpiryClock& clock) {
  if (auto checked =
          check_text("the subject from the provider", person.subject, ipam::subject_bytes_max);
      !checked)
    return Answer{problem(Problem::forbidden, checked.error())};
  std::vector<std::string> groups = groups_with_grants(person.groups, state.grants());
  const ipam::Token* const namesake = state.token(ipam::TokenReference(person.name));
  const auto verified = check_verified_person(person, groups.size(), namesake, clock);
  // Command version 4 also refuses the name of an expired token.
  const std::string cause = namesake != nullptr && !groups.empty()
                                ? why_name_is_taken(person, *namesake)
                                : why_no_session(person, state.grants());
  // Send the SignIn command even if the person's name is invalid. The command also updates the
  // person's tokens, which must lose any group that the person has left.
  if (groups.size() > ipam::person_groups_max) groups.resize(ipam::person_groups_max);
  ipam::SignIn command{.issuer = ipam::issuers_of(person.issuer, state.counters()).active,
                       .subject = person.subject,
                       .name = verified.has_value() ? person.name : "",
                       .groups = std::move(groups),
                       .ttl_seconds = rules.session_seconds};
  auto render = [rules, refusal = verified.error_or(cause),
                 warnings = session_warnings(person, state.grants())](const ipam::Outcome& outcome,
                                                                      const std::string& secret) {
    if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
    const auto* const session = std::get_if<ipam::Token>(&outcome);
    if (session == nullptr) return problem(Problem::forbidden, refusal);
    http::Response response = render_session(rules, *session, secret);
    add_warnings(response, warnings);
    return response;
  };
  return IssueToken{
      {.actor = verified.has_value() ? person.name : "system", .body = std::move(command)},
      std::move(render)};
}

}  // namespace api
