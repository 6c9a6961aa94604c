#include "cli/command_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

namespace cli {
namespace {

// Both members are lists with commas.
struct Synonyms {
  std::string_view typed;
  std::string_view meant;
};

// A typed verb stands for the first of the meant verbs that its group has.
constexpr Synonyms verb_synonyms[] = {
    {"add,create,new", "add,create"},
    {"list,ls", "list"},
    {"show,get,view,info", "show"},
    {"edit,update,set", "edit"},
    {"delete,remove,rm", "delete,release,revoke,forget"}};

constexpr Synonyms suggested_verbs[] = {{"show,get,view,info,list,ls,status", "show,list,status"},
                                        {"rename,resize,modify,change", "edit"},
                                        {"create,new", "init,import"},
                                        {"add", "add-node,import"},
                                        {"delete,remove,rm,leave", "remove-node"},
                                        {"del,destroy", "delete"},
                                        {"extend", "renew"}};

constexpr Synonyms suggested_nouns[] = {{"subnet,prefix,net", "network"},
                                        {"ip,host,addr", "address"},
                                        {"range,pool", "reservation"},
                                        {"node,member", "cluster"},
                                        {"user,account", "token"},
                                        {"permission", "grant"}};

constexpr Synonyms suggested_commands[] = {
    {"lease add,lease create,lease new", "allocate --ttl"},
    {"assign,address assign", "allocate"},
    {"deallocate,unassign", "release"},
    {"reserve,address reserve,network reserve", "reservation add"},
    {"find,lookup,address find,network find", "search"},
    {"ls", "list"},
    {"log,changes", "history"},
    {"revert,rollback", "undo"},
    {"usage,utilization", "stats"},
    {"start,run", "server"}};

std::vector<std::string> meanings_of(std::span<const Synonyms> table, const std::string& typed) {
  for (const Synonyms& row : table)
    if (std::ranges::contains(split_list(row.typed), typed)) return split_list(row.meant);
  return {};
}

std::pair<std::string, std::string> noun_and_verb(const std::string& words) {
  const std::size_t space = words.find(' ');
  return {words.substr(0, space), space == std::string::npos ? "" : words.substr(space + 1)};
}

}  // namespace

std::vector<CommandName> command_aliases() {
  std::vector<CommandName> aliases = {
      {"address add", "allocate"},       {"address list", "list"},
      {"address edit", "allocation edit"}, {"address move", "move"},
      {"address release", "release"},    {"allocation add", "allocate"},
      {"allocation list", "list"},       {"allocation move", "move"},
      {"allocation release", "release"}, {"audit list", "audit"}};
  for (const char* kind : {"site", "tenant", "role", "tag"}) {
    for (const char* verb : {"add", "list", "show", "edit", "rename", "merge", "delete"}) {
      const std::string words = fmt::format("{} {}", kind, verb);
      if (words != "site show") aliases.push_back({words, fmt::format("label {}", verb), kind});
    }
  }
  return aliases;
}

bool is_hidden_command(std::string_view words) {
  return words == "dns status" || words == "dhcp status" || words == "network children";
}

CommandNames::CommandNames(const std::vector<std::string>& commands) {
  for (const std::string& words : commands) names_.push_back({words, words});
  for (CommandName& alias : command_aliases()) names_.push_back(std::move(alias));
}

std::optional<CommandName> CommandNames::find(const std::string& words) const {
  auto found = std::ranges::find(names_, words, &CommandName::words);
  if (found != names_.end()) return *found;
  const auto [noun, verb] = noun_and_verb(words);
  for (const std::string& meant : meanings_of(verb_synonyms, verb)) {
    found = std::ranges::find(names_, fmt::format("{} {}", noun, meant), &CommandName::words);
    if (found != names_.end()) return *found;
  }
  return std::nullopt;
}

bool CommandNames::is_group(const std::string& word) const {
  return !find(word) && !verbs_of(word).empty();
}

UsageError CommandNames::unknown(const std::string& words) const {
  const auto [first, second] = noun_and_verb(words);
  const std::vector<std::string> verbs = verbs_of(first);
  const std::string guessed = verbs.empty() ? guess(first, second) : guess_in_group(first, second);
  std::string hint = guessed.empty() ? "" : fmt::format("; did you mean '{}'?", guessed);
  if (first == "rename" && guess_noun(second).empty())
    hint = "; use 'address edit IP --hostname NAME' for a host, 'label rename' for a site, tenant, "
           "role or tag, or else 'vlan edit' or 'vrf edit'";
  // After an unknown first word, the second one may be an argument.
  if (verbs.empty())
    return {fmt::format("unknown command '{}'{} (see 'ipam --help')", find(first) ? words : first,
                        hint)};
  if (hint.empty()) hint = fmt::format("; the {} commands are: {}", first, fmt::join(verbs, ", "));
  return {fmt::format("unknown command '{}'{} (see 'ipam {} --help')", words, hint, first)};
}

std::vector<std::string> CommandNames::verbs_of(const std::string& noun) const {
  std::vector<std::string> verbs;
  for (const CommandName& name : names_)
    if (name.words.starts_with(noun + " ") && !is_hidden_command(name.words))
      verbs.push_back(name.words.substr(noun.size() + 1));
  return verbs;
}

// Returns the group that the word names in the singular or the plural, or an empty string.
std::string CommandNames::guess_noun(const std::string& word) const {
  for (const std::string_view ending : {"", "s", "es"}) {
    if (!word.ends_with(ending)) continue;
    std::string singular = word.substr(0, word.size() - ending.size());
    if (is_group(singular)) return singular;
    if (const auto meant = meanings_of(suggested_nouns, singular); !meant.empty()) return meant[0];
  }
  return "";
}

std::string CommandNames::guess_in_group(const std::string& noun, const std::string& verb) const {
  const auto with_verb = [this, &noun](const std::string& candidate) {
    const auto found = find(noun + " " + candidate);
    return found ? found->words : std::string();
  };
  if (std::string words = with_verb(verb); !words.empty()) return words;
  if (const auto meant = meanings_of(suggested_commands, noun + " " + verb); !meant.empty())
    return meant[0];
  for (const std::string& meant : meanings_of(suggested_verbs, verb))
    if (std::string words = with_verb(meant); !words.empty()) return words;
  if (const auto found = find("allocation " + verb); found && noun == "lease")
    return found->command;
  // Most commands of one word, such as `tree` and `history`, work on networks and addresses.
  // `restore` works on a backup.
  if ((noun == "network" || noun == "address" || noun == "allocation") && find(verb))
    return verb == "restore" ? "" : verb;
  return with_verb(nearest(verb, verbs_of(noun)));
}

std::string CommandNames::guess(const std::string& first, const std::string& second) const {
  std::string noun = guess_noun(first);
  // The verb may come first, as in `ipam add network`.
  if (const std::string object = guess_noun(second); noun.empty() && !object.empty())
    if (std::string words = guess_in_group(object, first); !words.empty()) return words;
  if (const auto meant = meanings_of(suggested_commands, first); !meant.empty()) return meant[0];
  if (noun.empty()) {
    // A general verb does not tell which group is meant, and it is no misspelling either.
    if (first == "init" || !meanings_of(verb_synonyms, first).empty() ||
        !meanings_of(suggested_verbs, first).empty())
      return "";
    std::vector<std::string> first_words;
    std::vector<std::string> with_verb;
    for (const CommandName& name : names_) {
      if (name.words.ends_with(" " + first)) with_verb.push_back(name.words);
      first_words.push_back(noun_and_verb(name.words).first);
    }
    if (!with_verb.empty()) return with_verb.size() == 1 ? with_verb[0] : "";
    noun = nearest(first, first_words);
  }
  if (!is_group(noun)) return noun;
  const std::string words = guess_in_group(noun, second.empty() ? "list" : second);
  return words.empty() ? noun : words;
}

}  // namespace cli
