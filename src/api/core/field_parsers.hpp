// Parsers for the values that several routes accept. Each read_ function returns nothing if the
// field is absent, and records a validation error in `fields` if it is invalid. This code does no
// I/O.
#pragma once

#include "api/core/json.hpp"
#include "ipam/model/commands/networks.hpp"

namespace api {

// Returns "ttl" or "ttl_hours" in seconds.
std::optional<std::uint64_t> read_ttl(Fields& fields);
std::optional<ipam::TimeMs> read_expires_at(Fields& fields);
std::optional<ipam::Address> read_address(Fields& fields, std::string_view name);
std::optional<ipam::Strategy> read_strategy(Fields& fields);

// The field "gateway" sets at most one of these members.
struct GatewayField {
  std::optional<ipam::GatewayPosition> position = {};
  std::optional<ipam::Address> address = {};
};
GatewayField read_gateway_field(Fields& fields, bool accepts_address = true);

// Accepts the id or the name of a VRF.
ipam::VrfReference parse_vrf(std::string_view text);
// Parses a CIDR. On failure, returns an error message for the client.
std::expected<ipam::Prefix, std::string> parse_cidr(std::string_view text);
// Parses "10.0.0.5", "10.0.0.5-10.0.0.9" or "10.0.0.0/28".
std::optional<ipam::AddressRange> parse_range(std::string_view text);

}  // namespace api
