// Recognizes what the cells of a table contain, before it is known which fields they fill. This
// code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/address.hpp"
#include "ipam/model/timestamp.hpp"

namespace transfer {

// An address, a prefix or a range inside a text. Only its form is checked, so it may be invalid.
struct Mention {
  std::size_t begin = 0;
  std::size_t end = 0;
  // The first address, either complete ("10.0.0.5") or abbreviated (".5").
  std::string first = {};
  // The last address, if the text is a range.
  std::string last = {};
  // The prefix length or the netmask after a slash.
  std::string mask = {};

  bool is_partial() const { return first.starts_with('.'); }
  bool is_mask() const;
  ipam::Family family() const;
};

std::vector<Mention> mentions_in(std::string_view text);
// Returns whether the text contains an address. A netmask does not count as an address.
bool mentions_address(std::string_view text);

// The kind of value with which a cell begins.
enum class CellKind : std::uint8_t {
  empty,  // Also a placeholder such as "-".
  text,
  number,
  length,     // "/24"
  mask,       // "255.255.255.0"
  partial,    // ".5" or ".100-.200"
  malformed,  // "10.0.0.x"
  mac,
  address,
  interface,  // "10.0.0.5/24"
  prefix,
  range,
};
inline constexpr std::size_t cell_kind_count = static_cast<std::size_t>(CellKind::range) + 1;

CellKind kind_of_cell(std::string_view text);
inline bool is_address_kind(CellKind kind) { return kind >= CellKind::address; }

// Expands an abbreviated address such as ".5", ".1.5" or "::5" to a full address in the network.
// Returns nullopt if no address or several addresses match. A full address is returned if it is in
// the network.
std::optional<ipam::Address> address_in(const ipam::Prefix& network, std::string_view text);

struct AddressSpan {
  ipam::Address first;
  ipam::Address last;
};
// Returns the addresses of a mention, if all of them are in the network.
std::optional<AddressSpan> span_in(const ipam::Prefix& network, const Mention& mention);

// Parses a date whose time zone and order of day and month are unknown. Returns the latest time
// that the date can mean.
std::optional<ipam::TimeMs> latest_time_of(std::string_view text);

}  // namespace transfer
