#include "api/import/known_subnets.hpp"

#include <algorithm>

#include "api/import/import_rows.hpp"
#include "ipam/index/access/permissions.hpp"
#include "transfer/rows/skipped_addresses.hpp"

namespace api {

std::optional<RowAddresses> addresses_of_row(const transfer::Object& object) {
  if (const auto* const host = std::get_if<transfer::AllocationRow>(&object))
    return RowAddresses{host->vrf, host->first, host->last,
                        host->has_network ? host->network.length : 0};
  if (const auto* const range = std::get_if<transfer::ReservationRow>(&object))
    return RowAddresses{range->vrf, range->first, range->last};
  return std::nullopt;
}

std::string vrf_name_or_default(const std::string& vrf) {
  return vrf.empty() ? std::string(ipam::vrf_default_name) : vrf;
}

const ipam::Vrf* visible_vrf(const ipam::StateMachine& state, const Caller& caller,
                             const std::string& name) {
  const ipam::Vrf* const vrf = state.vrf(import_vrf_of(name));
  return vrf != nullptr && caller.may_see(vrf->id) ? vrf : nullptr;
}

std::set<std::pair<std::string, ipam::Address>> gateways_from_hosts(
    const std::vector<transfer::Row>& rows) {
  std::set<std::pair<std::string, ipam::Address>> gateways;
  for (const transfer::Row& row : rows) {
    const auto* const host = std::get_if<transfer::AllocationRow>(&row.object);
    if (host != nullptr && row.hints.network_gateway)
      gateways.emplace(vrf_name_or_default(host->vrf), *row.hints.network_gateway);
  }
  return gateways;
}

bool may_edit_network(const ipam::StateMachine& state, const Caller& caller,
                      const ipam::Network& network) {
  const ipam::Role role =
      caller.has_grants ? caller.permissions(state).role_at(state.position(network)) : caller.role;
  return ipam::includes(role, ipam::Role::editor);
}

bool KnownSubnets::Subnet::is_container() const {
  return stored != nullptr ? stored->status() == ipam::NetworkStatus::container
                           : row->status == "container";
}

bool KnownSubnets::Subnet::is_usable(const ipam::Address& address) const {
  const ipam::UsableRange usable =
      ipam::usable_range(prefix, stored != nullptr ? stored->is_pool() : row->is_pool);
  return prefix.contains(address) && usable.first <= address && address <= usable.last;
}

bool KnownSubnets::Subnet::has_gateway(const ipam::Address& address) const {
  return (row != nullptr && row->gateway == address) ||
         (stored != nullptr && stored->gateway() == address);
}

std::uint32_t KnownSubnets::Subnet::quarantine_seconds() const {
  return std::max(stored != nullptr ? stored->quarantine_seconds : 0,
                  row != nullptr ? row->quarantine_seconds : 0);
}

void KnownSubnets::add(transfer::NetworkRow& row, bool is_made_for_hosts) {
  const ipam::Vrf* const vrf = visible(row.vrf);
  const ipam::Network* const stored = vrf ? state_.network(row.prefix, vrf->id) : nullptr;
  added_.try_emplace({vrf_name_or_default(row.vrf), row.prefix},
                     Subnet{row.prefix, stored, &row, is_made_for_hosts});
  lengths_.insert(row.prefix.length);
}

void KnownSubnets::add_networks_of(std::vector<transfer::Row>& rows) {
  for (transfer::Row& row : rows)
    if (auto* const network = std::get_if<transfer::NetworkRow>(&row.object)) add(*network, false);
}

std::optional<KnownSubnets::Subnet> KnownSubnets::around(const std::string& vrf_name,
                                                         const ipam::Address& address) const {
  const ipam::Vrf* const vrf = visible(vrf_name);
  const ipam::Network* const stored = vrf ? state_.network_of(address, vrf->id) : nullptr;
  for (const int length : lengths_) {
    if (stored != nullptr && length < stored->prefix.length) break;
    if (length > ipam::bits_of(address.family)) continue;
    const auto found =
        added_.find({vrf_name_or_default(vrf_name), transfer::prefix_around(address, length)});
    if (found != added_.end()) return found->second;
  }
  if (stored == nullptr) return std::nullopt;
  return Subnet{stored->prefix, stored};
}

bool KnownSubnets::may_edit(const ipam::Network& network) const {
  return may_edit_network(state_, caller_, network);
}

bool KnownSubnets::is_taken(const std::string& vrf_name, const ipam::Address& address) const {
  const ipam::Vrf* const vrf = visible(vrf_name);
  return vrf != nullptr && (state_.allocation_of(address, vrf->id) ||
                            state_.reservation_of(address, vrf->id) != nullptr);
}

bool KnownSubnets::is_protected(const std::string& vrf_name, const ipam::Address& address) const {
  const ipam::Vrf* const vrf = visible(vrf_name);
  if (vrf == nullptr) return false;
  const auto host = state_.allocation_of(address, vrf->id);
  return (host && !host->expires_at) || state_.reservation_of(address, vrf->id) != nullptr;
}

bool KnownSubnets::encloses_objects(const std::string& vrf_name, const ipam::Prefix& prefix) const {
  const std::string name = vrf_name_or_default(vrf_name);
  const auto next = added_.lower_bound({name, prefix});
  if (next != added_.end() && next->first.first == name && prefix.contains(next->first.second))
    return true;
  const ipam::Vrf* const vrf = visible(vrf_name);
  if (vrf == nullptr) return false;
  bool is_found = is_taken(vrf_name, prefix.base);
  const auto note = [&](const ipam::Address& address) {
    is_found = is_found || prefix.contains(address);
    return false;
  };
  state_.visit_networks_from(vrf->id, prefix,
                             [&](const ipam::Network& one) { return note(one.prefix.base); });
  const ipam::Network* const parent = state_.network_of(prefix.base, vrf->id);
  if (parent == nullptr) return is_found;
  if (const auto gateway = parent->gateway()) note(*gateway);
  state_.visit_allocations_in(parent->id, prefix.base,
                              [&](const ipam::Allocation& one) { return note(one.first); });
  state_.visit_reservations_in(parent->id, prefix.base.value,
                               [&](const ipam::Reservation& one) { return note(one.first); });
  return is_found;
}

const ipam::Vrf* KnownSubnets::visible(const std::string& name) const {
  return visible_vrf(state_, caller_, name);
}

bool ListedAddresses::has(const std::string& vrf, const ipam::Address& address) {
  if (by_vrf_.empty())  // Most imports never get here.
    for (const transfer::Row& row : rows_)
      if (const auto one = addresses_of_row(row.object))
        (void)by_vrf_[vrf_name_or_default(one->vrf)].add({one->address, one->last});
  return by_vrf_[vrf_name_or_default(vrf)].contains(address);
}

}  // namespace api
