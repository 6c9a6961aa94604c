// Defines the DNS requests and responses that the synchronization uses, independently of the wire
// format. Names are in lower case and have no final dot. As an exception, a PTR value keeps the
// server's letter case in a zone transfer and in a deletion.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace syncer::dns {

// The DNS record types. ipam manages the A, AAAA, PTR and CNAME records of hosts. It also writes
// one TXT record per zone as its bookmark, and only reads the other types.
enum class Type : std::uint8_t {
  a, aaaa, ptr, cname, dname, ns, txt, dhcid, mx, srv, svcb, https,
  powerdns_alias, powerdns_lua,  // PowerDNS computes the answers for a name with one of these.
  other
};

inline std::string_view type_name(Type type) {
  constexpr std::array<std::string_view, 15> names = {
      "A",  "AAAA", "PTR",  "CNAME", "DNAME", "NS",  "TXT",  "DHCID",
      "MX", "SRV",  "SVCB", "HTTPS", "ALIAS", "LUA", "other"};
  return names.at(static_cast<std::size_t>(type));
}

// Returns the numeric code of a record type in DNS messages. REQUIRES: `type` is not Type::other.
inline std::uint16_t type_number(Type type) {
  constexpr std::array<std::uint16_t, 14> numbers = {1,  28, 12, 5,  39, 2,     16,
                                                     49, 15, 33, 64, 65, 65401, 65402};
  return numbers.at(static_cast<std::size_t>(type));
}

// Returns whether the type names the host of a service. Only that name is kept as the value.
inline bool is_service(Type type) { return type >= Type::mx && type <= Type::https; }

struct Record {
  std::string name;
  Type type = Type::a;
  std::string value;  // An address, a name, or the RDATA of a TXT record in wire format.
  std::uint32_t ttl = 0;
};

struct RRsetChange {
  std::string name;
  Type type = Type::a;
  std::uint32_t ttl = 0;  // The TTL of the added records.
  // The prerequisite of the update: the RRset must have exactly these values. If the list is empty,
  // neither the RRset nor a CNAME may exist at the name.
  std::vector<std::string> before = {};
  std::vector<std::string> deletions = {};
  std::vector<std::string> additions = {};
  // Selects the prerequisites of the update. If true, the name must have no record of any type. If
  // false, the RRset must equal `before` and the name must have no DHCID record.
  bool is_name_unused = false;

  bool deletes_rrset() const { return !before.empty() && deletions.size() == before.size(); }
};

struct Request {
  enum class Kind : std::uint8_t { transfer, update, query };
  Kind kind = Kind::transfer;
  std::string zone;
  std::string name = {};  // For a query, the name whose TXT records are requested.
  // For an update, the changes to make. The last change replaces the zone's bookmark record.
  std::vector<RRsetChange> changes = {};
};

struct Response {
  enum class Kind : std::uint8_t {
    ok,
    prerequisite_failed,
    rejected,  // The update was not applied, and one of its records may be the cause.
    failed,    // Any other failure. It is unknown whether an update was applied.
  };
  Kind kind = Kind::ok;
  std::string error = {};
  std::vector<Record> records = {};
  // True if the response to an update only repeats the signature of the request.
  bool is_unproven = false;
  bool is_server_failure = false;  // True if the RCODE was SERVFAIL.
};

}  // namespace syncer::dns
