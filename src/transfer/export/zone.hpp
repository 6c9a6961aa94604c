// Writes hosts as a zone file (RFC 1035 §5) that passes BIND's default checks, because BIND rejects
// the entire zone if one record is invalid. Pure.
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
  // example.com, 2.0.192.in-addr.arpa, 64/26.2.0.192.in-addr.arpa, 8.b.d.0.1.0.0.2.ip6.arpa
  std::string name;
  // Of the NS and SOA records; empty: ns.NAME where a host has that name, else localhost.
  std::string name_server;
  std::uint32_t serial = 1;
  // Of hosts whose names have none; empty: the forward zone itself.
  std::string domain = {};
};

// The name in lower case without the dot at its end; the error says why it is none.
base::Result<std::string, std::string> parse_zone_name(std::string_view text);
// The same of a name that hosts have, such as that of a name server.
base::Result<std::string, std::string> parse_host_name(std::string_view text);

class ZoneWriter {
 public:
  // REQUIRES: names that parse_zone_name() and parse_host_name() gave.
  explicit ZoneWriter(ZoneOptions options);

  // What stands before all rows.
  void begin(std::string& out) const;
  // A host of this zone, or a comment why it is left out.
  void write(std::string& out, const Object& object);
  // What stands behind them.
  void end(std::string& out) const;

 private:
  void leave_out(std::string& out, const AllocationRow& row, std::string_view why);
  void note_aliases(std::string& out, const AllocationRow& row, const std::string& host);
  // Returns the number of aliases that it has left out.
  std::uint64_t write_aliases(std::string& out) const;

  ZoneOptions options_;
  // Of a reverse zone: the addresses in it.
  std::optional<ipam::Prefix> reverse_;
  bool is_server_named_;  // by whoever wants the zone
  bool has_server_address_ = false;
  std::uint64_t left_out_ = 0;
  // Aliases are written last, because a later host can have the same name. Each maps to its host.
  std::map<std::string, std::string> aliases_;
  // The hashes of all hostnames take less memory than the names. A collision leaves an alias out.
  std::vector<std::size_t> host_hashes_;
};

// What a resolver can use, with or without a dot at its end.
bool is_domain_name(std::string_view text);
// "1.2.0.192.in-addr.arpa", without a dot at its end. RFC 1035 §3.5, RFC 3596 §2.5.
std::string reverse_name(const ipam::Address& address);
// The addresses below a reverse name, such as 2.0.192.in-addr.arpa, or in a part of a /24 (RFC 2317
// §4) 64/26.2.0.192.in-addr.arpa, 64-26.… or 64-127.…; nullopt where it is no such name.
std::optional<ipam::Prefix> reverse_prefix(std::string_view name);

}  // namespace transfer
