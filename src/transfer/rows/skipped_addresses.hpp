// Finds addresses that appear in the skipped parts of a file but that the import leaves free, so
// that the user gets a warning. All readers share this check. Findings owns it. This code does no
// I/O.
//
// It stores only parsed addresses and never the skipped text, which may contain secrets.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "transfer/rows/row.hpp"
#include "transfer/rows/values.hpp"

namespace transfer {

// At most this many different addresses and ranges are checked in one file, which bounds the
// memory.
inline constexpr std::size_t skipped_addresses_max = 300'000;

// Returns whether the name of a setting suggests that its value is a password or a key.
bool is_secret_name(std::string_view name);

// Returns "10.0.0.5" or "10.0.0.5-10.0.0.9".
std::string range_text(const Range& range);

class SkippedAddresses {
 public:
  // The report handles the kinds in this order, and names each address only once.
  enum class Kind : std::uint8_t {
    address,  // A single address, which is reported if it is free in an imported network.
    // A range that is known to be in use, so it is also reported outside the imported networks.
    dropped_range,
    range,  // Any other range. Its free parts are reported, unless it covers an entire network.
  };
  struct Place {
    std::uint64_t position = 0;
    std::string_view source;
    std::string_view name;                // A noun phrase, such as "a NAT rule".
    std::optional<std::string_view> vrf;  // Unset if the VRF is not known.
  };
  struct Warning {
    std::uint64_t position = 0;
    std::string text;
    std::string source;
  };

  void add_row(const Object& object);
  // Finds the addresses, ranges and prefixes in the text.
  void add_text(const Place& place, std::string_view text, bool is_dropped);

  // Returns at most `count_max` warnings, and one more if there are further addresses.
  std::vector<Warning> warnings(std::size_t count_max) const;

 private:
  class Plan;
  using Vrf = std::optional<std::string>;
  struct Note {
    std::uint64_t position = 0;
    std::size_t place = 0;  // The number that places_ assigns to the place.
  };
  struct Finding {
    std::uint64_t position = 0;
    std::string addresses;
  };
  struct Rows {
    std::vector<std::pair<ipam::Prefix, bool>> networks;  // The flag is NetworkRow::is_pool.
    std::vector<Range> taken;
  };
  using Notes = std::map<std::tuple<Kind, ipam::Address, ipam::Address>, Note>;
  // The key is the number of a place in places_, and a flag that is true for dropped ranges.
  using FindingsByPlace = std::map<std::pair<std::size_t, bool>, std::vector<Finding>>;

  void add_note(const Place& place, Kind kind, const Range& range);
  FindingsByPlace free_addresses() const;

  std::map<std::string, Rows> rows_;  // The key is the name of the VRF.
  std::map<Vrf, Notes> notes_;
  // Assigns a number to each pair of source file and place name.
  std::map<std::pair<std::string, std::string>, std::size_t> places_;
  std::size_t note_count_ = 0;
  bool has_unchecked_ = false;
};

}  // namespace transfer
