// Tests the decision of a round together with the state machine that applies its commands.
#include "server/requests/directory_round.hpp"

#include <doctest/doctest.h>

#include "ipam/index/access/grant_table.hpp"
#include "ipam/state_machine.hpp"
#include "server/status/provider_health.hpp"

namespace {

// The people are named "0", "1" and so on. Each has a session and is in the group ops.
struct FollowedPeople {
  explicit FollowedPeople(int count = 2, ipam::CommandVersion first_version = 7)
      : version(first_version) {
    for (const char* group : {"ops", "lab"}) apply(ipam::CreateGrant{group, ipam::Role::admin});
    for (int number = 0; number < count; ++number) {
      const std::string name = std::to_string(number);
      sign_in(name, {"ops"});
      survey.accounts[name] = {name, {"ops"}};
    }
  }

  ipam::Outcome apply(const ipam::CommandBody& body, ipam::TokenId token = {}) {
    const ipam::Command command{.actor = "0", .body = body, .token = token};
    return state.apply(ipam::Revision(++revision), 9000, command, version).outcome;
  }

  void sign_in(const std::string& name, const std::vector<std::string>& groups) {
    apply(ipam::SignIn{issuer, name, name, groups, base::sha256(std::to_string(revision)), 60});
  }

  server::RoundInput input() const {
    server::RoundInput copy{ipam::issuers_of(issuer, state.counters()),
                            !state.counters().directory_issuer.empty(), ipam::Revision(revision),
                            9000};
    state.for_each_token([&copy](const ipam::Token& token) { copy.tokens.push_back(token); });
    copy.grants.reserve(state.grants().all().size());
    for (const auto& entry : state.grants().all()) copy.grants.push_back(entry.second);
    return copy;
  }

  void write(const server::RoundDecision& decision) {
    version = 7;
    for (const ipam::FollowDirectory& command : decision.commands)
      REQUIRE(std::holds_alternative<std::monostate>(apply(command)));
  }

  // Returns true if the round has no doubts. A second round must find no difference.
  bool run_round() {
    const server::RoundDecision decision = server::decide_round(input(), survey);
    write(decision);
    CHECK(server::decide_round(input(), survey).commands.empty());
    return decision.doubts.empty();
  }

  const ipam::Token& session(int number = 0) const {
    return *state.token(ipam::TokenId(number + 1));
  }

  ipam::CommandVersion version;
  std::string issuer = "ldap:dc=example";
  ipam::StateMachine state;
  std::uint64_t revision = 0;
  ldap::Survey survey;
};

}  // namespace

TEST_CASE_FIXTURE(FollowedPeople, "a suspension stops even a write in flight, and is reversible") {
  apply(ipam::CreateGrant{"*", ipam::Role::admin});
  SUBCASE("disabled") { survey.accounts["0"].is_disabled = true; }
  SUBCASE("expired") { survey.accounts["0"].expires_at_seconds = 9; }
  SUBCASE("missing") { survey.accounts.erase("0"); }
  survey.accounts["1"].expires_at_seconds = 10;
  CHECK(run_round());
  CHECK_FALSE(session(1).is_suspended());
  const ipam::CreatePersonalToken create{.name = "late", .ttl_seconds = 60};
  CHECK(std::holds_alternative<ipam::Error>(apply(create, session().id)));
  survey.accounts["0"] = {"renamed", {"lab"}};
  CHECK(run_round());
  const auto token = std::get<ipam::Token>(apply(create, session().id));
  CHECK(token.owner->name == "renamed");
  CHECK(token.groups == std::vector<std::string>{"lab"});
}

TEST_CASE("a round spares at least five people who are over half of the active ones") {
  struct Example {
    int people, hit;
    bool shows_any, is_spared;
  };
  for (const Example one : {Example{4, 4, true, false},
                            {9, 5, true, true},
                            {10, 5, true, false},
                            {3, 1, false, true},
                            {300, 150, true, false}})
    for (const bool hits_groups : {false, true}) {
      INFO(one.people, " people, groups: ", hits_groups);
      FollowedPeople world(one.people);
      (hits_groups ? world.survey.shows_groups : world.survey.shows_accounts) = one.shows_any;
      if (hits_groups) world.survey.unknown_groups["lab"] = "";
      for (int number = 0; number < one.hit; ++number) {
        const std::string name = std::to_string(number);
        world.sign_in(name, {"lab"});
        world.survey.accounts[name].groups.clear();
        if (!hits_groups) world.survey.accounts.erase(name);
      }
      CHECK(world.run_round() == !one.is_spared);
      CHECK(world.session().groups.empty() == !one.is_spared);
      CHECK(world.session().is_suspended() == (!one.is_spared && !hits_groups));
    }
}

