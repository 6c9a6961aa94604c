// Sorts a list of allocations by one column. The list's usual walk offers every match, and only the
// first `limit` are kept, so no index is needed. This code does no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>

#include "ipam/index/packed_allocation.hpp"
#include "ipam/model/model.hpp"

namespace api {

// The values of the parameter `sort`. `host` is the hostname, or else the display name.
inline constexpr auto host_columns = std::to_array<std::string_view>(
    {"hostname", "host", "owner", "description", "allocated_at", "expires_at", "released_at"});

class FirstHosts {
 public:
  // A place in the list's usual order, which decides between equal values.
  using Place = std::tuple<std::uint64_t, ipam::Family, ipam::U128>;

  // REQUIRES: `column` is one of host_columns, and `limit` is not 0.
  FirstHosts(std::string_view column, bool is_descending, std::uint64_t limit);

  // Returns the string for the host's JSON if it is among the first so far, and otherwise nullptr.
  // A walk may offer a host more than once.
  std::string* offer(const ipam::Allocation& host, const Place& place);
  // Returns true if offer() would certainly refuse the host. That spares unpacking most hosts.
  bool rules_out(ipam::PackedAllocation host);
  // Removes the first row and returns it. REQUIRES: there is one.
  std::string take() { return std::move(rows_.extract(rows_.begin()).mapped()); }
  bool is_empty() const { return rows_.empty(); }

 private:
  using Key = std::pair<std::string, Place>;

  std::size_t column_;
  bool is_descending_;
  std::uint64_t limit_;
  Key offered_;  // This is a member so that its buffer is reused.
  std::map<Key, std::string> rows_;
};

}  // namespace api
