// Looks up the networks of a scan in the address plan. It blocks while it waits for the server.
#pragma once

#include <cstddef>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands.hpp"
#include "scan/targets.hpp"

namespace scan {

inline constexpr int prefix_length_min = 16;  // This applies only to IPv4.
// An IPv6 network with more addresses to probe is refused, because the rest would become silent.
inline constexpr std::size_t candidates_max = 65'536;

// Parses a CIDR, and checks that such a network can be scanned.
std::expected<ipam::Prefix, std::string> parse_network(const std::string& text);

struct Selection {
  std::vector<Network> networks = {};
  // Each message names a network that is left out.
  std::vector<std::string> failures = {}, warnings = {};
  std::optional<std::uint64_t> revision = {};  // It is read before the networks.
};

// Reads the networks in `vrf` that the arguments name or that match --where. Fails if none of them
// can be scanned.
std::expected<Selection, cli::CommandError> select_networks(cli::Context& context,
                                                            const std::string& vrf);

// Returns the addresses of the VRF's top-level networks.
std::expected<std::vector<Range>, cli::CommandError> read_planned_ranges(cli::Client& client,
                                                                         const std::string& vrf);

}  // namespace scan
