// The rule that divides a limited resource among clients (the per-client quota). This code does no
// I/O.
#pragma once

#include <cstddef>

namespace base {

// One client can use at most half of the capacity that other clients are not using. The first
// client gets up to half of the total, and the next client up to half of the rest. A client that
// has nothing yet may take whatever is free. Unlike equal shares, this rule never has to take
// capacity back when another client arrives.
struct Share {
  std::size_t total = 0;
  std::size_t taken = 0;  // the amount that all clients use
  std::size_t own = 0;    // the amount that this client uses

  constexpr bool has_room_for(std::size_t more) const {
    return taken + more <= total && (own == 0 || own + more <= total - taken - more);
  }
};

}  // namespace base
