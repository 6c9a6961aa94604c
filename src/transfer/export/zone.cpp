#include "transfer/export/zone.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/text.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "transfer/export/zone_record.hpp"

namespace transfer {

namespace {

constexpr std::string_view reverse_ipv4 = "in-addr.arpa";
constexpr std::string_view reverse_ipv6 = "ip6.arpa";
constexpr std::size_t name_bytes_max = 253;
constexpr std::size_t label_bytes_max = 63;
// The name server for the NS record if no other is known. "localhost" always resolves, so a DNS
// server can still load the zone.
constexpr std::string_view no_name_server = "localhost";

// Returns the name in lower case without a final dot.
std::string canonical_name(std::string_view text) {
  std::string name = base::lower_case(text);
  if (name.ends_with('.')) name.pop_back();
  return name;
}

bool is_letter_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || base::is_digit(c);
}

// Returns true for a name that follows RFC 1123 §2.1 and has no final dot. A single invalid name
// makes a name server refuse the whole zone.
bool is_host_name(std::string_view text) {
  if (!is_domain_name(text) || text.contains('_')) return false;
  const auto labels = base::split(text, ".");
  return !std::all_of(labels.back().begin(), labels.back().end(), base::is_digit) &&
         std::all_of(labels.begin(), labels.end(), [](std::string_view label) {
           return label.front() != '-' && label.back() != '-';
         });
}

// Removes the suffix and the dot before it. Returns nullopt if the name does not end with the
// suffix.
std::optional<std::string_view> without_suffix(std::string_view name, std::string_view suffix) {
  if (name == suffix) return std::string_view();
  if (name.size() > suffix.size() + 1 && name.ends_with(suffix) &&
      name[name.size() - suffix.size() - 1] == '.')
    return name.substr(0, name.size() - suffix.size() - 1);
  return std::nullopt;
}

// Converts the labels of a reverse zone name to a prefix. Each label supplies `bits` bits of the
// address, beginning with the last label.
std::optional<ipam::Prefix> prefix_of_labels(std::string_view name, ipam::Family family, int bits,
                                             int radix) {
  ipam::Prefix prefix{{family, 0}, 0};
  if (name.empty()) return prefix;
  auto labels = base::split(name, ".");
  std::reverse(labels.begin(), labels.end());
  const int width = ipam::bits_of(family);
  for (const std::string_view label : labels) {
    const auto value = base::parse_integer<unsigned>(label, radix);
    const bool is_group = value && *value < (1u << bits) &&
                          (label.size() == 1 || label[0] != '0') && prefix.length + bits <= width;
    if (!is_group) return std::nullopt;
    prefix.length += bits;
    prefix.base.value |= static_cast<ipam::U128>(*value) << (width - prefix.length);
  }
  return prefix;
}

// Returns the prefix of a classless reverse zone (RFC 2317). `whole` is the enclosing /24, and
// `label` is the zone's first label, such as "64/26", "64-26" or "64-127".
std::optional<ipam::Prefix> part_of(const ipam::Prefix& whole, std::string_view label) {
  const std::size_t mark = label.find_first_of("/-");
  if (whole.length != 24 || mark == std::string_view::npos) return std::nullopt;
  const auto first = base::parse_integer<unsigned>(label.substr(0, mark));
  const auto second = base::parse_integer<unsigned>(label.substr(mark + 1));
  if (!first || !second || *first > 255 || *second > 255) return std::nullopt;
  for (int length = 25; length <= 32; ++length) {
    const unsigned size = 1u << (32 - length);
    const bool is_last = label[mark] == '-' && *second == *first + size - 1;
    // "0-31" is read as a range of 32 addresses and not as a /31, because nobody delegates a /31
    // under that name.
    const bool is_length =
        *second == static_cast<unsigned>(length) && (label[mark] == '/' || length < 31);
    if (*first % size == 0 && (is_last || is_length))
      return ipam::Prefix{{whole.base.family, whole.base.value | *first}, length};
  }
  return std::nullopt;
}

auto zone_metadata(const ipam::Metadata& metadata) {
  return [&metadata](std::string_view key) {
    const std::string* const value = ipam::find_value(metadata, key);
    return value != nullptr ? std::string_view(*value) : std::string_view();
  };
}

}  // namespace

dns::Settings dns_settings_of(const ipam::Metadata& metadata) {
  return dns::Settings::read(zone_metadata(metadata));
}

