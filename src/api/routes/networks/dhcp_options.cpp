// GET /networks/{id}/dhcp-options lists the DHCP keys that a network has or inherits.
#include <map>

#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "base/text.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/export/dhcp_settings.hpp"

namespace api {
namespace {

namespace dhcp = transfer::dhcp;

struct DhcpKey {
  std::string key;
  std::string value;
  const ipam::Network* owner = nullptr;
  std::string problem = {};
};

std::optional<std::uint16_t> code_in_key(std::string_view key, ipam::Family family) {
  if (!key.starts_with(dhcp::option_key_prefix)) return std::nullopt;
  const auto code = dhcp::parse_option_code(family, key.substr(dhcp::option_key_prefix.size()));
  return code ? std::optional(*code) : std::nullopt;
}

std::string_view name_of_key(std::string_view key, ipam::Family family) {
  if (const auto code = code_in_key(key, family)) return dhcp::standard_option_name(family, *code);
  const auto* const kind = std::ranges::find(dhcp::setting_kinds, key, &dhcp::SettingKind::key);
  return kind != dhcp::setting_kinds.end() ? kind->in_kea(family).name : "";
}

// A key with an invalid value is listed too, but does not hide the inherited one.
std::vector<DhcpKey> dhcp_keys_of(const ipam::StateMachine& state, const ipam::Network& network) {
  const ipam::Family family = network.prefix.base.family;
  std::map<std::string, DhcpKey> valid;
  std::vector<DhcpKey> keys;
  state.for_each_network_containing(network.vrf, network.prefix, [&](const ipam::Network& around) {
    for (const auto& [key, value] : ipam::metadata_of(around)) {
      if (!key.starts_with(dhcp::setting_key_prefix) || base::trim(value).empty()) continue;
      const auto read =
          dhcp::read_settings(ipam::Metadata{{key, value}}, dhcp::SettingScope::subnet, family);
      if (read.problems.empty())
        valid.insert_or_assign(key, DhcpKey{key, value, &around});
      else
        keys.push_back({key, value, &around, read.problems.front().reason});
    }
  });
  const dhcp::OptionSubnet subnet{network.prefix, network.gateway()};
  // A container passes its options on, and has no gateway for them.
  const bool is_subnet = network.status() != ipam::NetworkStatus::container;
  for (auto& [key, one] : valid) {
    if (const auto code = code_in_key(key, family);
        code && is_subnet && !dhcp::means_none(one.value))
      one.problem = dhcp::parse_option(family, *code, one.value, &subnet).error_or("");
    keys.push_back(std::move(one));
  }
  std::ranges::stable_sort(keys, {}, [family](const DhcpKey& one) {
    return std::pair(code_in_key(one.key, family), std::string_view(one.key));
  });
  return keys;
}

http::Response render_dhcp_keys(const ipam::StateMachine& state, const ipam::Network& network) {
  std::string body;
  JsonWriter json(body);
  const auto write_optional = [&json](std::string_view name, std::string_view text) {
    if (text.empty())
      json.null(name);
    else
      json.text(name, text);
  };
  json.begin_array();
  for (const DhcpKey& one : dhcp_keys_of(state, network)) {
    json.begin_object();
    json.text("key", one.key);
    write_optional("name", name_of_key(one.key, network.prefix.base.family));
    json.text("value", one.value);
    json.id("network_id", one.owner->id);
    json.prefix("network", one.owner->prefix);
    write_optional("problem", one.problem);
    json.end_object();
  }
  json.end_array();
  return json_response(200, std::move(body));
}

Body list_dhcp_options(const Call& call) {
  const auto id = ipam::parse_network_id(call.id);
  if (!id) return Answer{network_not_found(call.id)};
  return Read{call.consistency, [id = *id, caller = call.caller](const ipam::StateMachine& state) {
                const ipam::Network* const network = caller.network(state, id);
                return network != nullptr ? render_dhcp_keys(state, *network)
                                          : network_not_found(ipam::to_string(id));
              }};
}

}  // namespace

Routes dhcp_option_routes() {
  return {
      {.method = http::Method::get,
       .pattern = "/networks/{id}/dhcp-options",
       .handler = list_dhcp_options,
       .access = for_viewers,
       .traits = Trait::reads_data,
       .group = "networks",
       .summary = "Get the DHCP options that a network has or inherits",
       .returns = "[]DhcpOption",
       .problems = {Problem::network_not_found}},
  };
}

}  // namespace api
