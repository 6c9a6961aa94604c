// NAT values: each entry that is parsed has valid ports, and its text parses to the same entry.
#include <cstdint>
#include <string_view>
#include <vector>

#include "base/assert.hpp"
#include "ipam/model/addresses/nat.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto entries = ipam::parse_nat({reinterpret_cast<const char*>(data), size});
  for (const ipam::NatEntry& entry : entries.value_or(std::vector<ipam::NatEntry>())) {
    ASSERT(entry.first_port <= entry.last_port);
    ASSERT(entry.inside_port + (entry.last_port - entry.first_port) <= UINT16_MAX);
    ASSERT(entry.has_ports() == (entry.inside_port != 0));
    ASSERT(entry.overlaps(entry) == entry.has_ports());
    ASSERT(ipam::parse_nat(ipam::to_string(entry)) == std::vector{entry});
  }
  return 0;
}
