// The result of a function that can refuse a request.
#pragma once

#include <expected>
#include <optional>
#include <utility>

#include "http/message.hpp"

namespace api {

// A value, or the response that refuses the request.
template <class Value = void>
using Refusable = std::expected<Value, http::Response>;

// Returns the refusal, if there is one, for a member that keeps it until later.
inline std::optional<http::Response> refusal_in(Refusable<> checked) {
  if (checked) return std::nullopt;
  return std::move(checked).error();
}

}  // namespace api
