// The hosts with which the benchmarks measure memory. docs/design/performance.md describes them.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <string>

namespace bench {

struct Host {
  std::string hostname;
  std::string mac;
  std::string owner;
  std::string description;
};

// Each number below 2^32 has its own hostname, MAC address and description.
inline Host numbered_host(std::uint64_t number) {
  // Real MAC addresses do not arrive in order. An odd factor scatters them without collisions.
  const std::uint64_t mac = number * 0x9e37'79b1;
  return {fmt::format("web-{:08}.fra{}.example.com", number, 1 + number % 4),
          fmt::format("52:54:{:02x}:{:02x}:{:02x}:{:02x}", mac >> 24 & 255, mac >> 16 & 255,
                      mac >> 8 & 255, mac & 255),
          fmt::format("team-web-{:03}", number % 200),
          fmt::format("Production web server, asset {:08}", number)};
}

}  // namespace bench
