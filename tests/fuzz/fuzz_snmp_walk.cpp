// Fuzzes the reader of snmpbulkwalk's output. `ipam scan` passes it the undecoded bytes, which a
// router controls. The hosts must be valid, distinct and sorted.
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/assert.hpp"
#include "base/unicode.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/sightings/parsers.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace transfer;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  Findings findings(0);
  std::optional<SeenHost> previous;
  sightings::parse_snmp_walk(text, findings, [&](std::uint64_t /*line*/, const SeenHost& host) {
    ASSERT(ipam::is_valid({host.ip, ipam::bits_of(host.ip.family)}) && !is_link_local(host.ip));
    ASSERT(host.mac.empty() ||
           (ipam::parse_mac(host.mac) == host.mac && ipam::is_interface_mac(host.mac)));
    ASSERT(!previous || previous->ip < host.ip ||
           (previous->ip == host.ip && !previous->mac.empty() && previous->mac < host.mac));
    previous = host;
  });
  ASSERT(!previous || sightings::is_snmp_walk(text));
  for (const ReadError& warning : findings.warnings()) ASSERT(base::is_utf8(warning.text));
  return 0;
}
