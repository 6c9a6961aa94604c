#include "cli/shared_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/try.hpp"
#include "cli/write_message.hpp"

namespace cli {
namespace {

constexpr std::string_view other_lists[] = {
    "audit",        "dhcp status",     "dns status", "history", "network children",
    "network free", "network fullest", "search",     "stats",   "totals"};

constexpr std::string_view other_reads[] = {"audit verify", "backup", "cluster status",
                                            "export",       "map",    "tree",
                                            "vlan free",    "watch",  "whoami"};

constexpr std::string_view commands_with_network[] = {
    "allocation edit", "allocation show",  "lease renew",      "list",
    "map",             "network carve",    "network children", "network delete",
    "network free",    "network merge",    "network release",  "network show",
    "network split",   "release",          "reservation add",  "reservation delete",
    "reservation edit", "reservation list", "stats"};

// The command groups that have no --message option. Their commands make no change that the history
// records with a message.
constexpr std::string_view groups_without_message[] = {
    "backup", "cluster", "config", "demo", "dhcp", "dns", "notify", "service"};

constexpr std::string_view lookup_vrf_help =
    "look only in this VRF; needed if the same CIDR or address exists in several VRFs";

bool is_list_command(const CommandSpec& spec) {
  return spec.words.ends_with("list") || std::ranges::contains(other_lists, spec.words);
}

}  // namespace

bool is_read_command(const CommandSpec& spec) {
  return is_list_command(spec) || spec.words.ends_with(" show") ||
         std::ranges::contains(other_reads, spec.words);
}

bool only_reads(const CommandSpec& spec, const Arguments& arguments) {
  return is_read_command(spec) || spec.words.ends_with(" sync") || spec.words == "notify" ||
         arguments.has("dry-run");
}

void add_shared_options(CommandSpec& spec) {
  const auto add = [&spec](const OptionSpec& option) {
    if (!std::ranges::contains(spec.options, option.name, &OptionSpec::name))
      spec.options.push_back(option);
  };
  if (std::ranges::contains(commands_with_network, spec.words))
    add({"vrf", 0, "VRF", std::string(lookup_vrf_help)});
  if (is_read_command(spec))
    add({"stale", 0, "",
         "in a cluster, read from the node that you connect to, even if it cannot reach the "
         "cluster's leader. The result may lack recent changes"});
  const std::string group = spec.words.substr(0, spec.words.find(' '));
  if (!is_read_command(spec) && !std::ranges::contains(groups_without_message, group))
    add(message_option());
  if (!is_list_command(spec)) return;
  add({"sort", 0, "A,-B",
       "sort by these columns, separated by commas. A minus sign before a column name, as in "
       "-NAME, sorts that column in descending order"});
  add({"columns", 0, "A,B",
       "show only these columns, separated by commas. You can name a column of the table, a field "
       "of the JSON output, or a key that you set with --metadata"});
}

CommandResult check_shared_options(const CommandSpec& spec, const Arguments& arguments) {
  TRY_VOID(check_message(arguments));
  for (const char* option : {"sort", "columns"})
    if (arguments.has(option) && names_in(arguments, option).empty())
      return std::unexpected(usage(fmt::format("--{} needs at least one name", option)));
  // An unset variable in a script must not select every VRF.
  if (arguments.get("vrf") == "" && std::ranges::contains(commands_with_network, spec.words))
    return std::unexpected(usage("--vrf must not be empty"));
  return {};
}

bool is_arranged(const Arguments& arguments) {
  return arguments.has("sort") || arguments.has("columns");
}

std::vector<std::string> names_in(const Arguments& arguments, const std::string& option) {
  return split_list(arguments.get(option).value_or(""));
}

std::expected<std::string, CommandError> unarranged_json(const Arguments& arguments,
                                                         std::string response) {
  if (!is_arranged(arguments)) return response;
  return std::unexpected(
      usage("the JSON output of this command is not a list, so --sort and "
            "--columns need --output table or --output csv"));
}

}  // namespace cli
