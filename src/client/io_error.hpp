// Why a wait or a transfer on a connection has failed.
#pragma once

#include <expected>
#include <string>
#include <utility>

namespace client {

struct IoError {
  std::string text;
  // The wait lasted for its whole timeout, and was not ended by a deadline or an interrupt. The
  // connection is still usable.
  bool is_timeout = false;
};

template <class Value = void>
using IoResult = std::expected<Value, IoError>;

inline std::unexpected<IoError> io_failure(std::string text) {
  return std::unexpected(IoError{std::move(text)});
}

inline std::unexpected<IoError> io_timeout() { return std::unexpected(IoError{"timed out", true}); }

template <class Value>
bool has_timed_out(const IoResult<Value>& result) {
  return !result && result.error().is_timeout;
}

}  // namespace client
