// Reads the config.xml of pfSense and OPNsense, or a backup of one of its sections. A DHCP server
// that is switched off is read too, because its clients keep their addresses.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "transfer/devices/pfsense_skipped.hpp"
#include "transfer/devices/readers.hpp"
#include "transfer/inventory/inventory.hpp"
#include "transfer/rows/row_values.hpp"
#include "transfer/syntax/lines.hpp"
#include "transfer/syntax/xml_tree.hpp"
#include "transfer/text/html_entities.hpp"

namespace transfer::devices {
namespace {

constexpr std::string_view encrypted_backup = "---- BEGIN config.xml ----";

bool is_firewall_section(std::string_view name) {
  return is_one_of(name, {"interfaces", "vlans", "gateways", "virtualip", "dhcpd", "dhcpdv6",
                          "dnsmasq", "unbound", "OPNsense", "Kea"});
}

bool is_firewall_element(std::string_view parent, std::string_view name) {
  if (parent == "pfsense" || parent == "opnsense") return is_firewall_section(name);
  // The children of these elements are named after interfaces, so they can have any name.
  if (is_one_of(parent, {"interfaces", "dhcpd", "dhcpdv6"})) return name != "dhcpddata";
  return is_one_of(
      name, {"if", "descr", "description", "ipaddr", "ipaddrv6", "subnet", "subnetv6", "vlan",
             "vlanif", "tag", "Gateways", "gateway_item", "gateway", "gatewayv6", "name", "vip",
             "mode", "type", "subnet_bits", "range", "pool", "from", "to", "staticmap", "mac",
             "cid", "duid", "hostname", "Kea", "dhcp4", "dhcp6", "subnets", "subnet4", "subnet6",
             "pools", "option_data", "routers", "reservations", "reservation", "ip_address",
             "hw_address", "dhcp_ranges", "interface", "constructor", "start_addr", "end_addr",
             "subnet_mask", "dhcp_options", "option", "value", "unboundplus", "hosts", "host",
             "domain", "ip", "server", "hwaddr", "enabled"});
}

// Returns the element's description with HTML entities decoded. pfSense escapes descriptions even
// inside CDATA sections.
std::string firewall_description(const XmlElement& element) {
  std::string_view text = element["descr"].text;
  if (text.empty()) text = element["description"].text;
  return without_html_entities(text);
}

// Returns whether an address field holds an address, and not a keyword such as "dhcp", "pppoe",
// "track6" or "none".
bool is_address_literal(std::string_view text) { return text.find_first_of(".:") != text.npos; }

class FirewallConfig {
 public:
  FirewallConfig(const XmlElement& root, Inventory& inventory)
      : root_(root), inventory_(inventory) {}

  void read() {
    const XmlElement& models = root_["OPNsense"];
    for (const XmlElement& vlan : root_["vlans"].children)
      if (const auto vid = ipam::parse_vid(vlan["tag"].text); vid && !vlan["vlanif"].text.empty())
        vids_[vlan["vlanif"].text] = *vid;
    for (const XmlElement* section : {&root_["gateways"], &models["Gateways"]})
      for (const XmlElement* item : section->all("gateway_item"))
        if (const auto router = ipam::parse_address((*item)["gateway"].text))
          gateways_[(*item)["name"].text] = *router;
    for (const XmlElement& port : root_["interfaces"].children) read_port(port);
    for (const XmlElement& vip : root_["virtualip"].children) read_virtual_ip(vip);
    for (const XmlElement* kea : {&models["Kea"], &root_["Kea"]})
      for (const XmlElement& server : kea->children) read_kea(server);
    read_dnsmasq(root_["dnsmasq"]);
    for (const std::string_view section : {"dhcpd", "dhcpdv6"})
      for (const XmlElement& server : root_[section].children) read_isc(server);
    for (const XmlElement* host : root_["unbound"].all("hosts")) read_override(*host, "host", "ip");
    for (const XmlElement& host : models["unboundplus"]["hosts"].children)
      read_override(host, "hostname", "server");
  }

