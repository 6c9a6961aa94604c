#include "cli/support/network_card.hpp"

#include <fmt/format.h>

#include "cli/common/duration.hpp"
#include "cli/common/shown_time.hpp"
#include "cli/common/table.hpp"
#include "cli/support/lookup.hpp"
#include "cli/support/object_facts.hpp"
#include "cli/support/records.hpp"
#include "cli/support/supplies.hpp"
#include "ipam/model/address.hpp"

namespace cli {
namespace {

void add_supply(Card& card, const ShownSupply& supply) {
  const bool is_dhcp = supply.kind == "dhcp";
  const bool is_subnets = supply.kind == "subnets";
  const char* const subject = is_dhcp      ? "DHCP addresses"
                              : is_subnets ? "addresses for subnets"
                                           : "static addresses";
  if (supply.state == "full")
    card.alert(fmt::format("The network is full, because it has no {} left.", subject), Tone::bad);
  if (supply.state == "low") card.alert(fmt::format("The network is low on {}.", subject));
  const bool needs_unit = !supply.is_in_64s && supply.reserved.empty();
  card.fact(is_dhcp      ? "DHCP"
            : is_subnets ? "In subnets"
                         : "Static",
            joined({supply.counts(needs_unit ? " addresses" : ""),
                    prefixed("full by", supply.exhaustion_date)}));
  if (supply.used.empty() || supply.state == "unknown")
    card.alert("The DHCP usage is unknown until `ipam observation import` reads recent leases.",
               Tone::plain);
}

void add_network_settings(Card& card, const boost::json::object& network) {
  const std::string threshold = text_of(network, "threshold_percent");
  const auto quarantine = client::whole_number_of(client::member(network, "quarantine_seconds"));
  card.fact("Strategy", text_of(network, "strategy"));
  card.fact("Quarantine", quarantine.value_or(0) > 0 ? shown_duration(quarantine.value_or(0)) : "");
  card.fact("Threshold", threshold.empty() ? "" : threshold + "% utilization");
  card.fact("Pool", text_of(network, "pool") == "true" ? "all addresses are usable" : "");
}

}  // namespace

Card network_card(Context& context, const boost::json::object& network) {
  Card card({text_of(network, "cidr"), description_or_name(network), text_of(network, "status"),
             text_of(network, "id")});
  if (const std::string moved = text_of(network, "moved_allocations"); !moved.empty())
    card.alert(fmt::format("It takes over {} allocation{}.", moved, moved == "1" ? "" : "s"),
               Tone::plain);
  const auto prefix = ipam::parse_prefix(text_of(network, "cidr"));
  if (prefix && prefix->base.family == ipam::Family::ipv4)
    card.fact("Mask", ipam::to_string(ipam::Address{ipam::Family::ipv4, prefix->mask()}));
  card.fact("Gateway", text_of(network, "gateway"));
  add_place_facts(context, card, network);
  card.fact("VRF", text_unless("vrf", "default")(network));
  if (const std::string id = text_of(network, "parent_id"); !id.empty()) {
    const auto parent = known_network(context, id);
    card.fact("Parent", parent ? text_of(*parent, "cidr") : id);
  }
  card.fact("Subnets", text_unless("children_count", "0")(network));

  card.gap();
  for (const ShownSupply& supply : shown_supplies(network)) add_supply(card, supply);
  add_network_settings(card, network);
  if (network.contains("stats") || context.arguments.has("at"))
    card.fact("Changed", joined({shown_time(text_of(network, "updated_at")),
                                 prefixed("revision", text_of(network, "revision"))}));
  const bool shows_name = text_of(network, "description").empty();
  add_entered_facts(context, card, "network", network,
                    std::vector<std::string_view>(shows_name ? 1 : 0, "name"));
  return card;
}

}  // namespace cli
