// Reads the ARP and neighbor tables of a router from the output of net-snmp's snmpbulkwalk. In a
// line, the column's OID is followed by the interface and the IP address, and the value is the MAC
// address:
//   .1.3.6.1.2.1.4.22.1.2.3.192.0.2.7 "00 00 5E 00 53 07 "
#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <vector>

#include "base/text.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "transfer/sightings/parsers.hpp"
#include "transfer/syntax/lines.hpp"

namespace transfer::sightings {
namespace {

struct SnmpLine {
  const SnmpColumn* column = nullptr;
  std::string_view index;
  std::string_view value;
};

struct SnmpEntry {
  ipam::Address ip;
  ipam::MacNumber mac = 0;
  std::string_view interface;
  std::uint64_t line = 0;

  friend auto operator<=>(const SnmpEntry&, const SnmpEntry&) = default;
};

bool skip_prefix(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<SnmpLine> split_snmp_line(std::string_view line) {
  line = base::trim(line);
  skip_prefix(line, ".");
  if (!skip_prefix(line, "iso") && !skip_prefix(line, "1")) return std::nullopt;
  const std::string_view oid = base::take_until(line, ' ');
  skip_prefix(line, "= ");
  for (const SnmpColumn& column : snmp_columns) {
    std::string_view index = oid;
    if (skip_prefix(index, column.oid.substr(1)) && (index.empty() || skip_prefix(index, ".")))
      return SnmpLine{&column, index, line};
  }
  return std::nullopt;
}

// Reads the part of an index after the interface. Devices add or omit the length before the
// address, regardless of what the column's definition says.
std::optional<ipam::Address> address_in_index(std::string_view index,
                                              std::optional<ipam::Family> family) {
  std::size_t zone_bytes = 0;
  if (!family) {
    const int type = base::parse_integer<int>(base::take_until(index, '.')).value_or(0);
    if (type < 1 || type > 4) return std::nullopt;  // InetAddressType, RFC 4001
    family = type % 2 == 1 ? ipam::Family::ipv4 : ipam::Family::ipv6;
    if (type > 2) zone_bytes = 4;
  }
  const auto ip_bytes = static_cast<std::size_t>(ipam::bits_of(*family) / 8);
  auto count = static_cast<std::size_t>(std::ranges::count(index, '.')) + 1;
  const bool has_length = count % 4 == 1;
  if (has_length && base::parse_integer<std::size_t>(base::take_until(index, '.')) != --count)
    return std::nullopt;
  if (count != ip_bytes && count != ip_bytes + zone_bytes) return std::nullopt;
  ipam::Address address{*family, 0};
  for (std::size_t i = 0; i < ip_bytes; ++i) {
    const auto byte = base::parse_integer<std::uint8_t>(base::take_until(index, '.'));
    if (!byte) return std::nullopt;
    address.value = address.value << 8 | *byte;
  }
  if (address.value == 0) return std::nullopt;
  return address;
}

std::optional<std::string> mac_in_value(std::string_view value) {
  skip_prefix(value, "Hex-STRING: ");
  // Without -Ox, a MAC address of printable bytes appears as six characters in quotes.
  if (skip_prefix(value, "STRING: ") && value.starts_with('"')) {
    std::string digits;
    for (std::size_t at = 1; at + 1 < value.size(); ++at) {
      if (value[at] == '\\') ++at;
      digits += fmt::format("{:02x}", static_cast<std::uint8_t>(value[at]));
    }
    if (digits.size() == 12) return ipam::parse_mac(digits);
  }
  return ipam::parse_mac(base::trim(value, "\" "));
}

bool is_loopback_entry(const ipam::Address& ip) {
  return ip.family == ipam::Family::ipv4 ? ip.value >> 24 == 127 : ip.value == 1;
}

void read_snmp_line(const devices::Lines& lines, std::vector<SnmpEntry>& entries,
                    Findings& findings) {
  if (base::trim(lines.text()).empty()) return;
  auto line = split_snmp_line(lines.text());
  if (!line) return findings.ignore("line that is not a neighbor entry");
  // These values mark a missing table and the end of the agent's view.
  if (line->value.starts_with("No Such ") || line->value.starts_with("No more ")) return;
  const std::string_view interface = base::take_until(line->index, '.');
  const auto ip = address_in_index(line->index, line->column->family);
  if (!ip) return findings.ignore("entry with an unreadable index");
  if (is_link_local(*ip) || is_loopback_entry(*ip))
    return findings.ignore("loopback or link-local address");
  const auto mac = mac_in_value(line->value);
  if (!mac || !ipam::is_interface_mac(*mac))
    return findings.ignore("entry with an invalid MAC address");
  entries.push_back({*ip, ipam::to_number(*mac), interface, lines.number()});
}

// REQUIRES: the entries are sorted, and have the same IP address.
bool spans_vrfs(std::span<const SnmpEntry> entries) {
  return entries.front().mac != entries.back().mac &&
         std::ranges::any_of(entries, [&](const SnmpEntry& entry) {
           return entry.interface != entries.front().interface;
         });
}

}  // namespace

bool is_snmp_walk(std::string_view text) {
  for (devices::Lines lines(text); lines.next();)
    if (split_snmp_line(lines.text())) return true;
  return false;
}

void parse_snmp_walk(std::string_view text, Findings& findings, const TakeHost& take) {
  std::vector<SnmpEntry> entries;
  for (devices::Lines lines(text); lines.next(findings);) read_snmp_line(lines, entries, findings);
  std::ranges::sort(entries);
  std::vector<const SnmpEntry*> ambiguous;
  for (auto first = entries.begin(), end = first; first != entries.end(); first = end) {
    while (end != entries.end() && end->ip == first->ip) ++end;
    if (spans_vrfs({first, end})) {
      ambiguous.push_back(&*first);
      take(first->line, {first->ip});
      continue;
    }
    for (auto it = first; it != end; ++it)
      if (it == first || it->mac != (it - 1)->mac)
        take(it->line, {it->ip, ipam::mac_text(it->mac)});
  }
  if (ambiguous.empty()) return;
  findings.warn(ambiguous.front()->line, fmt::format(
      "several interfaces have different MAC addresses for {}{}, so those MAC addresses were "
      "skipped. The table probably covers several VRFs: select one with an SNMP context",
      to_string(ambiguous.front()->ip),
      ambiguous.size() == 1 ? "" : fmt::format(" and {} more", ambiguous.size() - 1)));
}

}  // namespace transfer::sightings
