// Decides which operations of a transaction move a host. A host that has moved uses its old address
// until somebody reconfigures it, and its new record is not checked against the custom fields. This
// code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// The moment from which a moved host protects its old address. Released programs replace hosts in
// full networks, so a guessed move protects it no sooner than it did in command version 6.
enum class ProtectedFrom : std::uint8_t { release, next_operation, last_operation };

// The recent observations of a released host.
struct HostTraces {
  NetworkId network = {};
  std::vector<Observation> seen = {};
};

// It lives as long as its transaction.
struct HostMoves {
  std::map<AllocationId, ProtectedFrom> hosts = {};
  std::vector<bool> copies = {};  // Marks each operation that repeats a released host's record.
  // The allocations that stated moves release, by the operation that allocates the new address.
  std::map<std::size_t, AllocationId> stated = {};
  AllocationId moving = {};  // This is the entry of `stated` for the current operation.
  // These are put back after the next allocation, and after the last operation.
  HostTraces until_next = {};
  std::vector<HostTraces> until_last = {};
};

// Call this before the first operation. A release can state its move. Otherwise, its host moves if
// any allocation has the same MAC address or hostname. A host with neither moves if the newest
// earlier allocation has neither.
HostMoves moves_of(const Decision& decision, const Transaction& transaction);

// Returns the allocation whose host gets its new address from the current operation, if any.
inline PackedAllocation moving_host(const Decision& decision) {
  const bool is_move = decision.host_moves != nullptr && decision.host_moves->moving;
  return is_move ? decision.plan.allocation(decision.host_moves->moving) : PackedAllocation();
}

// Returns true if the allocation repeats everything that describes the host.
bool copies_host(const Catalog& catalog, const Allocate& copy, const Allocation& host);

HostTraces traces_of(const AddressPlan& plan, const Allocation& host);
// Puts back the observations that the release of a moving host has deleted.
void restore_traces(Decision& decision, const HostTraces& traces);

}  // namespace ipam
