// Decides which addresses a scan probes, and with which protocol. This code does no I/O.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "scan/packets.hpp"
#include "transfer/rows/range_set.hpp"

namespace scan {

// One IP address of a network interface of this machine. Each interface also has an entry with
// the address 0.0.0.0, from which ARP probes can be sent (RFC 5227 §2.1.1).
struct LocalAddress {
  std::string interface;
  int interface_index = 0;
  Address ip = {};
  ipam::U128 mask = 0;
  std::optional<Mac> mac = {};  // Unset if the interface does not use ARP, as with a tunnel.
  bool has_carrier = true;

  bool has_ip() const { return ip != Address(); }
  bool is_in_subnet(const Address& other) const {
    return other.family == ip.family && (other.value & mask) == (ip.value & mask);
  }
};

// The kernel's route to one address.
struct Route {
  int error = 0;  // An errno value if the address is unreachable, and otherwise 0.
  int interface_index = 0;
  bool is_on_link = false;  // True if no router lies between this machine and the address.
};
using FindRoute = std::function<Route(const Address&)>;

using transfer::Range;
using transfer::RangeSet;

// Returns the entries whose addresses are in the range. REQUIRES: `entries` is sorted by address.
template <typename Entry>
std::span<const Entry> entries_in(const std::vector<Entry>& entries, const Range& range) {
  return {std::ranges::lower_bound(entries, range.first, {}, &Entry::ip),
          std::ranges::upper_bound(entries, range.last, {}, &Entry::ip)};
}

// A network that the user named or selected.
struct Network {
  std::string cidr;
  Range range;  // The usable addresses of the network.
  // The addresses to probe. For IPv6, these are only the ones that the server knows.
  std::vector<Range> candidates = {};
  // The IPv6 addresses that are recorded even if they look like temporary ones.
  std::vector<Range> known = {};
  std::vector<ipam::Prefix> subnets = {};  // These are all networks inside it, at any depth.
};

enum class Method : std::uint8_t {
  neighbor,  // An ARP request, or a neighbor solicitation for IPv6.
  echo,
  // An echo request to a directly attached address, which the kernel must first resolve.
  attached_echo,
  group_echo,  // An echo request to all IPv6 nodes on a link.
};

struct Target {
  Address ip = {};
  Method method = Method::echo;
  // The local address from which the probe is sent. It is null for Method::echo.
  const LocalAddress* source = nullptr;
  // If true, the second pass uses Method::attached_echo instead of ARP. An ARP proxy ignores probes
  // from 0.0.0.0, so only an echo request reaches the hosts behind it.
  bool retries_with_echo = false;
};

// An address that cannot be probed.
struct Unreachable {
  enum class Cause : std::uint8_t { no_route, no_carrier, no_source_address };
  Address ip = {};
  Cause cause = Cause::no_route;
  int error = 0;  // The errno value for Cause::no_route.
  // The interface that cannot send the probe. It is null for Cause::no_route.
  const LocalAddress* link = nullptr;
};

struct Host {
  Address ip = {};
  std::optional<Mac> mac = {};
  bool is_cached = false;  // True for an entry of a router, and false for a reply.

  friend auto operator<=>(const Host&, const Host&) = default;
};

struct Targets {
  std::vector<Target> probed;  // Sorted by address, without duplicates.
  // This machine's own addresses, which count as in use. They are also probed, to detect another
  // host that uses the same address.
  std::vector<Host> own;
  std::vector<Unreachable> unreachable;  // Sorted by address.
};

// Chooses how to probe each address in the ranges. The ranges may overlap. The result points into
// `locals`, which must outlive it. Method::neighbor is chosen only if `is_privileged` is true.
Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool is_privileged, const FindRoute& find_route);

// Returns one Method::group_echo for each attached IPv6 subnet that overlaps one of the networks.
// Its source lies in that subnet, so that the hosts reply from their addresses there.
std::vector<Target> choose_groups(const std::vector<Network>& networks,
                                  const std::vector<LocalAddress>& locals);

}  // namespace scan
