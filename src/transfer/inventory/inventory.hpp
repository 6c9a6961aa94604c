// Collects the networks, routers, pools and hosts of a DHCP server or a router in any order, and
// turns them into rows at the end of the file. It merges what several places say about one network
// or address, chooses the gateways and keeps the pools from overlapping. inventory.cpp collects,
// and inventory_rows.cpp writes the rows. A reader owns it. Pure.
//
// Its messages never quote the file, which may contain secrets.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/inventory/items.hpp"
#include "transfer/inventory/rules.hpp"
#include "transfer/rows/findings.hpp"
#include "transfer/rows/range_set.hpp"

namespace transfer {

class Inventory {
 public:
  // The findings outlive the inventory.
  Inventory(Findings& findings, const InventoryRules& rules) : findings_(findings), rules_(rules) {}
  Findings& findings() { return findings_; }

  // These parse a value. If it is invalid, they report an error that names `field`, which must not
  // come from the file.
  std::optional<ipam::Address> address(std::uint64_t line, std::string_view field,
                                       std::string_view text);
  // An address without a mask has a network of its own, with the full prefix length.
  std::optional<Interface> interface(std::uint64_t line, std::string_view field,
                                     std::string_view text, std::string_view mask = {});
  // Accepts two addresses, "first-last", one address or a prefix.
  std::optional<Range> range(std::uint64_t line, std::string_view field, std::string_view first,
                             std::string_view last = {});

  // In all of these, `line` is in the current source of the findings.
  void add_network(std::uint64_t line, const Subnet& subnet);
  // Adds an address of the device itself, with its network.
  void add_interface(std::uint64_t line, const Interface& own, std::string_view description,
                     const ipam::Metadata& metadata = {}, Origin origin = Origin::configured);
  void add_router(std::uint64_t line, Router router);
  // Adds the routers that a device announces through DHCP, separated by commas or spaces. `subnet`
  // is the network for which they are announced, if it is known.
  void add_dhcp_routers(std::uint64_t line, std::string_view routers,
                        const std::optional<ipam::Prefix>& subnet,
                        RouterRank rank = RouterRank::of_subnet);
  void add_pool(std::uint64_t line, Pool pool);
  void exclude_from_pools(std::uint64_t line, const Range& excluded);
  void add_host(std::uint64_t line, const ipam::Address& at, const Host& host);
  // A host with the same address replaces the lease, even if it was added earlier.
  void add_lease(std::uint64_t line, const ipam::Address& at, const Lease& lease);
  void add_delegation(std::uint64_t line, Delegation delegation);

  // Whether the rules leave the address out, as they may do with a link-local one.
  bool skips(const ipam::Address& address) const;
  // Whether the file has anything that can become a row.
  bool has_content() const;
  // Adds the networks, then the pools and then the hosts to the findings. Call it only once.
  void finish();

 private:
  struct Place {
    std::uint64_t line = 0;
    const std::string* source = nullptr;  // It points into sources_.
    std::size_t sequence = 0;             // It grows with each item that is added.
  };
  template <class Item>
  struct Placed {
    Place place;
    Item item;
  };
  struct NetworkEntry {
    Place place;
    NetworkRow row = {};
    std::string other_routers = {};  // the routers of its declaration that are not the gateway
    RouterRank gateway_rank = RouterRank::never_gateway;
    bool is_described = false;  // The description comes from the file, and not from the reader.
    bool is_attached = false;   // An interface of the device has an address in it.
  };
  struct HostEntry {
    enum class LeaseState : std::uint8_t { none, active, ended };

    Place place = {};
    ipam::Address last = {};
    std::string name = {}, label = {}, aliases = {};
    std::string macs = {}, other_identifiers = {};  // Both are separated by spaces.
    std::string description = {};
    ipam::Metadata metadata = {};
    std::optional<ipam::TimeMs> expires_at = {};
    Host::Kind kind = Host::Kind::dns_record;
    LeaseState lease = LeaseState::none;
    bool is_described = false, is_named = false;  // These texts come from the configuration.
    bool is_only_leased = true;
  };

  // inventory.cpp defines these.
  // Counts an item toward the limit on memory. Returns nullopt if reading has stopped.
  std::optional<Place> admit(std::uint64_t line, std::size_t text_bytes = 0);
  std::string text_from(std::string_view text) const;
  std::optional<HostEntry> entry_of(std::uint64_t line, const ipam::Address& at, const Host& host);
  void merge(HostEntry& known, HostEntry more, const ipam::Address& at);

  // inventory_rows.cpp defines these.
  std::uint64_t go_to(const Place& place);
  NetworkEntry* network_of(const ipam::Address& member);
  NetworkEntry* network_of(const Router& router);
  bool is_recorded(const ipam::Address& address);
  bool skips_outside() const;
  void note_if_outside(const ipam::Address& address);
  void leave_out(std::uint64_t line, std::string_view kind, std::string_view addresses);
  void keep_all(const ipam::Metadata& values, ipam::Metadata& metadata);
  void choose_gateways();
  void allocate_router(std::uint64_t line, const Router& router);
  void reserve_router(std::uint64_t line, const Router& router);
  void join_pools();
  void write_network(std::uint64_t line, const NetworkEntry& network);
  void write_pool(std::uint64_t line, const Pool& pool);
  void write_host(std::uint64_t line, const ipam::Address& at, HostEntry host);
  void write_delegation(std::uint64_t line, const Delegation& delegation);

  Findings& findings_;
  const InventoryRules rules_;
  std::map<ipam::Prefix, NetworkEntry> networks_;
  std::set<int, std::greater<>> network_lengths_;
  std::map<ipam::Address, HostEntry> hosts_;
  std::vector<Placed<Router>> routers_;
  std::vector<Placed<Pool>> pools_;
  std::vector<Placed<Delegation>> delegations_;
  // Interface addresses without a subnet. Each gets its own network unless another contains it.
  std::vector<Placed<ipam::Address>> singles_;
  std::set<std::string> sources_;
  std::size_t item_count_ = 0;
  std::size_t bytes_ = 0;

  RangeSet taken_;  // The addresses that are excluded from the pools or have a reservation.
  // finish() fills these.
  RangeSet covered_;                       // The addresses of all networks.
  std::set<ipam::Prefix> outside_blocks_;  // Each /24 with pools or hosts that have no network.
  bool is_finished_ = false;
};

}  // namespace transfer
