#include "cli/client/advice.hpp"

#include <array>
#include <cstddef>
#include <utility>

#include "cli/common/output.hpp"

namespace cli {

namespace {

struct Translation {
  std::string_view api;
  std::string_view command_line;
};

// Longer phrases come first. Servers of earlier releases write "with force: true".
constexpr std::array advice_phrases{
    Translation{"ip and set force: true", "--ip and use --force"},
    Translation{"set force: true", "use --force"},
    Translation{"Set force: true", "Use --force"},
    Translation{"force: true", "--force"},
    Translation{"set dry_run: true", "use --dry-run"},
    Translation{"Set dry_run: true", "Use --dry-run"},
    Translation{"dry_run: true", "--dry-run"},
    Translation{"named by ip", "named by --ip"},
    Translation{"send it as Authorization: Bearer TOKEN", "use --token or set IPAM_TOKEN"},
    Translation{"GET /api/v1/cluster/status", "`ipam cluster status`"},
    Translation{" or POST /api/v1/cluster/nodes", ""},
};

// These fields are translated only in validation errors, because other errors quote user data.
constexpr std::array field_options{
    Translation{"contiguous: false", "--scattered"},
    Translation{"contiguous is false", "--scattered is used"},
    Translation{"expires_at", "--expires"},
    Translation{"prefix_length", "--prefix-length"},
    Translation{"quarantine_seconds", "--quarantine"},
    Translation{"range_end", "--range-end"},
    Translation{"range_start", "--range-start"},
    Translation{"threshold_percent", "--threshold"},
    Translation{"unique_hostname", "--unique-hostname"},
    Translation{"vid_ranges", "--range"},
};

bool continues_name(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_' || c == '-';
}

// Replaces each occurrence of `from` that is not part of a longer name, so net-1 spares net-12.
void replace_phrase(std::string& text, std::string_view from, std::string_view to) {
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

// Keeps the statement of the problem, which ends at the first semicolon or sentence end.
std::string with_advice(std::string detail, std::string_view advice) {
  for (const std::string_view separator : {"; ", ". "}) {
    const std::size_t end = detail.find(separator);
    if (end != std::string::npos) detail.resize(end);
  }
  detail += "; ";
  detail += advice;
  return detail;
}

}  // namespace

std::string in_cli_terms(std::string_view reason, std::string detail) {
  if (reason == "STALE_FENCE")
    return with_advice(std::move(detail), "check the allocation with `ipam allocation show` first");
  if (reason == "READ_TIMEOUT" && detail.find("consistency=stale") != std::string::npos)
    return with_advice(std::move(detail), "try again, or check `ipam cluster status`");
  if (reason == "OUTCOME_UNKNOWN" && detail.find("Idempotency-Key") != std::string::npos) {
    return with_advice(std::move(detail),
                       "check `ipam audit` before you try again, because repeating an allocation "
                       "can allocate a second address");
  }
  for (const Translation& phrase : advice_phrases)
    replace_phrase(detail, phrase.api, phrase.command_line);
  if (reason == "INVALID_ARGUMENT" || reason == "INVALID_FIELD" || reason == "INVALID_PARAMETER") {
    for (const Translation& name : field_options)
      replace_phrase(detail, name.api, name.command_line);
  }
  return detail;
}

std::string with_cidr(std::string message, std::string_view id, std::string_view cidr) {
  if (message.find(cidr) == std::string::npos) replace_phrase(message, id, cidr);
  return message;
}

std::string reason_of_error_event(const std::string& data) {
  boost::system::error_code error;
  const boost::json::value problem = boost::json::parse(data, error);
  const std::string detail =
      error || !problem.is_object() ? std::string() : text_of(problem.as_object(), "detail");
  return detail.empty() ? "the server ended the watch" : printable(detail);
}

}  // namespace cli
