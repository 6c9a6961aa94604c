#include "api/import/unusable_values.hpp"

#include <fmt/format.h>

#include <string>

#include "api/core/metadata_warnings.hpp"
#include "api/import/import_rows.hpp"
#include "transfer/export/dhcp_settings.hpp"

namespace api {
namespace {

ipam::Family family_of_place(const ipam::Address& address) { return address.family; }
ipam::Family family_of_place(const ipam::Prefix& prefix) { return prefix.base.family; }

}  // namespace

void withhold_unusable_values(ImportPlan& plan, const ipam::StateMachine& state,
                              const Caller& caller, bool updates, bool is_strict) {
  using transfer::dhcp::SettingScope;
  if (!updates && !is_strict) return;
  for (transfer::Row& row : plan.rows) {
    // What a program has written must arrive, such as the hardware address of an InfiniBand host.
    const bool is_from_program = !transfer::revision_in(row.object).empty() || row.netbox_id ||
                                 row.hints.is_permanent || row.hints.is_lease();
    // `find` returns the metadata of the row's existing object in a VRF.
    const auto check = [&](auto& object, SettingScope scope, const auto& place, const auto& find) {
      std::erase_if(object.metadata, [&](const auto& entry) {
        const std::string& key = entry.first;
        const std::string defect = entry.second.empty() ? ""
                                                        : metadata_defect(key, entry.second, scope,
                                                                          family_of_place(place));
        if (defect.empty()) return false;
        const ipam::Vrf* const vrf = state.vrf(import_vrf_of(object.vrf));
        const ipam::Metadata stored =
            vrf != nullptr && caller.may_see(vrf->id) ? find(vrf->id) : ipam::Metadata();
        const std::string* const old = ipam::find_value(stored, key);
        if (!updates || old == nullptr || old->empty() ||
            !metadata_defect(key, *old, scope, family_of_place(place)).empty()) {
          if (is_strict && !is_from_program && (old == nullptr || *old != entry.second))
            plan.warnings.push_back({row.position,
                                     fmt::format("metadata.{} of {} cannot be {:?}, because {}",
                                                 key, ipam::to_string(place), entry.second, defect),
                                     row.source, "VALUE_INVALID"});
          return false;
        }
        plan.warnings.push_back(
            {row.position,
             fmt::format("metadata.{} of {} stays {:?} and does not become {:?}, because {}", key,
                         ipam::to_string(place), *old, entry.second, defect),
             row.source, "VALUE_INVALID"});
        return true;
      });
    };
    if (auto* const host = std::get_if<transfer::AllocationRow>(&row.object))
      check(*host, SettingScope::hosts, host->first, [&](ipam::VrfId vrf) {
        const auto held = state.allocation_of(host->first, vrf);
        return held ? ipam::metadata_of(*held) : ipam::Metadata();
      });
    if (auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
      check(*network, SettingScope::subnet, network->prefix, [&](ipam::VrfId vrf) {
        const ipam::Network* const held = state.network(network->prefix, vrf);
        return held != nullptr ? ipam::metadata_of(*held) : ipam::Metadata();
      });
    if (auto* const range = std::get_if<transfer::ReservationRow>(&row.object))
      check(*range, SettingScope::pool, range->first, [&](ipam::VrfId vrf) {
        const ipam::Reservation* const held = state.reservation_of(range->first, vrf);
        return held != nullptr ? held->metadata : ipam::Metadata();
      });
  }
}

}  // namespace api
