// Represents an API error as a value. This code does no I/O.
//
// An error response carries a Refusal as its deferred body (http/message.hpp), which becomes a
// problem document when it is sent or stored. Until then, transactions and the NetBox API can
// present the error in their own formats.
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
  // These members spare clients from reading the detail. "Errors" in reference.md defines them.
  std::string summary = {};
  std::string cause = {};
  std::string holder = {};
  bool can_force = false;
};

// Returns an error response whose body is a problem document. `write_more` can add further JSON
// members to the document, and is called at once.
http::Response problem(Refusal refusal, const std::function<void(JsonWriter&)>& write_more = {});

// Returns the response's Refusal, or nullptr if the response does not report an error.
const Refusal* refusal_of(const http::Response& response);

// Restores the Refusal of a problem document that was stored under an idempotency key. The
// stored body is sent unchanged.
void restore_refusal(http::Response& stored);

}  // namespace api
