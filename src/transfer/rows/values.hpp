// Parses cell values in their common notations: addresses, networks with masks, ranges, MAC
// addresses and case-insensitive keywords. An ambiguous value is rejected with an error that gives
// both readings. Pure.
#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "ipam/model/address.hpp"

namespace transfer {

// A text without what programs leave in it: colours of a terminal, NULs at its end, no-break spaces
// for spaces.
std::string cleaned(std::string_view text);
// A word of a fixed set: in lower case and ASCII letters, without blanks or a full stop at its end.
std::string word_of(std::string_view text);
bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);
// "-", "n/a" and the like, where an address, a number or a name is expected.
bool says_nothing(std::string_view text);

base::Result<ipam::Address, std::string> read_address(std::string_view text);

// "10.0.0.0/24", "10.0.0.0 / 24", "10.0.0.0/255.255.255.0", "10.0.0.0 0.0.0.255", "10.0.0.0 -
// 10.0.0.255"; or an address alone, and the length or mask in a text of its own.
base::Result<ipam::Prefix, std::string> read_network(std::string_view text,
                                                     std::string_view mask = {});

// "10.0.0.5", or "10.0.0.5/24" in any of the ways above: the address, and the network it is in.
struct Interface {
  ipam::Address address;
  ipam::Prefix network{};
  bool has_network = false;  // a single address says nothing of the network that it lies in
};
base::Result<Interface, std::string> read_interface(std::string_view text,
                                                    std::string_view mask = {});

// "10.0.0.5", "10.0.0.5-10.0.0.9", "10.0.0.5 – 9", or the last one in a text of its own.
struct Range {
  ipam::Address first;
  ipam::Address last;
};
base::Result<Range, std::string> read_range(std::string_view first, std::string_view last = {});

// "00:1c:c4:78:ec:46", whatever stands between the digits; nullopt where it is no such address.
std::optional<std::string> read_mac(std::string_view text);

// What DNS takes, without a dot at its end; nullopt: a name for people.
std::optional<std::string> read_hostname(std::string_view text);

}  // namespace transfer
