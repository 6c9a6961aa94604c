#include "api/query/network_filter.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/problems.hpp"

namespace api {

namespace {

// Of prefixes in the trees of all VRFs, in one step: one prefix in as many VRFs as there can be.
constexpr std::size_t tree_lookups_max = ipam::vrfs_max;

// An address is the prefix of itself alone.
base::Result<ipam::Prefix, std::string> parse_cidr_or_address(std::string_view text) {
  if (const auto address = ipam::parse_address(text))
    return ipam::Prefix{*address, ipam::bits_of(address->family)};
  return parse_cidr(text);
}

}  // namespace

base::Result<NetworkFilter, http::Response> NetworkFilter::read(const Query& query) {
  NetworkFilter filter;
  for (const std::string& vrf : query.all("vrf")) filter.vrfs.push_back(parse_vrf(vrf));
  for (const auto& [name, prefixes] : {std::pair{"cidr", &filter.cidrs},
                                       {"within", &filter.within},
                                       {"contains", &filter.contains}})
    for (const std::string& text : query.all(name)) {
      const auto prefix = parse_cidr_or_address(text);
      if (!prefix) return base::fail(invalid_cidr(prefix.error()));
      prefixes->push_back(*prefix);
    }
  for (const std::string& family : query.all("family")) {
    if (family != "4" && family != "6")
      return base::fail(invalid_parameter("family must be 4 or 6, not " + quoted(family)));
    filter.families.push_back(family == "4" ? ipam::Family::ipv4 : ipam::Family::ipv6);
  }
  for (const std::string& text : query.all("status")) {
    const auto status = ipam::parse_network_status(text);
    if (!status)
      return base::fail(invalid_parameter(
          fmt::format("status must be {}, not {}", ipam::network_status_names, quoted(text))));
    filter.statuses.push_back(*status);
  }
  for (const std::string& text : query.all("q")) filter.texts.emplace_back(text);
  auto attributes = Filter::read(query.pairs(), {"within", "status"});
  if (!attributes) return base::fail(attributes.error());
  filter.attributes = *std::move(attributes);
  return filter;
}

bool NetworkFilter::matches(const ipam::Vrf& vrf) const {
  return any(vrfs, [&](const ipam::VrfReference& one) {
    const auto* const name = std::get_if<std::string>(&one);
    return name ? *name == vrf.name : std::get<ipam::VrfId>(one) == vrf.id;
  });
}

bool NetworkFilter::matches(const ipam::Network& network) const {
  const ipam::Prefix& own = network.prefix;
  return caller.may_see(network.vrf) && among(cidrs, own) &&
         any(within, [&](const ipam::Prefix& one) { return one.contains(own); }) &&
         any(contains, [&](const ipam::Prefix& one) { return own.contains(one); }) &&
         among(families, own.base.family) && among(statuses, network.status()) &&
         attributes.admits(network) &&
         any(texts, [&](const TextMatch& text) { return text.in(network); });
}

std::optional<std::vector<const ipam::Network*>> NetworkFilter::find(
    const ipam::StateMachine& state, std::size_t max) const {
  std::vector<const ipam::Network*> found;
  std::size_t visits = 0;
  std::size_t lookups = 0;
  const auto collect = [&](const ipam::Network& network) {
    if (matches(network)) found.push_back(&network);
    return ++visits <= max;
  };
  state.for_each_vrf([&](const ipam::Vrf& vrf) {
    if (!matches(vrf)) return;
    for (const ipam::Prefix& one : !cidrs.empty() ? cidrs : !contains.empty() ? contains : within) {
      if (visits > max || ++lookups > tree_lookups_max) return;
      if (!cidrs.empty()) {
        if (const ipam::Network* network = state.network(one, vrf.id)) collect(*network);
      } else if (!contains.empty()) {
        state.for_each_network_containing(vrf.id, one, collect);
      } else {
        state.visit_networks_within(vrf.id, one, collect);
      }
    }
  });
  if (visits > max || lookups > tree_lookups_max) return std::nullopt;
  std::sort(found.begin(), found.end(),
            [](const auto* a, const auto* b) { return a->id < b->id; });
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

}  // namespace api
