// Reports the values of a pfSense or OPNsense configuration to Findings, which later warns about
// mentioned addresses that were not imported. This code also recognizes the networks and pools of
// VPNs, which are not imported. It does no I/O.
#pragma once

#include <string>

#include "transfer/inventory/inventory.hpp"
#include "transfer/syntax/xml_tree.hpp"

namespace transfer::devices {

class FirewallValues {
 public:
  // The inventory outlives this object.
  explicit FirewallValues(Inventory& inventory) : inventory_(inventory) {}

  // Examines one value. Values must be passed in the order of the file.
  void note(const XmlValue& value);

 private:
  // Returns the address range of a VPN if `value` defines one, and otherwise an empty string. If
  // `value` is only a prefix length or the end of a range, it is combined with start_.
  std::string range_in_use(const XmlValue& value) const;

  Inventory& inventory_;
  // The most recent start address of a range. Its prefix length or end address follows in a later
  // XML element.
  std::string start_;
};

}  // namespace transfer::devices
