// Functions that the routes for API tokens share with the routes for sessions and personal tokens.
// This code does no I/O.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "api/core/action.hpp"
#include "api/core/json.hpp"
#include "api/core/json_writer.hpp"
#include "http/message.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"

namespace api {

void write_token(JsonWriter& json, const ipam::Token& token, std::string_view secret = {});
http::Response render_created_token(const ipam::Outcome& outcome, const std::string& secret);
http::Response render_revoked_token(const ipam::Outcome& outcome);
http::Response token_not_found(std::string_view id);
// Returns the write of a command that revokes the token with this ID or name.
Body revocation(std::string_view id, ipam::Command command);

// Lists the matching tokens by id. It takes several steps, because people can have 100,000 tokens.
// A token that is created or revoked meanwhile may be listed or not.
using TokenFilter = std::function<bool(const ipam::Token&)>;
Run list_matching_tokens(Consistency consistency, TokenFilter matches);

ipam::TokenReference parse_token(std::string_view text);
// The audit log shows the owner of a personal token, so that token may have a reserved name.
std::string read_token_name(Fields& fields, bool is_personal = false);

}  // namespace api
