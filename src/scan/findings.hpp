// Holds what a scan found, and merges the tables of routers into it. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "scan/targets.hpp"

namespace scan {

inline constexpr std::size_t outside_examples_max = 5;

struct Findings {
  std::vector<Host> hosts = {};
  bool has_probed = false;
  // True if a directly attached network was probed with ICMP, because the process lacks the
  // privileges for ARP.
  bool lacked_arp = false;
  // The CIDRs of the networks that were probed only with Method::neighbor, and need no router.
  std::set<std::string> attached = {};
  // The networks in which the scan may have missed hosts that it usually finds.
  std::vector<Range> partial = {};
  // Messages about addresses that could not be scanned, and routers that could not be read.
  std::vector<std::string> failures = {};
  std::vector<std::string> warnings = {};
};

// The ARP and neighbor entries of one router.
struct RouterTable {
  std::string router;
  std::vector<Host> hosts = {};
  std::string failure = {};  // If this is not empty, `hosts` is incomplete.
  std::vector<std::string> warnings = {};
  std::map<std::string, std::uint64_t> skipped = {};  // The number of entries for each reason.
};

struct RouterSummary {
  std::size_t read = 0;
  std::size_t failed = 0;
  std::size_t hosts = 0;
  std::size_t outside = 0;                 // These hosts lie in no network of the VRF.
  std::vector<std::string> examples = {};  // Each is such a host from a different /24 or /64.
  std::map<std::string, std::uint64_t> skipped = {};
};

void sort_unique(std::vector<Host>& hosts);

// Adds the routers' entries in `networks` to the findings, each after the reply of its host. A
// routed network is partial unless a router that was read completely has an entry in it.
// `plan` has all networks of the VRF.
RouterSummary merge_tables(const std::vector<RouterTable>& tables,
                           const std::vector<Network>& networks, const RangeSet& plan,
                           Findings& findings);

// Removes the IPv6 hosts that are not known and whose addresses look random, and returns their
// number. Temporary addresses (RFC 8981) would otherwise appear as new unknown hosts every day.
std::size_t drop_temporary(const std::vector<Network>& networks, std::vector<Host>& hosts);

}  // namespace scan
