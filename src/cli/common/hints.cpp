#include "cli/common/hints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "base/shell_quoting.hpp"
#include "base/text.hpp"

namespace cli {
namespace {

// These commands take no target, or messages only mention them as other processes. The first
// token is created on the server's machine, and a command with --server would need a token itself.
constexpr std::string_view hints_without_target[] = {
    "backup", "cluster create", "cluster init", "cluster join", "cluster recover",
    "cni",    "config",         "dhcp sync",    "dns sync",     "login",
    "logout", "restore",        "server", "token create"};

// In other commands, --vrf may move a network or limit a token.
constexpr std::string_view hints_with_vrf[] = {
    "address", "allocate", "allocation",  "export",      "history",    "import",
    "map",     "move",     "network add", "observation", "reservation"};

bool is_hint_of(std::span<const std::string_view> commands, std::string_view words) {
  return std::ranges::any_of(commands, [words](std::string_view command) {
    return words.starts_with(command) && (words == command || words[command.size()] == ' ');
  });
}

bool is_help_hint(std::string_view words) {
  return words.starts_with("help") || words.ends_with("--help");
}

// The ID of a network or an allocation implies its VRF.
bool hint_implies_vrf(std::string_view words) {
  return words.contains(" --vrf") || words.contains(" net-") || words.contains(" alloc-");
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
  return fmt::format(" --{}{}{}", name, value.starts_with('-') ? '=' : ' ',
                     base::shell_word(value));
}

std::string sudo_prefix(const Environment& environment) {
  if (!environment.get("SUDO_UID")) return "";
  const std::string user = environment.get("USER").value_or("root");
  return user == "root" ? "sudo " : "sudo" + shell_option("user", user) + " ";
}

std::string Hints::command(std::string_view words) const {
  if (is_help_hint(words)) return fmt::format("{} {}", program, words);
  const bool serves_target = words == "server" && selector.starts_with(" --db");
  if ((is_hint_of(hints_without_target, words) && !serves_target) || words.contains(" --db "))
    return fmt::format("{}{} {}", sudo, program, words);
  const bool needs_vrf =
      !vrf.empty() && is_hint_of(hints_with_vrf, words) && !hint_implies_vrf(words);
  return fmt::format("{}{}{} {}{}{}", sudo, variables, program, words,
                     needs_vrf ? shell_option("vrf", vrf) : "", selector);
}

std::string Hints::in_message(std::string_view message) const {
  constexpr std::string_view name = "ipam ";
  std::string text;
  for (std::size_t at = message.find(name); at != message.npos; at = message.find(name)) {
    const char mark = at > 0 ? message[at - 1] : ' ';
    text += message.substr(0, at);
    message.remove_prefix(at + name.size());
    const std::size_t end = mark == '`' ? end_of_hint(message) : message.find(mark);
    const std::string_view words = message.substr(0, end);
    const bool is_hint = mark == '`' || (mark == '\'' && is_help_hint(words));
    const std::string span = fmt::format("{0}{1}{2}{0}", mark, name, words);
    const auto has_span = [&span](const std::string& word) { return word.contains(span); };
    if (!is_hint || end == message.npos || std::ranges::any_of(typed, has_span)) {
      text += name;
      continue;
    }
    text += command(words) + mark;
    message.remove_prefix(end + 1);
  }
  return text.append(message);
}

std::string Hints::in_steps(std::string_view text) const {
  constexpr std::string_view opening = "  ipam ";
  std::string steps;
  while (!text.empty()) {
    const bool has_end = text.contains('\n');
    const std::string_view line = base::take_until(text, '\n');
    steps += line.starts_with(opening) ? "  " + command(line.substr(opening.size()))
                                       : in_message(line);
    if (has_end) steps += '\n';
  }
  return steps;
}

}  // namespace cli
