// Writes hosts as a zone file (RFC 1035 §5) that passes BIND's default checks, because BIND rejects
// the entire zone if one record is invalid. This code does no I/O.
#pragma once

#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "transfer/export/name_holders.hpp"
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
std::expected<std::string, std::string> parse_zone_name(std::string_view text);
// Like parse_zone_name(), but for a hostname, such as the name of a name server.
std::expected<std::string, std::string> parse_host_name(std::string_view text);

// Returns the DNS settings in the metadata of one object.
dns::Settings dns_settings_of(const ipam::Metadata& metadata);

// A later host can have the better claim to a name, so a forward zone takes two passes: survey()
// for each host, decide() until it returns true, and then write() for each host.
class ZoneWriter {
 public:
  // REQUIRES: the names come from parse_zone_name() and parse_host_name().
  explicit ZoneWriter(ZoneOptions options);

  // `inherited` holds the settings of the allocation's network and of the networks around it.
  dns::Host host_of(const ipam::Allocation& allocation, const ipam::Prefix& network,
                    const dns::Settings& inherited) const;

  bool needs_survey() const { return !reverse_ && !is_decided_; }
  void survey(const dns::Host& host);
  bool decide(std::size_t steps_max);

  // Writes the lines that precede all rows.
  void begin(std::string& out) const;
  // Writes the record of a host in this zone, or a comment that explains why it is left out. The
  // comment quotes `hostname`.
  void write(std::string& out, const dns::Host& host, std::string_view hostname);
  // Writes the lines that follow all rows.
  void end(std::string& out) const;

 private:
  // Returns nullopt if the alias is outside the zone, and an empty string if it is valid.
  std::optional<std::string_view> defect_of(const std::string& alias, const dns::Host& host) const;
  void note_aliases(std::string& out, const dns::Host& host);
  // Writes the CNAME records of the aliases, and returns the number of aliases that were left out.
  std::uint64_t write_aliases(std::string& out) const;

  ZoneOptions options_;
  // For a reverse zone, the addresses that it covers.
  std::optional<ipam::Prefix> reverse_;
  bool is_server_named_;  // True if the user specified the name server.
  bool has_server_address_ = false;
  std::uint64_t left_out_ = 0;
  dns::NameHolders holders_;
  bool is_decided_ = false;
  // The valid aliases whose hosts have their names, with their hashes. They are written last.
  std::map<std::string, std::uint64_t> aliases_;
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
