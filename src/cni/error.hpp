// The errors of the CNI specification, and those that this plugin adds.
#pragma once

#include <expected>
#include <string>

namespace cni {

// The CNI error codes. The numbers must never change, because runtimes and scripts test for them.
enum class Code : int {
  incompatible_version = 1,
  unsupported_field = 2,
  invalid_variable = 4,
  io_failure = 5,
  invalid_json = 6,
  invalid_configuration = 7,
  try_again_later = 11,
  not_available = 50,
  check_failed = 100,
  network_full = 101,
  address_unavailable = 102,
  internal = 999,
};

struct Error {
  Code code = Code::internal;
  std::string message;
  std::string details = {};  // Tells the user what to do.
  std::string reason = {};   // The API's `reason` code, if the server refused a request.
  // True if a write may have been applied. `message` begins with that, so add text only at its end.
  bool is_in_doubt = false;
};

template <class Value>
using Result = std::expected<Value, Error>;
using Done = Result<void>;

}  // namespace cni
