// Aliases, synonyms of verbs, and the suggestions for unknown commands.
#include <doctest/doctest.h>

#include "base/text.hpp"
#include "world.hpp"

namespace {

std::vector<std::string> typed_words(const std::string& line) {
  const auto words = base::split_list(line, " ");
  return {words.begin(), words.end()};
}

// Returns the command that the words run, "?COMMAND" for a suggestion, or "-" for a list of verbs.
std::string outcome_of_guess(const std::string& line) {
  World world;
  const auto quoted_after = [](const std::string& text, const std::string& mark) {
    const std::size_t found = text.find(mark);
    if (found == std::string::npos) return std::string();
    const std::size_t start = found + mark.size();
    return text.substr(start, text.find('\'', start) - start);
  };
  if (world.run(typed_words(line + " --help")) == 0)
    return world.out.starts_with('\'') ? quoted_after(world.out, "same as 'ipam ") : line;
  if (world.err.contains(" commands are: ")) return "-";
  return quoted_after(world.err, "did you mean '").insert(0, 1, '?');
}

}  // namespace

TEST_CASE("every noun with every usual verb runs or suggests the right command") {
  const std::vector<std::string> verbs = {"add,create,new", "list,ls", "show,get,view,info",
                                          "edit,update,set", "delete,remove,rm"};
  const std::map<std::string, std::string> nouns = {
      {"network", "network add,network list,network show,network edit,network delete"},
      {"vlan", "vlan add,vlan list,vlan show,vlan edit,vlan delete"},
      {"vrf", "vrf add,vrf list,?vrf list,vrf edit,vrf delete"},
      {"address", "allocate,list,address show,allocation edit,release"},
      {"allocation", "allocate,list,allocation show,allocation edit,release"},
      {"lease", "?allocate --ttl,?list,?allocation show,?allocation edit,?release"},
      {"reservation",
       "reservation add,reservation list,?reservation list,reservation edit,reservation delete"},
      {"label", "label add,label list,label show,label edit,label delete"},
      {"site", "label add site,label list site,site show,label edit site,label delete site"},
      {"tenant",
       "label add tenant,label list tenant,label show tenant,label edit tenant,"
       "label delete tenant"},
      {"role", "label add role,label list role,label show role,label edit role,label delete role"},
      {"tag", "label add tag,label list tag,label show tag,label edit tag,label delete tag"},
      {"token", "token create,token list,?token list,-,token revoke"},
      {"grant", "grant add,grant list,?grant list,-,grant delete"},
      {"service", "-,service list,?service list,-,service forget"},
      {"observation",
       "?observation import,observation list,?observation list,-,observation forget"},
      {"transaction", "-,-,-,-,-"},
      {"subnet", "?network add,?network list,?network show,?network edit,?network delete"},
      {"ip", "?address add,?address list,?address show,?address edit,?address release"}};
  for (const auto& row : nouns) {
    const std::vector<std::string> expected = cli::split_list(row.second);
    for (std::size_t i = 0; i < verbs.size(); ++i) {
      for (const std::string& verb : cli::split_list(verbs[i])) {
        const std::string line = row.first + " " + verb;
        CAPTURE(line);
        CHECK(outcome_of_guess(line) == expected.at(i));
      }
    }
  }
}

TEST_CASE("plurals, typing errors and swapped words are suggested and never run") {
  const std::map<std::string, std::string> guesses = {
      {"networks", "network list"},          {"prefixes list", "network list"},
      {"netwrok create", "network add"},     {"network delte net-1", "network delete"},
      {"show vlan", "vlan show"},            {"create subnet", "network add"},
      {"alocate 10.0.0.0/24", "allocate"},   {"renew 10.0.0.1", "lease renew"},
      {"network tree", "tree"},              {"vrf rename", "vrf edit"},
      {"reserve", "reservation add"},        {"cluster create", "cluster init"},
      {"cluster add", "cluster add-node"},   {"nodes", "cluster status"},
      {"cluster rm", "cluster remove-node"}, {"find web", "search"},
      {"user add bob", "token create"},      {"permission add", "grant add"}};
  for (const auto& guess : guesses) {
    World world;
    CHECK(world.run(typed_words(guess.first)) == 2);
    CAPTURE(world.err);
    CHECK(world.err.find("did you mean '" + guess.second + "'?") != std::string::npos);
    CHECK(world.opened.empty());
    CHECK(world.foreign.empty());
  }
}

TEST_CASE("a verb that does not tell its group gets no suggestion") {
  for (const std::string line : {"show 10.0.0.1", "rm 10.0.0.1", "set", "free", "status", "init",
                                 "resize", "address free", "address restore"}) {
    World world;
    CHECK(world.run(typed_words(line)) == 2);
    CAPTURE(world.err);
    CHECK(world.err.find("did you mean") == std::string::npos);
  }
}

TEST_CASE("an alias sends the same requests as its command") {
  const std::map<std::string, std::string> lines = {
      {"network create 10.0.0.0/8 -d core", "network add 10.0.0.0/8 -d core"},
      {"--db d site --output json new London", "label add site London --db d --output json"},
      {"tag rm -- -old", "label delete tag -- -old"},
      {"address ls --all", "list --all"},
      {"audit list --limit 3", "audit --limit 3"}};
  for (const auto& line : lines) {
    CAPTURE(line.first);
    World alias;
    World command;
    CHECK(alias.run(typed_words(line.first)) == command.run(typed_words(line.second)));
    CHECK_FALSE(alias.requests.empty());
    CHECK(alias.requests == command.requests);
    CHECK(alias.opened == command.opened);
  }
}
