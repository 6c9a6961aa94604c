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
  // The names of the ID token's claims, which the response lists if no group has a grant.
  std::vector<std::string> claim_names = {};
  // Sentences that explain why the identity provider's claims lack some groups.
  std::vector<std::string> group_problems = {};
  bool is_from_directory = false;  // An LDAP directory has no claims.
};

// Returns an IssueToken, or an Answer if the person's name or subject cannot be stored.
// REQUIRES: the read barrier has completed, so that `state` has all committed grants.
Body new_session(const SessionRules& rules, const VerifiedPerson& person,
                 const ipam::StateMachine& state, const ipam::ExpiryClock& clock);

}  // namespace api
