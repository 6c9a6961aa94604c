// Represents an API error as a value. This code does no I/O.
//
// An error response carries its Refusal in addition to the problem document in its body. Code that
// presents the error in another format, such as a transaction or the NetBox API, reads the Refusal.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "http/message.hpp"

namespace api {

enum class Problem : std::uint8_t;
class JsonWriter;

struct Refusal {
  Problem problem;
  // A sentence for the user, without a capital letter at its start or a full stop at its end.
  std::string detail;
  // The body field or query parameter whose value was refused. It is empty if the error is not
  // about one particular field.
  std::string field = {};
  // The operation of a transaction that failed, counted from 0.
  std::optional<std::uint32_t> operation = {};
};

// Returns the problem document with its status and headers. `write_more` adds further members.
http::Response problem(Refusal refusal, const std::function<void(JsonWriter&)>& write_more = {});

// Returns nullptr if the response does not report an error.
const Refusal* refusal_of(const http::Response& response);

// Restores the Refusal of a problem document that was stored under an idempotency key.
void restore_refusal(http::Response& stored);

}  // namespace api
