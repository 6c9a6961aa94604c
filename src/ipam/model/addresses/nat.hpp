// A NAT mapping is stored in the metadata of its inside host, so moves, undo, history and exports
// carry it. This file parses those values, and does no I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"
#include "ipam/model/attributes.hpp"

namespace ipam {

inline constexpr std::string_view nat_key = "nat";
// The NetBox API and the NetBox import write only this key, so they cannot erase what people wrote.
inline constexpr std::string_view nat_netbox_key = "nat.netbox";
// Names the VRF of all outside addresses, if that is not the host's.
inline constexpr std::string_view nat_vrf_key = "nat.vrf";

inline constexpr std::string_view nat_syntax =
    "ADDRESS or [tcp/|udp/]ADDRESS:PORT[-PORT][:INSIDE_PORT], separated by spaces";

constexpr bool is_nat_key(std::string_view key) {
  return key == nat_key || key == nat_netbox_key || key == nat_vrf_key;
}

enum class NatProtocol : std::uint8_t { both, tcp, udp };
std::string_view to_string(NatProtocol protocol);

// An entry without ports translates the address one to one.
struct NatEntry {
  Address outside = {};
  std::uint16_t first_port = 0;
  std::uint16_t last_port = 0;
  NatProtocol protocol = NatProtocol::both;
  std::uint16_t inside_port = 0;  // `first_port` leads here.

  bool has_ports() const { return first_port != 0; }
  // Only entries with ports overlap.
  bool overlaps(const NatEntry& other) const;
  // Returns whether both take the same on the outside, wherever it leads.
  bool has_outside_of(const NatEntry& other) const;

  friend auto operator<=>(const NatEntry&, const NatEntry&) = default;
};

// Returns the entry as parse_nat() reads it.
std::string to_string(const NatEntry& entry);
// Returns a string such as "443" or "5000-5010" for as many ports as the entry has.
std::string ports_text(const NatEntry& entry, std::uint16_t first);

// Returns nullopt unless every entry is valid. Commas and semicolons also separate entries.
std::optional<std::vector<NatEntry>> parse_nat(std::string_view text);

// What the metadata of one host says.
struct HostNat {
  std::vector<NatEntry> entries = {};        // of both keys, sorted and without repetitions
  std::vector<std::string> unreadable = {};  // the values that do not parse
  std::string vrf = {};                      // It is empty for the host's own VRF.
};

bool has_nat(const Metadata& metadata);
HostNat nat_of(const Metadata& metadata);

}  // namespace ipam
