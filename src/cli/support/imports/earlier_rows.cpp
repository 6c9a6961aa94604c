#include "cli/support/imports/earlier_rows.hpp"

#include "cli/commands.hpp"

namespace cli {

void EarlierRows::add(std::size_t index, std::string_view json, std::set<std::size_t>& batch) {
  batch.insert(index);
  const boost::json::value row = client::parse_or_null(json);
  const auto text = [&row](std::string_view name) {
    return std::string(client::view_of(client::member(row, name)));
  };
  const std::string type = text("type");
  const std::string named = text(type == "vrf" ? "name" : "vrf");
  OfVrf& vrf = vrfs_[named.empty() ? vrf_ : named];
  if (type == "vrf" && !vrf.own) vrf.own = index;
  // The request names the default VRF, so that one must exist too.
  for (const auto& own : {vrf.own, vrfs_[vrf_].own})
    if (own) batch.insert(*own);

  ipam::Prefix place;
  if (const auto network = ipam::parse_prefix(text("cidr")); network && type == "network") {
    place = *network;
    vrf.networks.emplace(place, index);
    vrf.lengths.insert(place.length);
  } else if (const auto ip = ipam::parse_address(text(text("ip").empty() ? "start" : "ip"))) {
    place = {*ip, ipam::bits_of(ip->family)};
    batch.insert(vrf.addresses.emplace(std::pair(type, *ip), index).first->second);
  } else {
    return;
  }
  for (const int length : vrf.lengths) {
    if (length > place.length) break;
    ipam::Prefix around{place.base, length};
    around.base.value &= around.mask();
    if (const auto found = vrf.networks.find(around); found != vrf.networks.end())
      batch.insert(found->second);
  }
}

}  // namespace cli
