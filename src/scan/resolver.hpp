// Looks up the names of hosts with the real clock and UDP sockets. It blocks the calling thread for
// at most lookups_time_max. The resolver of ldns is not used, because it sends one query at a time.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/endpoint.hpp"
#include "scan/packets.hpp"

namespace scan {

// Parses ADDRESS or ADDRESS:PORT. Names are refused, because their lookup has no time limit.
std::optional<client::Endpoint> parse_name_server(const std::string& text);

// Returns the servers of /etc/resolv.conf, or else this machine, as resolv.conf(5) specifies.
std::vector<client::Endpoint> system_name_servers();

struct Names {
  std::map<Ipv4, std::string> found;
  std::size_t unnamed = 0;  // These addresses have no PTR record with a valid hostname.
  std::size_t failed = 0;   // This includes the addresses for which no time was left.
  std::string failure;      // It explains why lookups failed, and is empty if none did.
};

// REQUIRES: the addresses are distinct, and there is at least one server.
Names resolve_names(const std::vector<Ipv4>& addresses,
                    const std::vector<client::Endpoint>& servers);

}  // namespace scan
