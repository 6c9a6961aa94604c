// Parses the problem documents (RFC 9457) that ipam sends in error responses. The client has no
// other parser for them. The parser accepts any body, because the response may come from a proxy.
// This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "http/message.hpp"

namespace client {

// The fields of a problem document. A string is empty if the document lacks that field.
struct Problem {
  int status = 0;
  std::string reason = {};  // A stable error code for programs, such as NETWORK_FULL.
  std::string title = {};   // Names the kind of error, but says nothing about its effect.
  std::string detail = {};  // The explanation for people. It may contain control characters.
  // This is the body field or query parameter that was refused.
  std::string field = {};
  // True if the error concerns one operation of a transaction or one row of an import.
  bool is_about_item = false;
  // "Errors" in api/reference.md defines these members.
  std::string summary = {};
  std::string cause = {};
  std::string holder = {};
  std::string last_expired_event = {};
  bool can_force = false;
};

Problem read_problem(const http::Response& response);

// Returns the explanation in the data of a watch's `error` event.
std::string reason_of_error_event(std::string_view data);

}  // namespace client
