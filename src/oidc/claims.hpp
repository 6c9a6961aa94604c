// Checks the claims of an ID token (OpenID Connect Core §3.1.3.7) and of UserInfo (§5.3.2), and
// finds the person's name and groups in them. This code does no I/O.
#pragma once

#include <cstdint>
#include <string_view>

#include "oidc/responses.hpp"
#include "oidc/settings.hpp"

namespace oidc {

using Claims = boost::json::object;

// Checks that the ID token is meant for this client and this sign-in, and has not expired. `now` is
// in seconds since 1970.
Outcome<void> check_id_claims(const Claims& claims, std::string_view issuer,
                              const Settings& settings, std::string_view nonce, std::int64_t now,
                              const Secrets& secrets);

// Returns whether the ID token lacks the person's account name or one of the groups claims.
bool needs_user_info(const Claims& id_claims, const Settings& settings);

Outcome<void> check_user_info(const Claims& user_info, const Claims& id_claims);

// Builds the Person from the claims. A claim of the ID token takes precedence over the same claim
// in `user_info`, which may be empty. REQUIRES: both sets of claims have passed their checks.
Person person_of(const Claims& id_claims, const Claims& user_info, const Settings& settings);

}  // namespace oidc
