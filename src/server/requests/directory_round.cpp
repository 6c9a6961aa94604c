#include "server/requests/directory_round.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "api/auth/proxy_sign_in.hpp"
#include "api/core/text.hpp"
#include "ipam/model/plan_limits.hpp"

namespace server {
namespace {

constexpr std::size_t round_details_max = 20;

bool is_from_directory(const RoundInput& input, const ipam::Token& token) {
  return token.owner && input.issuers.accept(*token.owner);
}

class RoundJudge {
 public:
  RoundJudge(const RoundInput& input, const ldap::Survey& survey) : input_(input), survey_(survey) {
    for (const ipam::Token& token : input.tokens) {
      if (is_from_directory(input, token)) {
        holders_.push_back(&token);
        subjects_by_name_[token.owner->name].insert(token.owner->subject);
      } else if (!token.owner) {
        program_names_.insert(token.name);
        program_groups_.insert(token.groups.begin(), token.groups.end());
      }
    }
  }

  RoundDecision decide() {
    weigh_losses();
    std::set<std::string> updated;
    for (const ipam::Token* const token : holders_) {
      const ipam::AccountUpdate update = update_for(*token);
      if (update != unchanged(*token) && updated.insert(update.identity).second)
        command_with_room(1 + update.groups.size()).accounts.push_back(update);
    }
    for (const ipam::Token& token : input_.tokens)
      if (token.created_by) mark_creator(token);
    for (const ipam::Grant& grant : input_.grants) mark_group(grant);
    return std::move(decision_);
  }

 private:
  using enum ipam::AccountState;
  using Details = std::map<std::string, std::string>;  // One sentence for each subject.

  ipam::AccountState state_of(const std::string& subject) const {
    const auto found = survey_.accounts.find(subject);
    if (found == survey_.accounts.end()) return missing;
    if (found->second.is_disabled) return disabled;
    const auto end = found->second.expires_at_seconds;
    return end && *end <= input_.now / 1000 ? expired : active;
  }

  void weigh_losses() {
    std::set<std::string> people;
    Details without_account, without_group, unreadable;
    for (const ipam::Token* const token : holders_) {
      const std::string& subject = token->owner->subject;
      const std::string& name = token->owner->name;
      const ipam::AccountState state = state_of(subject);
      if (state == active) {
        const ldap::Account& account = survey_.accounts.at(subject);
        const std::string& problem = account.failure.empty() ? account.doubt : account.failure;
        if (!problem.empty()) unreadable[subject] = fmt::format("{}: {}", name, problem);
      }
      if (token->is_suspended()) continue;
      people.insert(subject);
      if (state == missing) without_account[subject] = name + ": the account is missing";
      for (const std::string& group : token->groups)
        if (state == active && survey_.unknown_groups.contains(group))
          without_group[subject] = fmt::format("{}: the group {} is missing", name, group);
    }
    const auto are_many = [&people](const Details& hit) {
      return hit.size() >= suspicious_losses_min && 2 * hit.size() > people.size();
    };
    spares_accounts_ = !survey_.shows_accounts || are_many(without_account);
    spares_groups_ = !survey_.shows_groups || are_many(without_group);
    const auto doubt = [&](std::string_view cause, const Details& spared) {
      decision_.doubts.push_back(fmt::format("{}, so {} of {} people keep their access", cause,
                                             spared.size(),
                                             std::max(people.size(), spared.size())));
      for (const auto& [subject, detail] : spared)
        if (decision_.details.size() < round_details_max) decision_.details.push_back(detail);
    };
    if (spares_accounts_)
      doubt(survey_.shows_accounts ? "too many accounts vanished from the directory at once"
                                   : "the directory shows no accounts",
            without_account);
    if (spares_groups_ && !without_group.empty())
      doubt(survey_.shows_groups ? "the groups of too many people vanished from the directory"
                                 : "the directory shows no groups",
            without_group);
    if (!unreadable.empty()) doubt("some entries of the directory cannot be read", unreadable);
  }

  static ipam::AccountUpdate unchanged(const ipam::Token& token) {
    return {token.owner->identity, token.owner->account, token.owner->name, token.groups};
  }

