// Defines what the decision logic exchanges with a DNS server, independently of the wire format.
// Names have no final dot. They are in lower case, except that the values of transferred and of
// deleted PTR records are spelled as the server has them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace syncer::dns {

// The synchronization manages the first four types and only reads the others.
enum class Type : std::uint8_t { a, aaaa, ptr, cname, dname, ns, txt, dhcid, other };

inline std::string_view type_name(Type type) {
  constexpr std::array<std::string_view, 9> names = {"A",  "AAAA", "PTR",   "CNAME", "DNAME",
                                                     "NS", "TXT",  "DHCID", "other"};
  return names.at(static_cast<std::size_t>(type));
}

// Returns the number of a type on the wire. REQUIRES: it is not Type::other.
inline std::uint16_t type_number(Type type) {
  constexpr std::array<std::uint16_t, 8> numbers = {1, 28, 12, 5, 39, 2, 16, 49};
  return numbers.at(static_cast<std::size_t>(type));
}

struct Record {
  std::string name;
  Type type = Type::a;
  std::string value;  // This is an address, a name, or the RDATA of a TXT record in wire format.
  std::uint32_t ttl = 0;
};

struct RRsetChange {
  std::string name;
  Type type = Type::a;
  std::uint32_t ttl = 0;  // It applies to the additions.
  // The RRset must have exactly these values. If there are none, the name must have no CNAME.
  std::vector<std::string> before = {};
  std::vector<std::string> deletions = {};
  std::vector<std::string> additions = {};
  // The name must have no record of any type, which takes a single prerequisite. Otherwise, it must
  // also have no DHCID record.
  bool is_name_unused = false;

  bool deletes_rrset() const { return !before.empty() && deletions.size() == before.size(); }
};

struct Request {
  enum class Kind : std::uint8_t { transfer, update, query };
  Kind kind = Kind::transfer;
  std::string zone;
  std::string name = {};                  // A query requests the TXT records of this name.
  std::vector<RRsetChange> changes = {};  // An update has these. The last one is the bookmark.
};

struct Response {
  enum class Kind : std::uint8_t {
    ok,
    prerequisite_failed,
    rejected,  // The server returned REFUSED or SERVFAIL with a valid signature.
    failed,    // The outcome of an update is unknown.
  };
  Kind kind = Kind::ok;
  std::string error = {};
  std::vector<Record> records = {};
};

}  // namespace syncer::dns
