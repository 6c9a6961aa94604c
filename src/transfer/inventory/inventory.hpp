// An Inventory collects the networks, routers, pools and hosts that a reader finds in the
// configuration of a DHCP server or a router. The reader can add them in any order. After the input
// has been read, the Inventory converts them to import rows. It merges duplicate networks and
// addresses, chooses the gateways, and keeps pools from overlapping. inventory.cpp collects the
// items, and inventory_rows.cpp creates the rows. A format reader owns the Inventory. This code
// does no I/O. Warnings and errors never quote the input, which may contain secrets.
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

  // These functions parse a value. If the value is invalid, they report an error that names
  // `field`. `field` must be a fixed string and not text from the file, which may contain secrets.
  std::optional<ipam::Address> address(std::uint64_t line, std::string_view field,
                                       std::string_view text);
  // Parses an interface address. Without a mask, its network is a /32 or a /128.
  std::optional<Interface> interface(std::uint64_t line, std::string_view field,
                                     std::string_view text, std::string_view mask = {});
  // Parses a range that is given as two addresses, "first-last", one address or a prefix.
  std::optional<Range> range(std::uint64_t line, std::string_view field, std::string_view first,
                             std::string_view last = {});

  // In all add_ functions, `line` is a line number in the file that Findings::source() names.
  void add_network(std::uint64_t line, const Subnet& subnet);
  // Adds the address of one of the device's own interfaces, and the network of that interface.
  void add_interface(std::uint64_t line, const Interface& own, std::string_view description,
                     const ipam::Metadata& metadata = {}, Origin origin = Origin::configured);
  void add_router(std::uint64_t line, Router router);
  // Adds the routers that a device announces through DHCP, separated by commas or spaces. `subnet`
  // is the network for which they are announced, if it is known.
  void add_dhcp_routers(std::uint64_t line, std::string_view routers,
                        const std::optional<ipam::Prefix>& subnet,
                        RouterRank rank = RouterRank::of_subnet);
  // Adds the addresses in `text`, which is the value of a DHCP setting. Each one is reserved unless
  // another row takes it. The text also goes to Findings::note_skipped(), for its ranges.
  void add_servers(std::uint64_t line, std::string_view place, std::string_view text);
  void add_pool(std::uint64_t line, Pool pool);
  // Turns the pools that have one of these reasons into DHCP pools.
  void mark_as_leased(const std::set<std::string>& reasons);
  void exclude_from_pools(std::uint64_t line, const Range& excluded);
  void add_host(std::uint64_t line, const ipam::Address& at, const Host& host);
  // Completes an added host with what the rest of the file has revealed. If `is_named` is true, its
  // name counts as configured. An address without a host is ignored.
  void complete_host(const ipam::Address& at, const ipam::Metadata& metadata, bool is_named);
  // Adds a DHCP lease. If the configuration has a host with the same address, that host takes
  // precedence over the lease, regardless of the order in which they were added.
  void add_lease(std::uint64_t line, const ipam::Address& at, const Lease& lease);
  void add_delegation(std::uint64_t line, Delegation delegation);
  // Gives the rows of all hosts the hint RowHints::is_from_zone.
  void mark_as_zone() { is_zone_ = true; }

  // Returns whether the import rules exclude the address. For example, they can exclude link-local
  // addresses.
  bool skips(const ipam::Address& address) const;
  // Returns whether the file has anything that can become a row.
  bool has_content() const;
  // Adds the networks, then the pools and then the hosts to the findings. Call it only once.
  void finish();

 private:
  struct SourceLocation {
    std::uint64_t line = 0;
    const std::string* source = nullptr;  // Points into sources_.
    std::size_t sequence = 0;             // The order in which the items were added.
  };
  template <class Item>
  struct Located {
    SourceLocation location;
    Item item;
  };
  struct NetworkEntry {
    SourceLocation location;
    NetworkRow row = {};
    // The routers in the subnet's declaration, apart from the gateway.
    std::string other_routers = {};
    RouterRank gateway_rank = RouterRank::never_gateway;
    // True if the description comes from the file, and was not generated by the reader.
    bool is_described = false;
    bool is_attached = false;  // True if an interface of the device has an address in this network.
  };
  struct HostEntry {
    enum class LeaseState : std::uint8_t { none, active, ended };

    SourceLocation location = {};
    ipam::Address last = {};
    std::string name = {}, label = {}, aliases = {};
    // Each of these two strings is a list separated by spaces.
    std::string macs = {}, other_identifiers = {};
    std::string description = {};
    ipam::Metadata metadata = {};
    std::optional<ipam::TimeMs> expires_at = {};
    Host::Kind kind = Host::Kind::dns_record;
    LeaseState lease = LeaseState::none;
    // is_described is true if the description comes from the file and was not generated. is_named
    // means the same for the name.
    bool is_described = false, is_named = false;
    bool is_only_leased = true;
    NameRank name_rank = NameRank::own;
    bool has_only_dynamic_names = false;
    bool is_site_derived = false;  // as in Host
  };

  // The following functions are defined in inventory.cpp. admit() counts an item toward the memory
  // limit, and returns nullopt if reading has stopped.
  std::optional<SourceLocation> admit(std::uint64_t line, std::size_t text_bytes = 0);
  std::string text_from(std::string_view text) const;
  std::optional<HostEntry> entry_of(std::uint64_t line, const ipam::Address& at, const Host& host);
  void merge(HostEntry& known, HostEntry more, const ipam::Address& at);

  // The following functions are defined in inventory_rows.cpp.
  std::uint64_t go_to(const SourceLocation& location);
  NetworkEntry* network_of(const ipam::Address& member);
  NetworkEntry* network_of(const Router& router);
  bool skips_outside() const;
  void note_written(const Range& range);
  bool has_neighbor(const ipam::Address& address, int length) const;
  void leave_out(std::uint64_t line, std::string_view kind, std::string_view addresses);
  void keep_all(const ipam::Metadata& values, ipam::Metadata& metadata);
  void choose_gateways();
  void allocate_router(std::uint64_t line, const Router& router);
  void reserve_router(std::uint64_t line, const Router& router);
  bool reserve_if_free(std::uint64_t line, const ipam::Address& at, std::string_view reason);
  void join_pools();
  void write_network(std::uint64_t line, const NetworkEntry& network);
  void write_pool(std::uint64_t line, const Pool& pool);
  void write_host(std::uint64_t line, const ipam::Address& at, HostEntry host);
  void write_delegation(std::uint64_t line, const Delegation& delegation);

  Findings& findings_;
  const InventoryRules rules_;
  bool is_zone_ = false;
  std::map<ipam::Prefix, NetworkEntry> networks_;
  std::set<int, std::greater<>> network_lengths_;
  std::map<ipam::Address, HostEntry> hosts_;
  std::vector<Located<Router>> routers_;
  std::map<ipam::Address, Located<std::set<std::string>>> servers_;  // with their settings
  std::vector<Located<Pool>> pools_;
  std::vector<Located<Delegation>> delegations_;
  // The interface addresses that have no netmask. Each becomes a single-address network, unless
  // another network contains it.
  std::vector<Located<ipam::Address>> singles_;
  std::set<std::string> sources_;
  std::size_t item_count_ = 0;
  std::size_t bytes_ = 0;

  RangeSet taken_;  // The addresses that are excluded from the pools or have a reservation.
  // finish() fills the following members.
  RangeSet covered_;  // The addresses of all networks.
  // These two stay empty if the file names no router or server.
  RangeSet written_;                 // The addresses of the reservations and hosts so far.
  std::set<ipam::Address> outside_;  // Their first and last addresses outside every network.
  bool is_finished_ = false;
};

}  // namespace transfer