bool is_domain_name(std::string_view text) {
  if (text.ends_with('.')) text.remove_suffix(1);
  if (text.size() > name_bytes_max) return false;
  const auto labels = base::split(text, ".");
  return std::all_of(labels.begin(), labels.end(), [](std::string_view label) {
    return !label.empty() && label.size() <= label_bytes_max &&
           std::all_of(label.begin(), label.end(), [](char c) {
             return is_letter_or_digit(c) || c == '-' || c == '_';
           });
  });
}

std::expected<std::string, std::string> parse_zone_name(std::string_view text) {
  std::string name = canonical_name(text);
  const bool is_reverse = without_suffix(name, reverse_ipv4) || without_suffix(name, reverse_ipv6);
  if (is_reverse && !reverse_prefix(name))
    return std::unexpected(
        std::string("the name of the reverse zone is not valid. Use complete octets "
                    "for IPv4 (2.0.192.in-addr.arpa) or hex digits for IPv6 "
                    "(8.b.d.0.1.0.0.2.ip6.arpa). For a part of a /24, use the form "
                    "64/26.2.0.192.in-addr.arpa"));
  if (!is_reverse && !is_domain_name(name))
    return std::unexpected(
        fmt::format("the zone name must be a domain name of 1 to {} bytes, and each "
                    "label must have 1 to {} bytes",
                    name_bytes_max, label_bytes_max));
  return name;
}

std::expected<std::string, std::string> parse_host_name(std::string_view text) {
  std::string name = canonical_name(text);
  if (is_host_name(name)) return name;
  return std::unexpected(
      std::string("letters, digits and hyphens with dots between them, such as "
                  "ns1.example.com"));
}

std::string reverse_name(const ipam::Address& address) {
  std::string name;
  if (address.family == ipam::Family::ipv4) {
    for (int shift = 0; shift < 32; shift += 8)
      name += fmt::format("{}.", static_cast<unsigned>(address.value >> shift) & 0xff);
    return name + std::string(reverse_ipv4);
  }
  for (int shift = 0; shift < 128; shift += 4)
    name += fmt::format("{:x}.", static_cast<unsigned>(address.value >> shift) & 0xf);
  return name + std::string(reverse_ipv6);
}

std::optional<ipam::Prefix> reverse_prefix(std::string_view name) {
  if (const auto groups = without_suffix(name, reverse_ipv4)) {
    const std::size_t dot = std::min(groups->find('.'), groups->size());
    if (groups->substr(0, dot).find_first_of("/-") == std::string_view::npos)
      return prefix_of_labels(*groups, ipam::Family::ipv4, 8, 10);
    const auto whole = prefix_of_labels(groups->substr(std::min(dot + 1, groups->size())),
                                        ipam::Family::ipv4, 8, 10);
    return whole ? part_of(*whole, groups->substr(0, dot)) : std::nullopt;
  }
  if (const auto groups = without_suffix(name, reverse_ipv6))
    return prefix_of_labels(*groups, ipam::Family::ipv6, 4, 16);
  return std::nullopt;
}

ZoneWriter::ZoneWriter(ZoneOptions options)
    : options_(std::move(options)),
      reverse_(reverse_prefix(options_.name)),
      is_server_named_(!options_.name_server.empty()) {
  if (!reverse_ && options_.domain.empty()) options_.domain = options_.name;
  if (is_server_named_) return;
  const std::string usual = "ns." + options_.name;
  options_.name_server = !reverse_ && is_host_name(usual) ? usual : no_name_server;
}

void ZoneWriter::begin(std::string& out) const {
  const std::string& server = options_.name_server;
  // Choose the domain for the contact email address in the SOA record. The zone's own name is not
  // used, because it may be a reverse zone.
  std::string mail_domain = server.substr(server.find('.') + 1);
  if (!options_.domain.empty()) mail_domain = options_.domain;
  if (!is_host_name(mail_domain)) mail_domain = no_name_server;
  out += fmt::format(
      "; by ipam\n$ORIGIN {}.\n$TTL 3600\n@ IN SOA {}. hostmaster.{}. {} 7200 900 1209600 300\n",
      options_.name, server, mail_domain, options_.serial);
  if (is_server_named_) out += fmt::format("@ IN NS {}.\n", server);
}

// If the allocation is a block of addresses, only its first address gets a record.
dns::Host ZoneWriter::host_of(const ipam::Allocation& allocation, const ipam::Prefix& network,
                              const dns::Settings& inherited) const {
  dns::Allocation named{allocation.id.value(), allocation.network_id.value(), allocation.first,
                        allocation.hostname};
  if (allocation.extras)
    named.read_metadata(allocation.extras->owner, zone_metadata(allocation.extras->metadata));
  named.settings.inherit(inherited);
  return dns::host_of(named, network, named.settings, options_.domain);
}

