// The differences in how Inventory treats Unix DHCP servers and other devices. They are kept so
// that importing a file again gives the same objects as before. docs/import-formats.md describes
// them. This code does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace transfer {

struct InventoryRules {
  // How to import a router that is not the gateway of its network.
  enum class OtherRouters : std::uint8_t { reserve, allocate };
  // How to treat hosts and pools that lie outside the file's networks. This applies only if the
  // file has networks.
  enum class Outside : std::uint8_t { keep, skip_with_warning };
  // A pool that overlaps an earlier one either gets the remaining addresses or extends that pool.
  enum class Overlaps : std::uint8_t { split, join };
  // Names and descriptions are either read like the cells of a table, where "n/a" counts as empty,
  // or put on one line and shortened to the permitted size.
  enum class Texts : std::uint8_t { like_cells, one_line };
  // The order of the rows of each type decides which ids the objects get.
  enum class Order : std::uint8_t { of_file, of_addresses };

  OtherRouters other_routers;
  Outside outside_networks;
  Overlaps overlapping_pools;
  Texts texts;
  Order order;
  // Whether loopback, link-local and multicast addresses are left out.
  bool skips_local_addresses;
  // The metadata key for the identifier of a host that has no MAC address.
  std::string_view identifier_key;
  std::size_t memory_bytes_max;
};

// These limit the estimated memory for the networks, routers, pools and hosts of one file.
inline constexpr std::size_t dhcp_server_bytes_max = 256 << 20;
inline constexpr std::size_t device_bytes_max = 128 << 20;

// The rules for dnsmasq, ISC DHCP and Kea.
inline constexpr InventoryRules dhcp_server_rules{
    .other_routers = InventoryRules::OtherRouters::reserve,
    .outside_networks = InventoryRules::Outside::keep,
    .overlapping_pools = InventoryRules::Overlaps::split,
    .texts = InventoryRules::Texts::like_cells,
    .order = InventoryRules::Order::of_file,
    .skips_local_addresses = false,
    // In these servers, the identifier is a hardware address, such as an InfiniBand address.
    .identifier_key = "mac",
    .memory_bytes_max = dhcp_server_bytes_max};

// The rules for routers, Windows DHCP, zone files, neighbor tables and scans.
inline constexpr InventoryRules device_rules{
    .other_routers = InventoryRules::OtherRouters::allocate,
    .outside_networks = InventoryRules::Outside::skip_with_warning,
    .overlapping_pools = InventoryRules::Overlaps::join,
    .texts = InventoryRules::Texts::one_line,
    .order = InventoryRules::Order::of_addresses,
    .skips_local_addresses = true,
    .identifier_key = "client_id",
    .memory_bytes_max = device_bytes_max};

}  // namespace transfer
