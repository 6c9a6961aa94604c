#include "cli/reference_commands.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "cli/command_names.hpp"
#include "cli/commands.hpp"
#include "cli/completion.hpp"
#include "cli/man_page.hpp"

namespace cli {
namespace {

std::vector<CommandSpec> with_alias_specs(std::vector<CommandSpec> commands) {
  for (const CommandName& alias : command_aliases()) {
    const auto command = std::ranges::find(commands, alias.command, &CommandSpec::words);
    ASSERT(command != commands.end());
    CommandSpec spec = *command;
    spec.words = alias.words;
    if (!alias.argument.empty()) spec.positionals.erase(spec.positionals.begin());
    commands.push_back(std::move(spec));
  }
  return commands;
}

}  // namespace

CommandSpec completion_spec() {
  return {"completion",
          "Print a shell completion script.",
          {{.name = "SHELL", .help = "bash, zsh or fish", .choices = {"bash", "zsh", "fish"}}},
          {},
          {"ipam completion bash > /etc/bash_completion.d/ipam",
           "ipam completion zsh > \"${fpath[1]}/_ipam\"",
           "ipam completion fish > ~/.config/fish/completions/ipam.fish"}};
}

CommandSpec man_spec() {
  return {"man",
          "Print the manual page of ipam, or of a command.",
          {{.name = "COMMAND",
            .help = "command name, such as 'network add'; omit it for the main page",
            .is_optional = true,
            .repeats = true}},
          {},
          {"ipam man | man -l -", "ipam man network add > ipam-network-add.1",
           "ipam man --output json"}};
}

int run_completion(const std::vector<CommandSpec>& commands, const std::vector<std::string>& args,
                   Io& io) {
  return run_foreign(completion_spec(), args, io, [&](const Arguments& arguments) -> CommandResult {
    const std::string& name = arguments.positional(0);
    for (const auto& [word, shell] : {std::pair{"bash", Shell::bash}, std::pair{"zsh", Shell::zsh},
                                      std::pair{"fish", Shell::fish}}) {
      if (name != word) continue;
      io.out << completion_script(shell, with_alias_specs(commands));
      return {};
    }
    return std::unexpected(usage(fmt::format("SHELL must be bash, zsh or fish, not '{}'", name)));
  });
}

int run_man(const std::vector<CommandSpec>& commands, const CommandNames& names,
            const std::vector<std::string>& args, Io& io) {
  return run_foreign(man_spec(), args, io, [&](const Arguments& arguments) -> CommandResult {
    std::string words;
    for (const std::string& word : arguments.positionals())
      words += (words.empty() ? "" : " ") + word;
    if (const auto name = names.find(words)) words = name->command;
    const auto found =
        std::find_if(commands.begin(), commands.end(),
                     [&words](const CommandSpec& command) { return command.words == words; });
    if (!words.empty() && found == commands.end())
      return std::unexpected(usage(fmt::format("unknown command '{}' (see 'ipam --help')", words)));
    if (arguments.get("output") == "json")
      print_json(io, commands_json(words.empty() ? commands : std::vector{*found}));
    else
      io.out << (words.empty() ? man_page(commands) : man_page_of(*found));
    return {};
  });
}

}  // namespace cli
