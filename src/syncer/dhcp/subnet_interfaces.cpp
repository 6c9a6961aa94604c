#include "syncer/dhcp/subnet_interfaces.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/serialize.hpp>

#include "client/json.hpp"
#include "syncer/dhcp/subnet_text.hpp"

namespace syncer::dhcp {
namespace {

// Kea's list has entries such as "eth0", "eth0/2001:db8::1" and "*".
bool listens_on(const KeaSettings& settings, std::string_view name) {
  const auto& listed =
      list_at(client::member(settings.configured, "interfaces-config"), "interfaces");
  return std::ranges::any_of(listed, [name](const boost::json::value& entry) {
    const std::string_view text = client::view_of(entry);
    return text == "*" || text.substr(0, text.find('/')) == name;
  });
}

std::string interface_of_text(std::string_view subnet) {
  return client::string_of(client::parse_or_null(member_text(subnet, "interface").value_or("")));
}

// An interface with an address in the subnet comes before the installed one.
std::string chosen_interface(const ipam::Prefix& subnet, const std::string& installed,
                             const Interfaces& listening) {
  std::string chosen;
  for (const auto& [name, addresses] : listening) {
    const bool is_attached = std::ranges::any_of(
        addresses, [&subnet](const ipam::Address& one) { return subnet.contains(one); });
    if (is_attached && (chosen.empty() || name == installed)) chosen = name;
  }
  return chosen.empty() && listening.contains(installed) ? installed : chosen;
}

}  // namespace

std::vector<std::string> add_interfaces(std::string& wanted, std::string_view present,
                                        const Interfaces& interfaces, const KeaSettings& settings) {
  if (!enclosing_shared_network(settings.configured).is_null()) return {};
  Interfaces listening = interfaces;
  std::erase_if(listening, [&](const auto& one) { return !listens_on(settings, one.first); });
  std::map<ipam::Prefix, std::string> installed;
  for (const std::string& subnet : SubnetTexts::of(present).subnets)
    if (const auto prefix = prefix_of_text(subnet)) installed[*prefix] = interface_of_text(subnet);

  SubnetTexts texts = SubnetTexts::of(wanted);
  std::map<std::string, ipam::Prefix> served;
  std::vector<std::string> warnings;
  for (std::string& subnet : texts.subnets) {
    const auto prefix = prefix_of_text(subnet);
    if (!prefix || member_text(subnet, "interface-id")) continue;
    const bool has_own = member_text(subnet, "interface").has_value();
    const std::string name = has_own ? interface_of_text(subnet)
                                     : chosen_interface(*prefix, installed[*prefix], listening);
    if (name.empty()) continue;
    if (!has_own)
      prepend_member(subnet, "interface", boost::json::serialize(boost::json::string_view(name)));
    if (const auto [first, is_new] = served.emplace(name, *prefix); !is_new)
      warnings.push_back(
          fmt::format("the subnets {} and {} are both on the interface {}, but Kea serves its "
                      "clients from only one. Remove the tag from one network, or put both into a "
                      "shared network",
                      ipam::to_string(first->second), ipam::to_string(*prefix), name));
  }
  if (!served.empty()) wanted = texts.joined();
  return warnings;
}

}  // namespace syncer::dhcp
