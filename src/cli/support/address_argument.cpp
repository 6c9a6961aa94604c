#include "cli/support/address_argument.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/try.hpp"
#include "cli/support/lookup.hpp"
#include "ipam/model/address.hpp"
#include "transfer/rows/values.hpp"

namespace cli {
namespace {

// Returns the CIDR of the address's network. Without a VRF, there may be one for each VRF.
std::expected<std::vector<std::string>, CommandError> cidrs_of_address(Context& context,
                                                                       const std::string& ip,
                                                                       const AddressScope& scope) {
  std::vector<std::string> cidrs;
  if (is_network_id(scope.network)) {
    TRY(const auto network, known_network(context, scope.network));
    cidrs.push_back(text_of(network, "cidr"));
  } else if (!scope.network.empty()) {
    const auto prefix = ipam::parse_prefix(scope.network);
    if (!prefix) return std::unexpected(failed(prefix.error()));
    cidrs.push_back(ipam::to_string(*prefix));
  } else {
    const auto vrf = scope.vrf ? scope.vrf : context.arguments.get(scope.vrf_option);
    TRY(const VrfMatch match, find_vrf(context, ip, vrf));
    if (match.networks.empty())
      return std::unexpected(failed(fmt::format("no network contains the address {}{}", ip,
                                                vrf ? " in the VRF " + printable(*vrf) : "")));
    for (const auto& [name, network] : match.networks) cidrs.push_back(text_of(network, "cidr"));
  }
  return cidrs;
}

// Reads ADDRESS/LENGTH.
std::optional<transfer::Interface> address_with_length(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos || !ipam::parse_address(text.substr(0, slash)) ||
      text.find_first_not_of("0123456789", slash + 1) != std::string_view::npos)
    return std::nullopt;
  const auto interface = transfer::read_interface(text);
  if (!interface || slash + 1 == text.size()) return std::nullopt;
  return *interface;
}

}  // namespace

bool has_host_bits(std::string_view text) {
  const auto interface = address_with_length(text);
  return interface && interface->address != interface->network.base;
}

bool is_host_with_length(std::string_view text) {
  const auto interface = address_with_length(text);
  return interface && (interface->address != interface->network.base ||
                       interface->network.length + 1 >= ipam::bits_of(interface->address.family));
}

std::expected<std::string, CommandError> plain_address(Context& context, const std::string& text,
                                                       const AddressScope& scope) {
  const auto interface = address_with_length(text);
  if (!interface) return text;
  for (const char* option : {"count", "all", "keep-offset"})
    if (context.arguments.has(option) && has_host_bits(text))
      return std::unexpected(failed(ipam::parse_prefix(text).error()));
  const std::string ip = ipam::to_string(interface->address);
  const std::string cidr = ipam::to_string(interface->network);
  TRY(const auto cidrs, cidrs_of_address(context, ip, scope));
  const auto other = std::ranges::find_if(cidrs, [&](const auto& one) { return one != cidr; });
  if (other == cidrs.end()) return ip;
  if (std::ranges::contains(cidrs, cidr))
    return std::unexpected(failed(
        fmt::format("{} exists in several VRFs; choose one with --{}", ip, scope.vrf_option)));
  return std::unexpected(
      failed(fmt::format("{} is the address {} in the network {}, but the network here is {}", text,
                         ip, cidr, *other)));
}

CommandResult make_address_plain(Context& context, boost::json::object& body, const char* field,
                                 const AddressScope& scope) {
  if (!address_with_length(text_of(body, field))) return {};
  TRY(const auto ip, plain_address(context, text_of(body, field), scope));
  body[field] = ip;
  return {};
}

std::vector<std::string> split_range(const std::string& text) {
  const std::size_t dash = text.find('-');
  if (dash == std::string::npos || dash + 1 == text.size()) return {text};
  return {text.substr(0, dash), text.substr(dash + 1)};
}

std::expected<std::vector<std::string>, CommandError> plain_range(Context& context,
                                                                  std::vector<std::string> bounds,
                                                                  const AddressScope& scope) {
  for (std::string& bound : bounds) {
    // A network can stand for a range.
    if (bounds.size() == 1 ? !has_host_bits(bound) : !is_host_with_length(bound)) continue;
    TRY(bound, plain_address(context, bound, scope));
  }
  // read_range() would ignore a prefix length, and thereby turn a network into one address.
  if (bounds.size() != 2 || !ipam::parse_address(bounds[0]) || ipam::parse_address(bounds[1]) ||
      bounds[1].contains('/'))
    return bounds;
  const auto range = transfer::read_range(bounds[0], bounds[1]);
  if (!range) return std::unexpected(failed(printable(range.error())));
  bounds[1] = ipam::to_string(range->last);
  return bounds;
}

}  // namespace cli
