#include "transfer/export/zone_record.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/ascii.hpp"
#include "base/text.hpp"
#include "transfer/export/zone.hpp"

namespace transfer {
namespace {

// Returns the name of the address's PTR record. In a zone for a part of a /24 (RFC 2317), this
// differs from the usual reverse name.
std::string pointer_owner(std::string_view zone, const ipam::Prefix& reverse,
                          const ipam::Address& address) {
  const bool is_part = reverse.length > 24 && zone.find_first_of("/-") < zone.find('.');
  if (!is_part) return reverse_name(address);
  return fmt::format("{}.{}", static_cast<unsigned>(address.value) & 0xff, zone);
}

}  // namespace

std::string qualified_name(std::string_view hostname, std::string_view domain) {
  if (hostname.ends_with('.')) hostname.remove_suffix(1);
  if (domain.ends_with('.')) domain.remove_suffix(1);
  if (domain.empty() || hostname.contains('.')) return base::lower_case(hostname);
  return base::lower_case(fmt::format("{}.{}", hostname, domain));
}

bool is_pod_name(std::string_view hostname, std::string_view owner, std::string_view pod) {
  return owner.starts_with("cni/") && base::equal_ignoring_case(hostname, pod);
}

std::optional<std::string> qualified_pod_name(std::string_view pod, std::string_view pod_namespace,
                                              std::string_view domain) {
  if (domain.ends_with('.')) domain.remove_suffix(1);
  if (pod_namespace.empty() || domain.empty()) return std::nullopt;
  return base::lower_case(fmt::format("{}.{}.{}", pod, pod_namespace, domain));
}

std::vector<std::string> qualified_aliases(std::string_view aliases, std::string_view host,
                                           std::string_view domain) {
  std::vector<std::string> names;
  if (aliases.empty()) return names;
  if (domain.ends_with('.')) domain.remove_suffix(1);
  if (!base::equal_ignoring_case(host, domain)) base::take_until(host, '.');
  for (const std::string_view alias : base::split_list(aliases, " \t,")) {
    std::string name = qualified_name(alias, host);
    if (!std::ranges::contains(names, name)) names.push_back(std::move(name));
  }
  return names;
}

bool is_in_zone(std::string_view name, std::string_view zone) {
  return name == zone || (name.size() > zone.size() + 1 && name.ends_with(zone) &&
                          name[name.size() - zone.size() - 1] == '.');
}

std::optional<ZoneRecord> zone_record(std::string_view zone,
                                      const std::optional<ipam::Prefix>& reverse,
                                      const ipam::Address& address, std::string_view host) {
  if (reverse && !reverse->contains(address)) return std::nullopt;
  const bool has_domain = host.contains('.');
  // A wildcard such as "*.apps.example.com" can have addresses, but no PTR record points to it.
  const std::string_view name = host.substr(!reverse && host.starts_with("*.") ? 2 : 0);
  if (!reverse && has_domain && !is_in_zone(host, zone) && is_domain_name(name))
    return std::nullopt;
  ZoneRecord record = reverse
                          ? ZoneRecord{pointer_owner(zone, *reverse, address), std::string(host)}
                          : ZoneRecord{std::string(host), ipam::to_string(address)};
  if (!has_domain)
    record.defect = "has no domain";
  else if (name.ends_with('.') || !parse_host_name(name))
    record.defect = "is not a valid host name";
  return record;
}

std::optional<ZoneRecord> alias_record(std::string_view zone, std::string_view alias,
                                       std::string_view host) {
  // An alias follows the rules for the name of an address record.
  auto record = zone_record(zone, std::nullopt, {}, alias);
  if (!record) return std::nullopt;
  record->value = host;
  const bool is_valid_target = host.contains('.') && !host.ends_with('.') && parse_host_name(host);
  if (record->defect.empty() && !is_valid_target) record->defect = "points to an invalid host name";
  return record;
}

// Returns the IP address that the name of a PTR record stands for. In a classless zone (RFC 2317),
// the name has an extra label, such as "64/26" in 70.64/26.2.0.192.in-addr.arpa. That label is
// removed first.
std::optional<ipam::Address> pointer_address(std::string_view owner) {
  std::string name = base::lower_case(owner);
  constexpr std::ptrdiff_t classless_dots = 6;
  if (name.ends_with(".in-addr.arpa") && std::ranges::count(name, '.') == classless_dots) {
    const std::size_t dot = name.find('.');
    name.erase(dot, name.find('.', dot + 1) - dot);
  }
  const auto prefix = reverse_prefix(name);
  if (!prefix || prefix->length != ipam::bits_of(prefix->base.family)) return std::nullopt;
  return prefix->base;
}

}  // namespace transfer
