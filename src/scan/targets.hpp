// Decides which addresses a scan probes, and with which protocol. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scan/packets.hpp"

namespace scan {

// One IPv4 address of a network interface of this machine.
struct LocalAddress {
  std::string interface;
  int interface_index = 0;
  Ipv4 ip = 0;
  Ipv4 mask = 0;
  std::optional<Mac> mac = {};  // It is missing if the interface does not use ARP, as in a tunnel.
  bool has_carrier = true;
};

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
};

struct Host {
  Ipv4 ip = 0;
  std::optional<Mac> mac = {};

  friend bool operator==(const Host&, const Host&) = default;
};

struct Targets {
  std::vector<Target> probed;  // in ascending order, without duplicates
  std::vector<Host> own;       // The addresses of this machine need no probe.
};

// The ranges may overlap. The result points into `locals`, which must outlive it.
Targets choose_targets(const std::vector<Range>& ranges, const std::vector<LocalAddress>& locals,
                       bool can_send_arp);

}  // namespace scan
