#include "syncer/follow/refusal.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "client/problem.hpp"

namespace syncer {

Refusal classify_refusal(const http::Response& response) {
  const int status = response.status;
  if (status / 100 != 4 || status == 408 || status == 429) return Refusal::temporary;
  const client::Problem problem = client::read_problem(response);
  // A gateway's JSON may have a reason too, such as "NotFound".
  const auto is_of_code = [](char c) {
    return (c >= 'A' && c <= 'Z') || c == '_' || base::is_digit(c);
  };
  if (problem.reason.empty() || problem.detail.empty() ||
      !std::ranges::all_of(problem.reason, is_of_code))
    return Refusal::temporary;
  if (problem.reason == "CURSOR_MISMATCH" || problem.field == "cursor")
    return Refusal::other_database;
  if (problem.reason == "EVENTS_LOST") return Refusal::events_lost;
  return problem.reason == "HISTORY_EXPIRED" ? Refusal::history_expired : Refusal::permanent;
}

}  // namespace syncer
