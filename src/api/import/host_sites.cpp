#include "api/import/host_sites.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "api/import/known_subnets.hpp"
#include "api/import/unapplied_values.hpp"
#include "ipam/model/catalog/network_values.hpp"
#include "ipam/model/plan_limits.hpp"
#include "ipam/rules/imports/derived_fields.hpp"
#include "transfer/rows/fields.hpp"

namespace api {
namespace {

// Returns nullptr unless the row is a host or a range.
ipam::Metadata* metadata_of_member(transfer::Row& row) {
  if (auto* const host = std::get_if<transfer::AllocationRow>(&row.object)) return &host->metadata;
  auto* const range = std::get_if<transfer::ReservationRow>(&row.object);
  return range != nullptr ? &range->metadata : nullptr;
}

// The metadata that all hosts of a new subnet have.
class SharedValues {
 public:
  void add(const transfer::Row& row, const ipam::Metadata& values, bool names_subnet) {
    narrow(of_all_, row, values);
    if (!row.hints.is_further_address) narrow(of_first_addresses_, row, values);
    is_named_ = is_named_ || names_subnet;
    if (first_row_ == nullptr) first_row_ = &row;
  }

  // A host may have another site than its network, unless its row also describes that network.
  // REQUIRES: add() has been called.
  void compare_with(const ipam::Network& existing, ImportPlan& plan) const {
    transfer::NetworkRow wanted;
    give_to(wanted.metadata);
    if (!is_named_) wanted.metadata.erase(std::string(ipam::site_key));
    std::erase_if(wanted.metadata, [&existing](const auto& entry) {
      return ipam::find_value(ipam::metadata_of(existing), entry.first) == nullptr;
    });
    warn_of_unapplied_values(plan, *first_row_, wanted, existing);
  }

  // REQUIRES: add() has been called.
  void give_to(ipam::Metadata& metadata) const {
    const auto copy = [&metadata](const ipam::Metadata& from, std::string_view key) {
      const std::string* const value = ipam::find_value(from, key);
      if (value != nullptr && metadata.size() < ipam::metadata_entries_max)
        metadata.emplace(key, *value);
    };
    copy(*of_all_, ipam::site_key);
    if (is_named_) copy(*of_all_, ipam::tenant_key);
    if (!of_first_addresses_ || ipam::find_value(metadata, ipam::vlan_key) != nullptr) return;
    // Columns such as "VID" and "VLAN Group" count as they would in the row of a network.
    std::vector<transfer::Field> fields;
    for (const auto& [key, value] : *of_first_addresses_)
      fields.push_back({key == "vid" ? key : "", value, key});
    transfer::Findings unused(0);
    const ipam::Metadata linked = transfer::metadata_of_fields(std::move(fields), nullptr, unused);
    if (!ipam::vlan_place_of(linked)) return;
    copy(linked, ipam::vlan_key);
    copy(linked, ipam::vlan_group_key);
  }

 private:
  static void narrow(std::optional<ipam::Metadata>& shared, const transfer::Row& row,
                     const ipam::Metadata& values) {
    if (!shared) shared = values;
    std::erase_if(*shared, [&](const auto& entry) {
      const auto other = values.find(entry.first);
      return !row.hints.follows_network || other == values.end() || other->second != entry.second ||
             (entry.first == ipam::site_key && row.hints.derives(ipam::site_key));
    });
  }

  const transfer::Row* first_row_ = nullptr;
  std::optional<ipam::Metadata> of_all_;
  std::optional<ipam::Metadata> of_first_addresses_;
  bool is_named_ = false;
};

// Knows the site, tenant and VLAN that each network will have after the import.
class NetworkValues {
 public:
  NetworkValues(const ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller,
                ipam::OnConflict on_conflict)
      : state_(state), caller_(caller) {
    for (const transfer::Row& row : plan.rows)
      if (const auto* const network = std::get_if<transfer::NetworkRow>(&row.object))
        add(row, *network, on_conflict);
  }

  // Asks the most specific network, because an address inherits only from that one.
  const ipam::Metadata& around(const RowAddresses& place) const {
    const ipam::Vrf* const vrf = readable_vrf(place.vrf);
    const ipam::Network* const stored = vrf ? state_.network_of(place.address, vrf->id) : nullptr;
    const int length_min = stored != nullptr ? stored->prefix.length : 0;
    if (const auto rows = of_rows_.find(place.vrf); rows != of_rows_.end())
      for (int length = ipam::bits_of(place.address.family); length >= length_min; --length) {
        const auto found = rows->second.find(transfer::prefix_around(place.address, length));
        if (found != rows->second.end()) return found->second;
      }
    return stored != nullptr ? ipam::metadata_of(*stored) : none_;
  }

  // Returns the metadata of the host or the range that has the row's address now.
  ipam::Metadata stored_for(const transfer::Row& row, const RowAddresses& place) const {
    const ipam::Vrf* const vrf = readable_vrf(place.vrf);
    if (vrf == nullptr) return {};
    if (std::holds_alternative<transfer::ReservationRow>(row.object)) {
      const ipam::Reservation* const range = state_.reservation_of(place.address, vrf->id);
      return range != nullptr ? range->metadata : none_;
    }
    const auto host = state_.allocation_of(place.address, vrf->id);
    return host ? ipam::metadata_of(*host) : none_;
  }

