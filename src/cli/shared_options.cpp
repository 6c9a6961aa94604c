#include "cli/shared_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "cli/common/table.hpp"

namespace cli {
namespace {

constexpr std::string_view other_lists[] = {
    "audit", "history", "network children", "network free", "network fullest", "search", "stats"};

constexpr std::string_view commands_with_network[] = {
    "allocation edit", "allocation show",  "lease renew",      "list",
    "map",             "network carve",    "network children", "network delete",
    "network free",    "network merge",    "network release",  "network show",
    "network split",   "release",          "reservation add",  "reservation delete",
    "reservation edit", "reservation list", "stats"};

constexpr std::string_view cidr_vrf_help = "VRF of the network, if it is given by its CIDR";

std::vector<std::string> names_in(const Arguments& arguments, const std::string& option) {
  return split_list(arguments.get(option).value_or(""));
}

// Unset fields are missing from responses, so a misspelled name cannot be treated as an error.
void note_unknown_names(Context& context, const std::vector<Column>& columns,
                        const boost::json::array& rows, const std::string& option) {
  for (std::string name : names_in(context.arguments, option)) {
    if (name.starts_with('-')) name.erase(0, 1);
    const Column column = column_named(columns, name);
    const auto has_it = [&](const boost::json::value& row) {
      return value_named(row.as_object(), name) != nullptr || !column.text(row.as_object()).empty();
    };
    if (!rows.empty() && std::ranges::none_of(rows, has_it))
      context.io.err << fmt::format("Note: no row has a value for '{}' in --{}\n", name, option);
  }
}

}  // namespace

void add_shared_options(CommandSpec& spec) {
  const auto add = [&spec](const OptionSpec& option) {
    if (std::ranges::count(spec.options, option.name, &OptionSpec::name) == 0)
      spec.options.push_back(option);
  };
  if (std::ranges::count(commands_with_network, spec.words) > 0)
    add({"vrf", 0, "VRF", std::string(cidr_vrf_help)});
  if (!spec.words.ends_with("list") && std::ranges::count(other_lists, spec.words) == 0) return;
  add({"sort", 0, "A,-B", "sort by these columns, fields or metadata keys; - reverses the order"});
  add({"columns", 0, "A,B", "show these columns, fields or metadata keys"});
}

CommandResult check_shared_options(const CommandSpec& spec, const Arguments& arguments) {
  for (const char* option : {"sort", "columns"})
    if (arguments.has(option) && names_in(arguments, option).empty())
      return base::fail(usage(fmt::format("--{} needs at least one name", option)));
  if (!arguments.has("vrf") ||
      std::ranges::count(spec.options, cidr_vrf_help, &OptionSpec::help) == 0)
    return base::Ok{};
  std::vector<std::string> names = arguments.positionals();
  for (const char* option : {"network-id", "cidr"})
    names.push_back(arguments.get(option).value_or(""));
  const auto is_cidr = [](const std::string& name) { return name.find('/') != std::string::npos; };
  if (std::ranges::any_of(names, is_cidr)) return base::Ok{};
  return base::fail(usage("--vrf requires a network that is given by its CIDR"));
}

bool is_for_terminal(const Context& context) {
  return context.io.is_terminal && context.format == OutputFormat::table;
}

bool is_arranged(const Arguments& arguments) {
  return arguments.has("sort") || arguments.has("columns");
}

void arrange(Context& context, std::vector<Column>& columns, boost::json::array& rows) {
  const Arguments& arguments = context.arguments;
  for (const char* option : {"sort", "columns"}) note_unknown_names(context, columns, rows, option);
  sort_rows(rows, columns, names_in(arguments, "sort"));
  const auto limit = parse_number("--limit", arguments.get("limit").value_or(""), 1, SIZE_MAX);
  if (limit && *limit < rows.size()) rows.resize(*limit);
  if (!arguments.has("columns")) return;
  std::vector<Column> chosen;
  for (const std::string& name : names_in(arguments, "columns"))
    chosen.push_back(column_named(columns, name));
  columns = std::move(chosen);
}

CommandResult perform_arranged_json(const Command& command, Context& context) {
  std::ostringstream output;
  Io captured{output, context.io.err};
  Context inner{context.arguments, context.client, context.format, captured, context.hooks};
  if (auto done = command.perform(inner); !done) return done;
  auto rows = context.client.list(output.str());
  if (!rows)
    return base::fail(usage("the JSON output of this command is not a list, so --sort and "
                            "--columns need --output table or --output csv"));
  std::vector<Column> no_columns;
  arrange(context, no_columns, *rows);
  if (context.arguments.has("columns")) {
    const std::vector<std::string> names = names_in(context.arguments, "columns");
    for (boost::json::value& row : *rows) {
      boost::json::object chosen;
      for (const std::string& name : names) {
        const boost::json::value* const value = value_named(row.as_object(), name);
        chosen[name] = value != nullptr ? *value : boost::json::value();
      }
      row = std::move(chosen);
    }
  }
  print_json(context.io, boost::json::serialize(*rows));
  return base::Ok{};
}

CommandResult print_all_fields(Context& context, const std::string& response) {
  const auto object = context.client.object(response);
  if (!object) return base::fail(object.error());
  context.io.out << render_fields(*object);
  return base::Ok{};
}

}  // namespace cli
