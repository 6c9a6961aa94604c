// Warns of the networks that an import creates inside an existing LAN. A row with a revision or a
// NetBox ID is exempt, because it copies a hierarchy that exists elsewhere. This code does no I/O.
#pragma once

#include <cstdint>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

class DividedLans {
 public:
  // Call it before the first row, because a new subnet can take away the DHCP pool that makes its
  // parent a LAN. The decision must outlive this object.
  DividedLans(const Decision& decision, const Import& command);
  // Call it after the last row.
  void warn(ImportReport& report) const;

 private:
  struct Division {
    std::uint32_t row = 0;
    Prefix subnet;
    NetworkId lan;
  };

  const AddressPlan& plan_;
  std::vector<Division> divisions_;
};

}  // namespace ipam