 private:
  const ipam::Vrf* readable_vrf(const std::string& name) const {
    return visible_vrf(state_, caller_, name);
  }

  void add(const transfer::Row& row, const transfer::NetworkRow& network,
           ipam::OnConflict on_conflict) {
    const ipam::Vrf* const vrf = readable_vrf(network.vrf);
    const ipam::Network* const stored = vrf ? state_.network(network.prefix, vrf->id) : nullptr;
    const auto [entry, is_first] = of_rows_[network.vrf].try_emplace(
        network.prefix, stored != nullptr ? ipam::metadata_of(*stored) : none_);
    if ((stored != nullptr || !is_first) && on_conflict != ipam::OnConflict::update) return;
    for (const std::string_view name : ipam::network_value_keys) {
      const std::string key(name);
      const std::string* value = ipam::find_value(row.column_values, key);
      if (value == nullptr) value = ipam::find_value(network.metadata, key);
      if (value != nullptr)
        entry->second[key] = *value;
      else if (ipam::has_field(row.resets, "metadata") ||
               ipam::has_field(row.resets, "metadata." + key))
        entry->second.erase(key);
    }
  }

  const ipam::StateMachine& state_;
  const Caller& caller_;
  const ipam::Metadata none_;
  std::map<std::string, std::map<ipam::Prefix, ipam::Metadata>> of_rows_;  // by the VRF's name
};

// A host whose site is its Location must keep following that, or it would stay in its former one.
bool keeps_derived_site(const transfer::Row& row, const ipam::Metadata& stored,
                        const ipam::Metadata& of_network) {
  const std::string* const inherited = ipam::find_value(of_network, ipam::site_key);
  if (inherited == nullptr || inherited->empty()) return true;
  const std::string* const site = ipam::find_value(stored, ipam::site_key);
  const std::string* const location = ipam::find_value(stored, "location");
  return std::holds_alternative<transfer::AllocationRow>(row.object) && site != nullptr &&
         location != nullptr && *site == *location;
}

}  // namespace

void describe_new_subnets(ImportPlan& plan, const ipam::StateMachine& state, const Caller& caller) {
  const auto follows = [](const transfer::Row& row) { return row.hints.follows_network; };
  if (std::ranges::none_of(plan.rows, follows)) return;
  KnownSubnets known(state, caller);
  known.add_networks_of(plan.rows);
  std::map<transfer::NetworkRow*, SharedValues> subnets;
  std::map<ipam::NetworkId, SharedValues> existing;
  for (transfer::Row& row : plan.rows) {
    const auto place = addresses_of_row(row.object);
    // The pools and routers that a reader adds have no cells.
    if (!place || (std::holds_alternative<transfer::ReservationRow>(row.object) && !follows(row)))
      continue;
    const auto subnet = known.around(place->vrf, place->address);
    if (!subnet || (subnet->row != nullptr && !subnet->row->is_implied)) continue;
    (subnet->stored != nullptr ? existing[subnet->stored->id] : subnets[subnet->row])
        .add(row, *metadata_of_member(row), place->length_min == subnet->prefix.length);
  }
  for (const auto& [id, values] : existing) values.compare_with(*state.network(id), plan);
  for (const auto& [subnet, values] : subnets) values.give_to(subnet->metadata);
}

void drop_values_of_networks(ImportPlan& plan, const ipam::StateMachine& state,
                             const Caller& caller, ipam::OnConflict on_conflict) {
  const auto is_marked = [](const transfer::Row& row) {
    return row.hints.follows_network || row.hints.derives(ipam::site_key);
  };
  if (std::ranges::none_of(plan.rows, is_marked)) return;
  const NetworkValues networks(plan, state, caller, on_conflict);
  const bool updates = on_conflict == ipam::OnConflict::update;
  for (transfer::Row& row : plan.rows) {
    if (!is_marked(row)) continue;
    const bool is_site_derived = std::erase(row.hints.derived, ipam::site_key) > 0;
    const auto place = addresses_of_row(row.object);
    if (!place) continue;
    ipam::Metadata& metadata = *metadata_of_member(row);
    const ipam::Metadata& of_network = networks.around(*place);
    const ipam::Metadata stored = networks.stored_for(row, *place);
    if (is_site_derived && !keeps_derived_site(row, stored, of_network))
      metadata.erase(std::string(ipam::site_key));
    for (const std::string_view name : ipam::network_value_keys) {
      const std::string key(name);
      if (!row.hints.follows_network || !ipam::repeats_value(metadata, of_network, key)) continue;
      // A row that is skipped is still compared with the value that its object has.
      if (!updates && stored.contains(key)) continue;
      metadata.erase(key);
      if (updates && row.resets.size() < ipam::resets_max) row.resets.push_back("metadata." + key);
    }
  }
}

}  // namespace api
