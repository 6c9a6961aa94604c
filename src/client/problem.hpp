// Reads the problem documents (RFC 9457) in which ipam explains an error. This is the only parser
// for them. It accepts any body, because a proxy may respond in ipam's place. It is pure.
#pragma once

#include <string>
#include <string_view>

#include "http/message.hpp"

namespace client {

// A string is empty if the document does not have it.
struct Problem {
  int status = 0;
  std::string reason = {};  // Programs may depend on it. NETWORK_FULL is an example.
  std::string detail = {};  // This is the explanation for people. It may have control characters.
  // This is the body field or query parameter that was refused. Older servers do not send it.
  std::string field = {};
  // The error concerns one operation of a transaction or one row of an import.
  bool is_about_item = false;
};

Problem read_problem(const http::Response& response);

// Returns the explanation in the data of a watch's `error` event.
std::string reason_of_error_event(std::string_view data);

}  // namespace client