 private:
  void read_port(const XmlElement& port) {
    const std::string& device = port["if"].text;
    const auto vid = vids_.find(device);
    const ipam::Metadata metadata = {
        {"interface", device},
        {"vlan", vid == vids_.end() ? vid_in_name(device) : std::to_string(vid->second)}};
    const std::string description = firewall_description(port);
    for (const std::string suffix : {"", "v6"}) {
      const XmlElement& address = port["ipaddr" + suffix];
      if (!is_address_literal(address.text)) {
        if (!address.text.empty()) inventory_.findings().ignore("dynamic interface address");
        continue;
      }
      const auto own =
          inventory_.interface(address.line, "ipaddr", address.text, port["subnet" + suffix].text);
      if (!own) continue;
      inventory_.add_interface(address.line, *own, description.empty() ? port.name : description,
                               metadata,
                               description.empty() ? Origin::made_up : Origin::configured);
      if (!suffix.empty()) ipv6_networks_[port.name] = own->network;
      const auto upstream = gateways_.find(port["gateway" + suffix].text);
      if (upstream != gateways_.end())
        inventory_.add_router(address.line, {upstream->second, RouterRank::default_route});
    }
  }

  void read_virtual_ip(const XmlElement& vip) {
    const std::string_view address = vip["subnet"].text;
    if (address.empty()) return;
    const auto own = inventory_.interface(vip.line, "the virtual IP address",
                                          address.substr(0, address.find('%')),
                                          vip["subnet_bits"].text);
    if (!own) return;
    const std::string description = firewall_description(vip);
    if (is_one_of(vip["mode"].text, {"proxyarp", "other"}) && vip["type"].text == "network" &&
        own->has_network)
      return inventory_.add_pool(vip.line, {.range = {own->network.base, own->network.last()},
                                            .reason = "Virtual IP",
                                            .is_leased = false});
    inventory_.add_interface(vip.line, *own, {});
    inventory_.add_host(vip.line, own->address,
                        {.description = description.empty() ? "Virtual IP" : description,
                         .origin = description.empty() ? Origin::made_up : Origin::configured});
  }

  // Parses an address. A short IPv6 address such as ::1000 is a suffix, and is combined with the
  // network prefix of the interface `port`. Returns nullopt if that prefix is assigned dynamically
  // or the address is invalid.
  std::optional<ipam::Address> resolve(const XmlElement& place, std::string_view text,
                                       std::string_view port) {
    auto address = inventory_.address(place.line, "the address", text);
    if (!address || address->family == ipam::Family::ipv4 || address->value >> 64 != 0 ||
        address->value <= 1)
      return address;
    const auto network = ipv6_networks_.find(port);
    if (network == ipv6_networks_.end()) {
      inventory_.findings().ignore("IPv6 address in a dynamic prefix");
      return std::nullopt;
    }
    address->value |= network->second.base.value;
    return address;
  }

  void add_range(const XmlElement& from, const XmlElement& to, std::string_view port) {
    if (from.text.empty() || to.text.empty()) return;
    const std::uint64_t error_count = inventory_.findings().error_count();
    const auto first = resolve(from, from.text, port);
    const auto last = resolve(to, to.text, port);
    if (inventory_.findings().error_count() > error_count) return;
    if (!first || !last) return warn_of_dynamic_range(from, to);
    if (const auto pool =
            inventory_.range(from.line, "the DHCP range", to_string(*first), to_string(*last)))
      inventory_.add_pool(from.line, {*pool});
  }

  void warn_of_dynamic_range(const XmlElement& from, const XmlElement& to) {
    const auto first = read_address(from.text);
    const auto last = read_address(to.text);
    if (!first || !last) return;
    inventory_.findings().warn(
        from.line, fmt::format("the DHCP range {} is not imported, because its interface has no "
                               "fixed IPv6 prefix: reserve the full addresses manually",
                               range_text({*first, *last})));
  }

  // Reads the settings of the ISC DHCP server for one interface. pfSense stores Kea's settings in
  // the same section.
  void read_isc(const XmlElement& server) {
    std::vector<const XmlElement*> pools = server.all("pool");
    pools.insert(pools.begin(), &server);
    for (const XmlElement* pool : pools) {
      add_range((*pool)["range"]["from"], (*pool)["range"]["to"], server.name);
      if (const XmlElement& gateway = (*pool)["gateway"]; is_address_literal(gateway.text))
        inventory_.add_dhcp_routers(
            gateway.line, gateway.text, std::nullopt,
            pool == &server ? RouterRank::of_subnet : RouterRank::never_gateway);
    }
    for (const XmlElement* mapping : server.all("staticmap")) {
      const XmlElement& host = *mapping;
      const std::string text = host["ipaddr"].text + host["ipaddrv6"].text;
      if (text.empty())
        inventory_.findings().ignore("host without a fixed address");
      else if (const auto address = resolve(host, text, server.name))
        add_client(host, *address, {"mac", "duid", "cid"});
    }
  }

