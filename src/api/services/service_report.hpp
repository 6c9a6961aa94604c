// Defines what a service, such as `ipam dns sync`, reports about itself, and the limits of a
// report. The server and the CLI share these definitions. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace api {

// The limits keep one report below 5 KiB, because every node stores every report.
inline constexpr std::size_t service_name_bytes_max = 128;
inline constexpr std::size_t service_word_bytes_max = 32;   // for kinds and the names of counts
inline constexpr std::size_t service_text_bytes_max = 300;  // for targets and messages
inline constexpr std::size_t service_messages_max = 10;
inline constexpr std::size_t service_counts_max = 16;
inline constexpr std::uint64_t service_interval_seconds_max = 366ULL * 24 * 3600;
inline constexpr std::uint64_t service_interval_seconds_default = 60;

// The values are stored and sent to other nodes, so a value must never be reused.
enum class ServiceState : std::uint8_t { ok = 1, pending = 2, failing = 3 };

constexpr bool is_valid(ServiceState state) {
  return state >= ServiceState::ok && state <= ServiceState::failing;
}
std::string_view to_string(ServiceState state);
std::optional<ServiceState> parse_service_state(std::string_view text);

// The result of a service's latest work.
struct ServiceStatus {
  ServiceState state = ServiceState::ok;
  std::map<std::string, std::uint64_t> counts = {};
  std::vector<std::string> messages = {};  // The most important message comes first.

  static void fields(auto& it, auto visit) { visit(it.state, it.counts, it.messages); }
  friend bool operator==(const ServiceStatus&, const ServiceStatus&) = default;
};

inline constexpr std::string_view service_name_rule =
    "1 to 128 letters, digits, dots, hyphens and underscores, and begin with a letter or a digit";
inline constexpr std::string_view service_word_rule =
    "1 to 32 lowercase letters, digits, hyphens and underscores";

bool is_service_name(std::string_view text);
bool is_service_word(std::string_view text);

// Returns one line of valid UTF-8 with at most service_text_bytes_max bytes. Control characters
// become spaces, and a truncated text ends with three dots. A valid text is returned unchanged.
std::string as_service_text(std::string_view text);

}  // namespace api
