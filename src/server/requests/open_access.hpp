// Decides whom a server serves while it requires no tokens. The gate asks it for every request that
// is not public. This code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/core/route_table.hpp"
#include "server/config/options.hpp"

namespace server {

class OpenAccess {
 public:
  OpenAccess() = default;  // It serves only local requests.
  explicit OpenAccess(const ServerOptions& options);

  bool serves_other_machines() const { return serves_other_machines_; }
  // Returns the text of a 403 if the request must not be served. `route` may be null.
  std::optional<std::string> refuse(const http::Request& request, const api::Route* route) const;

 private:
  std::optional<std::string> why_not_local(const http::Request& request) const;

  bool was_chosen_ = false;  // by --auth off
  bool serves_other_machines_ = false;
  std::vector<std::string> own_names_;
};

bool creates_token_or_grant(const api::Route* route);

}  // namespace server
