// Turns a person whom the identity provider has verified into the write that creates a session.
// Pure.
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
  std::vector<std::string> claim_names = {};  // A refusal lists them.
  bool has_group_overage = false;             // The provider omitted the groups as too many.
};

// Returns an IssueToken, or an Answer if the person's name or subject cannot be stored.
// REQUIRES: `state` is behind the read barrier, so that it has all grants.
Body new_session(const SessionRules& rules, const VerifiedPerson& person,
                 const ipam::StateMachine& state);

}  // namespace api
