// Passes the values of a pfSense or OPNsense configuration to the check that warns about addresses
// which the file mentions but the import leaves free. It also recognizes the networks and pools of
// VPNs, which are not imported. This code does no I/O.
#pragma once

#include <string>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/xml_tree.hpp"

namespace transfer::devices {

class FirewallValues {
 public:
  // The findings outlive this object.
  explicit FirewallValues(Findings& findings) : findings_(findings) {}

  // Examines one value. Values must be passed in the order of the file.
  void note(const XmlValue& value);

 private:
  // Returns the address range of a VPN that this value gives, alone or together with start_.
  // Returns an empty string for other values.
  std::string range_in_use(const XmlValue& value) const;

  Findings& findings_;
  // The latest address whose prefix length or range end follows in a separate element.
  std::string start_;
};

}  // namespace transfer::devices
