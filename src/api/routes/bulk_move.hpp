// The operation allocation.move of POST /bulk. A move allocates the new address with all details of
// the host, and then releases the old one. Pure.
#pragma once

#include <optional>

#include "api/core/caller.hpp"
#include "api/core/json.hpp"

namespace api {

struct HostMove {
  ipam::NetworkId destination = {};
  bool keeps_offset = false;
  std::optional<ipam::Address> ip = {};
  bool force = false;

  // Returns nothing unless `is_move`. It complains about the fields of a move in other operations.
  static std::optional<HostMove> read(Fields& fields, bool is_move);

  // Returns the command that allocates the new address. The error is the response.
  // REQUIRES: the allocation is active.
  base::Result<ipam::Allocate, http::Response> allocation_for(const ipam::StateMachine& state,
                                                              const Caller& caller,
                                                              const ipam::Allocation& host) const;
};

}  // namespace api
