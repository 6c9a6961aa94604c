// Decides what one round writes, from a copy of the tokens and grants and from what the directory
// has returned. ProviderKeeper performs the round. This code does no I/O.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "ipam/index/access/token_table.hpp"
#include "ipam/model/commands/people.hpp"
#include "ldap/survey.hpp"

namespace server {

// If this many people, and over half of the active ones, are hit at once by vanished accounts or
// groups, a wrong base or a lost permission is more likely than their departure.
inline constexpr std::size_t suspicious_losses_min = 5;

struct RoundInput {
  ipam::Issuers issuers = {};
  bool is_issuer_recorded = false;
  ipam::Revision as_of = {};  // The copies are at least as new as this.
  ipam::TimeMs now = 0;
  std::vector<ipam::Token> tokens = {};  // None of these has expired.
  std::vector<ipam::Grant> grants = {};
};

struct RoundDecision {
  std::vector<ipam::FollowDirectory> commands = {};
  // Why the access of some people stays unchanged. Only the details may name people or groups.
  std::vector<std::string> doubts = {};
  std::vector<std::string> details = {};
};

ldap::SurveyRequest survey_request_for(const RoundInput& input);
// After a failure, the only possible command records the issuer.
RoundDecision decide_round(const RoundInput& input, const ldap::Outcome<ldap::Survey>& survey);

}  // namespace server
