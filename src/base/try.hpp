// TRY takes the value of a std::expected, or returns its error from the enclosing function:
//
//   TRY(const auto id, parse_id(text));
//   TRY(request.limit, parse_limit(text));
//
// It expands to several statements, so the body of an `if` or a loop needs braces around it. A
// macro that is an expression would need a compiler extension.
#pragma once

#include <expected>
#include <utility>

#define TRY(target, ...) TRY_WITH(TRY_NAME(__COUNTER__), target, __VA_ARGS__)

// Does the same for a result whose value is not needed. It is a single statement.
#define TRY_VOID(...)                                        \
  do {                                                       \
    if (auto try_result = __VA_ARGS__; !try_result)          \
      return std::unexpected(std::move(try_result.error())); \
  } while (false)

#define TRY_WITH(result, target, ...)                             \
  auto result = __VA_ARGS__;                                      \
  if (!result) return std::unexpected(std::move(result.error())); \
  target = *std::move(result)

// The second macro makes the preprocessor expand the number before it joins the tokens.
#define TRY_NAME(number) TRY_JOIN(number)
#define TRY_JOIN(number) try_result_##number
