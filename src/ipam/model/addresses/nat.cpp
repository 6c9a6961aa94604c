#include "ipam/model/addresses/nat.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "ipam/model/catalog/vlan.hpp"

namespace ipam {
namespace {

std::optional<std::uint16_t> parse_nat_port(std::string_view text) {
  const auto port = base::parse_integer<std::uint16_t>(text);
  return port != 0 ? port : std::nullopt;
}

// Reads PORT[-PORT][:INSIDE_PORT].
bool read_nat_ports(std::string_view text, NatEntry& entry) {
  const std::size_t colon = text.find(':');
  const std::string_view outside = text.substr(0, colon);
  const std::size_t dash = outside.find('-');
  const auto first = parse_nat_port(outside.substr(0, dash));
  const auto last =
      dash == std::string_view::npos ? first : parse_nat_port(outside.substr(dash + 1));
  const auto inside =
      colon == std::string_view::npos ? first : parse_nat_port(text.substr(colon + 1));
  if (!first || !last || !inside || *last < *first || *inside + (*last - *first) > UINT16_MAX)
    return false;
  entry.first_port = *first;
  entry.last_port = *last;
  entry.inside_port = *inside;
  return true;
}

std::optional<NatEntry> parse_nat_entry(std::string_view text) {
  if (const auto address = parse_address(text)) return NatEntry{*address};
  NatEntry entry;
  if (text.contains('/')) {
    const std::string name = base::lower_case(base::take_until(text, '/'));
    if (name != "tcp" && name != "udp") return std::nullopt;
    entry.protocol = name == "tcp" ? NatProtocol::tcp : NatProtocol::udp;
  }
  const bool has_brackets = text.starts_with('[');
  const std::size_t end = text.find(has_brackets ? ']' : ':');
  if (end == std::string_view::npos) return std::nullopt;
  const auto address = parse_address(has_brackets ? text.substr(1, end - 1) : text.substr(0, end));
  if (!address || has_brackets != (address->family == Family::ipv6)) return std::nullopt;
  entry.outside = *address;
  const std::string_view rest = text.substr(has_brackets ? end + 1 : end);
  if (rest.empty() && entry.protocol == NatProtocol::both) return entry;
  if (!rest.starts_with(':') || !read_nat_ports(rest.substr(1), entry)) return std::nullopt;
  return entry;
}

}  // namespace

std::string_view to_string(NatProtocol protocol) {
  if (protocol == NatProtocol::both) return "tcp+udp";
  return protocol == NatProtocol::tcp ? "tcp" : "udp";
}

bool NatEntry::overlaps(const NatEntry& other) const {
  return outside == other.outside && has_ports() && other.has_ports() &&
         first_port <= other.last_port && other.first_port <= last_port &&
         (protocol == other.protocol || protocol == NatProtocol::both ||
          other.protocol == NatProtocol::both);
}

bool NatEntry::has_outside_of(const NatEntry& other) const {
  return outside == other.outside && first_port == other.first_port &&
         last_port == other.last_port && protocol == other.protocol;
}

std::string ports_text(const NatEntry& entry, std::uint16_t first) {
  const int more = entry.last_port - entry.first_port;
  return more == 0 ? std::to_string(first) : fmt::format("{}-{}", first, first + more);
}

std::string to_string(const NatEntry& entry) {
  std::string text = to_string(entry.outside);
  if (!entry.has_ports()) return text;
  if (entry.outside.family == Family::ipv6) text = fmt::format("[{}]", text);
  if (entry.protocol != NatProtocol::both)
    text = fmt::format("{}/{}", to_string(entry.protocol), text);
  text += ':' + ports_text(entry, entry.first_port);
  if (entry.inside_port != entry.first_port) text += fmt::format(":{}", entry.inside_port);
  return text;
}

std::optional<std::vector<NatEntry>> parse_nat(std::string_view text) {
  std::vector<NatEntry> entries;
  for (const std::string_view word : base::split(text, " \t\r\n,;")) {
    if (word.empty()) continue;
    const auto entry = parse_nat_entry(word);
    if (!entry) return std::nullopt;
    entries.push_back(*entry);
  }
  return entries;
}

bool has_nat(const Metadata& metadata) {
  return !metadata.empty() && (find_value(metadata, nat_key) != nullptr ||
                               find_value(metadata, nat_netbox_key) != nullptr);
}

HostNat nat_of(const Metadata& metadata) {
  HostNat nat;
  for (const std::string_view key : {nat_key, nat_netbox_key}) {
    const std::string* const value = find_value(metadata, key);
    if (value == nullptr) continue;
    if (const auto entries = parse_nat(*value))
      nat.entries.append_range(*entries);
    else
      nat.unreadable.push_back(*value);
  }
  std::ranges::sort(nat.entries);
  nat.entries.erase(std::ranges::unique(nat.entries).begin(), nat.entries.end());
  if (const std::string* const vrf = find_value(metadata, nat_vrf_key)) nat.vrf = *vrf;
  return nat;
}

}  // namespace ipam
