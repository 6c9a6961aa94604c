// Describes what a DHCP server's file declares, in one form for Kea, dhcpd and dnsmasq. Settings
// are opaque strings, so that the comparison also notices those that ipam does not know. This code
// does no I/O.
#pragma once

#include <boost/json/value.hpp>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "syncer/dhcp/kea_base.hpp"
#include "transfer/rows/values.hpp"

namespace syncer::dhcp {

// Maps the name of each setting to its value, which may be empty.
using OpaqueSettings = std::map<std::string, std::string>;

// The comparison interprets these settings.
inline constexpr const char* address_setting = "address";
inline constexpr const char* hostname_setting = "hostname";
inline constexpr const char* id_setting = "id";
inline constexpr const char* routers_setting = "option routers";

struct Declaration {
  enum class Kind : std::uint8_t { subnet, pool, host, statement };
  Kind kind = Kind::statement;
  std::string name = {};  // A prefix, a range, a host's identifier or the start of a statement.
  // A host's address, or else the enclosing subnet. It distinguishes declarations of one name.
  std::string place = {};
  OpaqueSettings own = {};
  // The values that apply if `own` lacks a setting. This may be null.
  std::shared_ptr<const OpaqueSettings> inherited = {};
  transfer::Range range = {};  // The addresses of a subnet or pool.
  // True for a host of the main configuration, which the file can override but not remove.
  bool is_outside = false;
  // The subnet or shared network that has the address of a dhcpd host, or else an empty string.
  std::string link = {};
};
using Declarations = std::vector<Declaration>;

// The configuration around the file.
struct Surroundings {
  boost::json::value kea = nullptr;  // KeaSettings::configured.
  std::string dhcpd = {};            // The text of dhcpd's main configuration.
  // Returns whether an included path is the compared file.
  std::function<bool(std::string_view)> is_file = {};
  ReadFile read_file = {};
};

// Each function reads the text of the file. The error says why it cannot be parsed.
using ParsedDeclarations = std::expected<Declarations, std::string>;
ParsedDeclarations kea_declarations(std::string_view text, const Surroundings& around);
ParsedDeclarations dhcpd_declarations(std::string_view text, const Surroundings& around);
Declarations dnsmasq_declarations(std::string_view text);

// Adds a setting. A repeated setting keeps all its values, in their order.
inline void add_setting(OpaqueSettings& settings, const std::string& name, std::string_view value) {
  const auto [entry, is_new] = settings.try_emplace(name, value);
  if (!is_new && entry->second != value) entry->second.append("; ").append(value);
}

}  // namespace syncer::dhcp
