// Lets an operation of a transaction continue the search for a network where an earlier operation
// with the same `where` has found one. Otherwise each operation would examine all full networks
// again. This code does no I/O. The object lives for the length of one transaction.
#pragma once

#include <optional>
#include <vector>

#include "ipam/index/lookups/network_order.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

// Everything in a command that decides whether a network has room for it.
struct WantedRoom {
  std::uint64_t count = 1;
  int prefix_length = 0;  // This is 0 if addresses are requested instead of subnets.
  std::optional<Address> range_start = {};
  std::optional<Address> range_end = {};
  std::vector<AddressRange> exclude = {};
  std::uint64_t align = 1;
  bool is_scattered = false;

  friend bool operator==(const WantedRoom&, const WantedRoom&) = default;
};

struct EarlierChoice {
  NetworkSelector selector;
  Role role = Role::allocator;
  WantedRoom room;
  NetworkRank from;  // No network before this rank can be chosen.
};

// The most recently used choice comes last.
using EarlierChoices = std::vector<EarlierChoice>;

}  // namespace ipam
