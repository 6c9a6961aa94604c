#include "cli/common/help_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "base/text.hpp"
#include "cli/common/canvas.hpp"
#include "cli/common/wrapping.hpp"

namespace cli {
namespace {

constexpr std::size_t help_pipe_width = 100;
constexpr std::size_t help_option_column = 28;
// If fewer columns remain beside the terms, each description starts below its term.
constexpr std::size_t help_description_width_min = 30;
constexpr std::size_t help_narrow_column = 8;

std::size_t help_width(std::size_t width) { return width == 0 ? help_pipe_width : width; }

std::vector<std::string_view> split_outside_quotes(std::string_view command) {
  std::vector<std::string_view> words;
  std::size_t start = 0;
  char quote = 0;
  for (std::size_t i = 0; i < command.size(); ++i) {
    if (quote != 0) {
      if (command[i] == quote) quote = 0;
    } else if (command[i] == '\'' || command[i] == '"') {
      quote = command[i];
    } else if (command[i] == ' ') {
      words.push_back(command.substr(start, i - start));
      start = i + 1;
    }
  }
  words.push_back(command.substr(start));
  return words;
}

std::string option_help_rows(std::span<const OptionSpec> options, std::size_t width) {
  std::string text;
  for (const OptionSpec& option : options) {
    std::string term = option.short_name == 0 ? "    " : fmt::format("-{}, ", option.short_name);
    term += "--" + option.name;
    if (!option.value_name.empty()) term += " " + option.value_name;
    text += help_row(term, full_help(option), help_option_column, width);
  }
  return text;
}

std::string option_section(std::string_view heading, std::span<const OptionSpec> options,
                           bool is_brief, std::size_t width) {
  if (!is_brief) return fmt::format("\n{}:\n{}", heading, option_help_rows(options, width));
  std::string names;
  for (const OptionSpec& option : options)
    names +=
        (option.short_name == 0 ? " --" : fmt::format(" -{}/--", option.short_name)) + option.name;
  return fmt::format("\n{}:\n{}", heading,
                     fill_lines("  ", base::split_list(names, " "), 2, help_width(width)));
}

}  // namespace

std::string help_text(const CommandSpec& spec, std::size_t width, const Hints& hints) {
  std::string synopsis = "ipam " + spec.words;
  for (const PositionalSpec& positional : spec.positionals)
    synopsis += (positional.is_optional ? " [" : " ") + positional.name +
                (positional.repeats ? "..." : "") + (positional.is_optional ? "]" : "");
  std::string text = help_paragraph(spec.summary, width) + "\nUsage:\n" +
                     help_example(synopsis + " [options]", width);
  if (!spec.positionals.empty()) text += "\nArguments:\n";
  for (const PositionalSpec& positional : spec.positionals)
    text += help_row(positional.name, positional.help, help_option_column, width);
  bool is_brief = false;
  for (auto first = spec.options.begin(); first != spec.options.end();) {
    const std::string& group = first->group;
    const auto end = std::find_if(first, spec.options.end(),
                                  [&group](const OptionSpec& one) { return one.group != group; });
    is_brief = width != 0 && !group.empty();
    text += option_section(group.empty() ? "Options" : group, {first, end}, is_brief, width);
    first = end;
  }
  const std::vector<OptionSpec> options = all_options(spec);
  const auto common = std::span(options).subspan(spec.options.size());
  text += option_section("Common options (see 'ipam help options')", common, true, width);
  if (is_brief)
    text += "\nFor a description of the other options, run:\n" +
            help_example(hints.command(spec.words + " --help") + " | more", width);
  text += "\nExamples:\n";
  for (const std::string& example : spec.examples) text += help_example(example, width);
  return text;
}

std::string common_options_help(std::size_t width) {
  return "Options of every command:\n" + option_help_rows(global_options(), width);
}

std::string headline(const CommandSpec& spec) {
  std::string sentence = spec.summary.substr(0, spec.summary.find(". "));
  if (sentence.ends_with('.')) sentence.pop_back();
  return sentence;
}

std::string help_paragraph(std::string_view text, std::size_t width, std::size_t indent) {
  return fill_lines(std::string(indent, ' '), base::split_list(text, " "), 2 * indent,
                    help_width(width));
}

std::string help_row(std::string_view term, std::string_view description, std::size_t column,
                     std::size_t width) {
  if (help_width(width) < column + help_description_width_min) column = help_narrow_column;
  std::string text;
  std::string line = fmt::format("  {}", term);
  if (line.size() + 2 > column) {
    text = line + '\n';
    line.clear();
  }
  line.resize(column, ' ');
  return text + fill_lines(line, base::split_list(description, " "), column, help_width(width));
}

std::string help_example(std::string_view command, std::size_t width) {
  return fill_lines("  ", split_outside_quotes(command), 4, help_width(width), " \\");
}

}  // namespace cli
