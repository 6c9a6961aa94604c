// An error of the API as a value. Pure.
//
// A response that reports an error carries its Refusal beside the native problem document. Code
// that presents the error differently, such as a transaction or NetBox's API, reads the value.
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
  // The body field or query parameter whose value was refused. Empty if no single one is at fault.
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
