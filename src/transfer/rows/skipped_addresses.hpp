// Finds addresses that occur only in free text or skipped parts of a file. The import leaves them
// free, so the user gets a warning. Findings owns this check, and all readers share it. Only parsed
// addresses are stored, because the skipped text may contain secrets. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "transfer/rows/range_set.hpp"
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

// Returns the addresses in the text, without its ranges and networks.
std::vector<ipam::Address> single_addresses_in(std::string_view text);

ipam::Prefix prefix_around(const ipam::Address& address, int length);

class SkippedAddresses {
 public:
  // The kinds of skipped addresses. They are checked in this order, and each address is reported
  // only once.
  enum class Kind : std::uint8_t {
    address,  // A single address, which is reported if it is free in an imported network.
    // A range that is known to be in use, so it is also reported outside the imported networks.
    dropped_range,
    range,  // Any other range. Its free parts are reported, unless it covers an entire network.
    // The remaining kinds never stop a strict import. They are also checked in the subnets of the
    // file's hosts.
    host_gateway,  // The server protects or reports it, so a mention of it is not reported.
    mention,       // An address or a range anywhere in a table or a document.
  };
  using Lengths = std::map<ipam::Family, int>;
  struct SourceLocation {
    std::uint64_t position = 0;
    std::string_view source;
    // A noun phrase, such as "a NAT rule". For a mention, a verb follows it.
    std::string_view name;
    std::optional<std::string_view> vrf;  // Unset if the VRF is not known.
    std::string_view remedy = {};         // A sentence that ends the warning.
  };
  struct Warning {
    std::uint64_t position = 0;
    std::string text;
    std::string source;
    bool stops_strict_import = true;
  };

  void add_row(const Object& object);
  // Finds the addresses, ranges and prefixes in the text.
  void add_text(const SourceLocation& location, std::string_view text, bool is_dropped);
  void add_note(const SourceLocation& location, Kind kind, const Range& range);

  // Returns up to `count_max` warnings that list skipped addresses. If some addresses were not
  // listed, a summary warning follows them. The warnings about mentions come last, with the same
  // limit. `lengths` gives the subnets of hosts without a network, and defaults to /24 and /64.
  std::vector<Warning> warnings(std::size_t count_max, Lengths lengths = {}) const;

 private:
  class Plan;
  using Vrf = std::optional<std::string>;
  using LocationKey = std::tuple<std::string, std::string, std::string>;
  struct Note {
    std::uint64_t position = 0;
    // The ID of the location, which is a value in locations_.
    std::size_t location = 0;
  };
  struct Finding {
    std::uint64_t position = 0;
    std::string addresses;
  };
  // These lists grow with the file, so they are packed into bytes.
  struct Rows {
    base::Bytes networks;  // Each imported network, with its NetworkRow::is_pool flag.
    base::Bytes taken;     // The ranges before `last_taken`.
    std::optional<Range> last_taken;
    base::Bytes host_networks;  // The networks that hosts name with a mask.
    ipam::Prefix last_host_network = {};
  };
  using Notes = std::map<std::tuple<Kind, ipam::Address, ipam::Address>, Note>;
  // Groups the findings by the ID of their location in locations_, and by whether they are dropped
  // ranges.
  using FindingsByPlace = std::map<std::pair<std::size_t, bool>, std::vector<Finding>>;

  struct NoteSet {
    std::map<Vrf, Notes> by_vrf;
    std::size_t count = 0;
    bool has_unchecked = false;
  };

  std::vector<const Rows*> rows_in(const Vrf& vrf) const;
  std::vector<const LocationKey*> locations_by_id() const;
  // The first function adds its findings to `reported`, and the second one omits them.
  FindingsByPlace free_addresses(RangeSet& reported) const;
  FindingsByPlace free_mentions(const Lengths& lengths, const RangeSet& reported) const;
  std::vector<Warning> mention_warnings(FindingsByPlace places, std::size_t count_max) const;

  // The imported networks and used addresses, by VRF name.
  std::map<std::string, Rows> rows_;
  // Each set has its own limit, so that mentions cannot change the result of a strict import.
  NoteSet skipped_, mentions_;
  // Maps each combination of source file, location name and remedy to a numeric ID.
  std::map<LocationKey, std::size_t> locations_;
};

}  // namespace transfer
