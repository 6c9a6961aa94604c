#include "cli/client/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>

#include "base/shell_quoting.hpp"

namespace cli {

namespace {

struct Translation {
  std::string_view api;
  std::string_view command_line;
};

// Phrases in the server's advice, and their replacements for the CLI. Longer phrases come first, so
// that they are replaced before their parts.
constexpr std::array advice_phrases{
    Translation{"ip and set force: true", "the address and use --force"},
    Translation{"set force: true", "use --force"},
    Translation{"Set force: true", "Use --force"},
    Translation{"choose one with the field twin", "choose one with --twin"},
    Translation{"set dry_run: true", "use --dry-run"},
    Translation{"Set dry_run: true", "Use --dry-run"},
    Translation{"dry_run: true", "--dry-run"},
    Translation{"set vlan:", "edit the network with --vlan"},
    Translation{"set the metadata dhcp.sync=off", "use --metadata dhcp.sync=off"},
    Translation{"set a threshold",
                "set a threshold with `ipam network edit NETWORK --threshold PERCENT`"},
    Translation{"set a lower threshold",
                "set a lower threshold with `ipam network edit NETWORK --threshold PERCENT`"},
    Translation{"force requires ip", "--force requires --ip"},
    Translation{"add vrf to the filter", "choose one with --vrf"},
    Translation{"named by ip", "named by --ip"},
    Translation{"send it as Authorization: Bearer TOKEN", "use --token or set IPAM_TOKEN"},
    Translation{"GET /api/v1/cluster/status", "`ipam cluster status`"},
    Translation{"GET /api/v1/whoami", "`ipam whoami`"},
    Translation{" or POST /api/v1/cluster/nodes", ""},
};

// Maps JSON field names to CLI options. These names are replaced wherever they occur in an error
// detail. This is needed because a detail can mention other fields than the invalid one. Only
// validation errors are changed, because other errors contain unquoted user data.
constexpr std::array field_options{
    Translation{"contiguous: false", "--scattered"},
    Translation{"contiguous is false", "--scattered is used"},
    Translation{"expires_at", "--expires"},
    Translation{"prefix_length", "--prefix-length"},
    Translation{"quarantine_seconds", "--quarantine"},
    Translation{"range_end", "--range-end"},
    Translation{"range_start", "--range-start"},
    Translation{"reservation_id", "--reservation"},
    Translation{"threshold_percent", "--threshold"},
    Translation{"unique_hostname", "--unique-hostname"},
    Translation{"vid_ranges", "--range"},
};

// The options whose name is not simply the JSON field name with dashes in place of underscores.
constexpr std::array renamed_options{
    Translation{"expires_at", "expires"},
    Translation{"kinds", "for"},
    Translation{"quarantine_seconds", "quarantine"},
    Translation{"reservation_id", "reservation"},
    Translation{"threshold_percent", "threshold"},
    Translation{"vid_ranges", "range"},
};

bool continues_name(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

// Replaces each occurrence of `from` that is not part of a longer name. For example, replacing
// net-1 does not change net-12.
void replace_words(std::string& text, std::string_view from, std::string_view to) {
  if (from.empty()) return;
  std::size_t at = text.find(from);
  while (at != std::string::npos) {
    const std::size_t end = at + from.size();
    const bool joins_left = at > 0 && continues_name(from.front()) && continues_name(text[at - 1]);
    const bool joins_right = end < text.size() && continues_name(text[end]);
    const bool is_separate = !joins_left && !joins_right;
    if (is_separate) text.replace(at, from.size(), to);
    at = text.find(from, is_separate ? at + to.size() : end);
  }
}

// Returns the position of the first quotation mark that is not an apostrophe inside a word.
std::size_t opening_quote(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at)
    if (text[at] == '"' || (text[at] == '\'' && (at == 0 || !continues_name(text[at - 1]))))
      return at;
  return std::string_view::npos;
}

// Works like replace_words(), but leaves quoted user input unchanged. The server does not escape
// quotation marks in the input, so everything from the first quotation mark to the last one counts
// as quoted.
void replace_phrase(std::string& text, std::string_view from, std::string_view to) {
  const std::size_t begin = opening_quote(text);
  if (begin == std::string::npos) return replace_words(text, from, to);
  const std::size_t last = text.find_last_of("\"'");
  const std::size_t end = last == begin ? text.size() : last + 1;
  std::string before = text.substr(0, begin);
  std::string after = text.substr(end);
  replace_words(before, from, to);
  replace_words(after, from, to);
  text = before + text.substr(begin, end - begin) + after;
}

// The words at the start of an error detail that name the invalid field.
struct Subject {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::string field = {};  // It is empty if the detail does not begin with such words.
};

// Finds the field name at the start of an error detail. It recognizes the forms `"ip" must`, `an
// element of "exclude" must`, `the at parameter must` and `ttl must`.
Subject subject_of(std::string_view detail) {
  const std::size_t end = detail.find(" must ");
  if (end == std::string_view::npos) return {};
  const std::size_t quote = opening_quote(detail.substr(0, end));
  const std::size_t begin = quote == std::string_view::npos ? 0 : quote;
  if (begin > 0 && !detail.substr(0, begin).ends_with(" of ")) return {};
  std::string_view name = detail.substr(begin, end - begin);
  const auto unwrap = [&name](std::string_view left, std::string_view right) {
    if (name.size() > left.size() + right.size() && name.starts_with(left) && name.ends_with(right))
      name = name.substr(left.size(), name.size() - left.size() - right.size());
  };
  unwrap("\"", "\"");
  unwrap("the ", " parameter");
  if (!std::ranges::all_of(name, continues_name)) return {};
  return {begin, end, std::string(name)};
}

std::string option_of(std::string field) {
  for (const Translation& renamed : renamed_options)
    if (renamed.api == field) return std::string(renamed.command_line);
  std::ranges::replace(field, '_', '-');
  return field;
}

// Makes the detail name the CLI option that corresponds to the invalid field. This happens only if
// the user gave that option, because the value may also have come from an argument or from --where.
void name_option(std::string& detail, const std::string& refused_field,
                 const std::function<bool(const std::string&)>& is_given) {
  const Subject subject = subject_of(detail);
  const std::string& field = refused_field.empty() ? subject.field : refused_field;
  const std::string option = option_of(field);
  if (field.empty() || !is_given(option)) return;
  if (subject.field == field)
    detail.replace(subject.begin, subject.end - subject.begin, "--" + option);
  else
    detail += " (check --" + option + ")";
}

}  // namespace

std::string in_cli_terms(const client::Problem& problem,
                         const std::function<bool(const std::string&)>& is_given) {
  const std::string& reason = problem.reason;
  std::string detail = problem.detail;
  // Do not translate an error in a transaction or an import. It refers to fields in the user's
  // file, not to CLI options.
  if (problem.is_about_item) return detail;
  if (reason == "STALE_FENCE")
    return problem.summary + "; check the allocation with `ipam allocation show` first";
  if (reason == "NETWORK_EXISTS")
    return detail + "; a second network with that CIDR needs another VRF (--vrf)";
  if (problem.cause == "NO_LEADER")
    return problem.summary + "; try again, or check `ipam cluster status`";
  if (reason == "INVALID_FIELD" && problem.field.starts_with("metadata."))
    return fmt::format("{} (use --metadata {})", detail,
                       base::shell_word(problem.field.substr(problem.field.find('.') + 1) +
                                        "=VALUE"));
  const bool is_invalid =
      reason == "INVALID_ARGUMENT" || reason == "INVALID_FIELD" || reason == "INVALID_PARAMETER";
  if (is_invalid || !problem.field.empty()) name_option(detail, problem.field, is_given);
  // Unlike the API, these options also take a date.
  const std::size_t at = detail.find("Z, not ");
  for (const char* const start : {"--since must ", "--until must ", "--expires must "})
    if (detail.starts_with(start) && at != std::string::npos)
      detail.insert(at + 1, " or a date in the form YYYY-MM-DD");
  for (const Translation& phrase : advice_phrases)
    replace_phrase(detail, phrase.api, phrase.command_line);
  if (is_invalid) {
    for (const Translation& name : field_options)
      replace_phrase(detail, name.api, name.command_line);
  }
  return detail;
}

std::string with_host(std::string message, std::string_view id, std::string_view name) {
  const std::size_t at = message.find(id);
  if (name.empty()) return message;
  if (at == std::string::npos) return fmt::format("{}; the holder is {} ({})", message, name, id);
  return message.replace(at, id.size(), fmt::format("{} ({})", name, id));
}

std::string with_cidr(std::string message, std::string_view id, std::string_view cidr) {
  if (!message.contains(cidr)) replace_phrase(message, id, cidr);
  return message;
}

}  // namespace cli
