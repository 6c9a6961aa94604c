// Looks up the networks and the used addresses that exist after an import. This code does no I/O.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "api/core/caller.hpp"
#include "transfer/rows/range_set.hpp"
#include "transfer/rows/row.hpp"

namespace api {

// The addresses of a host or a range.
struct RowAddresses {
  std::string vrf;
  ipam::Address address;
  ipam::Address last;
  int length_min = 0;  // that of the network which the row names
};
std::optional<RowAddresses> addresses_of_row(const transfer::Object& object);

std::string vrf_name_or_default(const std::string& vrf);
// Returns the VRF with this name, or nullptr if it does not exist or the caller may not see it.
const ipam::Vrf* visible_vrf(const ipam::StateMachine& state, const Caller& caller,
                             const std::string& name);

// Returns the gateways that the rows of hosts give to existing networks, with the VRF's name.
std::set<std::pair<std::string, ipam::Address>> gateways_from_hosts(
    const std::vector<transfer::Row>& rows);

bool may_edit_network(const ipam::StateMachine& state, const Caller& caller,
                      const ipam::Network& network);

// The networks of the address plan, and those that the import adds.
class KnownSubnets {
 public:
  struct Subnet {
    ipam::Prefix prefix;
    const ipam::Network* stored = nullptr;
    transfer::NetworkRow* row = nullptr;
    bool is_made_for_hosts = false;

    bool is_container() const;
    bool is_usable(const ipam::Address& address) const;
    bool has_gateway(const ipam::Address& address) const;
    std::uint32_t quarantine_seconds() const;
  };

  KnownSubnets(const ipam::StateMachine& state, const Caller& caller)
      : state_(state), caller_(caller) {}

  // REQUIRES: the rows do not move while this object is used.
  void add(transfer::NetworkRow& row, bool is_made_for_hosts);
  void add_networks_of(std::vector<transfer::Row>& rows);

  // Returns the most specific network that contains the address.
  std::optional<Subnet> around(const std::string& vrf_name, const ipam::Address& address) const;
  bool may_edit(const ipam::Network& network) const;
  bool is_taken(const std::string& vrf_name, const ipam::Address& address) const;
  // Unlike is_taken(), this does not count a lease.
  bool is_protected(const std::string& vrf_name, const ipam::Address& address) const;
  // Returns whether a new subnet would enclose a network, or take addresses that are in use.
  bool encloses_objects(const std::string& vrf_name, const ipam::Prefix& prefix) const;

 private:
  const ipam::Vrf* visible(const std::string& name) const;

  const ipam::StateMachine& state_;
  const Caller& caller_;
  std::map<std::pair<std::string, ipam::Prefix>, Subnet> added_;
  std::set<int, std::greater<>> lengths_;
};

// The addresses of the file's hosts and ranges in each VRF.
class ListedAddresses {
 public:
  explicit ListedAddresses(const std::vector<transfer::Row>& rows) : rows_(rows) {}

  bool has(const std::string& vrf, const ipam::Address& address);

 private:
  const std::vector<transfer::Row>& rows_;
  std::map<std::string, transfer::RangeSet> by_vrf_;
};

}  // namespace api
