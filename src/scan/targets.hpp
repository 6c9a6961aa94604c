// Decides which addresses a scan probes, and with which protocol. Pure.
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
  std::optional<Mac> mac = {};  // It is missing if the interface does not use ARP, as in a tunnel.
  bool has_carrier = true;
};

// The kernel's route to one address.
struct Route {
  int error = 0;  // It is an errno value if the address is unreachable.
  int interface_index = 0;
  bool is_on_link = false;  // No router lies between this machine and the address.
};
using FindRoute = std::function<Route(Ipv4)>;

struct Range {
  Ipv4 first = 0;
  Ipv4 last = 0;  // inclusive
};

enum class Method : std::uint8_t {
  arp,
  echo,
  attached_echo,  // The kernel has to resolve the address with ARP before it sends the request.
};

struct Target {
  Ipv4 ip = 0;
  Method method = Method::echo;
  const LocalAddress* source = nullptr;  // It is null for Method::echo.
  // The second pass uses Method::attached_echo instead of ARP. An ARP proxy ignores probes from
  // 0.0.0.0, so only an echo request reaches the hosts behind it.
  bool retries_with_echo = false;
};

// An address that cannot be probed.
struct Unreachable {
  enum class Cause : std::uint8_t { no_route, no_carrier, no_source_address };
  Ipv4 ip = 0;
  Cause cause = Cause::no_route;
  int error = 0;                       // the errno value for Cause::no_route
  const LocalAddress* link = nullptr;  // It is null for Cause::no_route.
};

struct Host {
  Ipv4 ip = 0;
  std::optional<Mac> mac = {};

  friend bool operator==(const Host&, const Host&) = default;
};

struct Targets {
  std::vector<Target> probed;  // in ascending order, without duplicates
  // The addresses of this machine are in use. They are probed too, to find a second user.
  std::vector<Host> own;
  std::vector<Unreachable> unreachable;  // in ascending order
};

// The ranges may overlap. The result points into `locals`, which must outlive it.
Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool can_send_arp, const FindRoute& find_route);

}  // namespace scan
