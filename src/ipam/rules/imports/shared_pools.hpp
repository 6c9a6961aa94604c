// Finds the DHCP pools that an import makes hosts without MAC addresses share. A DHCP server can
// give their addresses to no client, and such rows are often only the names of clients. This code
// does no I/O.
#pragma once

#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

class SharedPools {
 public:
  explicit SharedPools(const Decision& decision) : decision_(decision) {}

  // Notes what the row has written, beginning with Decision::changes[first_change]. `before` is the
  // object that the row has updated, or nullptr.
  void note_row(std::size_t row, std::size_t first_change, const PlanObject* before);
  // Adds one warning for each pool. Call it after the last row, which may bring a MAC address.
  void warn(ImportReport& report) const;

 private:
  struct Place {
    std::size_t row = 0;
    VrfId vrf;
    Address first, last;
  };

  const Decision& decision_;
  std::vector<Place> places_;
};

}  // namespace ipam
