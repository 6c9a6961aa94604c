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

// Parses a name server given as ADDRESS or ADDRESS:PORT. A host name is refused, because resolving
// it would have no time limit.
std::optional<client::Endpoint> parse_name_server(const std::string& text);

// Returns the name servers in /etc/resolv.conf. If there are none, returns this machine, as
// resolv.conf(5) specifies.
std::vector<client::Endpoint> system_name_servers();

struct Names {
  std::map<Address, std::string> found;
  // The number of addresses that have no PTR record, or none with a valid hostname.
  std::size_t unnamed = 0;
  // The number of failed lookups, including those for which no time was left.
  std::size_t failed = 0;
  std::string failure;  // Explains why lookups failed, or is empty if none failed.
};

// Looks up the hostname of each address. REQUIRES: the addresses are distinct, and there is at
// least one server.
Names resolve_names(const std::vector<Address>& addresses,
                    const std::vector<client::Endpoint>& servers);

}  // namespace scan