void ZoneWriter::survey(const dns::Host& host) {
  if (!host.is_published()) return;
  // A name outside the zone matters too, because an alias in the zone can point to it.
  holders_.add_hostname(host);
  for (const std::string& alias : host.aliases)
    if (defect_of(alias, host) == std::string_view()) holders_.add_alias(alias, host);
}

bool ZoneWriter::decide(std::size_t steps_max) {
  is_decided_ = holders_.decide(steps_max);
  return is_decided_;
}

void ZoneWriter::write(std::string& out, const dns::Host& host, std::string_view hostname) {
  // The hostname is escaped, so that it cannot end the comment line.
  const auto leave_out = [&](std::string_view why) {
    ++left_out_;
    out += fmt::format("; left out: {}, as {:?} {}\n", to_string(host.address), hostname, why);
  };
  if (host.publication == dns::Publication::off) return;
  if (reverse_ && !reverse_->contains(host.address)) return;
  if (host.publication == dns::Publication::incomplete_pod)
    return leave_out("is a pod without a namespace or a domain");
  if (!reverse_ && host.is_published()) note_aliases(out, host);
  const auto record = zone_record(options_.name, reverse_, host.address, host.name);
  if (!record) return;
  if (!host.is_published()) return leave_out("has a dns.sync that is neither on nor off");
  if (!record->defect.empty()) return leave_out(record->defect);
  if (reverse_) {
    out += fmt::format("{}. IN PTR {}.\n", record->name, host.name);
    return;
  }
  if (const dns::NameClaim* const rival = holders_.rival_of(host))
    return leave_out(fmt::format("belongs to {} in {}",
                                 ipam::to_string(ipam::AllocationId(rival->allocation)),
                                 ipam::to_string(ipam::NetworkId(rival->network))));
  const std::string_view relative = without_suffix(host.name, options_.name).value_or("");
  has_server_address_ = has_server_address_ || host.name == options_.name_server;
  out += fmt::format("{} IN {} {}\n", relative.empty() ? "@" : relative,
                     host.address.family == ipam::Family::ipv4 ? "A" : "AAAA", record->value);
}

std::optional<std::string_view> ZoneWriter::defect_of(const std::string& alias,
                                                      const dns::Host& host) const {
  const auto record = alias_record(options_.name, alias, host.name);
  if (!record) return std::nullopt;
  if (alias == options_.name_server && is_server_named_) return "is the zone's name server";
  return alias == options_.name ? "is the apex of the zone" : record->defect;
}

void ZoneWriter::note_aliases(std::string& out, const dns::Host& host) {
  for (const std::string& alias : host.aliases) {
    const auto found = defect_of(alias, host);
    if (!found) continue;
    std::string_view defect = *found;
    const std::uint64_t hash = dns::hash_of_name(alias);
    if (defect.empty() && holders_.rival_of(host) != nullptr)
      defect = "would lead to another host with the same name";
    if (defect.empty() && holders_.alias(hash).target != host.name)
      defect = "already points to another host";
    if (defect.empty()) {
      aliases_.emplace(alias, hash);
      continue;
    }
    ++left_out_;
    out += fmt::format("; left out: the alias {:?} {}\n", alias, defect);
  }
}

std::uint64_t ZoneWriter::write_aliases(std::string& out) const {
  std::uint64_t left_out = 0;
  for (const auto& [alias, hash] : aliases_) {
    const dns::NameHolders::Alias& held = holders_.alias(hash);
    if (held.is_hostname) {
      ++left_out;
      out += fmt::format("; left out: the alias {:?} is the name of a host\n", alias);
    } else {
      out += fmt::format("{} IN CNAME {}.\n", *without_suffix(alias, options_.name), held.target);
    }
  }
  return left_out;
}

void ZoneWriter::end(std::string& out) const {
  const std::uint64_t left_out = left_out_ + write_aliases(out);
  const std::string& server = options_.name_server;
  if (!is_server_named_)
    out += fmt::format("@ IN NS {}.\n", has_server_address_ ? server : no_name_server);
  if (left_out > 0)
    out += fmt::format("; {} left out: see the \"left out\" comments in the zone file\n",
                       left_out);
  if (!is_server_named_ && !has_server_address_)
    out += "; no name server was specified: replace localhost with your name server\n";
  const bool is_inside = !reverse_ && without_suffix(server, options_.name);
  if (is_server_named_ && is_inside && !has_server_address_)
    out += fmt::format("; BIND refuses this zone until a host has the name {}\n", server);
}

}  // namespace transfer
