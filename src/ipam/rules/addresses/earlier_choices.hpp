// Remembers which network an earlier operation of a transaction chose for a `where` filter. A later
// operation with the same filter resumes its search at that network, so it does not examine all
// full networks again. The data lives as long as the transaction. This code does no I/O.
#pragma once

#include <optional>
#include <vector>

#include "ipam/index/lookups/network_order.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

// How readily an automatic choice divides a network that matches its filter.
enum class ParentRank : std::uint8_t { outermost, nested, last_resort, never };

// The parameters of a command that determine whether a network has room for the request.
struct WantedRoom {
  std::uint64_t count = 1;
  int prefix_length = 0;  // This is 0 if addresses are requested instead of subnets.
  std::optional<Address> range_start = {};
  std::optional<Address> range_end = {};
  std::vector<AddressRange> exclude = {};
  std::uint64_t align = 1;
  bool is_scattered = false;
  ParentRank rank = ParentRank::outermost;  // The worst rank that may become the parent.
  std::string tenant = {};                  // The request's tenant, if it limits the choice.

  friend bool operator==(const WantedRoom&, const WantedRoom&) = default;
};

struct EarlierChoice {
  NetworkSelector selector;
  Role role = Role::allocator;
  WantedRoom room;
  // The position at which the search resumes. No network before it can be chosen.
  NetworkRank from;
};

// The choices of one transaction, with the most recently used choice last.
using EarlierChoices = std::vector<EarlierChoice>;

}  // namespace ipam