  ipam::AccountUpdate update_for(const ipam::Token& token) const {
    const ipam::TokenOwner& owner = *token.owner;
    const ipam::AccountState state = state_of(owner.subject);
    if (state == missing && spares_accounts_) return unchanged(token);
    if (state != active) return {owner.identity, state, owner.name, {}};
    const ldap::Account& account = survey_.accounts.at(owner.subject);
    if (!account.failure.empty()) return unchanged(token);
    if (!account.doubt.empty() && token.is_suspended()) return unchanged(token);

    std::set<std::string> groups;
    for (const std::string& group : token.groups)
      if (spares_groups_ && survey_.unknown_groups.contains(group)) groups.insert(group);
    // Somebody who shares a name cannot sign in, so they must not gain groups here either.
    for (const std::string& group : account.groups)
      if (groups.size() < ipam::person_groups_max &&
          (!account.shares_name || std::ranges::binary_search(token.groups, group)))
        groups.insert(group);
    const bool keeps_name = account.shares_name || program_names_.contains(account.name) ||
                            !api::check_person_name("name", account.name);
    return {owner.identity,
            active,
            keeps_name ? owner.name : account.name,
            {groups.begin(), groups.end()}};
  }

  // Before command version 7, a token recorded only the name of its creator.
  void mark_creator(const ipam::Token& token) {
    const ipam::TokenCreator& creator = *token.created_by;
    std::string subject = creator.subject;
    if (subject.empty()) {
      const auto namesakes = subjects_by_name_.find(creator.name);
      if (namesakes == subjects_by_name_.end() || namesakes->second.size() > 1) return;
      subject = *namesakes->second.begin();
    }
    ipam::AccountState state = state_of(subject);
    if (state == missing && spares_accounts_) state = creator.account;
    if (subject != creator.subject || state != creator.account)
      command_with_room(1).creators.push_back({token.id, subject, state});
  }

  void mark_group(const ipam::Grant& grant) {
    ipam::GroupDoubt doubt;
    const auto unknown = survey_.unknown_groups.find(grant.group);
    if (unknown != survey_.unknown_groups.end() && !program_groups_.contains(grant.group)) {
      if (!survey_.shows_groups) return;
      const bool is_unusable =
          !api::check_text("group", unknown->second, ipam::group_name_bytes_max);
      doubt = {true, is_unusable ? "" : unknown->second};
    }
    if (doubt != grant.doubt.value_or_default())
      command_with_room(1).groups.push_back({grant.id, doubt});
  }

  ipam::FollowDirectory& command_with_room(std::size_t weight) {
    weight_ += weight;
    if (decision_.commands.empty() || weight_ > ipam::directory_updates_max) {
      decision_.commands.push_back({.as_of = input_.as_of});
      weight_ = weight;
    }
    return decision_.commands.back();
  }

  const RoundInput& input_;
  const ldap::Survey& survey_;
  std::vector<const ipam::Token*> holders_;
  std::map<std::string, std::set<std::string>> subjects_by_name_;
  std::set<std::string> program_names_, program_groups_;  // These are of tokens for automation.
  bool spares_accounts_ = false;
  bool spares_groups_ = false;
  RoundDecision decision_;
  std::size_t weight_ = 0;  // The updates in the last command, and their groups.
};

}  // namespace

ldap::SurveyRequest survey_request_for(const RoundInput& input) {
  ldap::SurveyRequest request;
  for (const ipam::Token& token : input.tokens) {
    if (is_from_directory(input, token)) request.subjects.insert(token.owner->subject);
    if (token.created_by && !token.created_by->subject.empty())
      request.subjects.insert(token.created_by->subject);
  }
  for (const ipam::Grant& grant : input.grants)
    if (grant.group != ipam::everybody_group) request.groups.insert(grant.group);
  return request;
}

RoundDecision decide_round(const RoundInput& input, const ldap::Outcome<ldap::Survey>& survey) {
  RoundDecision decision;
  if (survey) {
    decision = RoundJudge(input, *survey).decide();
  } else if (survey.error().has_begun) {
    decision.doubts = {"a search of the directory failed, so everybody keeps their access"};
    decision.details = {survey.error().detail};
  }
  // The issuer is recorded only once somebody has it, because the base may still be wrong before.
  const auto has_issuer = [&input](const ipam::Token& one) {
    return is_from_directory(input, one);
  };
  if (!input.is_issuer_recorded && std::ranges::any_of(input.tokens, has_issuer))
    decision.commands.insert(decision.commands.begin(),
                             ipam::FollowDirectory{input.issuers.active});
  return decision;
}

}  // namespace server
