#include "api/import/host_sites.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "api/import/import_rows.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace api {
namespace {

// Knows which networks will have a site after the import.
class NetworkSites {
 public:
  NetworkSites(const ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
               ipam::OnConflict on_conflict)
      : state_(state), caller_(caller) {
    for (const transfer::Row& row : plan.rows)
      if (const auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
        add(row, *network, on_conflict);
  }

  // Asks the most specific network, because an address inherits only from that one.
  bool has_site_around(const std::string& vrf_name, const ipam::Address& address) const {
    const ipam::Vrf* const vrf = readable_vrf(vrf_name);
    const ipam::Network* const stored = vrf ? state_.network_of(address, vrf->id) : nullptr;
    const int length_min = stored != nullptr ? stored->prefix.length : 0;
    if (const auto rows = of_rows_.find(vrf_name); rows != of_rows_.end())
      for (int length = ipam::bits_of(address.family); length >= length_min; --length) {
        ipam::Prefix prefix{address, length};
        prefix.base.value &= prefix.mask();
        if (const auto found = rows->second.find(prefix); found != rows->second.end())
          return found->second;
      }
    return stored != nullptr && has_site(*stored);
  }

  // Such a host must keep following its Location, or it would stay in its former one.
  bool is_stored_at_its_location(const std::string& vrf_name, const ipam::Address& address) const {
    const ipam::Vrf* const vrf = readable_vrf(vrf_name);
    const auto host = vrf ? state_.allocation_of(address, vrf->id) : std::nullopt;
    if (!host || !host->extras) return false;
    const std::string* const site = ipam::find_value(host->extras->metadata, ipam::site_key);
    const std::string* const location = ipam::find_value(host->extras->metadata, "location");
    return site != nullptr && location != nullptr && *site == *location;
  }

 private:
  static bool has_site(const ipam::Network& network) {
    const std::string* const site = ipam::find_value(ipam::metadata_of(network), ipam::site_key);
    return site != nullptr && !site->empty();
  }

  const ipam::Vrf* readable_vrf(const std::string& name) const {
    const ipam::Vrf* const vrf = state_.vrf(import_vrf_of(name));
    return vrf != nullptr && caller_.may_see(vrf->id) ? vrf : nullptr;
  }

  void add(const transfer::Row& row, const transfer::NetworkRow& network,
           ipam::OnConflict on_conflict) {
    const ipam::Vrf* const vrf = readable_vrf(network.vrf);
    const ipam::Network* const stored = vrf ? state_.network(network.prefix, vrf->id) : nullptr;
    const auto [entry, is_first] =
        of_rows_[network.vrf].try_emplace(network.prefix, stored != nullptr && has_site(*stored));
    if ((stored != nullptr || !is_first) && on_conflict != ipam::OnConflict::update) return;
    const std::string* site = ipam::find_value(row.column_values, ipam::site_key);
    if (site == nullptr) site = ipam::find_value(network.metadata, ipam::site_key);
    if (site != nullptr)
      entry->second = !site->empty();
    else if (ipam::has_field(row.resets, "metadata") ||
             ipam::has_field(row.resets, "metadata.site"))
      entry->second = false;
  }

  const ipam::StateMachine& state_;
  const Caller& caller_;
  std::map<std::string, std::map<ipam::Prefix, bool>> of_rows_;  // by the name of the VRF
};

}  // namespace

void drop_derived_sites(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
                        ipam::OnConflict on_conflict) {
  const auto is_marked = [](const transfer::Row& row) { return row.hints.derives(ipam::site_key); };
  if (std::ranges::none_of(plan.rows, is_marked)) return;
  const NetworkSites sites(plan, state, caller, on_conflict);
  const auto drop = [&sites](auto* object) {
    if (object != nullptr && sites.has_site_around(object->vrf, object->first) &&
        !sites.is_stored_at_its_location(object->vrf, object->first))
      object->metadata.erase(std::string(ipam::site_key));
  };
  for (transfer::Row& row : plan.rows) {
    if (std::erase(row.hints.derived, ipam::site_key) == 0) continue;
    drop(std::get_if<transfer::AllocationRow>(&row.object));
    drop(std::get_if<transfer::ReservationRow>(&row.object));
  }
}

}  // namespace api
