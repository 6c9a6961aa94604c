#include "app/recovery/restored_access.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>

#include "api/routes/access/grants.hpp"
#include "api/routes/access/tokens.hpp"
#include "cli/piped/columns.hpp"
#include "cli/support/access_columns.hpp"
#include "ipam/index/access/grant_table.hpp"

namespace server {
namespace {

// A token's creator can be an operating system account, whose name need not be valid UTF-8.
boost::json::value parse_access_record(const std::string& text) {
  boost::json::parse_options options;
  options.allow_invalid_utf8 = true;
  return boost::json::parse(text, {}, options);
}

boost::json::array restored_tokens(const Restoration& done) {
  boost::json::array tokens;
  done.backup.loaded.state_machine.for_each_token([&](const ipam::Token& token) {
    if (std::ranges::binary_search(done.revoked, token.id, {}, &ipam::Token::id)) return;
    std::string text;
    api::JsonWriter json(text);
    api::write_token(json, token);
    tokens.push_back(parse_access_record(text));
  });
  return tokens;
}

boost::json::array restored_grants(const Restoration& done) {
  const ipam::StateMachine& state = done.backup.loaded.state_machine;
  boost::json::array grants;
  for (const auto& [id, grant] : state.grants().all())
    grants.push_back(parse_access_record(api::grant_json(grant, state)));
  return grants;
}

std::ptrdiff_t count_ended_sessions(const Restoration& done) {
  return std::ranges::count_if(done.revoked, &ipam::Token::is_session);
}

}  // namespace

void add_restored_access(boost::json::object& report, const Restoration& done) {
  report["ended_sessions"] = count_ended_sessions(done);
  report["revoked_personal_tokens"] = std::ssize(done.revoked) - count_ended_sessions(done);
  report["tokens"] = restored_tokens(done);
  report["grants"] = restored_grants(done);
}

std::string describe_restored_access(const Restoration& done, const cli::Io& io) {
  const auto table = [&io](const std::vector<cli::Column>& columns,
                           const std::vector<cli::Column>& for_people,
                           const boost::json::array& rows) {
    if (!io.is_terminal) return cli::render_table(columns, rows);
    return cli::render_table(cli::without_empty_columns(for_people), rows, io.canvas());
  };
  std::string text;
  const std::ptrdiff_t sessions = count_ended_sessions(done);
  if (sessions > 0) text += fmt::format("Sessions ended: {}\n", sessions);
  if (const std::ptrdiff_t personal = std::ssize(done.revoked) - sessions; personal > 0)
    text += fmt::format("Personal tokens revoked: {}\n", personal);
  if (const boost::json::array tokens = restored_tokens(done); !tokens.empty())
    text += "\nThese tokens were restored. Repeat any `ipam token revoke` since the backup.\n" +
            table(cli::piped::access_columns(), cli::access_columns_for_people(), tokens);
  if (const boost::json::array grants = restored_grants(done); !grants.empty())
    text += "\nThese grants were restored. Repeat any `ipam grant delete` since the backup.\n" +
            table(cli::piped::grant_columns({}), cli::grant_columns_for_people(), grants);
  return text;
}

}  // namespace server
