#include "api/core/metadata_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include "base/text.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/vlan.hpp"
#include "transfer/export/dhcp_options.hpp"
#include "transfer/export/dhcp_settings.hpp"
#include "transfer/export/dns_names.hpp"
#include "transfer/export/zone.hpp"
#include "transfer/export/zone_record.hpp"
#include "transfer/rows/values.hpp"

namespace api {
namespace {

using transfer::dhcp::SettingScope;

// The host's own name is not known here, so a valid one takes its place.
bool are_valid_aliases(std::string_view aliases) {
  constexpr std::string_view host = "host.example";
  return std::ranges::all_of(transfer::qualified_aliases(aliases, host, ""), [&](const auto& name) {
    const auto record = transfer::alias_record(name, name, host);
    return record && record->defect.empty();
  });
}

// Returns what is doubtful about an option that ipam serves, or an empty string.
std::string option_advice(std::string_view key, std::string_view value, ipam::Family family) {
  namespace dhcp = transfer::dhcp;
  if (!key.starts_with(dhcp::option_key_prefix) || dhcp::means_none(value)) return "";
  const auto code = dhcp::parse_option_code(family, key.substr(dhcp::option_key_prefix.size()));
  const auto option =
      code ? dhcp::parse_option(family, *code, value) : std::unexpected(code.error());
  if (!option) return "";
  if (option->is_csv) return dhcp::notation_advice(family, *code);
  if (family == ipam::Family::ipv4 && *code == dhcp::vendor_option_code &&
      !dhcp::has_suboptions(option->data))
    return std::string(dhcp::suboption_advice);
  return std::string(option->lacks_default_route ? dhcp::default_route_advice : "");
}

std::string warning_about(const std::string& key, const std::string& value, SettingScope scope,
                          ipam::Family family) {
  if (const std::string defect = metadata_defect(key, value, scope, family); !defect.empty())
    return fmt::format("The metadata {}={:.100} cannot be used: {}.", key, value, defect);
  const bool is_misspelled =
      key != ipam::duid_key && base::equal_ignoring_case(key, ipam::duid_key);
  const std::string advice =
      is_misspelled ? "DHCPv6 uses this key only in lower case" : option_advice(key, value, family);
  return advice.empty() ? "" : fmt::format("Check the metadata {}: {}.", key, advice);
}

struct WrittenMetadata {
  const ipam::StateMachine* state = nullptr;
  std::set<std::string> warnings = {};

  // The object whose metadata is written.
  struct Place {
    SettingScope scope;
    std::optional<ipam::Family> family = {};
  };

  Place in_network(ipam::NetworkId id) const {
    const ipam::Network* const network = state != nullptr ? state->network(id) : nullptr;
    if (network == nullptr) return {SettingScope::subnet};
    return {SettingScope::subnet, network->prefix.base.family};
  }

  // If the family of the object is unknown, an entry must be doubtful in both. Without the state,
  // one family suffices.
  void check(const std::string& key, const std::string& value, const Place& place) {
    if (value.empty()) return;
    const auto in = [&](ipam::Family family) {
      return warning_about(key, value, place.scope, family);
    };
    std::string warning = in(place.family.value_or(ipam::Family::ipv4));
    if (!place.family && key.starts_with(transfer::dhcp::setting_key_prefix)) {
      if (state == nullptr && warning.empty()) warning = in(ipam::Family::ipv6);
      if (state != nullptr && in(ipam::Family::ipv6).empty()) return;
    }
    if (!warning.empty()) warnings.insert(std::move(warning));
  }
  void check(const ipam::Metadata& metadata, const Place& place) {
    for (const auto& [key, value] : metadata) check(key, value, place);
  }
  void check(const std::optional<ipam::MetadataPatch>& patch, const Place& place) {
    if (!patch) return;
    for (const auto& [key, value] : patch->entries)
      if (value) check(key, *value, place);
  }

  void operator()(const ipam::CreateNetwork& it) {
    if (it.extras) check(it.extras->metadata, {SettingScope::subnet, it.prefix.base.family});
  }
  void operator()(const ipam::UpdateNetwork& it) { check(it.metadata, in_network(it.id)); }
  void operator()(const ipam::CarveNetworks& it) { check(it.metadata, in_network(it.parent)); }
  void operator()(const ipam::Allocate& it) {
    if (it.options) check(it.options->metadata, {SettingScope::hosts});
  }
  void operator()(const ipam::UpdateAllocation& it) { check(it.metadata, {SettingScope::hosts}); }
  void operator()(const ipam::CreateReservation& it) { check(it.metadata, {SettingScope::pool}); }
  void operator()(const ipam::UpdateReservation& it) { check(it.metadata, {SettingScope::pool}); }
  void operator()(const ipam::Transaction& it) {
    for (const ipam::Operation& operation : it.operations) std::visit(*this, operation.body);
  }
  void operator()(const ipam::Import& it) {
    for (const ipam::Operation& row : it.rows) std::visit(*this, row.body);
  }
  template <class Other>
  void operator()(const Other&) {}
};

}  // namespace

std::string metadata_defect(const std::string& key, const std::string& value, SettingScope scope,
                            ipam::Family family) {
  using transfer::dns::Publication;
  if (key.starts_with("dhcp.")) {
    const auto read = transfer::dhcp::read_settings(ipam::Metadata{{key, value}}, scope, family);
    return read.problems.empty() ? "" : read.problems.front().reason;
  }
  if (key.starts_with("dns.") &&
      !transfer::is_one_of(key, {"dns.aliases", "dns.domain", "dns.shared", "dns.sync"}))
    return "the known keys are dns.aliases, dns.domain, dns.shared and dns.sync";
  if (key == "dns.domain" && !transfer::is_domain_name(value))
    return "its value must be a domain name";
  if (key == "dns.sync" && transfer::dns::publication_of(value) == Publication::unknown_word)
    return "its value must be on, off or keep";
  if (key == "dns.shared" && transfer::dns::publication_of(value) != Publication::on &&
      transfer::dns::publication_of(value) != Publication::off)
    return "its value must be on or off";
  if (key == "dns.aliases" && scope != SettingScope::hosts)
    return "the key applies only to allocations";
  if (key == "dns.aliases" && !are_valid_aliases(value))
    return "its value must be a list of host names";
  if (key == ipam::mac_key && scope == SettingScope::hosts && !ipam::parse_mac(value))
    return "its value must be a MAC address";
  if (key == ipam::duid_key && scope == SettingScope::hosts && !ipam::parse_duid(value))
    return "its value must be a DUID such as 00:03:00:01:00:1c:c4:78:ec:46";
  if (key == ipam::vlan_key && scope == SettingScope::subnet && !ipam::parse_vid(value))
    return fmt::format("its value must be a VID from {} to {}", ipam::vid_min, ipam::vid_max);
  return "";
}

bool may_have_metadata_warnings(const ipam::CommandBody& body) {
  WrittenMetadata written;
  std::visit(written, body);
  return !written.warnings.empty();
}

std::vector<std::string> metadata_warnings(const ipam::CommandBody& body,
                                           const ipam::StateMachine& state) {
  WrittenMetadata written{&state};
  std::visit(written, body);
  return {written.warnings.begin(), written.warnings.end()};
}

}  // namespace api
