// Decides what a request may do while the server requires no tokens. The gate asks it for every
// request that is not public. This code does no I/O.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <vector>

#include "api/auth/sign_in.hpp"
#include "server/config/options.hpp"

namespace server {

class OpenAccess {
 public:
  OpenAccess() = default;  // It serves only local requests.
  explicit OpenAccess(const ServerOptions& options);

  bool serves_other_machines() const { return serves_other_machines_; }
  // Returns a caller with the request's role, or the refusal.
  api::Identity identify(const http::Request& request,
                         const api::Authentication& authentication) const;

 private:
  std::expected<void, std::string> check_local_origin(const http::Request& request) const;

  bool was_chosen_ = false;  // by --auth off
  bool serves_other_machines_ = false;
  bool keeps_tokens_ = true;  // They would still work once tokens are required.
  bool is_node_ = false;
  bool authenticates_peers_ = false;
  std::vector<std::string> own_names_;
  std::string data_dir_;  // an absolute path
};

}  // namespace server
