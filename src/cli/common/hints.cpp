#include "cli/common/hints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "cli/common/shell_quoting.hpp"

namespace cli {
namespace {

// These commands take no target, or messages only mention them as other processes.
constexpr std::string_view hints_without_target[] = {
    "backup", "cluster create", "cluster init", "cluster join", "cluster recover",
    "cni",    "config",         "dhcp sync",    "dns sync",     "help",
    "login",  "logout",         "restore",      "server"};

// In other commands, --vrf may move a network or limit a token.
constexpr std::string_view hints_with_vrf[] = {
    "address", "allocate", "allocation",  "export",      "history",    "import",
    "map",     "move",     "network add", "observation", "reservation"};

bool is_hint_of(std::span<const std::string_view> commands, std::string_view words) {
  return std::ranges::any_of(commands, [words](std::string_view command) {
    return words.starts_with(command) && (words == command || words[command.size()] == ' ');
  });
}

// The ID of a network or an allocation implies its VRF.
bool hint_implies_vrf(std::string_view words) {
  return words.find(" --vrf") != words.npos || words.find(" net-") != words.npos ||
         words.find(" alloc-") != words.npos;
}

// Returns the position of the first backtick that a shell would not see as quoted.
std::size_t end_of_hint(std::string_view text) {
  bool is_quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\'') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (text[at] == '`') return at;
    if (text[at] == '\\') ++at;
  }
  return text.npos;
}

}  // namespace

std::string shell_option(std::string_view name, std::string_view value) {
  return fmt::format(" --{}{}{}", name, value.starts_with('-') ? '=' : ' ', shell_word(value));
}

std::string Hints::command(std::string_view words) const {
  if (is_hint_of(hints_without_target, words)) return fmt::format("ipam {}", words);
  const bool needs_vrf =
      !vrf.empty() && is_hint_of(hints_with_vrf, words) && !hint_implies_vrf(words);
  return fmt::format("{}ipam {}{}{}", launcher, words, needs_vrf ? shell_option("vrf", vrf) : "",
                     selector);
}

std::string Hints::in_message(std::string_view message) const {
  constexpr std::string_view opening = "`ipam ";
  std::string text;
  for (std::size_t at = message.find(opening); at != message.npos; at = message.find(opening)) {
    text += message.substr(0, at);
    message.remove_prefix(at + opening.size());
    const std::size_t end = end_of_hint(message);
    const std::string span = fmt::format("{}{}`", opening, message.substr(0, end));
    const auto has_span = [&span](const std::string& word) { return word.find(span) != word.npos; };
    if (end == message.npos || std::ranges::any_of(typed, has_span)) {
      text += opening;
      continue;
    }
    text += fmt::format("`{}`", command(message.substr(0, end)));
    message.remove_prefix(end + 1);
  }
  return text.append(message);
}

}  // namespace cli
