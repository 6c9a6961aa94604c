// The rule that divides a limited resource among clients (the per-client quota). Pure.
#pragma once

#include <cstddef>

namespace base {

// A client takes no more than it leaves: one gets half of all, the next half of the rest, and so
// there is some for whoever comes, without anything being taken away. Who has nothing yet gets what
// there is. Rejected: equal parts, which have to be taken back when another client comes.
struct Share {
  std::size_t total = 0;
  std::size_t taken = 0;  // by all clients
  std::size_t own = 0;    // by this one

  constexpr bool has_room_for(std::size_t more) const {
    return taken + more <= total && (own == 0 || own + more <= total - taken - more);
  }
};

}  // namespace base
