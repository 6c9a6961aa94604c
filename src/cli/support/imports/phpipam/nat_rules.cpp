#include "cli/support/imports/phpipam/nat_rules.hpp"

#include <algorithm>
#include <array>
#include <expected>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "cli/support/imports/phpipam/record.hpp"
#include "client/json.hpp"
#include "transfer/rows/nat_rows.hpp"

namespace cli::phpipam {
namespace {

// A side is JSON such as {"ipaddresses":["7"]}, usually inside a string. Returns 0 unless it is
// one address.
std::uint64_t address_on_side(const boost::json::value& rule, std::string_view side) {
  boost::json::value objects = client::member(rule, side);
  if (objects.is_string()) objects = client::parse_or_null(client::string_of(objects));
  if (!objects.is_object()) return 0;
  std::uint64_t found = 0;
  for (const auto& kind : objects.get_object()) {
    // PHP writes a list as an object once an element has been removed.
    boost::json::array ids = client::elements_of(kind.value());
    if (const boost::json::object* const sparse = kind.value().if_object())
      for (const auto& one : *sparse) ids.push_back(one.value());
    for (const boost::json::value& id : ids) {
      if (found != 0 || kind.key() != "ipaddresses") return 0;
      found = number_in(boost::json::object{{"id", id}}, "id");
    }
  }
  return found;
}

bool is_private_address(const ipam::Address& address) {
  constexpr auto blocks = std::to_array<std::string_view>(
      {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7"});
  return std::ranges::any_of(blocks, [&address](std::string_view block) {
    const auto prefix = ipam::parse_prefix(block);
    return prefix && prefix->contains(address);
  });
}

struct RuleEnd {
  transfer::Row* row = nullptr;
  std::uint64_t port = 0;

  const transfer::AllocationRow& host() const {
    return std::get<transfer::AllocationRow>(row->object);
  }
};

// The error names the kind of rule that is ignored.
std::expected<void, std::string_view> convert_nat_rule(
    const boost::json::value& rule, std::map<std::uint64_t, transfer::Row>& hosts) {
  const std::string_view type = client::view_of(client::member(rule, "type"));
  if (type != "static" && type != "destination") return std::unexpected("source NAT rules");
  if (client::view_of(client::member(rule, "policy")) == "Yes")
    return std::unexpected("policy NAT rules");
  const auto source = hosts.find(address_on_side(rule, "src"));
  const auto target = hosts.find(address_on_side(rule, "dst"));
  if (source == hosts.end() || target == hosts.end() || source == target)
    return std::unexpected("NAT rules without exactly one address on each side");
  RuleEnd inside{&source->second, number_in(rule, "src_port")};
  RuleEnd outside{&target->second, number_in(rule, "dst_port")};
  // People confuse the directions, so a private address decides.
  const bool is_source_private = is_private_address(inside.host().first);
  if (is_source_private == is_private_address(outside.host().first) ? type == "destination"
                                                                    : !is_source_private)
    std::swap(inside, outside);
  const std::uint64_t outside_port = outside.port != 0 ? outside.port : inside.port;
  const std::uint64_t inside_port = inside.port != 0 ? inside.port : outside.port;
  if (std::max(outside_port, inside_port) > UINT16_MAX)
    return std::unexpected("NAT rules with an invalid port");
  const auto port = static_cast<std::uint16_t>(outside_port);
  const ipam::NatEntry entry{outside.host().first, port, port, ipam::NatProtocol::both,
                             static_cast<std::uint16_t>(inside_port)};
  if (transfer::add_nat_entry(*inside.row, ipam::nat_key, entry, outside.host().vrf)) return {};
  return std::unexpected("NAT rules whose inside host cannot take another entry");
}

}  // namespace

std::set<std::uint64_t> addresses_in_rules(const boost::json::array& rules) {
  std::set<std::uint64_t> ids;
  for (const boost::json::value& rule : rules)
    ids.insert({address_on_side(rule, "src"), address_on_side(rule, "dst")});
  ids.erase(0);
  return ids;
}

void convert_nat_rules(const boost::json::array& rules,
                       std::map<std::uint64_t, transfer::Row>& hosts,
                       transfer::Findings& findings) {
  for (const boost::json::value& rule : rules)
    if (const auto converted = convert_nat_rule(rule, hosts); !converted)
      findings.ignore(std::string(converted.error()));
}

}  // namespace cli::phpipam
