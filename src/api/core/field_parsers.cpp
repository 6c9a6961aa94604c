#include "api/core/field_parsers.hpp"

#include <fmt/format.h>

namespace api {

namespace {

template <class Value>
std::optional<Value> read_parsed(Fields& fields, std::string_view name,
                                 std::optional<Value> (*parse)(std::string_view),
                                 std::string_view expected) {
  const auto text = fields.unchecked_view(name);
  if (!text) return std::nullopt;
  const auto value = parse(*text);
  if (!value)
    fields.refuse(name, fmt::format("\"{}\" must be {}, not {}", name, expected, quoted(*text)));
  return value;
}

}  // namespace

std::optional<std::uint64_t> read_ttl(Fields& fields) {
  constexpr std::uint64_t seconds_per_hour = 3600;
  if (fields.has("ttl") && fields.has("ttl_hours")) {
    fields.complain(Problem::invalid_field, "give either ttl (seconds) or ttl_hours, not both");
    return std::nullopt;
  }
  const auto hours = fields.whole_number("ttl_hours", ipam::ttl_seconds_max / seconds_per_hour);
  if (hours) return *hours * seconds_per_hour;
  return fields.whole_number("ttl", ipam::ttl_seconds_max);
}

std::optional<ipam::TimeMs> read_expires_at(Fields& fields) {
  return read_parsed(fields, "expires_at", ipam::parse_rfc3339,
                     "an RFC 3339 time such as 2030-01-31T12:00:00Z");
}

std::optional<ipam::Address> read_address(Fields& fields, std::string_view name) {
  return read_parsed(fields, name, ipam::parse_address, "an IPv4 or IPv6 address");
}

std::optional<ipam::Strategy> read_strategy(Fields& fields) {
  return read_parsed(fields, "strategy", ipam::parse_strategy,
                     "first, last, random, sparse or sticky");
}

GatewayField read_gateway_field(Fields& fields, bool accepts_address) {
  const auto text = fields.unchecked_view("gateway");
  if (!text) return {};
  if (*text == "first") return {.position = ipam::GatewayPosition::first};
  if (*text == "last") return {.position = ipam::GatewayPosition::last};
  const auto address = ipam::parse_address(*text);
  if (address && accepts_address) return {.address = address};
  fields.refuse("gateway",
                fmt::format("\"gateway\" must be {}first or last, not {}",
                            accepts_address ? "an IPv4 or IPv6 address, " : "", quoted(*text)));
  return {};
}

ipam::VrfReference parse_vrf(std::string_view text) {
  if (const auto id = ipam::parse_vrf_id(text)) return *id;
  return std::string(text);
}

std::expected<ipam::Prefix, std::string> parse_cidr(std::string_view text) {
  if (text.size() > quoted_bytes_max)
    return std::unexpected("invalid CIDR: " + quoted(text) + " is too long");
  return ipam::parse_prefix(text);
}

std::optional<ipam::AddressRange> parse_range(std::string_view text) {
  if (text.contains('/')) {
    const auto prefix = ipam::parse_prefix(text);
    if (!prefix) return std::nullopt;
    return ipam::AddressRange{prefix->base, prefix->last()};
  }
  const std::size_t dash = text.find('-');
  const auto first = ipam::parse_address(text.substr(0, dash));
  const auto last =
      dash == std::string_view::npos ? first : ipam::parse_address(text.substr(dash + 1));
  if (!first || !last || first->family != last->family || *last < *first) return std::nullopt;
  return ipam::AddressRange{*first, *last};
}

}  // namespace api
