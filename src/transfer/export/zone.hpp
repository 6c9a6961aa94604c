// Writes hosts as a zone file (RFC 1035 §5) that passes BIND's default checks, because BIND rejects
// the entire zone if one record is invalid. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "transfer/rows/row.hpp"

namespace transfer {

struct ZoneOptions {
  // The name of the zone, such as example.com, 2.0.192.in-addr.arpa, 64/26.2.0.192.in-addr.arpa or
  // 8.b.d.0.1.0.0.2.ip6.arpa.
  std::string name;
  // The name server for the NS and SOA records. If this is empty, "ns." followed by the zone name
  // is used if a host has that name. Otherwise "localhost" is used.
  std::string name_server;
  std::uint32_t serial = 1;
  // The domain for hostnames without a dot. The default is the forward zone itself.
  std::string domain = {};
};

// Returns the name in lower case without a final dot. The error says why the name is invalid.
base::Result<std::string, std::string> parse_zone_name(std::string_view text);
// Like parse_zone_name(), but for a hostname, such as the name of a name server.
base::Result<std::string, std::string> parse_host_name(std::string_view text);

class ZoneWriter {
 public:
  // REQUIRES: the names come from parse_zone_name() and parse_host_name().
  explicit ZoneWriter(ZoneOptions options);

  // Writes the lines that precede all rows.
  void begin(std::string& out) const;
  // Writes the record of a host in this zone, or a comment that explains why it is left out.
  void write(std::string& out, const Object& object);
  // Writes the lines that follow all rows.
  void end(std::string& out) const;

 private:
  void leave_out(std::string& out, const AllocationRow& row, std::string_view why);
  void note_aliases(std::string& out, const AllocationRow& row, const std::string& host);
  // Writes the CNAME records of the aliases, and returns the number of aliases that were left out.
  std::uint64_t write_aliases(std::string& out) const;

  ZoneOptions options_;
  // For a reverse zone, the addresses that it covers.
  std::optional<ipam::Prefix> reverse_;
  bool is_server_named_;  // True if the user specified the name server.
  bool has_server_address_ = false;
  std::uint64_t left_out_ = 0;
  // Maps each alias to its host. Aliases are written last, because a later host can have the same
  // name as an alias.
  std::map<std::string, std::string> aliases_;
  // The hashes of all hostnames, which are used to omit an alias that equals a hostname. Hashes
  // take less memory than the names, but a hash collision wrongly omits an alias.
  std::vector<std::size_t> host_hashes_;
};

// Returns true if a resolver accepts the name, with or without a final dot.
bool is_domain_name(std::string_view text);
// Returns a name such as "1.2.0.192.in-addr.arpa", without a final dot (RFC 1035 §3.5, RFC 3596
// §2.5).
std::string reverse_name(const ipam::Address& address);
// Returns the addresses that a reverse zone such as 2.0.192.in-addr.arpa covers, or nullopt if the
// name is not a reverse zone. A part of a /24 (RFC 2317 §4) can be written as
// 64/26.2.0.192.in-addr.arpa, 64-26.… or 64-127.….
std::optional<ipam::Prefix> reverse_prefix(std::string_view name);

}  // namespace transfer
