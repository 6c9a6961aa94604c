#include "oidc/claims.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>

#include "base/assert.hpp"
#include "base/unicode.hpp"
#include "client/json.hpp"

namespace oidc {

namespace {

constexpr int clock_skew_seconds_max = 60;
// OpenID Connect Core §2 limits the `sub` claim to this size.
constexpr std::size_t identifier_bytes_max = 255;
constexpr std::size_t name_bytes_max = 253;  // The audit log limits user names to this size.

std::string_view string_claim(const Claims& claims, std::string_view name) {
  return client::view_of(client::member(claims, name));
}

std::optional<double> time_claim(const Claims& claims, std::string_view name) {
  const boost::json::value& value = client::member(claims, name);
  if (!value.is_number()) return std::nullopt;
  return value.to_number<double>();
}

// Returns whether the text is acceptable as a subject or a name. Control characters are refused,
// because these values appear in logs and terminals.
bool is_usable_identifier(std::string_view text) {
  if (text.empty() || text.size() > identifier_bytes_max) return false;
  while (!text.empty()) {
    const char32_t c = base::take_code_point(text);
    if (c < 0x20 || (c >= 0x7f && c <= 0x9f)) return false;
  }
  return true;
}

bool is_usable_name(std::string_view text) {
  return text.size() <= name_bytes_max && is_usable_identifier(text);
}

std::vector<std::string> name_claims_of(const Settings& settings) {
  if (settings.name_claims.empty()) return {"preferred_username", "email", "upn", "unique_name"};
  return settings.name_claims;
}

std::vector<std::string> groups_claims_of(const Settings& settings) {
  if (settings.groups_claims.empty()) return {"groups"};
  return settings.groups_claims;
}

// Returns a claim that a setting names. A name with dots is a path into nested objects, unless a
// claim has exactly that name, as claims that are named by URLs do.
const boost::json::value& configured_claim(const Claims& claims, std::string_view name) {
  const Claims* object = &claims;
  while (!object->contains(name)) {
    const std::size_t dot = name.find('.');
    const Claims* const inner = client::member(*object, name.substr(0, dot)).if_object();
    if (inner == nullptr) break;
    object = inner;
    name.remove_prefix(dot + 1);
  }
  return client::member(*object, name);
}

// Returns the claim if it is usable as a name, and an empty string otherwise.
std::string_view name_in(const Claims& claims, std::string_view claim) {
  const std::string_view name = client::view_of(configured_claim(claims, claim));
  return is_usable_name(name) ? name : std::string_view();
}

// An email address does not count by default, because UserInfo may have a better name.
bool has_account_name(const Claims& claims, const Settings& settings) {
  if (!settings.name_claims.empty()) return !name_in(claims, settings.name_claims.front()).empty();
  return std::ranges::any_of(name_claims_of(settings), [&claims](const std::string& claim) {
    return claim != "email" && !name_in(claims, claim).empty();
  });
}

// Some providers, such as JumpCloud, send this Boolean as a string.
bool is_email_verified(const Claims& claims) {
  const boost::json::value& value = client::member(claims, "email_verified");
  return value == boost::json::value(true) || client::view_of(value) == "true";
}

// Returns the claim `name` as a source of groups, or nullptr unless it is a string or an array. The
// `email` claim is used only if `email_verified` is true in the same set of claims, because the ID
// token and UserInfo may have different email addresses.
const boost::json::value* find_groups_claim(const Claims& claims, std::string_view name) {
  if (name == "email" && !is_email_verified(claims)) return nullptr;
  const boost::json::value& value = configured_claim(claims, name);
  return value.is_string() || value.is_array() ? &value : nullptr;
}

// Returns whether the provider omitted the groups because there are too many. Microsoft Entra ID
// then sends `_claim_names` or `hasgroups` instead.
bool announces_overage(const Claims& claims, std::string_view name) {
  return !client::member(client::member(claims, "_claim_names"), name).is_null() ||
         (name == "groups" && claims.contains("hasgroups"));
}

// Fails if a groups claim is unusable. A claim that is only absent needs no explanation,
// because many providers omit an empty list.
std::expected<void, std::string> check_groups_claim(const Claims& id_claims,
                                                    const Claims& user_info,
                                                    std::string_view name) {
  if (announces_overage(id_claims, name))
    return std::unexpected(
        "The provider omitted the groups because there are too many, so this account's sessions "
        "and personal tokens lack them. Use app roles with --oidc-groups-claim roles, or let "
        "the provider send only the groups that are assigned to the application.");
  for (const Claims* source : {&user_info, &id_claims}) {
    if (configured_claim(*source, name).is_null()) continue;
    if (name == "email" && !is_email_verified(*source))
      return std::unexpected(fmt::format(
          "The email address does not count as a group, because the claim email_verified is {}. "
          "Let the provider verify the address, or choose another claim with --oidc-groups-claim.",
          source->contains("email_verified") ? "not true" : "missing"));
    return std::unexpected(fmt::format(
        "The claim {} is neither a string nor a list. To use a nested list, give its path to "
        "--oidc-groups-claim, such as realm_access.roles.",
        name));
  }
  return {};
}

Outcome<void> check_audience(const Claims& claims, const std::string& client_id,
                             const Secrets& secrets) {
  const boost::json::value& audience = client::member(claims, "aud");
  if (client::view_of(audience) != client_id && !lists(audience, client_id))
    return refused(fmt::format("the ID token's audience (aud) is {}, not the client ID '{}'",
                               secrets.quote(client::text_of(claims, "aud")), client_id));
  const bool needs_party =
      client::elements_of(audience).size() > 1 || !client::member(claims, "azp").is_null();
  if (needs_party && string_claim(claims, "azp") != client_id)
    return refused(fmt::format(
        "the ID token is meant for another audience as well, and its authorized party (azp) is {}, "
        "not the client ID '{}'",
        secrets.quote(string_claim(claims, "azp")), client_id));
  return {};
}

Outcome<void> check_validity_period(const Claims& claims, double now) {
  constexpr std::string_view advice = "check the clocks of this node and of the provider";
  const auto expiry = time_claim(claims, "exp");
  if (!expiry) return refused("the ID token has no expiry time (exp)");
  if (!time_claim(claims, "iat")) return refused("the ID token has no time of issue (iat)");
  if (now - *expiry > clock_skew_seconds_max)
    return refused(
        fmt::format("the ID token expired {:.6g} seconds ago (exp); {}", now - *expiry, advice));
  if (time_claim(claims, "nbf").value_or(now) - now > clock_skew_seconds_max)
    return refused(fmt::format("the ID token is not valid yet (nbf); {}", advice));
  return {};
}

std::string_view choose_name(const Claims& id_claims, const Claims& user_info,
                             const Settings& settings) {
  for (const std::string& claim : name_claims_of(settings))
    for (const Claims* source : {&id_claims, &user_info})
      if (const auto name = name_in(*source, claim); !name.empty()) return name;
  return string_claim(id_claims, "sub");
}

}  // namespace

Outcome<void> check_id_claims(const Claims& claims, std::string_view issuer,
                              const Settings& settings, std::string_view nonce, std::int64_t now,
                              const Secrets& secrets) {
  ASSERT(!issuer.empty() && !settings.client_id.empty() && !nonce.empty());
  if (string_claim(claims, "iss") != issuer)
    return refused(fmt::format("the ID token's issuer (iss) is {}, not '{}'",
                               secrets.quote(string_claim(claims, "iss")), issuer));
  if (auto checked = check_audience(claims, settings.client_id, secrets); !checked) return checked;
  if (!is_usable_identifier(string_claim(claims, "sub")))
    return refused(
        fmt::format("the ID token's subject (sub) must be a string of 1 to {} bytes without "
                    "control characters",
                    identifier_bytes_max));
  if (string_claim(claims, "nonce") != nonce)
    return refused("the ID token's nonce does not belong to this sign-in");
  return check_validity_period(claims, static_cast<double>(now));
}

bool needs_user_info(const Claims& id_claims, const Settings& settings) {
  if (!has_account_name(id_claims, settings)) return true;
  return std::ranges::any_of(groups_claims_of(settings), [&id_claims](const std::string& claim) {
    return find_groups_claim(id_claims, claim) == nullptr;
  });
}

Outcome<void> check_user_info(const Claims& user_info, const Claims& id_claims) {
  if (string_claim(user_info, "sub") == string_claim(id_claims, "sub")) return {};
  return refused("the subject (sub) of UserInfo differs from that of the ID token");
}

Person person_of(const Claims& id_claims, const Claims& user_info, const Settings& settings) {
  Person person;
  person.issuer = settings.issuer;
  person.subject = string_claim(id_claims, "sub");
  person.name = choose_name(id_claims, user_info, settings);
  std::set<std::string_view> seen;
  const auto add_group = [&](const boost::json::value& value) {
    const std::string_view group = client::view_of(value);
    if (!group.empty() && seen.insert(group).second) person.groups.emplace_back(group);
  };
  for (const std::string& claim : groups_claims_of(settings)) {
    const boost::json::value* value = find_groups_claim(id_claims, claim);
    if (value == nullptr) value = find_groups_claim(user_info, claim);
    if (value == nullptr) {
      if (auto checked = check_groups_claim(id_claims, user_info, claim); !checked)
        person.group_problems.push_back(checked.error());
      continue;
    }
    add_group(*value);
    std::ranges::for_each(client::elements_of(*value), add_group);
  }
  std::set<std::string> names;
  for (const Claims* source : {&id_claims, &user_info})
    for (const auto& claim : *source) names.emplace(claim.key());
  person.claim_names.assign(names.begin(), names.end());
  return person;
}

}  // namespace oidc
