// The operation allocation.move of POST /bulk. A move allocates the new address with all details of
// the host, and then releases the old one. This code does no I/O.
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

  // Reads the fields of a move. If `is_move` is false, it returns nullopt and records an error if
  // the request has any of these fields.
  static std::optional<HostMove> read(Fields& fields, bool is_move);

  // Returns the command that allocates the new address. On failure, returns the HTTP error
  // response.
  // REQUIRES: the allocation is active.
  std::expected<ipam::Allocate, http::Response> allocation_for(const ipam::StateMachine& state,
                                                               const Caller& caller,
                                                               const ipam::Allocation& host) const;
};

}  // namespace api
