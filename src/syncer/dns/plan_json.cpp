#include "syncer/dns/plan_json.hpp"

#include "base/text.hpp"
#include "client/json.hpp"
#include "syncer/follow/required_fields.hpp"

namespace syncer::dns {
namespace {

using client::member;

std::string_view json_string(const boost::json::value& object, std::string_view key) {
  return client::view_of(member(object, key));
}

auto json_metadata(const boost::json::value& metadata) {
  return [&metadata](std::string_view key) { return json_string(metadata, key); };
}

bool add_to_event(const boost::json::value& change, Event& event) {
  const std::string_view type = json_string(change, "type");
  if (type == "allocation_put") {
    auto allocation = read_allocation(member(change, "allocation"));
    if (!allocation) return false;
    event.allocations.push_back(*std::move(allocation));
  } else if (type == "network_put") {
    auto network = read_network(member(change, "network"));
    if (!network || network->vrf == 0) return false;
    event.networks.push_back(*std::move(network));
  } else if (type == "network_deleted") {
    const auto id = read_id(change, "id");
    if (!id) return false;
    event.networks.push_back({*id});
  }
  return !type.empty();
}

}  // namespace

std::optional<std::uint64_t> read_id(const boost::json::value& object, std::string_view key) {
  const std::string_view text = json_string(object, key);
  const std::size_t dash = text.rfind('-');
  if (dash == std::string_view::npos) return std::nullopt;
  return base::parse_integer<std::uint64_t>(text.substr(dash + 1));
}

std::optional<Network> read_network(const boost::json::value& object) {
  const auto id = read_id(object, "id");
  const auto prefix = ipam::parse_prefix(json_string(object, "cidr"));
  if (!id || !prefix) return std::nullopt;
  return Network{*id, read_id(object, "vrf_id").value_or(0), *prefix,
                 Settings::read(json_metadata(member(object, "metadata")))};
}

std::optional<Allocation> read_allocation(const boost::json::value& object) {
  const auto id = read_id(object, "id");
  const auto network = read_id(object, "network_id");
  const auto address = ipam::parse_address(json_string(object, "ip"));
  RequiredFields fields(object);
  const std::string_view status = fields.text("status");
  const std::string_view hostname = fields.text("hostname");
  const bool is_lease = fields.text_or_null("expires_at").has_value();
  if (!id || !network || !address || status.empty() || fields.error()) return std::nullopt;
  Allocation allocation{*id, *network, *address,
                        std::string(status == "allocated" ? hostname : ""), is_lease};
  allocation.is_unnamed = status == "allocated" && hostname.empty();
  const boost::json::value& metadata = member(object, "metadata");
  if (metadata.is_null()) return allocation;
  allocation.read_metadata(json_string(object, "owner"), json_metadata(metadata));
  return allocation;
}

std::optional<Event> read_event(std::string_view json) {
  const boost::json::value parsed = client::parse_or_null(json);
  const auto revision = client::whole_number_of(member(parsed, "revision"));
  const auto* const changes = member(parsed, "changes").if_array();
  if (!revision || changes == nullptr) return std::nullopt;
  Event event{*revision};
  for (const boost::json::value& change : *changes)
    if (!add_to_event(change, event)) return std::nullopt;
  return event;
}

}  // namespace syncer::dns
