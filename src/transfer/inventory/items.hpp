// What the readers of DHCP servers and routers pass to the inventory. The inventory copies the
// strings, so a view needs to be valid only during the call. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "ipam/model/model.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

// The source of the texts of an item. Only what is `configured` replaces existing values.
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
  bool is_served = false;   // A DHCP server serves it, even if it has no pool.
  bool is_implied = false;  // NetworkRow explains this.
};

struct Pool {
  static constexpr std::string_view usual_reason = "DHCP";

  Range range;
  std::string reason = std::string(usual_reason);
  ipam::Metadata metadata = {};
  bool is_leased = true;   // A DHCP server leases its addresses, so it gets the tag of a pool.
  bool is_filler = false;  // It covers only the addresses that the other pools leave.
};

struct Host {
  enum class Kind : std::uint8_t {
    section,      // Other sections of the file may describe the same host.
    declaration,  // Another declaration of the address is probably a mistake.
    dns_record,   // It may name an address of somebody else, outside all subnets of the file.
  };

  std::string_view name = {};
  std::string_view identifiers = {};  // MAC addresses or others, separated by commas or spaces.
  std::string_view description = {};
  std::optional<ipam::TimeMs> expires_at = {};
  Origin origin = Origin::configured;
  Kind kind = Kind::section;
  std::string_view label = {};    // The name of the declaration, if it is not the hostname.
  std::string_view aliases = {};  // They are separated by spaces.
  ipam::Metadata metadata = {};
  std::optional<ipam::Address> last = {};  // It is set if the host has a block of addresses.
};

// One record of a lease file. Such a file is a log, so a record replaces the earlier ones.
struct Lease {
  std::string hostname = {};
  std::string mac = {};
  std::string client_id = {};
  std::optional<std::uint64_t> end_seconds = {};  // They are counted since 1970.
  bool is_cancelled = false;                      // It was released, freed or abandoned.

  bool has_ended(std::optional<ipam::TimeMs> now) const {
    return is_cancelled || (now && end_seconds && std::cmp_less_equal(*end_seconds, *now / 1000));
  }
};

// Why an address may be the gateway of the network that contains it. The first reason in this list
// wins, so a reader need not work out which subnets inherit a DHCP option.
enum class RouterRank : std::uint8_t {
  of_subnet,
  of_pool,
  of_group,
  of_server,
  of_client,
  default_route,
  own_address,
  listen_address,  // dnsmasq announces it by default. It is either the gateway or no router at all.
  never_gateway,
};

struct Router {
  std::optional<ipam::Address> address;
  RouterRank rank = RouterRank::of_server;
  // The subnet whose declaration names the router. Its metadata lists those that are not its
  // gateway. REQUIRES: the subnet has been added.
  std::optional<ipam::Prefix> subnet = {};
  std::string name = {};  // It is set if the file has a name in place of the address.
};

// Prefixes that a DHCP server delegates to routers. They usually lie outside all subnets.
struct Delegation {
  Range range;
  std::string setting;  // It appears in messages, so it must not be free text of the file.
};

}  // namespace transfer
