#include "ipam/model/model.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "base/assert.hpp"
#include "ipam/model/records/text_bytes.hpp"

namespace ipam {

char* write_id(char* at, std::string_view prefix, std::uint64_t number) {
  at = std::copy(prefix.begin(), prefix.end(), at);
  return std::to_chars(at, at + std::numeric_limits<std::uint64_t>::digits10 + 1, number).ptr;
}

std::string id_text(std::string_view prefix, std::uint64_t number) {
  std::array<char, id_bytes_max> buffer;
  return std::string(buffer.data(), write_id(buffer.data(), prefix, number));
}

std::optional<std::uint64_t> parse_id_number(std::string_view prefix, std::string_view text) {
  if (!text.starts_with(prefix)) return std::nullopt;
  text.remove_prefix(prefix.size());
  if (text.empty() || text[0] == '0') return std::nullopt;
  std::uint64_t value = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    const auto digit = static_cast<std::uint64_t>(c - '0');
    if (value > (UINT64_MAX - digit) / 10) return std::nullopt;
    value = value * 10 + digit;
  }
  return value;
}

std::string_view to_string(Strategy strategy) {
  switch (strategy) {
    case Strategy::first: return "first";
    case Strategy::last: return "last";
    case Strategy::random: return "random";
    case Strategy::sparse: return "sparse";
    case Strategy::sticky: return "sticky";
  }
  UNREACHABLE();
}

std::optional<Strategy> parse_strategy(std::string_view text) {
  for (const Strategy strategy :
       {Strategy::first, Strategy::last, Strategy::random, Strategy::sparse, Strategy::sticky})
    if (to_string(strategy) == text) return strategy;
  return std::nullopt;
}

std::string_view to_string(NetworkStatus status) {
  switch (status) {
    case NetworkStatus::active: return "active";
    case NetworkStatus::container: return "container";
    case NetworkStatus::reserved: return "reserved";
    case NetworkStatus::deprecated: return "deprecated";
  }
  UNREACHABLE();
}

std::optional<NetworkStatus> parse_network_status(std::string_view text) {
  for (const NetworkStatus status : {NetworkStatus::active, NetworkStatus::container,
                                     NetworkStatus::reserved, NetworkStatus::deprecated})
    if (to_string(status) == text) return status;
  return std::nullopt;
}

std::string_view to_string(AccountState state) {
  switch (state) {
    case AccountState::active: break;
    case AccountState::disabled: return "disabled";
    case AccountState::expired: return "expired";
    case AccountState::missing: return "missing";
  }
  return "active";
}

std::string_view to_string(Role role) {
  switch (role) {
    case Role::viewer: return "viewer";
    case Role::editor: return "editor";
    case Role::admin: return "admin";
    case Role::backup: return "backup";
    case Role::allocator: return "allocator";
  }
  UNREACHABLE();
}

std::optional<Role> parse_role(std::string_view text) {
  for (const Role role : {Role::viewer, Role::editor, Role::admin, Role::backup, Role::allocator})
    if (to_string(role) == text) return role;
  return std::nullopt;
}

bool reaches(U128 allocated, U128 total, std::uint32_t percent) {
  // Hundredths first: total * percent could overflow.
  const U128 rest = total % 100 * percent;
  return percent > 0 && allocated >= total / 100 * percent + (rest + 99) / 100;
}

std::size_t text_bytes(const Network& network) { return TextBytes::of(network); }
std::size_t text_bytes(const Allocation& allocation) { return TextBytes::of(allocation); }
std::size_t text_bytes(const Reservation& reservation) { return TextBytes::of(reservation); }

}  // namespace ipam
