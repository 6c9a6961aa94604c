// Warns of the networks that an import creates inside an existing LAN, or around a LAN that they
// contradict (rules/networks/nesting.hpp). This code does no I/O.
#pragma once

#include <cstdint>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// Returns true if the row has a revision, or comes from NetBox or phpIPAM. It copies a hierarchy
// that exists elsewhere, so it gets no warning and inherits no site or tenant.
bool repeats_hierarchy(const Rules& rules, const RowTerms& terms);

class DividedLans {
 public:
  // Call it before the first row, because a new subnet can take away the DHCP pool that makes its
  // parent a LAN. The decision must outlive this object.
  DividedLans(const Decision& decision, const Import& command);
  // Call it after the last row.
  void warn(ImportReport& report) const;

 private:
  struct NestedRow {
    std::uint32_t row = 0;
    Prefix prefix;
    NetworkId lan;
  };

  const AddressPlan& plan_;
  std::vector<NestedRow> divisions_;
  std::vector<NestedRow> enclosures_;
};

}  // namespace ipam
