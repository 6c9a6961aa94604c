// The types that the readers of DHCP and router configurations pass to Inventory. Inventory copies
// the strings, so a string_view needs to be valid only during the call. This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "ipam/model/model.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

// Says where an item's name and description come from. Only `configured` values replace the values
// of an existing object.
enum class Origin : std::uint8_t {
  configured,
  made_up,   // The reader chose the text, such as "Router" or the name of a declaration.
  observed,  // A scan or a neighbor table supplied the name.
  leased,
};

struct Subnet {
  ipam::Prefix prefix;
  std::string_view description = {};
  ipam::Metadata metadata = {};  // Empty values are left out.
  Origin origin = Origin::configured;
  bool is_served = false;  // True if a DHCP server serves the subnet, even without a pool.
  // True if the file mentions the network without defining it. The import creates such a network if
  // it is missing, and does not change it if it exists.
  bool is_implied = false;
};

struct Pool {
  static constexpr std::string_view usual_reason = "DHCP";

  Range range;
  std::string reason = std::string(usual_reason);
  ipam::Metadata metadata = {};
  // True if a DHCP server leases these addresses. The reservation then gets the DHCP pool tag.
  bool is_leased = true;
  bool is_filler = false;  // If true, this pool gets only the addresses that no other pool covers.
};

// If an address has several names, the first of the lowest rank becomes its hostname.
enum class NameRank : std::uint8_t {
  own,
  apex,     // The name of a zone.
  dynamic,  // A name that comes from $GENERATE or has a DHCID record.
};

struct Host {
  enum class Kind : std::uint8_t {
    section,      // Other sections of the file may describe the same host.
    declaration,  // Another declaration of the address is probably a mistake.
    // A DNS record, which may name a third party's address outside all subnets of the file.
    dns_record,
  };

  std::string_view name = {};
  // MAC addresses or other client identifiers, separated by commas or spaces.
  std::string_view identifiers = {};
  std::string_view description = {};
  std::optional<ipam::TimeMs> expires_at = {};
  Origin origin = Origin::configured;
  Kind kind = Kind::section;
  std::string_view label = {};    // The name of the declaration, if it is not the hostname.
  std::string_view aliases = {};  // Separated by spaces.
  ipam::Metadata metadata = {};
  // The last address, if the host has a block of addresses.
  std::optional<ipam::Address> last = {};
  NameRank name_rank = NameRank::own;
  bool is_site_derived = false;  // The site in `metadata` is only a copy of the location.
};

// One record of a lease file. Such a file is a log, so a record replaces earlier records for the
// same address.
struct Lease {
  std::string hostname = {};
  std::string mac = {};
  std::string client_id = {};
  std::optional<std::uint64_t> end_seconds = {};  // The end of the lease, in seconds since 1970.
  bool is_cancelled = false;  // True if the lease was released, freed or abandoned.

  bool has_ended(std::optional<ipam::TimeMs> now) const {
    return is_cancelled || (now && end_seconds && std::cmp_less_equal(*end_seconds, *now / 1000));
  }
};

// The reasons why an address may be the gateway of its network, from the strongest to the weakest.
// If a network has several candidates, the one with the strongest reason becomes the gateway. A
// reader therefore does not need to work out which subnets inherit a DHCP option.
enum class RouterRank : std::uint8_t {
  of_subnet,
  of_pool,
  of_group,
  of_server,
  of_client,
  default_route,
  own_address,
  // The listen address of dnsmasq, which dnsmasq announces as the router by default. This address
  // is treated as a router only if it becomes the gateway, and otherwise as a server.
  listen_address,
  never_gateway,
};

struct Router {
  std::optional<ipam::Address> address;
  RouterRank rank = RouterRank::of_server;
  // The subnet whose declaration names the router. Routers other than the gateway are listed in
  // that subnet's metadata. REQUIRES: the subnet has been added.
  std::optional<ipam::Prefix> subnet = {};
  std::string name = {};  // Set if the file gives a hostname instead of the address.
};

// Prefixes that a DHCP server delegates to routers. They usually lie outside all subnets.
struct Delegation {
  Range range;
  // The name of the setting that declares the delegation. Messages quote this name, so it must not
  // be arbitrary text from the file.
  std::string setting;
};

}  // namespace transfer
