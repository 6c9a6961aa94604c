#include "syncer/follow/database_guard.hpp"

#include "base/try.hpp"
#include "syncer/follow/refusal.hpp"

namespace syncer {
namespace {

http::Request history_request(const std::string& parameter, const std::string& value) {
  return client::api_request(http::Method::get, "/history",
                             {{"order", "oldest"}, {"limit", "1"}, {parameter, value}});
}

}  // namespace

base::Result<std::string, cli::CommandError> newest_cursor(cli::Client& client) {
  TRY(const auto response, client.perform(history_request("since", "now")));
  if (response.status != 200) return base::fail(client.refused(response));
  std::string cursor = client::next_cursor(response);
  if (cursor.empty()) return base::fail(client.not_ipam());
  return cursor;
}

base::Result<bool, cli::CommandError> accepts_cursor(cli::Client& client,
                                                     const std::string& cursor) {
  if (cursor.empty()) return true;
  TRY(const auto response, client.perform(history_request("cursor", cursor)));
  if (response.status == 200) {
    if (client::next_cursor(response).empty()) return base::fail(client.not_ipam());
    return true;
  }
  const Refusal refusal = classify_refusal(response);
  if (refusal == Refusal::temporary || refusal == Refusal::permanent)
    return base::fail(client.refused(response));
  // The server reports expired history only after it has accepted the cursor.
  return refusal == Refusal::history_expired;
}

}  // namespace syncer
