#include "syncer/follow/database_guard.hpp"

#include "base/text.hpp"
#include "base/try.hpp"
#include "syncer/follow/refusal.hpp"

namespace syncer {
namespace {

http::Request history_request(const std::string& parameter, const std::string& value) {
  return client::api_request(http::Method::get, "/history",
                             {{"order", "oldest"}, {"limit", "1"}, {parameter, value}});
}

// Returns 812 for the cursor "rev-71204-audit-812-0f3a9c1e".
std::optional<std::uint64_t> audit_id_of(std::string_view cursor) {
  const std::vector<std::string_view> parts = base::split(cursor, "-");
  if (parts.size() < 4) return std::nullopt;
  return base::parse_integer<std::uint64_t>(parts[3]);
}

// If a restore has lost the cursor's entry, the history goes back to the start of the gap.
bool has_gone_back(const http::Response& page, std::string_view cursor) {
  const std::string* const start = page.header("X-Ipam-Start");
  return start != nullptr && *start != cursor && audit_id_of(*start) <= audit_id_of(cursor);
}

}  // namespace

std::expected<std::string, cli::CommandError> newest_cursor(cli::Client& client) {
  TRY(const auto response, client.perform(history_request("since", "now")));
  if (response.status != 200) return std::unexpected(client.refused(response));
  std::string cursor = client::next_cursor(response);
  if (cursor.empty()) return std::unexpected(client.not_ipam());
  return cursor;
}

std::expected<bool, cli::CommandError> accepts_cursor(cli::Client& client,
                                                      const std::string& cursor) {
  if (cursor.empty()) return true;
  TRY(const auto response, client.perform(history_request("cursor", cursor)));
  if (response.status == 200) {
    if (client::next_cursor(response).empty()) return std::unexpected(client.not_ipam());
    return !has_gone_back(response, cursor);
  }
  const Refusal refusal = classify_refusal(response);
  if (refusal == Refusal::temporary || refusal == Refusal::permanent)
    return std::unexpected(client.refused(response));
  // The server reports expired history only after it has accepted the cursor.
  return refusal == Refusal::history_expired;
}

}  // namespace syncer
