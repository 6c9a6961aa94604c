// Decides which metadata and which VLANs a copy gets from its model, and warns of the rest. This
// code does no I/O.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/rules/networks/model_layout.hpp"

namespace ipam {

// One object serves all copies of one command.
class CopiedValues {
 public:
  CopiedValues(Decision& decision, const ModelLayout& layout, bool takes_all)
      : decision_(decision), layout_(layout), takes_all_(takes_all) {}

  // Call this before each copy, because only the networks of one copy may share a VLAN.
  void begin_copy() { repeated_vlans_.clear(); }

  // Adds the part's values to the metadata of its copy, whose own keys win.
  // REQUIRES: the networks around `copy` exist.
  void add_to_network(const ModelPart& part, VrfId vrf, const Prefix& copy, Metadata& metadata);
  // Adds all of the part's own metadata, for a copy that will replace its model.
  void add_all(const Network& part, bool has_own_vlan, Metadata& metadata);
  // Links the metadata of the part's copy to the same VID in the copy's site, if that is safe.
  void add_vlan(const Network& part, Metadata& metadata);
  Metadata of_reservation(const Reservation& reservation, bool is_resized);

  void warn() const;

 private:
  bool takes(const std::string& key, const std::string& value);
  void review_text(std::string_view name, const std::string& text);
  bool may_repeat(const VlanPlace& place, const std::string& name, const VlanPlace& target,
                  Family family) const;

  Decision& decision_;
  const ModelLayout& layout_;
  bool takes_all_;
  std::map<VlanPlace, bool> repeated_vlans_;  // It says for each VLAN of the model whether it is.
  std::set<VlanPlace> lost_vlans_;
  std::set<std::string> omitted_keys_;
  std::set<std::string> replaced_keys_;
  std::set<std::string> doubtful_entries_;
};

// Returns a list such as "a, b, c and 4 more", which is short enough for a response header.
std::string shortened_list(const std::vector<std::string>& names);

}  // namespace ipam
