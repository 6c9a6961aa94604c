// Defines the rules by which Inventory imports a file. Unix DHCP servers and other devices have
// different rules. The differences are kept so that importing a file again gives the same objects
// as before. docs/reference/import-formats.md describes them. This code does no I/O.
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
  // How to import a pool that overlaps an earlier pool. With `split`, the later pool gets only the
  // addresses that remain. With `join`, the earlier pool is extended to cover both.
  enum class Overlaps : std::uint8_t { split, join };
  // How to clean names and descriptions. `like_cells` reads them like table cells, so "n/a" counts
  // as empty. `one_line` puts them on one line and truncates them to the maximum size.
  enum class Texts : std::uint8_t { like_cells, one_line };
  // The order in which the rows of each type are written. This order determines the IDs of the
  // imported objects.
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

// These constants limit the estimated memory for the networks, routers, pools and hosts of one
// file.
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
    // These servers identify a host by a hardware address, such as an InfiniBand address, so the
    // identifier is stored as `mac`.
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
