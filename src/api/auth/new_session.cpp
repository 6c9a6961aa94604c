#include "api/auth/new_session.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "api/auth/proxy_sign_in.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/text.hpp"
#include "base/assert.hpp"

namespace api {
namespace {

constexpr std::size_t groups_in_sign_in_refusal_max = 20;
constexpr std::size_t claims_in_sign_in_refusal_max = 50;

std::string first_quoted_names(const std::vector<std::string>& names, std::size_t count_max) {
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < std::min(names.size(), count_max); ++i)
    shown.push_back(quoted(names[i]));
  if (shown.empty()) return "none";
  const std::size_t more = names.size() - shown.size();
  return fmt::format("{}{}", fmt::join(shown, ", "),
                     more > 0 ? fmt::format(" and {} more", more) : "");
}

std::string why_no_session(const VerifiedPerson& person) {
  const std::string_view advice =
      person.has_group_overage
          ? "The provider omitted the groups because there are too many. Use app roles with "
            "--oidc-groups-claim roles, or let the provider send only the groups that are assigned "
            "to the application"
          : "Ask an administrator to give one of the groups a grant, or to check "
            "--oidc-groups-claim";
  return fmt::format(
      "{} is authenticated, but was not signed in, because none of their groups has a grant. The "
      "provider sent these claims: {}. The groups are: {}. {}",
      quoted(person.name), first_quoted_names(person.claim_names, claims_in_sign_in_refusal_max),
      first_quoted_names(person.groups, groups_in_sign_in_refusal_max), advice);
}

std::optional<std::string> check_verified_person(const VerifiedPerson& person,
                                                 std::size_t granted_groups,
                                                 const ipam::StateMachine& state) {
  if (auto complaint = check_person_name("the user name from the provider", person.name))
    return complaint;
  if (state.token(ipam::TokenReference(person.name)) != nullptr)
    return fmt::format(
        "{} cannot sign in, because a program's token has this name in the audit log. An admin can "
        "replace that token, or choose another claim with --oidc-name-claim",
        quoted(person.name));
  if (granted_groups > ipam::person_groups_max)
    return fmt::format("{} cannot sign in, because more than {} of their groups have a grant",
                       quoted(person.name), ipam::person_groups_max);
  return std::nullopt;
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
                 const ipam::StateMachine& state) {
  if (const auto complaint =
          check_text("the subject from the provider", person.subject, ipam::subject_bytes_max))
    return Answer{problem(Problem::forbidden, *complaint)};
  std::vector<std::string> groups = groups_with_grants(person.groups, state.grants());
  const auto complaint = check_verified_person(person, groups.size(), state);
  // Send the SignIn command even if the person's name is invalid. The command also updates the
  // person's tokens, which must lose any group that the person has left.
  if (groups.size() > ipam::person_groups_max) groups.resize(ipam::person_groups_max);
  ipam::SignIn command{.issuer = person.issuer,
                       .subject = person.subject,
                       .name = complaint ? "" : person.name,
                       .groups = std::move(groups),
                       .ttl_seconds = rules.session_seconds};
  auto render = [rules, refusal = complaint.value_or(why_no_session(person))](
                    const ipam::Outcome& outcome, const std::string& secret) {
    if (const auto* error = std::get_if<ipam::Error>(&outcome)) return problem(*error);
    const auto* const session = std::get_if<ipam::Token>(&outcome);
    return session != nullptr ? render_session(rules, *session, secret)
                              : problem(Problem::forbidden, refusal);
  };
  return IssueToken{{.actor = complaint ? "system" : person.name, .body = std::move(command)},
                    std::move(render)};
}

}  // namespace api
