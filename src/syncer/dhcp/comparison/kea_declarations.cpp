// Reads a list of Kea's subnets as declarations. Kea takes an option from the first of the host,
// pool, subnet, shared network, client class and server that has it. For a lease time or a boot
// setting, the class comes directly after the host.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "base/try.hpp"
#include "client/json.hpp"
#include "syncer/dhcp/comparison/declarations.hpp"
#include "syncer/dhcp/kea_config.hpp"
#include "syncer/dhcp/kea_host.hpp"
#include "transfer/dhcp/kea_settings.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/rows/skipped_addresses.hpp"

namespace syncer::dhcp {
namespace {

// Returns a value with sorted keys, and without comments and members that are empty lists. The
// parser bounds the recursion.
std::string opaque_text(const boost::json::value& json) {
  if (json.is_string()) return client::string_of(json);
  if (json.is_primitive()) return boost::json::serialize(json);
  std::vector<std::string> parts;
  for (const auto& element : client::elements_of(json)) parts.push_back(opaque_text(element));
  if (json.is_array()) return fmt::format("[{}]", fmt::join(parts, ", "));
  for (const auto& one : json.get_object())
    if (const auto text = opaque_text(one.value()); one.key() != "comment" && text != "[]")
      parts.push_back(std::string(one.key()) + ": " + text);
  std::ranges::sort(parts);
  return fmt::format("{{{}}}", fmt::join(parts, ", "));
}

bool is_in_own_space(const boost::json::value& option, ipam::Family family) {
  return transfer::is_one_of(string_at(option, "space"),
                             {"", transfer::dhcp::kea_family(family).option_space});
}

// Returns the name of an option that ipam writes for a gateway or a key such as dhcp.dns, or an
// empty string.
std::string_view written_option_name(const boost::json::value& option, ipam::Family family) {
  if (family == ipam::Family::ipv4 && names_routers(option)) return "routers";
  if (!is_in_own_space(option, family)) return {};
  for (const transfer::dhcp::SettingKind& kind : transfer::dhcp::setting_kinds)
    if (const transfer::dhcp::KeaName& kea = kind.in_kea(family);
        !kea.option_code.empty() &&
        (string_at(option, "name") == kea.name ||
         opaque_text(client::member(option, "code")) == kea.option_code))
      return kea.name;
  return {};
}

// A key dhcp.option.CODE gives only the code of an option that the former file may name.
std::string other_option_name(const boost::json::object& option, ipam::Family family) {
  const auto code = client::whole_number_of(client::member(option, "code"));
  const std::string_view standard = code && is_in_own_space(option, family)
                                        ? transfer::dhcp::standard_option_name(family, *code)
                                        : "";
  if (!standard.empty()) return std::string(standard);
  return client::text_of(option, option.contains("name") ? "name" : "code");
}

void add_kea_option(OpaqueSettings& settings, const boost::json::value& option,
                    ipam::Family family) {
  if (!option.is_object()) return add_setting(settings, "option-data", opaque_text(option));
  boost::json::object rest = option.get_object();
  std::string name(written_option_name(option, family));
  std::string data = client::text_of(rest, "data");
  if (!name.empty() && !transfer::is_one_of(name, {"domain-name", "domain-search"})) {
    using Node = transfer::dhcp::KeaNode;
    const Node content{.key = "data", .text = data};
    const Node notation{.key = "csv-format", .text = opaque_text(rest["csv-format"])};
    auto addresses =
        transfer::dhcp::kea_option_values(Node{.children = {&content, &notation}}, true, family);
    for (std::string& text : addresses)
      if (const auto address = ipam::parse_address(text)) text = ipam::to_string(*address);
    data = fmt::format("{}", fmt::join(addresses, ", "));
    rest.erase("csv-format");
  }
  if (name.empty()) name = other_option_name(rest, family);
  if (!is_in_own_space(option, family))
    name = fmt::format("{}.{}", string_at(option, "space"), name);
  for (const char* const key : {"name", "code", "space", "data", "comment"}) rest.erase(key);
  for (const auto& [key, usual] :
       {std::pair("csv-format", "true"), std::pair("always-send", "false"),
        std::pair("never-send", "false"), std::pair("client-classes", "[]")})
    if (opaque_text(client::member(rest, key)) == usual) rest.erase(key);
  add_setting(settings, "option " + name, rest.empty() ? data : data + ' ' + opaque_text(rest));
}

// Returns the members of an object, apart from the `handled` ones.
OpaqueSettings kea_members(const boost::json::value& owner, ipam::Family family,
                           std::initializer_list<std::string_view> handled) {
  OpaqueSettings settings;
  if (!owner.is_object()) return settings;
  for (const auto& one : owner.get_object()) {
    const std::string key(one.key());
    if (key == "comment" || transfer::is_one_of(key, handled)) continue;
    if (key == "option-data" && one.value().is_array()) {
      for (const auto& option : one.value().get_array()) add_kea_option(settings, option, family);
    } else if (const auto text = opaque_text(one.value()); text != "[]" && text != "{}") {
      add_setting(settings, key, text);
    }
  }
  return settings;
}

// Kea's config-write spells out the absent settings of hosts, pools and classes like this.
OpaqueSettings without_unset(OpaqueSettings settings) {
  std::erase_if(settings, [](const auto& one) {
    return !one.first.starts_with("option ") && transfer::is_one_of(one.second, {"", "0.0.0.0"});
  });
  return settings;
}

bool is_option_setting(const std::string& name) { return name.starts_with("option "); }

bool is_field_setting(const std::string& name) {
  return transfer::is_one_of(name, {"valid-lifetime", "next-server", "boot-file-name"});
}

// Only settings that are known to be inherited are passed on, so the loss of any other is reported.
OpaqueSettings passed_on(OpaqueSettings outer, const OpaqueSettings& own) {
  for (const auto& [name, text] : own)
    if (is_option_setting(name) || is_field_setting(name)) outer[name] = text;
  return outer;
}

OpaqueSettings with_classes(OpaqueSettings settings, const boost::json::value& server,
                            ipam::Family family, bool (*is_wanted)(const std::string&)) {
  for (const auto& definition : list_at(server, "client-classes"))
    for (const auto& [name, text] : without_unset(kea_members(definition, family, {})))
      if (is_wanted(name))
        add_setting(settings, name,
                    fmt::format("{} for the class {}", text, string_at(definition, "name")));
  return settings;
}

Declaration kea_host(const boost::json::value& json, const std::string& subnet,
                     ipam::Family family) {
  const KeaHost known = kea_host_of(family, json);
  Declaration host{.kind = Declaration::Kind::host,
                   .own = without_unset(kea_members(json, family, {}))};
  for (const std::string key : {"hw-address", "client-id", "duid", "circuit-id", "flex-id"}) {
    const auto identifier = host.own.extract(key);
    if (identifier.empty()) continue;
    const bool is_known = key == known.identifier.type;
    host.name = is_known ? known.identifier.value : identifier.mapped();
    if (!is_known || key != "hw-address") host.name.insert(0, key + ' ');
    break;
  }
  host.own.erase("ip-address");
  host.own.erase("ip-addresses");
  host.place = known.addresses.empty() ? subnet : known.first_address();
  if (known.addresses.empty())
    add_setting(host.own, "subnet", subnet);
  else
    add_setting(host.own, address_setting, fmt::format("{}", fmt::join(known.addresses, ", ")));
  return host;
}

std::expected<void, std::string> add_kea_subnet(
    Declarations& all, const boost::json::value& subnet, const boost::json::value& server,
    const std::shared_ptr<const OpaqueSettings>& outer) {
  const auto prefix = parse_kea_prefix(string_at(subnet, "subnet"));
  if (!prefix) return std::unexpected("an entry has no valid \"subnet\"");
  const std::string name = ipam::to_string(*prefix);
  const ipam::Family family = prefix->base.family;
  for (const char* const key : {"pools", "reservations"})
    if (const auto& list = client::member(subnet, key); !list.is_null() && !list.is_array())
      return std::unexpected(fmt::format("\"{}\" of {} is not a list", key, name));
  OpaqueSettings own = kea_members(subnet, family, {"subnet", "pools", "reservations"});
  if (own.contains(id_setting) && own.at(id_setting) == "0") own.erase(id_setting);
  const auto inner = std::make_shared<const OpaqueSettings>(
      with_classes(passed_on(*outer, own), server, family, is_field_setting));
  all.push_back({Declaration::Kind::subnet, name, "", own, outer, {prefix->base, prefix->last()}});

  std::map<ipam::Address, std::size_t> pool_by_end;
  for (const auto& pool : list_at(subnet, "pools")) {
    const auto range = parse_kea_pool(string_at(pool, "pool"));
    if (!range) return std::unexpected(fmt::format("a pool of {} has no valid range", name));
    pool_by_end[range->last] = all.size();
    all.push_back({Declaration::Kind::pool, transfer::range_text(*range), name,
                   without_unset(kea_members(pool, family, {"pool"})), inner, *range});
  }
  for (const auto& reservation : list_at(subnet, "reservations")) {
    Declaration host = kea_host(reservation, name, family);
    host.inherited = inner;
    // The options of a pool count as the host's own, because the host can leave the pool.
    if (const auto address = ipam::parse_address(host.place)) {
      const auto pool = pool_by_end.lower_bound(*address);
      if (pool != pool_by_end.end() && all[pool->second].range.first <= *address)
        host.own.merge(passed_on({}, all[pool->second].own));
    }
    all.push_back(std::move(host));
  }
  return {};
}

}  // namespace

ParsedDeclarations kea_declarations(std::string_view text, const Surroundings& around) {
  TRY(const auto subnets, parse_kea_text(text, around.read_file));
  if (!subnets.is_null() && !subnets.is_array())
    return std::unexpected("it is not a list of subnets");
  const boost::json::array& list = client::elements_of(subnets);
  const ipam::Family family = list.empty() ? ipam::Family::ipv4 : family_of_subnet(list.front());
  const auto members_of = [family](const boost::json::value& owner) {
    return kea_members(owner, family, {"subnet4", "subnet6", "shared-networks", "reservations"});
  };
  const auto outer = std::make_shared<const OpaqueSettings>(passed_on(
      with_classes(passed_on({}, members_of(around.kea)), around.kea, family, is_option_setting),
      members_of(enclosing_shared_network(around.kea))));
  Declarations all;
  for (const auto& subnet : list) TRY_VOID(add_kea_subnet(all, subnet, around.kea, outer));
  return all;
}

}  // namespace syncer::dhcp
