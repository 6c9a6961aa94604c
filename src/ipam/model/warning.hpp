// A warning for the client of a request. It is never stored. This code does no I/O.
#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace ipam {

struct Warning {
  Warning(std::string sentences, std::string_view constant = {})
      : text(std::move(sentences)), reason(constant) {}
  Warning(const char* sentences) : text(sentences) {}

  std::string text;
  std::string_view reason;  // If it is set, programs recognize the warning by it.

  friend bool operator==(const Warning&, const Warning&) = default;
};

inline constexpr std::string_view nested_network_reason = "NESTED_NETWORK";
// While command version 13 is active, the native API refuses a write that would get one of these.
inline constexpr std::string_view nested_tenant_reason = "NESTED_TENANT";
inline constexpr std::string_view merged_status_reason = "MERGED_STATUS";

}  // namespace ipam
