// Reads the metadata keys dhcp.option.CODE, and translates their values for Kea. Kea's checker
// accepts some values and then serves something else, so the usual notations are converted here.
// The export, the warnings of writes and the merge with --base share this code. It does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"

namespace transfer::dhcp {

inline constexpr std::string_view option_key_prefix = "dhcp.option.";
inline constexpr std::uint16_t vendor_option_code = 43;

// Reads the end of a key. The error says why ipam does not serve that code.
std::expected<std::uint16_t, std::string> parse_option_code(ipam::Family family,
                                                            std::string_view text);

// These two know only the options that a key can set. Kea has no names for 150 and 249.
std::string_view standard_option_name(ipam::Family family, std::uint64_t code);  // or ""
std::optional<std::uint16_t> standard_option_code(ipam::Family family, std::string_view name);

struct OptionSubnet {
  ipam::Prefix prefix;
  std::optional<ipam::Address> gateway = {};
};

struct OptionValue {
  bool is_csv = true;  // If this is false, `data` has hexadecimal digits.
  std::string data = {};
  bool lacks_default_route = false;
};

// Without a subnet, this only checks the notation. No error quotes the value.
std::expected<OptionValue, std::string> parse_option(ipam::Family family, std::uint16_t code,
                                                     std::string_view text,
                                                     const OptionSubnet* subnet = nullptr);

// Returns the entry of "option-data" as JSON on one line.
std::string option_entry(std::uint16_t code, const OptionValue& value);

// Says how to write an option for which Kea has no notation. It is empty for the others.
std::string notation_advice(ipam::Family family, std::uint16_t code);

inline constexpr std::string_view default_route_advice =
    "clients that use this option ignore the router, so add `0.0.0.0/0 gateway`";

// Returns false if Kea would send these bytes of option 43 as an empty option.
bool has_suboptions(std::string_view hexadecimal);
inline constexpr std::string_view suboption_advice =
    R"(its bytes are no suboptions, so Kea sends an empty option unless its "option-def" has )"
    R"({"code": 43, "name": "vendor-encapsulated-options", "type": "binary"})";

}  // namespace transfer::dhcp
