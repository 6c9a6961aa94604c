#include "transfer/dhcp/statements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "transfer/dhcp/syntax.hpp"

namespace transfer::dhcp {

std::optional<Range> read_range_ends(std::uint64_t line, std::string_view first,
                                     std::string_view last, Findings& findings) {
  const auto one = read_address(first);
  const auto other = read_address(last);
  if (!one) findings.refuse(line, one.error());
  if (!other && first != last) findings.refuse(line, other.error());
  if (!one || !other) return std::nullopt;
  if (one->family == other->family) return Range{std::min(*one, *other), std::max(*one, *other)};
  findings.refuse(line, "the range has one IPv4 address and one IPv6 address");
  return std::nullopt;
}

void add_router_option(std::uint64_t line, std::string_view value, RouterRank rank,
                       const std::optional<ipam::Prefix>& subnet, Inventory& inventory) {
  constexpr std::size_t shown_name_bytes_max = 100;
  Findings& findings = inventory.findings();
  const auto address = read_address(value);
  if (address) return inventory.add_router(line, {*address, rank, subnet});
  if (consists_of(value, "0123456789.")) return findings.refuse(line, "router: " + address.error());
  findings.warn(line, fmt::format("the router {:?} is a name, which ipam does not resolve: set the "
                                  "gateway of its network manually",
                                  value.substr(0, shown_name_bytes_max)));
  inventory.add_router(line, {std::nullopt, rank, subnet, std::string(value)});
}

}  // namespace transfer::dhcp
