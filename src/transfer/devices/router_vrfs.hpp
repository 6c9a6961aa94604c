// Checks the VRFs of a router's configuration. An import puts all networks of the router into one
// VRF, because the file does not say to which VRF its pools and DNS entries belong. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/inventory/inventory.hpp"

namespace transfer::devices {

// The calls before check() can come in any order.
class RouterVrfs {
 public:
  // The inventory outlives this object.
  explicit RouterVrfs(Inventory& inventory) : inventory_(inventory) {}

  // A member is an interface, a list of interfaces or "all". Its first VRF counts.
  void define(std::uint64_t line, std::string_view name,
              const std::vector<std::string_view>& members);
  void add_to_list(std::string_view list, std::string_view interface);
  void add_network(std::uint64_t line, std::string_view interface, const ipam::Prefix& network);

  // Refuses networks of different VRFs that overlap. Otherwise, it warns if there are VRFs.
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
  std::map<std::string, std::size_t> vrfs_;  // This maps a member to an index of names_.
  std::vector<std::pair<std::string, std::string>> list_members_;  // list and interface
  std::vector<Attached> attached_;
};

}  // namespace transfer::devices
