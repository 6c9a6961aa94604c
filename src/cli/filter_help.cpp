#include "cli/filter_help.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string_view>
#include <utility>

#include "api/filter/filter_names.hpp"
#include "cli/common/help_text.hpp"

namespace cli {

std::string filter_help(std::size_t width) {
  constexpr std::size_t meaning_column = 28;
  constexpr std::pair<std::string_view, std::string_view> terms[] = {
      {"site=\"New York\"", "The field has this value. A * is an ordinary character here."},
      {"site=London site=Leeds", "The field has either value. Repeated tags must all match."},
      {"site!=London", "The field has another value or none."},
      {"site=\"\"", "The field is unset."},
      {"hostname~printer-*", "The complete value fits the pattern, in which * stands for any "
                             "characters and ? for one."},
      {"hostname!~printer-*", "The value does not fit the pattern."},
      {"capacity=low", "The network is running out of addresses, or is full."},
      {"lease<=2026-01-31", "Numbers and dates also take <, <=, > and >=."},
      {"ip=10.1.0.50-10.1.0.99", "The object has an address in this range."},
      {"10.1.0.0/16", "The object lies within this prefix."},
      {"invalid=environment", "The object does not fit this custom field."},
      {"voice", "The object contains this word."}};
  std::string text = help_paragraph("A filter selects objects in --where, in searches and in the "
                                    "web UI. An object must match all of its terms.", width);
  text += "\nTerms:\n";
  for (const auto& [term, meaning] : terms) text += help_row(term, meaning, meaning_column, width);
  const std::string fields =
      fmt::format("Fields: {}, metadata.KEY, and the keys of custom fields",
                  fmt::join(api::filter_field_names(), ", "));
  return fmt::format(
      "{}\n{}\n{}\nExamples:\n{}{}", text, help_paragraph(fields, width),
      help_paragraph("Filters ignore letter case. However, a --where option with one unquoted "
                     "KEY=VALUE compares exactly, and everything after = is its value.", width),
      help_example("ipam network list --where 'site!=London capacity=low'", width),
      help_example("ipam release --where 'hostname~test-*' --dry-run", width));
}

}  // namespace cli
