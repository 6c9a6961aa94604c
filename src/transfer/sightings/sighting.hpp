// A host that a scan, a neighbor table or a lease file shows to be on the network. Pure.
#pragma once

#include <optional>
#include <string>

#include "ipam/model/model.hpp"

namespace transfer {

struct SeenHost {
  ipam::Address ip;
  std::string mac = {};       // in lower case with colons, or empty
  std::string hostname = {};  // It is not validated, because the server drops invalid names.
  std::optional<ipam::TimeMs> seen_at = {};  // If it is not set, the host was seen now.
  bool is_static = false;  // Someone configured the entry, so it does not prove that a host exists.
};

}  // namespace transfer
