// Builds the write that creates a session, after the identity provider has verified a person. This
// code does no I/O.
#pragma once

#include <string>
#include <vector>

#include "api/auth/session_cookie.hpp"
#include "api/core/action.hpp"

namespace api {

struct VerifiedPerson {
  std::string issuer = {};
  std::string subject = {};
  std::string name = {};
  std::vector<std::string> groups = {};
  // The names of the ID token's claims, which the error message lists if sign-in is refused.
  std::vector<std::string> claim_names = {};
  // True if the identity provider omitted the groups because there were too many.
  bool has_group_overage = false;
};

// Returns an IssueToken, or an Answer if the person's name or subject cannot be stored.
// REQUIRES: the read barrier has completed, so that `state` has all committed grants.
Body new_session(const SessionRules& rules, const VerifiedPerson& person,
                 const ipam::StateMachine& state);

}  // namespace api
