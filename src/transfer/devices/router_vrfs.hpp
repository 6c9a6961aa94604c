// Checks the VRFs of a router's configuration. An import puts all networks of the router into one
// VRF, because the file does not say to which VRF its pools and DNS entries belong. This code does
// no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/inventory/inventory.hpp"

namespace transfer::devices {

// Collects a router's VRFs and networks in any order, and checks them when check() is called.
class RouterVrfs {
 public:
  // The inventory outlives this object.
  explicit RouterVrfs(Inventory& inventory) : inventory_(inventory) {}

  // Defines a VRF. Each member is an interface, an interface list or "all". If several VRFs list
  // the same member, the VRF that was defined first gets it.
  void define(std::uint64_t line, std::string_view name,
              const std::vector<std::string_view>& members);
  void add_to_list(std::string_view list, std::string_view interface);
  void add_network(std::uint64_t line, std::string_view interface, const ipam::Prefix& network);

  // Reports an error if networks of different VRFs overlap. Otherwise, warns if the router has
  // VRFs.
  void check();

 private:
  struct Attached {
    std::uint64_t line = 0;
    std::string interface;
    ipam::Prefix network;
  };

  Inventory& inventory_;
  std::uint64_t first_line_ = 0;
  std::vector<std::string> names_;
  std::map<std::string, std::size_t> vrfs_;  // Maps each member to the index of its VRF in names_.
  // Pairs of an interface list and an interface in that list.
  std::vector<std::pair<std::string, std::string>> list_members_;
  std::vector<Attached> attached_;
};

}  // namespace transfer::devices
