#include "api/catalog/metadata_fields.hpp"

#include <fmt/format.h>

#include "api/core/problems.hpp"
#include "api/core/steps/write.hpp"
#include "ipam/model/addresses/mac.hpp"

namespace api {
namespace {

constexpr std::string_view mac_on_block =
    "a block of addresses cannot have a MAC address. Allocate each address separately";

struct GivenVlan {
  ipam::VlanId id = {};
  std::optional<std::string> vid = {};
};

GivenVlan read_vlan_field(Fields& fields) {
  if (!fields.is_text("vlan")) {
    const auto vid = fields.whole_number("vlan", ipam::vid_max);
    return {.vid = vid ? std::optional(std::to_string(*vid)) : std::nullopt};
  }
  const std::string text = fields.unchecked_text("vlan").value_or("");
  if (const auto id = ipam::parse_vlan_id(text)) return {.id = *id};
  if (const auto vid = ipam::parse_vid(text)) return {.vid = std::to_string(*vid)};
  fields.complain(Problem::invalid_field,
                  fmt::format("\"vlan\" must be a VID from {} to {} or the id of a VLAN, such as "
                              "vlan-7, not {}",
                              ipam::vid_min, ipam::vid_max, quoted(text)));
  return {};
}

// Reads and validates the field `mac`. An empty string is treated as null.
std::optional<std::string> read_mac_field(Fields& fields) {
  const std::string_view text = fields.unchecked_view("mac").value_or("");
  if (text.empty()) return std::nullopt;
  auto mac = ipam::parse_mac(text);
  if (!mac)
    fields.complain(Problem::invalid_field,
                    fmt::format("\"mac\" must be a MAC address such as 00:1c:c4:78:ec:46, not {}",
                                quoted(text)));
  if (mac && !ipam::is_interface_mac(*mac))
    fields.complain(Problem::invalid_field,
                    fmt::format("\"mac\" must be the address of one interface, but {} is a "
                                "multicast or all-zero address", *mac));
  return mac;
}

// Stores the value under the key, and records an error if `entries` already has a different value.
// `entries` is either metadata or a metadata patch. Two notations of one MAC address count as
// equal.
void put_metadata_field(Fields& fields, auto& entries, std::string_view key, const auto& value) {
  const auto [entry, is_new] = entries.emplace(key, value);
  if (is_new) return;
  std::optional<std::string> given = entry->second;
  if (given && key == ipam::mac_key) given = ipam::parse_mac(*given).value_or(*given);
  if (given != value)
    fields.complain(Problem::invalid_field,
                    fmt::format("{0} and metadata.{0} have different values; give only one", key));
  entry->second = value;
}

bool updates_block(const ipam::StateMachine& state, const ipam::CommandBody& body) {
  const auto* const update = std::get_if<ipam::UpdateAllocation>(&body);
  if (update == nullptr) return false;
  const auto allocation = state.allocation(update->id);
  return allocation && allocation->first != allocation->last;
}

}  // namespace

ipam::VlanId read_vlan_link(Fields& fields, ipam::Metadata& metadata) {
  const GivenVlan link = read_vlan_field(fields);
  if (link.vid) put_metadata_field(fields, metadata, ipam::vlan_key, *link.vid);
  return link.id;
}

ipam::VlanId read_vlan_link(Fields& fields, std::optional<ipam::MetadataPatch>& patch) {
  if (!fields.given("vlan")) return {};
  const GivenVlan link = read_vlan_field(fields);
  if (link.id) return link.id;
  auto& entries = (patch ? *patch : patch.emplace()).entries;
  put_metadata_field(fields, entries, ipam::vlan_key, link.vid);
  entries.emplace(ipam::vlan_name_key, std::nullopt);
  if (!link.vid) entries.emplace(ipam::vlan_group_key, std::nullopt);
  return {};
}

Write keeping_vlan_name(Fields& fields, Write write) {
  const std::string name_key(ipam::vlan_name_key);
  const auto vid = read_vlan_field(fields).vid;
  if (!vid || fields.metadata_patch("metadata").entries.contains(name_key)) return write;
  ASSERT(!write.run);
  write.run = [name_key, vid = *vid](Steps& steps, Write& running) {
    auto& update = std::get<ipam::UpdateNetwork>(running.command.body);
    const ipam::Network* const network = steps.state().network(update.id);
    const std::string* const current =
        network != nullptr ? ipam::find_value(metadata_of(*network), ipam::vlan_key) : nullptr;
    if (update.metadata && current != nullptr && *current == vid)
      update.metadata->entries.erase(name_key);
    return propose_and_render(steps, running);
  };
  return write;
}

void read_mac(Fields& fields, ipam::Metadata& metadata) {
  if (const auto mac = read_mac_field(fields))
    put_metadata_field(fields, metadata, ipam::mac_key, *mac);
}

void read_mac(Fields& fields, std::optional<ipam::MetadataPatch>& patch) {
  if (!fields.given("mac")) return;
  put_metadata_field(fields, (patch ? *patch : patch.emplace()).entries, ipam::mac_key,
                     read_mac_field(fields));
}

void refuse_mac_on_block(Fields& fields, const ipam::Allocate& command) {
  if (command.count > 1 && !(command.options && command.options->scattered) &&
      read_mac_field(fields))
    fields.complain(Problem::invalid_field, std::string(mac_on_block));
}

void refuse_mac_on_block(Fields& fields, Write& write) {
  if (!read_mac_field(fields)) return;
  ASSERT(!write.run);
  write.run = [](Steps& steps, Write& running) {
    if (updates_block(steps.state(), running.command.body))
      running.early_response = problem(Problem::invalid_field, mac_on_block);
    return propose_and_render(steps, running);
  };
}

}  // namespace api
