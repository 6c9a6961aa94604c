#include "syncer/dhcp/served_networks.hpp"

#include <algorithm>
#include <cstddef>

#include "base/text.hpp"
#include "client/json.hpp"

namespace syncer::dhcp {
namespace {

// This keeps the request line short enough for any proxy.
constexpr std::size_t prefixes_per_request = 50;

std::string network_field(const boost::json::value& network, std::string_view key) {
  return client::string_of(client::member(network, key));
}

}  // namespace

void ServedNetworks::update() {
  if (!known_) known_ = read();
}

bool ServedNetworks::is_affected_by(std::string_view event) {
  const boost::json::value parsed = client::parse_or_null(event);
  const auto has = [&parsed](std::string_view key) {
    return !client::member(parsed, key).is_null();
  };
  if (!has("networks") || has("more") || has("grants")) forget();
  if (!known_) return true;
  const Known& known = *known_;
  // Without `plan`, only addresses have changed.
  const bool has_changed_networks = has("plan");
  const auto is_relevant = [&](const boost::json::value& network) {
    const std::string id = client::string_of(network);
    if (known.served_ids.contains(id)) return true;
    return has_changed_networks && (known.enclosing_ids.contains(id) || may_have_joined(id, known));
  };
  if (std::ranges::none_of(client::elements_of(client::member(parsed, "networks")), is_relevant))
    return false;
  if (has_changed_networks) forget();
  return true;
}

bool ServedNetworks::may_have_joined(const std::string& id, const Known& known) {
  const auto body = client_.get("/networks/" + id);
  if (!body) return body.error().status != 404;
  const boost::json::value network = client::parse_or_null(*body);
  const auto prefix = ipam::parse_prefix(network_field(network, "cidr"));
  if (!prefix) return true;
  if (network_field(network, "vrf_id") != known.vrf_id || !all_.contains(*prefix)) return false;
  for (const boost::json::value& tag : client::elements_of(client::member(network, "tags")))
    if (client::view_of(tag) == tag_) return true;
  return std::ranges::any_of(known.tagged, [own = *prefix](const ipam::Prefix& tagged) {
    return tagged.contains(own) || own.contains(tagged);
  });
}

std::optional<ServedNetworks::Known> ServedNetworks::read() {
  Known known;
  const auto tagged = list({{"tag", tag_}, {"within", ipam::to_string(all_)}}, known);
  if (!tagged || tagged->empty()) return std::nullopt;
  known.vrf_id = network_field(tagged->front(), "vrf_id");
  for (const boost::json::value& network : *tagged) {
    const auto prefix = ipam::parse_prefix(network_field(network, "cidr"));
    if (!prefix) return std::nullopt;
    known.tagged.push_back(*prefix);
  }
  for (std::size_t first = 0; first < known.tagged.size(); first += prefixes_per_request) {
    const std::size_t end = std::min(known.tagged.size(), first + prefixes_per_request);
    for (const auto& [filter, ids] :
         {std::pair{"within", &known.served_ids}, {"contains", &known.enclosing_ids}}) {
      cli::Query query;
      query.reserve(end - first);
      for (std::size_t i = first; i < end; ++i)
        query.emplace_back(filter, ipam::to_string(known.tagged[i]));
      const auto networks = list(std::move(query), known);
      if (!networks) return std::nullopt;
      for (const boost::json::value& network : *networks) ids->insert(network_field(network, "id"));
    }
  }
  return known;
}

// Also lowers the revision of `known` to that of the list.
std::optional<boost::json::array> ServedNetworks::list(cli::Query query, Known& known) {
  query.emplace_back("vrf", vrf_);
  std::string body;
  const auto response = client_.stream("/networks", query, [&body](std::string_view bytes) {
    body += bytes;
    return true;
  });
  const std::string* const header = response ? response->header("X-Ipam-Revision") : nullptr;
  if (header == nullptr) return std::nullopt;
  const auto revision = base::parse_integer<std::uint64_t>(*header);
  auto networks = client_.list(body);
  if (!revision || !networks) return std::nullopt;
  known.revision = std::min(known.revision, *revision);
  return *std::move(networks);
}

}  // namespace syncer::dhcp