TEST_CASE("a disabled account is suspended while other people are spared") {
  FollowedPeople world(7);
  world.survey.accounts = {{"0", {.name = "0", .is_disabled = true}},
                           {"1", {.name = "1", .failure = "size limit"}}};
  CHECK_FALSE(world.run_round());
  for (int number = 0; number < 7; ++number)
    CHECK(world.session(number).groups.empty() == (number == 0));
}

TEST_CASE_FIXTURE(FollowedPeople, "a round never overwrites newer data") {
  survey.accounts["0"].groups = {"lab"};
  const server::RoundDecision outdated = server::decide_round(input(), survey);
  SUBCASE("a sign-in without a change") { sign_in("0", {"ops"}); }
  SUBCASE("a sign-in without a session") { sign_in("0", {}); }
  SUBCASE("a sign-in of version 6") {
    version = 6;
    sign_in("0", {"ops"});
  }
  SUBCASE("the round of a later leader") {
    ++revision;
    survey.accounts.erase("0");
    run_round();
  }
  write(outdated);
  CHECK(session().groups != std::vector<std::string>{"lab"});
}

TEST_CASE_FIXTURE(FollowedPeople, "a round gives nobody the name or the groups of another") {
  apply(ipam::CreateToken{.name = "ci"});
  SUBCASE("a token") { survey.accounts["0"].name = "ci"; }
  SUBCASE("the server") { survey.accounts["0"].name = "system"; }
  SUBCASE("a person") {
    survey.accounts["0"] = {.name = "1", .groups = {"lab", "ops"}, .shares_name = true};
  }
  run_round();
  CHECK(session().owner->name == "0");
  CHECK(session().groups.size() == 1);
}

TEST_CASE("the tokens of command version 6 keep their issuer and learn their creator") {
  FollowedPeople world(2, 6);
  const auto id =
      std::get<ipam::Token>(world.apply(ipam::CreateToken{.name = "ci"}, world.session().id)).id;
  const std::string first = std::exchange(world.issuer, "ldap:dc=wrong");
  world.run_round();
  CHECK(world.state.counters().directory_issuer.empty());
  world.issuer = first;
  world.write(server::decide_round(world.input(), ldap::directory_failed("down")));
  world.issuer = "ldap:dc=wider";
  CHECK(world.input().issuers.accept(*world.session().owner));
  CHECK_FALSE(
      ipam::issuers_of("https://login", world.state.counters()).accept(*world.session().owner));
  world.run_round();
  world.apply(ipam::RevokePerson{"0"});
  CHECK(server::survey_request_for(world.input()).subjects.contains("0"));
  world.survey.accounts.erase("0");
  world.run_round();
  CHECK(world.state.token(id)->created_by->account == ipam::AccountState::missing);
}

TEST_CASE_FIXTURE(FollowedPeople, "a possibly disabled account loses groups, and never resumes") {
  survey.accounts["0"].is_disabled = true;
  CHECK(run_round());
  for (const char* name : {"0", "1"})
    survey.accounts[name] = {.name = name, .groups = {"lab"}, .doubt = "unreadable"};
  CHECK_FALSE(run_round());
  CHECK(session(0).is_suspended());
  CHECK(session(1).groups == std::vector<std::string>{"lab"});
}

TEST_CASE("a provider that merely responds ends the warning of a failed sign-in only later") {
  using enum server::ProviderHealth::Stage;
  server::ProviderHealth health;
  health.note_failure(sign_in, "broken", {});
  health.note_success(connection, std::chrono::minutes(1));
  CHECK(health.failure() == "broken");
  health.note_success(connection, server::sign_in_failure_memory);
  CHECK(health.failure().empty());
}
