// Passes the values of a pfSense or OPNsense configuration to the check for addresses that remain
// free. It also recognizes the networks and pools of VPNs, which are not imported. Pure.
#pragma once

#include <string>

#include "transfer/rows/findings.hpp"
#include "transfer/syntax/xml_tree.hpp"

namespace transfer::devices {

class FirewallValues {
 public:
  // The findings outlive this object.
  explicit FirewallValues(Findings& findings) : findings_(findings) {}

  // Takes the values in the order of the file.
  void note(const XmlValue& value);

 private:
  // Returns the range that the value states or completes, or an empty string.
  std::string range_in_use(const XmlValue& value) const;

  Findings& findings_;
  std::string start_;  // This is the last address whose length or end follows in another element.
};

}  // namespace transfer::devices
