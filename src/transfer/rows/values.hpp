// Parses cell values in their common notations: addresses, networks with masks, ranges, MAC
// addresses and case-insensitive keywords. An ambiguous value is rejected with an error that shows
// both interpretations. This code does no I/O.
#pragma once

#include <expected>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "ipam/model/address.hpp"

namespace transfer {

// Removes terminal color codes and trailing NUL bytes, and replaces no-break spaces with spaces.
// The line ends CR LF and CR become LF.
std::string cleaned(std::string_view text);
// Normalizes a keyword to lower case and ASCII letters, without surrounding spaces or a final full
// stop.
std::string word_of(std::string_view text);
bool is_one_of(std::string_view word, std::initializer_list<std::string_view> words);
// Returns whether the text is empty or is a placeholder for a missing value, such as "-" or "n/a".
bool says_nothing(std::string_view text);

std::expected<ipam::Address, std::string> read_address(std::string_view text);

// Parses "10.0.0.0/24", "10.0.0.0 / 24", "10.0.0.0/255.255.255.0", "10.0.0.0 0.0.0.255" or
// "10.0.0.0 - 10.0.0.255". It also accepts a plain address whose length or mask is in a separate
// string.
std::expected<ipam::Prefix, std::string> read_network(std::string_view text,
                                                      std::string_view mask = {});

// An address with an optional network, parsed from "10.0.0.5" or "10.0.0.5/24". The mask can have
// any notation that read_network() accepts.
struct Interface {
  ipam::Address address;
  ipam::Prefix network{};
  bool has_network = false;  // False if the text was a plain address.
};
std::expected<Interface, std::string> read_interface(std::string_view text,
                                                     std::string_view mask = {});

// An address range, parsed from "10.0.0.5", "10.0.0.5-10.0.0.9" or "10.0.0.5 – 9". read_range()
// also accepts the last address as a separate string.
struct Range {
  ipam::Address first = {};
  ipam::Address last = {};

  bool contains(const ipam::Address& ip) const { return first <= ip && ip <= last; }
};
std::expected<Range, std::string> read_range(std::string_view first, std::string_view last = {});

// Returns a MAC address in the form "00:1c:c4:78:ec:46", whatever separators the text uses. Returns
// nullopt if the text is not a MAC address.
std::optional<std::string> read_mac(std::string_view text);

// Returns a valid hostname without its final dot, or nullopt if the text is a free-form name.
std::optional<std::string> read_hostname(std::string_view text);

}  // namespace transfer
