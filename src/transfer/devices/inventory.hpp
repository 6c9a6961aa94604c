// Collects the networks, routers, pools and hosts of one configuration, and turns them into rows.
// A configuration can describe the same network or address in several sections, so the inventory
// merges them. Its messages never quote the file, which may contain secrets. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "transfer/rows/findings.hpp"
#include "transfer/rows/values.hpp"

namespace transfer::devices {

// The number of networks, routers, ranges and hosts in one file, which are all held in memory.
inline constexpr std::size_t entries_max = 300'000;
// The size of their strings. One name can be repeated for many addresses.
inline constexpr std::size_t entry_text_bytes_max = 32 << 20;

// The source of the texts of a host. Only what is `configured` replaces existing values.
enum class Origin : std::uint8_t {
  configured,
  made_up,   // The reader chose the description, such as "Router".
  observed,  // A scan or a neighbor table supplied the name.
  leased,
};

struct Host {
  std::string_view name = {};
  std::string_view mac = {};  // One or several. Another identifier is stored as `client_id`.
  std::string_view description = {};
  std::optional<ipam::TimeMs> expires_at = {};
  Origin origin = Origin::configured;
};

// Why an address may be the gateway of its network. The first reason in this list wins, and the
// other routers of the network become allocations.
enum class Router : std::uint8_t { of_subnet, of_server, default_route, own_address, other };

class Inventory {
 public:
  // The findings outlive the inventory.
  explicit Inventory(Findings& findings) : findings_(findings) {}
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

  // Metadata with an empty value is left out.
  void add_network(std::uint64_t line, const ipam::Prefix& prefix, std::string_view description,
                   const ipam::Metadata& metadata = {}, Origin origin = Origin::configured);
  // Adds an address of the device itself, with its network.
  void add_interface(std::uint64_t line, const Interface& own, std::string_view description,
                     const ipam::Metadata& metadata = {}, Origin origin = Origin::configured);
  void add_router(std::uint64_t line, const ipam::Address& router, Router kind);
  // Adds the routers that DHCP announces, separated by commas or spaces. `subnet` is the network
  // for which they are announced, if it is known.
  void add_dhcp_routers(std::uint64_t line, std::string_view routers,
                        const std::optional<ipam::Prefix>& subnet, Router kind = Router::of_subnet);
  void add_pool(std::uint64_t line, const Range& pool, std::string_view reason = "DHCP");
  void exclude_from_pools(std::uint64_t line, const Range& excluded);
  void add_host(std::uint64_t line, const ipam::Address& at, const Host& host);

  // Adds the rows to the findings, unless there were errors. If the file has networks, pools and
  // hosts outside of them are left out with a warning.
  void finish();

  struct Span {
    Range range;
    std::uint64_t line = 0;
    std::string reason = {};
  };

 private:
  struct Network {
    std::uint64_t line = 0;
    NetworkRow row = {};
    bool is_described = false;  // by the file, and not by the reader
  };
  struct Candidate {
    std::uint64_t line = 0;
    ipam::Address address;
    Router kind = Router::other;
  };
  struct Entry {
    std::uint64_t line = 0;
    std::size_t source = 0;  // an index into sources_
    std::string name = {}, aliases = {};
    std::string mac = {}, more_macs = {};
    std::string description = {};
    std::optional<ipam::TimeMs> expires_at = {};
    bool is_described = false, is_named = false;  // by the configuration
    bool is_only_leased = true;
  };

  bool has_room(std::uint64_t line, std::size_t text_bytes = 0);
  Network* network_of(const ipam::Address& member);
  void choose_gateways();
  void finish_pools();
  void finish_host(const ipam::Address& at, const Entry& entry);
  void leave_out(std::uint64_t line, std::string_view kind, std::string_view addresses);

  Findings& findings_;
  std::map<ipam::Prefix, Network> networks_;
  std::vector<Candidate> routers_;
  // Interface addresses without a subnet. Each gets its own network unless another contains it.
  std::vector<Candidate> singles_;
  std::vector<Span> pools_, exclusions_;
  std::map<ipam::Address, Entry> hosts_;
  std::vector<std::string> sources_;  // the files that the hosts came from
  std::size_t entry_count_ = 0;
  std::size_t text_bytes_ = 0;
};

// Returns the text on one line, shortened to the size that a description may have.
std::string description_from(std::string_view text);

// Adds a value to the metadata, and counts it as ignored if there is no room for it.
void put_metadata(ipam::Metadata& metadata, std::string_view key, std::string_view value,
                  Findings& findings);

// Returns the VID in an interface name such as "eth0.10", or an empty string.
std::string vid_in_name(std::string_view device);

}  // namespace transfer::devices