  void add_client(const XmlElement& host, const ipam::Address& address,
                  std::initializer_list<std::string_view> id_fields) {
    std::string_view id;
    for (const std::string_view field : id_fields)
      if (id.empty()) id = host[field].text;
    inventory_.add_host(host.line, address,
                        {host["hostname"].text, id, firewall_description(host)});
  }

  void read_kea(const XmlElement& server) {
    for (const XmlElement& subnet : server["subnets"].children) {
      const auto block = inventory_.interface(subnet.line, "subnet", subnet["subnet"].text);
      if (!block) continue;
      inventory_.add_network(subnet.line, {block->network, firewall_description(subnet)});
      inventory_.add_dhcp_routers(subnet.line, subnet["option_data"]["routers"].text,
                                  block->network);
      const XmlElement& pools = subnet["pools"];
      for (const std::string_view text : base::split_list(pools.text, ",\r\n"))
        if (const auto pool = inventory_.range(pools.line, "pools", text))
          inventory_.add_pool(pools.line, {*pool});
    }
    for (const XmlElement& host : server["reservations"].children) {
      if (host["ip_address"].text.empty())
        inventory_.findings().ignore("host without a fixed address");
      else if (const auto address = resolve(host, host["ip_address"].text, {}))
        add_client(host, *address, {"hw_address", "duid"});
    }
  }

  void read_dnsmasq(const XmlElement& server) {
    for (const XmlElement* element : server.all("dhcp_ranges")) {
      const XmlElement& range = *element;
      const std::string& constructor = range["constructor"].text;
      const auto start = read_interface(range["start_addr"].text, range["subnet_mask"].text);
      if (start && start->has_network) inventory_.add_network(range.line, {start->network});
      if (!has_text(range["mode"].text, "static"))
        add_range(range["start_addr"], range["end_addr"],
                  constructor.empty() ? range["interface"].text : constructor);
    }
    for (const XmlElement* option : server.all("dhcp_options"))
      if ((*option)["option"].text == "3" && (*option)["type"].text != "match")
        inventory_.add_dhcp_routers(option->line, (*option)["value"].text, std::nullopt);
    for (const XmlElement* host : server.all("hosts")) read_override(*host, "host", "ip");
  }

  // Reads a DNS host override, which for dnsmasq can also be a DHCP reservation.
  void read_override(const XmlElement& host, std::string_view name_field,
                     std::string_view address_field) {
    if (host["enabled"].text == "0") return inventory_.findings().ignore("disabled entry");
    std::string name = host[name_field].text;
    if (const std::string& domain = host["domain"].text; !domain.empty())
      name += (name.empty() ? "" : ".") + domain;
    const std::string description = description_from(firewall_description(host));
    const std::string macs = description_from(host["hwaddr"].text);
    for (const std::string_view text : base::split_list(host[address_field].text, ", "))
      if (const auto address = resolve(host, text, {}))
        inventory_.add_host(host.line, *address, {name, macs, description});
  }

  const XmlElement& root_;
  Inventory& inventory_;
  std::map<std::string_view, std::uint32_t> vids_;          // The VLAN IDs by device name.
  std::map<std::string_view, ipam::Address> gateways_;      // The gateway addresses by name.
  std::map<std::string_view, ipam::Prefix> ipv6_networks_;  // The networks by interface name.
};

}  // namespace

// Detects a pfSense or OPNsense configuration, even a damaged one. If the file went to another
// format's reader, that reader could quote a line with a password in an error message.
Match match_pfsense(std::string_view head) {
  if (is_one_of(xml_root_name(head), {"pfsense", "opnsense", "dhcpd", "dhcpdv6"}))
    return Match::certain;
  for (Lines lines(head); lines.next();) {
    const std::string_view line = base::trim(lines.text());
    if (line == encrypted_backup ||
        is_one_of(line.substr(0, line.find('>')),
                  {"<pfsense", "</pfsense", "<opnsense", "</opnsense", "<bcrypt-hash", "<staticmap",
                   "<ipaddr", "<prv"}))
      return Match::certain;
  }
  return Match::none;
}

void read_pfsense(std::string_view text, Inventory& inventory) {
  if (text.starts_with(encrypted_backup))
    return inventory.findings().stop(1, "the backup is encrypted: download it without encryption");
  FirewallValues values(inventory);
  const SeeValue see = [&values](const XmlValue& value) { values.note(value); };
  auto root = read_xml_tree(text, is_firewall_element, see, inventory.findings());
  if (!root) return;
  XmlElement config;
  if (is_firewall_section(root->name))
    config.children.push_back(*std::move(root));
  else
    config = *std::move(root);
  FirewallConfig(config, inventory).read();
}

}  // namespace transfer::devices
