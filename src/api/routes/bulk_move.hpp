// The operation allocation.move of POST /bulk. This code does no I/O.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "api/core/caller.hpp"
#include "api/core/json.hpp"
#include "api/core/refusable.hpp"
#include "ipam/state_machine.hpp"

namespace api {

struct HostMove {
  ipam::NetworkId destination = {};
  bool keeps_offset = false;
  std::optional<ipam::Address> ip = {};
  bool force = false;
  // If it is set, offsets count from this block, and each host enters a subnet of the destination.
  ipam::NetworkId from = {};
  bool takes_twins = false;  // Twins go to the twin network of the destination.

  // Reads the fields of a move. If `is_move` is false, it returns nullopt and records an error if
  // the request has any of these fields.
  static std::optional<HostMove> read(Fields& fields, bool is_move);

  // Returns two operations for each host, which allocate its new address and release the old one.
  // It puts `hosts` into the same order, and removes the twins that need not move.
  Refusable<ipam::Transaction> transaction_for(const ipam::StateMachine& state,
                                               const Caller& caller, ipam::CommandVersion version,
                                               std::vector<ipam::Allocation>& hosts) const;
};

// Returns the response to an error of such a transaction. `title_of` returns the address of the
// host at a position, or an empty string if it is unknown.
http::Response refusal_of_move(ipam::Error error,
                               const std::function<std::string(std::size_t)>& title_of);

}  // namespace api
