// Defines SeenHost, which is a host that was observed in a scan, a neighbor table or a lease file.
// This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "ipam/model/model.hpp"

namespace transfer {

struct SeenHost {
  // Only a reply proves that the host is present. A cache entry or a lease can outlast it.
  enum class Evidence : std::uint8_t { reply, cache, lease };

  ipam::Address ip;
  // The MAC address in lower case with colons, or an empty string.
  std::string mac = {};
  std::string hostname = {};  // Not validated here, because the server drops invalid names.
  std::optional<ipam::TimeMs> seen_at = {};  // If unset, the host was seen now.
  // True if the entry was configured manually, so it does not prove that the host exists.
  bool is_static = false;
  bool is_partial = false;  // ipam::Sighting explains this.
  Evidence evidence = Evidence::reply;
  std::string duid = {};  // It is normalized, and only a lease of an IPv6 address has one.
};

inline bool is_link_local(const ipam::Address& address) {
  return address.family == ipam::Family::ipv4 ? address.value >> 16 == 0xa9fe   // 169.254.0.0/16
                                              : address.value >> 118 == 0x3fa;  // fe80::/10
}

}  // namespace transfer
