#include "cli/overview.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "cli/command_names.hpp"
#include "cli/common/help_text.hpp"

namespace cli {
namespace {

constexpr std::size_t overview_column = 16;
constexpr std::size_t command_list_column = 27;

constexpr std::string_view everyday_commands[] = {
    "network add", "network list", "allocate", "list",   "release", "search",
    "tree",        "history",      "undo",     "import", "server",  "demo"};

struct OverviewRow {
  std::string_view term;
  std::string_view description;
};

constexpr OverviewRow overview_groups[] = {
    {"network", "Edit, split and merge networks, and find free subnets"},
    {"address", "Look up, edit and move IP addresses"},
    {"allocation", "Show and edit the record of an allocated address"},
    {"reservation", "Exclude address ranges from automatic allocation"},
    {"vlan", "Manage VLANs"},
    {"vrf", "Manage VRFs, which are separate address spaces"},
    {"site", "Manage sites"},
    {"label", "Manage tenants, roles, VLAN groups and tags"},
    {"observation", "Compare discovered hosts with the allocations"},
    {"token", "Manage API tokens"},
    {"grant", "Give roles to groups of users"},
    {"service", "Monitor DNS and DHCP synchronization and other services"},
    {"cluster", "Set up, inspect and repair a cluster"}};

constexpr OverviewRow overview_topics[] = {
    {"Reports:", "stats, totals, map, nat list, export, audit, watch"},
    {"Discovery:", "scan, adopt"},
    {"Automation:", "dns sync, dhcp sync, notify, cni gc, transaction apply"},
    {"Operations:", "login, logout, backup, restore, config set, config unset"},
    {"Other:", "field, move, lease renew, whoami, completion, man, version, help"}};

std::string main_overview(const std::vector<CommandSpec>& commands, std::size_t width) {
  std::string text =
      help_paragraph("IP address manager that runs standalone or as a Raft cluster.", width);
  text += "\nUsage: ipam COMMAND [options]\n\nEveryday commands:\n";
  for (const std::string_view words : everyday_commands)
    for (const CommandSpec& command : commands)
      if (command.words == words)
        text += help_row(words, headline(command), overview_column, width);
  text += "\nGroups of commands:\n";
  for (const OverviewRow& row : overview_groups)
    text += help_row(row.term, row.description, overview_column, width);
  text += "\nMore commands:\n";
  for (const OverviewRow& row : overview_topics)
    text += help_row(row.term, row.description, overview_column, width);
  text += "\nExamples:\n" + help_example("ipam network add 192.168.1.0/24 -d \"Office\"", width) +
          help_example("ipam allocate 192.168.1.0/24 -H web-01", width) + '\n';
  return text + help_paragraph("For more, run 'ipam COMMAND --help', 'ipam GROUP --help' or "
                               "'ipam help --all'.", width);
}

bool is_listed_in_group(const std::string& words, const std::string& group) {
  return group.empty() || (words.starts_with(group + " ") && !is_hidden_command(words));
}

}  // namespace

std::string overview(const std::vector<CommandSpec>& commands, const std::string& group,
                     std::size_t width) {
  if (group.empty()) return main_overview(commands, width);
  std::string text = fmt::format("Usage:\n  ipam {} COMMAND [options]\n{}", group,
                                 command_list(commands, group, width));
  const auto first = std::ranges::find_if(commands, [&group](const CommandSpec& command) {
    return is_listed_in_group(command.words, group) && !command.examples.empty();
  });
  if (first != commands.end()) text += "\nExamples:\n" + help_example(first->examples[0], width);
  return text + '\n' +
         help_paragraph(fmt::format("For more, run 'ipam {} COMMAND --help'.", group), width);
}

std::string command_list(const std::vector<CommandSpec>& commands, const std::string& group,
                         std::size_t width) {
  std::vector<const CommandSpec*> listed;
  for (const CommandSpec& command : commands)
    if (is_listed_in_group(command.words, group)) listed.push_back(&command);
  if (group.empty()) std::ranges::sort(listed, {}, &CommandSpec::words);
  std::string text = listed.empty() ? "" : "\nCommands:\n";
  for (const CommandSpec* command : listed)
    text += help_row(command->words, headline(*command), command_list_column, width);
  std::string aliases;
  for (const CommandName& alias : command_aliases())
    if (is_listed_in_group(alias.words, group))
      aliases += help_row(alias.words, fmt::format("Same as 'ipam {}'", alias.expansion()),
                          command_list_column, width);
  return aliases.empty() ? text : text + "\nAliases:\n" + aliases;
}

}  // namespace cli
