#include "api/core/metadata_warnings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/catalog/vlan.hpp"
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

struct WrittenMetadata {
  std::set<std::string> warnings;

  void check(const std::string& key, const std::string& value, SettingScope scope) {
    if (value.empty()) return;
    if (const std::string defect = metadata_defect(key, value, scope); !defect.empty())
      warnings.insert(
          fmt::format("The metadata {}={:.100} cannot be used: {}.", key, value, defect));
  }
  void check(const ipam::Metadata& metadata, SettingScope scope) {
    for (const auto& [key, value] : metadata) check(key, value, scope);
  }
  void check(const std::optional<ipam::MetadataPatch>& patch, SettingScope scope) {
    if (!patch) return;
    for (const auto& [key, value] : patch->entries)
      if (value) check(key, *value, scope);
  }

  void operator()(const ipam::CreateNetwork& it) {
    if (it.extras) check(it.extras->metadata, SettingScope::subnet);
  }
  void operator()(const ipam::UpdateNetwork& it) { check(it.metadata, SettingScope::subnet); }
  void operator()(const ipam::CarveNetworks& it) { check(it.metadata, SettingScope::subnet); }
  void operator()(const ipam::Allocate& it) {
    if (it.options) check(it.options->metadata, SettingScope::hosts);
  }
  void operator()(const ipam::UpdateAllocation& it) { check(it.metadata, SettingScope::hosts); }
  void operator()(const ipam::CreateReservation& it) { check(it.metadata, SettingScope::pool); }
  void operator()(const ipam::UpdateReservation& it) { check(it.metadata, SettingScope::pool); }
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

std::string metadata_defect(const std::string& key, const std::string& value, SettingScope scope) {
  using transfer::dns::Publication;
  if (key.starts_with("dhcp.")) {
    const auto read = transfer::dhcp::read_settings(ipam::Metadata{{key, value}}, scope);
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
  if (key == ipam::vlan_key && scope == SettingScope::subnet && !ipam::parse_vid(value))
    return fmt::format("its value must be a VID from {} to {}", ipam::vid_min, ipam::vid_max);
  return "";
}

std::vector<std::string> metadata_warnings(const ipam::CommandBody& body) {
  WrittenMetadata written;
  std::visit(written, body);
  return {written.warnings.begin(), written.warnings.end()};
}

}  // namespace api
