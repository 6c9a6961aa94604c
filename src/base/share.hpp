// The rule that divides a limited resource among clients (the per-client quota). Pure.
#pragma once

#include <cstddef>

namespace base {

// A client may take at most as much as it leaves free. The first client gets half of the capacity
// and the next one half of the rest, so a new client always finds some capacity. A client that has
// nothing yet may take whatever is free. Equal shares were rejected, because they would have to be
// taken back when another client arrives.
struct Share {
  std::size_t total = 0;
  std::size_t taken = 0;  // the amount that all clients use
  std::size_t own = 0;    // the amount that this client uses

  constexpr bool has_room_for(std::size_t more) const {
    return taken + more <= total && (own == 0 || own + more <= total - taken - more);
  }
};

}  // namespace base
