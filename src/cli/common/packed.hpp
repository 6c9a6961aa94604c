// Stores several strings in one buffer, each preceded by its length. The buffers never leave the
// process, so the lengths use the machine's byte order. This code does no I/O.
#pragma once

#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/assert.hpp"

namespace cli {

using PackedLength = std::uint32_t;

template <typename Value>
void pack_value(std::string& buffer, const Value& value) {
  static_assert(std::is_trivially_copyable_v<Value>);
  const std::size_t at = buffer.size();
  buffer.resize(at + sizeof value);
  std::memcpy(&buffer[at], &value, sizeof value);
}

// Removes the first value from `buffer` and returns it.
template <typename Value>
Value unpack_value(std::string_view& buffer) {
  Value value{};
  ASSERT(buffer.size() >= sizeof value);
  std::memcpy(&value, buffer.data(), sizeof value);
  buffer.remove_prefix(sizeof value);
  return value;
}

inline void pack(std::string& buffer, std::string_view text) {
  pack_value(buffer, static_cast<PackedLength>(text.size()));
  buffer += text;
}

// Removes the first string from `buffer` and returns it.
inline std::string_view unpack(std::string_view& buffer) {
  const auto length = unpack_value<PackedLength>(buffer);
  ASSERT(buffer.size() >= length);
  const std::string_view text = buffer.substr(0, length);
  buffer.remove_prefix(length);
  return text;
}

}  // namespace cli
