// The settings with which an operator configures the directory.
#pragma once

#include <string>
#include <vector>

#include "base/ascii.hpp"
#include "client/endpoint.hpp"

namespace ldap {

struct Settings {
  std::vector<client::Endpoint> servers;
  std::string search_base;
  std::string bind_dn;
  std::string password_file;
  std::string ca_file;  // If this is empty, the system's certificates are trusted.

  bool is_on() const { return !servers.empty(); }
  // The issuer names no server, so replacing the servers ends no session. The replicated state
  // keeps the first issuer, so neither does changing the base.
  std::string issuer() const { return "ldap:" + base::lower_case(search_base); }
};

inline std::string url_of(const client::Endpoint& server) {
  return "ldaps://" + client::to_string(server);
}

}  // namespace ldap
