#include "client/released_text.hpp"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace client {
namespace {

bool detail_has(const Problem& problem, std::string_view phrase) {
  return problem.detail.find(phrase) != std::string::npos;
}

std::string last_word_of(const std::string& text) { return text.substr(text.rfind(' ') + 1); }

std::string holder_in_text(const Problem& problem) {
  const std::string& reason = problem.reason;
  if (reason == "LABEL_EXISTS" && !problem.detail.ends_with("another slug"))
    return last_word_of(problem.detail).starts_with("label-") ? last_word_of(problem.detail) : "";
  if (reason != "ADDRESS_IN_USE" && reason != "HOSTNAME_IN_USE" &&
      reason != "ALLOCATION_IN_THE_WAY" && reason != "CHILD_HOLDS_ALLOCATIONS")
    return {};
  constexpr std::string_view prefix = "alloc-";
  const std::size_t begin = problem.detail.rfind(prefix);
  if (begin == std::string::npos) return {};
  const std::size_t end = problem.detail.find_first_not_of("0123456789", begin + prefix.size());
  return problem.detail.substr(begin, end - begin);
}

std::string cause_in_text(const Problem& problem) {
  if (problem.reason == "READ_TIMEOUT" && detail_has(problem, "consistency=stale"))
    return "NO_LEADER";
  return problem.status == 401 && problem.detail.ends_with("Bearer TOKEN") ? "TOKEN_UNKNOWN" : "";
}

bool text_advises_force(const Problem& problem) {
  return problem.status == 409 &&
         (problem.detail.ends_with("force: true") || problem.detail.ends_with(" all the same")) &&
         (problem.reason.starts_with("ADDRESS_") || problem.reason == "NETWORK_NOT_ACTIVE");
}

std::string summary_in_text(const Problem& problem) {
  std::string text = problem.detail;
  for (const std::string_view place : {"operations[", "nothing was imported: at "}) {
    const std::size_t end = text.find(": ", place.size());
    if (text.starts_with(place) && end != std::string::npos) text.erase(0, end + 2);
  }
  if (problem.can_force) return text.substr(0, text.rfind("; "));
  if (problem.reason == "STALE_FENCE" || problem.cause == "NO_LEADER" ||
      (problem.reason == "OUTCOME_UNKNOWN" && detail_has(problem, "Idempotency-Key")))
    return text.substr(0, std::min(text.find("; "), text.find(". ")));
  return text == problem.detail ? "" : text;
}

}  // namespace

void add_members_from_text(Problem& problem) {
  if (problem.detail.starts_with("operations[")) problem.is_about_item = true;
  if (problem.field.empty() && problem.reason == "INVALID_PARAMETER" &&
      problem.detail.starts_with("cursor"))
    problem.field = "cursor";
  if (problem.last_expired_event.empty() && problem.reason == "HISTORY_EXPIRED")
    problem.last_expired_event = last_word_of(problem.detail);
  if (problem.holder.empty()) problem.holder = holder_in_text(problem);
  if (problem.cause.empty()) problem.cause = cause_in_text(problem);
  if (!problem.summary.empty()) return;
  // The field `force` does not apply to the rows of an import.
  if (!problem.detail.starts_with("nothing was imported") && text_advises_force(problem))
    problem.can_force = true;
  problem.summary = summary_in_text(problem);
}

ipam::WarningKind warning_kind_in_text(std::string_view detail) {
  if (detail.starts_with("the row replaces ") || detail.starts_with("the row removes "))
    return ipam::WarningKind::lost_value;
  const bool is_outdated = detail.find("after the export, so the row") != std::string_view::npos;
  return is_outdated ? ipam::WarningKind::outdated_row : ipam::WarningKind::other;
}

}  // namespace client
