// Decides which addresses a scan probes, and with which protocol. This code does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "scan/packets.hpp"

namespace scan {

// One IPv4 address of a network interface of this machine. Each interface also has an entry with
// the address 0.0.0.0, from which ARP probes can be sent (RFC 5227 §2.1.1).
struct LocalAddress {
  std::string interface;
  int interface_index = 0;
  Ipv4 ip = 0;
  Ipv4 mask = 0;
  std::optional<Mac> mac = {};  // Unset if the interface does not use ARP, as with a tunnel.
  bool has_carrier = true;
};

// The kernel's route to one address.
struct Route {
  int error = 0;  // An errno value if the address is unreachable, and otherwise 0.
  int interface_index = 0;
  bool is_on_link = false;  // True if no router lies between this machine and the address.
};
using FindRoute = std::function<Route(Ipv4)>;

struct Range {
  Ipv4 first = 0;
  Ipv4 last = 0;  // The range includes this address.
};

enum class Method : std::uint8_t {
  arp,
  echo,
  // An echo request to a directly attached address, which the kernel must first resolve with ARP.
  attached_echo,
};

struct Target {
  Ipv4 ip = 0;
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
  Ipv4 ip = 0;
  Cause cause = Cause::no_route;
  int error = 0;  // The errno value for Cause::no_route.
  // The interface that cannot send the probe. It is null for Cause::no_route.
  const LocalAddress* link = nullptr;
};

struct Host {
  Ipv4 ip = 0;
  std::optional<Mac> mac = {};

  friend bool operator==(const Host&, const Host&) = default;
};

struct Targets {
  std::vector<Target> probed;  // Sorted by address, without duplicates.
  // This machine's own addresses, which count as in use. They are also probed, to detect another
  // host that uses the same address.
  std::vector<Host> own;
  std::vector<Unreachable> unreachable;  // Sorted by address.
};

// Chooses how to probe each address in the ranges. The ranges may overlap. The result points into
// `locals`, which must outlive it.
Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool can_send_arp, const FindRoute& find_route);

}  // namespace scan
