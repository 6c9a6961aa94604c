// The bookmark is the TXT record that says which revision of the address plan a zone follows:
//   _ipam-vrf-1.example.com. 0 TXT "v=1 revision=71204 sum=9f2c41d07ab3e655 time=1798262400000"
// This code does no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace syncer::dns {

struct Bookmark {
  std::uint64_t revision = 0;
  // A checksum of the DNS records that the zone should have according to that revision.
  std::string sum;
  std::int64_t time_ms = 0;  // A timestamp that increases with every update message.

  friend bool operator==(const Bookmark&, const Bookmark&) = default;
};

std::string bookmark_name(std::uint64_t vrf, std::string_view zone);

// These two functions convert a bookmark to and from the RDATA of a TXT record. In RDATA, a length
// byte precedes the string.
std::string to_rdata(const Bookmark& bookmark);
std::optional<Bookmark> parse_bookmark(std::string_view rdata);

// Returns the checksum for Bookmark::sum.
// REQUIRES: `lines` holds one line of the form "name type value\n" for each record, in sorted
// order.
std::string sum_of(std::string_view lines);

}  // namespace syncer::dns
