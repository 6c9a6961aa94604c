#include "ipam/write_warnings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "ipam/grant_warnings.hpp"
#include "ipam/index/access/permissions.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/model/versions.hpp"
#include "ipam/release_warnings.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"
#include "ipam/subnet_warnings.hpp"
#include "ipam/twin_warnings.hpp"

namespace ipam {

struct BeforeWrite {
  struct EditedNetwork {
    Prefix prefix = {};
    std::optional<Address> gateway = {};
    std::optional<VlanPlace> place = {};  // This is only set if the write may change it.
    VlanId vlan = {};
    std::string vlan_name = {};
    bool is_vlan_implicit = true;
    bool may_change_vlan = false;
    bool states_vlan = false;  // The request says which VLAN the network gets.
  };
  // A host that may pass to another network.
  struct PassingHost {
    AllocationId id = {};
    NetworkId from = {};
    std::optional<std::size_t> moved_by = {};  // the operation that allocates its new address
  };

  // The hosts that were recently seen in a pool whose network is deleted.
  struct PoolClients {
    ReservationId pool = {};
    Prefix network = {};
    std::size_t count = 0;
  };

  Counters counters = {};   // Objects with these or higher ids are new.
  bool is_limited = false;  // The caller cannot read all VRFs.
  bool is_bulk = false;
  bool checks_only_vlans = false;   // The write makes no other mistake.
  bool is_nesting_decided = false;  // The decision's warning then replaces check_enclosure().
  std::map<AllocationId, MacNumber> edited_hosts = {};
  std::set<std::tuple<NetworkId, Address, MacNumber, std::string>> released_hosts = {};
  std::map<std::pair<NetworkId, MacNumber>, AllocationId> released_macs = {};
  std::set<ReservationId> edited_reservations = {};
  std::map<std::pair<VrfId, Address>, Address> pools = {};  // edited or deleted, by last address
  std::map<NetworkId, EditedNetwork> networks = {};
  std::vector<std::size_t> from_reservations = {};  // the operations that name a reservation
  std::set<Address> adopted = {};
  std::vector<PassingHost> passing_hosts = {};
  std::map<NetworkId, Metadata> left_networks = {};  // It has the `from` of each passing host.
  std::vector<PoolClients> pool_clients = {};
  std::vector<std::pair<Prefix, Reservation>> covered_reservations = {};  // by new subnets
  std::size_t observations_read = 0;
  std::vector<TwinPair> twins = {};
  bool shares_vlans = false;  // The request asks for new networks in the VLANs of old ones.
};

namespace {

constexpr std::string_view gateway_reason = "GATEWAY_ADDRESS";
constexpr std::string_view vacated_reason = "VACATED_ADDRESS";
constexpr std::string_view duplicate_mac_reason = "DUPLICATE_MAC";
constexpr std::string_view pool_lease_reason = "MAC_IN_POOL";
constexpr std::string_view pool_host_reason = "HOST_IN_POOL";
constexpr std::string_view enclosure_reason = "ENCLOSES_NETWORK";
constexpr std::string_view left_vlan_reason = "LEAVES_VLAN";
constexpr std::string_view lost_label_reason = "LOSES_LABEL";
constexpr std::string_view pool_clients_reason = "POOL_HAS_CLIENTS";
constexpr std::string_view unusable_gateway_reason = "GATEWAY_NOT_USABLE";
constexpr std::string_view shared_vlan_reason = "SHARED_VLAN";
constexpr std::string_view covered_reservation_reason = "COVERS_RESERVATION";

constexpr std::array host_label_keys = {site_key, tenant_key};

// A warning is not counted against the cost of a command, so its searches need limits of their own.
constexpr std::size_t warning_records_max = 65'536;
// Routers can share one virtual MAC address across all networks.
constexpr std::size_t mac_holders_max = 1000;
// These keep the headers short.
constexpr std::size_t separate_warnings_max = 3;
constexpr std::size_t warning_examples_max = 10;
constexpr std::size_t example_bytes_max = 200;  // A list ends with the example that reaches this.
constexpr std::size_t warning_characters_max = 500;

// ---- the earlier state ----

template <class Body>
bool may_cause_warning(const Body& body) {
  // Automatic allocation skips gateways and pools, so it can only repeat a MAC address.
  if constexpr (std::is_same_v<Body, Allocate>)
    return body.options && (body.options->ip || body.options->reservation ||
                            find_value(body.options->metadata, mac_key) != nullptr);
  if constexpr (std::is_same_v<Body, UpdateAllocation>) return body.metadata.has_value();
  return std::is_same_v<Body, CreateReservation> || std::is_same_v<Body, UpdateReservation> ||
         std::is_same_v<Body, CreateNetwork> || std::is_same_v<Body, UpdateNetwork> ||
         std::is_same_v<Body, DeleteNetwork> || std::is_same_v<Body, Transaction> ||
         std::is_same_v<Body, CreateGrant>;
}

bool fills_vlans(const CommandBody& body) {
  if (const auto* const label = std::get_if<UpdateLabel>(&body)) return label->into != LabelId();
  return std::holds_alternative<SplitNetwork>(body) || std::holds_alternative<CarveNetworks>(body);
}

std::string_view label_in(const Metadata& metadata, std::string_view key) {
  const std::string* const value = find_value(metadata, key);
  return value != nullptr ? std::string_view(*value) : std::string_view();
}

// Metadata that replaces all keys and repeats the VID does not choose a VLAN.
bool states_vlan(const UpdateNetwork& edit, const Network& network) {
  if (edit.vlan) return true;
  if (!edit.metadata) return false;
  const auto entry = edit.metadata->entries.find(std::string(vlan_key));
  if (entry == edit.metadata->entries.end()) return false;
  const std::string* const vid = find_value(metadata_of(network), vlan_key);
  return !edit.metadata->clears || vid == nullptr || entry->second != *vid;
}

// Notes what one operation changes. `target` is the number in the id of its object.
struct OperationNotes {
  const StateMachine& state;
  BeforeWrite& before;
  std::size_t index = 0;
  std::uint64_t target = 0;

  void operator()(const Allocate& command) const {
    if (!command.options) return;
    const AllocateOptions& options = *command.options;
    if (options.reservation) before.from_reservations.push_back(index);
    if (options.ip && options.adopts == true) before.adopted.insert(*options.ip);
  }
  void operator()(const UpdateAllocation& edit) const {
    if (!edit.metadata) return;
    if (const auto host = state.allocation(AllocationId(target)))
      before.edited_hosts.emplace(host->id, planned_mac_of(*host));
  }
  void operator()(const Release& release) const {
    const auto host = state.allocation(AllocationId(target));
    if (!host) return;
    if (release.is_move && index > 0 && note_labels(*state.network(host->network_id)))
      before.passing_hosts.push_back({host->id, host->network_id, index - 1});
    const MacNumber mac = planned_mac_of(*host);
    before.released_hosts.emplace(host->network_id, host->first, mac, host->hostname);
    before.released_macs.emplace(std::pair(host->network_id, mac), host->id);
  }
  void operator()(const UpdateReservation&) const { note_reservation(); }
  void operator()(const DeleteReservation&) const { note_reservation(); }
  void operator()(const CreateNetwork& command) const {
    const Vrf* const vrf = state.vrf(command.vrf);
    if (vrf == nullptr) return;
    if (command.like && command.like->keeps_vlans) before.shares_vlans = true;
    note_hosts_in(vrf->id, command.prefix);
    for (Reservation& range : reservations_under(state, vrf->id, command.prefix))
      before.covered_reservations.emplace_back(command.prefix, std::move(range));
  }
  void operator()(const DeleteNetwork& command) const {
    const Network* const network = state.network(NetworkId(target));
    if (network == nullptr) return;
    if (command.to_parent) note_hosts_in(network->vrf, network->prefix);
    note_pool_clients(*network);
  }
  void operator()(const UpdateNetwork& edit) const {
    const Network* const network = state.network(NetworkId(target));
    if (network == nullptr) return;
    if (edit.prefix && edit.prefix->length < network->prefix.length)
      note_hosts_in(network->vrf, *edit.prefix);
    BeforeWrite::EditedNetwork& noted = before.networks[network->id];
    noted.prefix = network->prefix;
    noted.gateway = network->gateway();
    if (!edit.metadata && !edit.vlan) return;
    noted.may_change_vlan = true;
    noted.place = vlan_place_of(metadata_of(*network));
    noted.states_vlan = noted.states_vlan || states_vlan(edit, *network);
    const Vlan* const vlan = state.catalog().vlan_of(*network);
    if (vlan == nullptr) return;
    noted.vlan = vlan->id;
    noted.vlan_name = vlan->name;
    noted.is_vlan_implicit = vlan->is_implicit;
  }
  void operator()(const auto&) const {}

  // Returns false if the network's hosts have no label to lose.
  bool note_labels(const Network& network) const {
    const Metadata& metadata = metadata_of(network);
    const auto is_set = [&](std::string_view key) { return !label_in(metadata, key).empty(); };
    if (std::ranges::none_of(host_label_keys, is_set)) return false;
    before.left_networks.try_emplace(network.id, metadata);
    return true;
  }

  // Notes those hosts in the prefix that belong to the smallest network which contains it.
  void note_hosts_in(VrfId vrf, const Prefix& prefix) const {
    const Network* home = nullptr;
    state.for_each_network_containing(vrf, prefix, [&home](const Network& one) { home = &one; });
    if (home == nullptr || !note_labels(*home)) return;
    state.visit_allocations_in(home->id, prefix.base, [&](const Allocation& host) {
      if (!prefix.contains(host.first) || before.passing_hosts.size() >= warning_records_max)
        return false;
      before.passing_hosts.push_back({host.id, home->id});
      return true;
    });
  }

  void note_pool_clients(const Network& network) const {
    const Day today = day_of(state.counters().now);
    state.visit_reservations_in(network.id, 0, [&](const Reservation& pool) {
      if (!is_dhcp_pool(pool)) return true;
      BeforeWrite::PoolClients clients{pool.id, network.prefix};
      state.visit_observations(network.vrf, pool.first, [&](const Observation& seen) {
        if (pool.last < seen.address) return false;
        if (is_recent(seen.last_seen, today) && (seen.released_on == 0 || is_leaving(seen)))
          ++clients.count;
        return ++before.observations_read < warning_records_max;
      });
      if (clients.count > 0) before.pool_clients.push_back(clients);
      return before.observations_read < warning_records_max;
    });
  }

  void note_reservation() const {
    const Reservation* const range = state.reservation(ReservationId(target));
    if (range == nullptr) return;
    before.edited_reservations.insert(range->id);
    if (is_dhcp_pool(*range))
      before.pools[{state.network(range->network_id)->vrf, range->last}] = range->first;
  }
};

std::uint64_t target_number_of(const CommandBody& body) {
  const auto number_of = [](const auto& command) -> std::uint64_t {
    if constexpr (requires { command.id.value(); })
      return command.id.value();
    else
      return 0;
  };
  return std::visit(number_of, body);
}

// A reference such as $0.id to an edit names that edit's object. Others lead to new objects.
void note_operations(const StateMachine& state, const Transaction& transaction,
                     BeforeWrite& before) {
  before.is_bulk = transaction.omits_results;
  std::vector<std::uint64_t> targets;
  for (const Operation& operation : transaction.operations) {
    std::uint64_t target = target_number_of(operation.body);
    for (const Reference& reference : operation.references) {
      if (reference.into != OperationField::id) continue;
      const bool is_known =
          reference.field == ResultField::id && reference.operation < targets.size();
      target = is_known ? targets[reference.operation] : 0;
    }
    std::visit(OperationNotes{state, before, targets.size(), target}, operation.body);
    targets.push_back(target);
  }
}

// ---- the end result ----

std::string range_in_warning(const auto& object) {
  return to_string(object.first) +
         (object.last == object.first ? "" : "-" + to_string(object.last));
}

std::string host_in_warning(const Allocation& host) {
  return range_in_warning(host) + (host.hostname.empty() ? "" : " (" + host.hostname + ")");
}

// Counts strings, and keeps the first few.
struct Examples {
  std::vector<std::string> first = {};
  std::size_t count = 0;
  std::size_t bytes = 0;

  void add(std::string text) {
    if (count++ >= warning_examples_max || bytes >= example_bytes_max) return;
    bytes += text.size();
    first.push_back(std::move(text));
  }
  std::string listed() const {
    return fmt::format(
        "{}{}", fmt::join(first, ", "),
        count > first.size() ? fmt::format(" and {} more", count - first.size()) : std::string());
  }
};

// Judges one write. Each check_ function is one rule.
class WriteReview {
 public:
  WriteReview(const BeforeWrite& before, const StateMachine& state, const Outcome& outcome)
      : before_(before), state_(state) {
    const auto* const outcomes = std::get_if<Outcomes>(&outcome);
    for (const std::size_t index : before.from_reservations) {
      const Outcome& own = outcomes != nullptr ? outcomes->of_operations.at(index) : outcome;
      if (const auto* const host = std::get_if<Allocation>(&own))
        from_reservations_.insert(host->id);
    }
    for (const auto& [id, from, moved_by] : before.passing_hosts) {
      const auto* const moved =
          moved_by && outcomes != nullptr
              ? std::get_if<Allocation>(&outcomes->of_operations.at(*moved_by))
              : nullptr;
      former_networks_.emplace(moved != nullptr ? moved->id : id, from);
    }
  }

  // `merged` is the label that remains after a merge, or nullptr.
  void judge(const std::vector<Change>& changes, const Label* merged) {
    if (!before_.shares_vlans) check_shared_vlans(changes, merged);
    if (before_.checks_only_vlans) return;
    std::set<AllocationId> hosts;
    std::set<ReservationId> ranges;
    std::set<NetworkId> new_networks;
    for (const Change& change : changes) {
      if (const auto* const put = std::get_if<NetworkPut>(&change); put && is_new(put->network.id))
        new_networks.insert(put->network.id);
      if (const auto* const put = std::get_if<AllocationPut>(&change))
        if (is_new(put->allocation.id) || before_.edited_hosts.contains(put->allocation.id))
          hosts.insert(put->allocation.id);
      if (const auto* const put = std::get_if<ReservationPut>(&change))
        if (is_new(put->reservation.id) ||
            before_.edited_reservations.contains(put->reservation.id))
          ranges.insert(put->reservation.id);
    }
    for (const AllocationId id : hosts)
      if (const auto host = state_.allocation(id)) judge_host(*host);
    for (const ReservationId id : ranges)
      if (const Reservation* const range = state_.reservation(id); range && is_dhcp_pool(*range))
        check_covered_hosts(*range);
    for (const auto& [id, earlier] : before_.networks)
      if (const Network* const network = state_.network(id)) {
        if (!before_.is_nesting_decided) check_enclosure(*network, earlier.prefix);
        check_vlan(*network, earlier);
        if (network->gateway() != earlier.gateway) check_new_gateway(*network);
      }
    for (const NetworkId id : new_networks)
      if (const Network* const network = state_.network(id)) check_new_gateway(*network);
    warn_of_pool_hosts();
    warn_of_vlan_moves();
    warn_of_lost_labels();
    warn_of_pool_clients();
    warn_of_covered_reservations();
  }

  // More than a few warnings with one reason become one that lists the other subjects.
  void add_to(std::vector<Warning>& warnings) const {
    for (const auto& [reason, found] : found_) {
      if (found.later_subjects.count < separate_warnings_max) {
        for (const std::string& text : found.texts) warnings.emplace_back(text, reason);
        continue;
      }
      warnings.emplace_back(fmt::format("{} Similar warnings apply to {}.", found.texts.front(),
                                        found.later_subjects.listed()),
                            reason);
    }
  }

 private:
  struct Found {
    std::vector<std::string> texts = {};
    Examples later_subjects = {};
  };
  struct VlanMove {
    const BeforeWrite::EditedNetwork* earlier = nullptr;
    Examples networks = {};
  };
  using PoolLeases = std::map<MacNumber, std::set<Address>>;

  template <class Id>
  bool is_new(Id id) const {
    return id.value() >= before_.counters.*id_counter<Id>;
  }
  bool may_read_more() { return ++records_read_ < warning_records_max; }

  void warn(std::string_view reason, std::string subject, const std::string& text) {
    Found& found = found_[reason];
    if (!found.texts.empty()) found.later_subjects.add(std::move(subject));
    if (found.texts.size() < separate_warnings_max)
      found.texts.push_back(fmt::format("{:.{}}", text, warning_characters_max));
  }

  void judge_host(const Allocation& host) {
    const MacNumber mac = planned_mac_of(host);
    if (!is_new(host.id)) {
      if (mac != 0 && mac != before_.edited_hosts.at(host.id)) check_duplicate_mac(host, mac);
      return;
    }
    if (before_.released_hosts.contains({host.network_id, host.first, mac, host.hostname})) return;
    const Network& network = *state_.network(host.network_id);
    check_gateway(host, network);
    check_vacated(host, network);
    if (mac == 0) return check_forced_host(host, network);
    check_duplicate_mac(host, mac);
    check_pool_lease(host, mac, network);
  }

  // The host may be the router, so this gives no advice.
  void check_gateway(const Allocation& host, const Network& network) {
    const auto gateway = network.gateway();
    if (!gateway || *gateway < host.first || host.last < *gateway) return;
    warn(gateway_reason, to_string(*gateway),
         fmt::format("{} is the gateway of {}.", to_string(*gateway), to_string(network.prefix)));
  }

  // check_gateway() reports a host of the same write.
  // The first address of an IPv6 network is the anycast address of its routers (RFC 4291 §2.6.1).
  void check_usable_gateway(const Network& network) {
    const auto gateway = network.gateway();
    if (!gateway || gateway->family != Family::ipv4) return;
    const UsableRange usable = usable_range(network.prefix, network.is_pool());
    if (usable.first <= *gateway && *gateway <= usable.last) return;
    warn(unusable_gateway_reason, to_string(network.prefix),
         fmt::format("The gateway {} is the {} address of {}, which a router cannot use.",
                     to_string(*gateway), *gateway < usable.first ? "network" : "broadcast",
                     to_string(network.prefix)));
  }

  void warn_of_pool_clients() {
    std::map<Prefix, std::size_t> counts;
    for (const BeforeWrite::PoolClients& clients : before_.pool_clients)
      if (state_.reservation(clients.pool) == nullptr) counts[clients.network] += clients.count;
    for (const auto& [network, count] : counts)
      warn(pool_clients_reason, to_string(network),
           fmt::format("{} {} recently seen in the DHCP pools of {}, which end with that network.",
                       count, count == 1 ? "client was" : "clients were", to_string(network)));
  }

  void warn_of_covered_reservations() {
    for (const auto& [prefix, range] : before_.covered_reservations)
      if (state_.reservation(range.id) != nullptr)
        warn(covered_reservation_reason, range_in_warning(range),
             fmt::format("{} covers the reservation {}{}, whose addresses stay reserved.",
                         to_string(prefix), range_in_warning(range),
                         range.reason.empty() ? "" : fmt::format(" ({:.60})", range.reason)));
  }

  std::optional<VlanPlace> earlier_place_of(NetworkId id) const {
    const auto edited = before_.networks.find(id);
    return edited != before_.networks.end() ? edited->second.place : std::nullopt;
  }

  // Two subnets of one family in a VLAN are allowed, but usually come from a mistyped VID.
  void check_shared_vlans(const std::vector<Change>& changes, const Label* merged) {
    std::map<NetworkId, VlanPlace> joined;
    for (const Change& change : changes) {
      const auto* const put = std::get_if<NetworkPut>(&change);
      const Network* const network = put != nullptr ? state_.network(put->network.id) : nullptr;
      const auto place = network != nullptr ? vlan_place_of(metadata_of(*network)) : std::nullopt;
      if (!place) continue;
      const auto edited = before_.networks.find(network->id);
      if (is_new(network->id) || (merged != nullptr && merged->name == place->group) ||
          (edited != before_.networks.end() && edited->second.may_change_vlan &&
           edited->second.place != place))
        joined.emplace(network->id, *place);
    }
    std::set<std::pair<VlanPlace, Family>> reported;
    const auto is_older = [&](const Network& other) { return !joined.contains(other.id); };
    for (const auto& [id, place] : joined) {
      const Network& network = *state_.network(id);
      const Network* other = neighbor_in_vlan(state_, network, is_older);
      const bool has_older = other != nullptr;
      const auto was_apart = [&, earlier = earlier_place_of(id)](const Network& one) {
        return !earlier || earlier_place_of(one.id) != earlier;
      };
      if (!has_older && merged == nullptr) other = neighbor_in_vlan(state_, network, was_apart);
      if (other == nullptr || !reported.emplace(place, network.prefix.base.family).second) continue;
      const std::string own = to_string(network.prefix), rival = to_string(other->prefix);
      warn(shared_vlan_reason, to_string(place),
           has_older ? fmt::format("{} already has the network {}, and {} shares that VLAN.",
                                   to_string(place), rival, own)
                     : fmt::format("{} and {} share {}.", own, rival, to_string(place)));
    }
  }

  void check_new_gateway(const Network& network) {
    check_usable_gateway(network);
    const auto gateway = network.gateway();
    if (!gateway) return;
    const auto host = state_.allocation_of(*gateway, network.vrf);
    if (!host || is_new(host->id)) return;
    warn(gateway_reason, to_string(*gateway),
         fmt::format("The gateway of {} is the address of the host {}.", to_string(network.prefix),
                     host_in_warning(*host)));
  }

  // A former pool address was refused unless the request overrode that.
  void check_vacated(const Allocation& host, const Network& network) {
    if (before_.adopted.contains(host.first)) return;
    state_.visit_vacated(network.vrf, {host.first, host.last}, [&](const VacatedRange& part) {
      if (part.cause == VacatedBy::pool || network.gateway() == part.first) return may_read_more();
      warn(vacated_reason, to_string(part.first),
           fmt::format("{}, and is vacated through {}. Unless this is the same device or it has "
                       "left, choose another address.",
                       vacated_origin({part.vrf, part.first, part.first, part.cause}),
                       date_text(part.last_day)));
      return false;
    });
  }

  std::optional<Allocation> oldest_rival(const Allocation& host, MacNumber mac) {
    std::optional<Allocation> found;
    std::size_t visits = 0;
    const Term term = Term::metadata(mac_key, mac_text(mac)).value();
    state_.catalog().terms(Table::allocations).visit(term, 0, [&](std::uint64_t id) {
      if (id == host.id.value()) return true;
      auto other = state_.allocation(AllocationId(id));
      if (other && other->network_id == host.network_id && planned_mac_of(*other) == mac)
        found = std::move(other);
      return !found && ++visits < mac_holders_max && may_read_more();
    });
    return found;
  }

  void check_duplicate_mac(const Allocation& host, MacNumber mac) {
    const auto rival = oldest_rival(host, mac);
    if (!rival) return;
    // If the write gave the MAC address to both hosts, only the newer one gets the warning.
    const auto edited = before_.edited_hosts.find(rival->id);
    const bool is_given =
        is_new(rival->id) || (edited != before_.edited_hosts.end() && edited->second != mac);
    if (is_given && host.id < rival->id) return;
    // The oldest host gets the DHCP reservation. A move makes a host the newest, which changes
    // nothing if it was already behind its rival.
    const auto moved = before_.released_macs.find({host.network_id, mac});
    const bool is_moved = moved != before_.released_macs.end();
    if (!is_given && is_moved && rival->id < moved->second) return;
    const std::string address = to_string(host.first);
    warn(duplicate_mac_reason, address,
         is_moved ? fmt::format("The DHCP reservation of {} may pass to {}, which has the same MAC "
                                "address. Release one of them or change its MAC address.",
                                address, host_in_warning(*rival))
                  : fmt::format("The MAC address {} of {} is already used by {}.", mac_text(mac),
                                address, host_in_warning(*rival)));
  }

  // A DHCP subnet is the outermost network with the tag, together with its subnets.
  const Network& dhcp_subnet_of(const Network& network) const {
    const Network* subnet = nullptr;
    state_.for_each_network_containing(network.vrf, network.prefix, [&](const Network& around) {
      if (subnet == nullptr && std::ranges::contains(around.tags, dhcp_pool_tag)) subnet = &around;
    });
    return *(subnet != nullptr ? subnet : &network);
  }

  void visit_hosts_in(const Reservation& pool, VrfId vrf, const auto& visit) {
    const auto holder = state_.allocation_of(pool.first, vrf);
    const Address from = holder ? holder->first : pool.first;
    state_.visit_allocations_in(pool.network_id, from, [&](const Allocation& host) {
      if (pool.last < host.first) return false;
      visit(host);
      return may_read_more();
    });
  }

  void add_leases(const Reservation& pool, VrfId vrf, PoolLeases& leases) {
    const Day today = day_of(state_.counters().now);
    state_.visit_observations(vrf, pool.first, [&](const Observation& seen) {
      if (pool.last < seen.address) return false;
      if (seen.released_on != 0) return may_read_more();
      if (is_recent(seen.last_seen, today)) leases[seen.mac].insert(seen.address);
      if (is_recent(seen.other_mac_seen, today)) leases[seen.other_mac].insert(seen.address);
      return may_read_more();
    });
    visit_hosts_in(pool, vrf, [&](const Allocation& host) {
      leases[planned_mac_of(host)].insert(host.first);
    });
  }

  PoolLeases& leases_in(const Network& subnet) {
    const auto [entry, is_first] = leases_.try_emplace(subnet.id);
    PoolLeases& leases = entry->second;
    if (!is_first) return leases;
    state_.visit_networks_within(subnet.vrf, subnet.prefix, [&](const Network& network) {
      state_.visit_reservations_in(network.id, 0, [&](const Reservation& range) {
        if (is_dhcp_pool(range)) add_leases(range, subnet.vrf, leases);
        return may_read_more();
      });
      return may_read_more();
    });
    return leases;
  }

  // The allocation becomes a DHCP reservation, which is wrong for a floating address.
  void check_pool_lease(const Allocation& host, MacNumber mac, const Network& network) {
    const auto seen = state_.observation(host.first, network.vrf);
    if (!seen || (seen->mac != mac && seen->other_mac != mac)) return;
    if (host.first.family != Family::ipv4 || is_unsynchronized(state_, host)) return;
    const std::set<Address>& leased = leases_in(dhcp_subnet_of(network))[mac];
    Examples others;
    for (const Address& address : leased) {
      if (address != host.first) others.add(to_string(address));
      if (others.count == warning_examples_max) break;
    }
    if (others.count == 0) return;
    others.count = leased.size() - leased.count(host.first);
    warn(pool_lease_reason, to_string(host.first),
         fmt::format("{1}, the MAC address of {0}, also has {2} in a DHCP pool, so DHCP "
                     "synchronization can move that host to {0}. To prevent this, set the "
                     "metadata dhcp.sync=off on the allocation.",
                     to_string(host.first), mac_text(mac), others.listed()));
  }

  // A pool never leases the gateway's address.
  void note_pool_host(const Reservation& pool, const Allocation& host, const Network& network) {
    if (is_identified_by_duid(host)) return;
    if (host.first != host.last || network.gateway() != host.first)
      pool_hosts_[pool.id].emplace(host.first, host.id);
  }

  // An allocation from a reservation has the decision's warning about pools instead.
  void check_forced_host(const Allocation& host, const Network& network) {
    if (from_reservations_.contains(host.id)) return;
    const Reservation* const around = state_.reservation_of(host.first, network.vrf);
    const U128 from = (around != nullptr ? around->first : host.first).value;
    state_.visit_reservations_in(network.id, from, [&](const Reservation& range) {
      if (host.last < range.first) return false;
      if (is_dhcp_pool(range)) note_pool_host(range, host, network);
      return may_read_more();
    });
  }

  void check_covered_hosts(const Reservation& pool) {
    const Network& network = *state_.network(pool.network_id);
    const auto was_in_pool = [&](const Allocation& host) {
      const auto earlier = before_.pools.lower_bound({network.vrf, host.first});
      return earlier != before_.pools.end() && earlier->first.first == network.vrf &&
             earlier->second <= host.last;
    };
    visit_hosts_in(pool, network.vrf, [&](const Allocation& host) {
      if (planned_mac_of(host) == 0 && !was_in_pool(host) && !from_reservations_.contains(host.id))
        note_pool_host(pool, host, network);
    });
  }

  void warn_of_pool_hosts() {
    for (const auto& [pool, hosts] : pool_hosts_) {
      Examples named;
      for (const auto& [address, id] : hosts)
        if (named.count < warning_examples_max)
          named.add(host_in_warning(state_.allocation(id).value()));
      named.count = hosts.size();
      const std::string range = range_in_warning(*state_.reservation(pool));
      const std::string& reason = state_.reservation(pool)->reason;
      warn(pool_host_reason, range,
           fmt::format("The DHCP pool {}{} covers {} without a MAC address: {}.", range,
                       reason.empty() ? "" : fmt::format(" ({:.60})", reason),
                       named.count == 1 ? "a host" : fmt::format("{} hosts", named.count),
                       named.listed()));
    }
  }

  void check_enclosure(const Network& network, const Prefix& earlier) {
    if (network.prefix.length >= earlier.length || state_.allocation_count_in(network.id) == 0)
      return;
    Examples enclosed;
    state_.visit_children_of(network.id, network.prefix.base, [&](const Network& child) {
      if (!earlier.contains(child.prefix)) enclosed.add(to_string(child.prefix));
      return may_read_more();
    });
    if (enclosed.count == 0) return;
    warn(enclosure_reason, to_string(network.prefix),
         fmt::format("Enlarging {}, which has hosts, to {} makes {} its {}.", to_string(earlier),
                     to_string(network.prefix), enclosed.listed(),
                     enclosed.count == 1 ? "subnet" : "subnets"));
  }

  // A bulk change does not name the VLANs that its networks have, so it always gets the warning.
  void check_vlan(const Network& network, const BeforeWrite::EditedNetwork& earlier) {
    if (!earlier.place || (earlier.states_vlan && !before_.is_bulk)) return;
    const auto place = vlan_place_of(metadata_of(network));
    const Vlan* const vlan = state_.catalog().vlan_of(network);
    if (place == earlier.place || (vlan != nullptr && vlan->id == earlier.vlan)) return;
    VlanMove& move = vlan_moves_[{*earlier.place, place}];
    move.earlier = &earlier;
    move.networks.add(to_string(network.prefix));
  }

  // Returns a string such as "VLAN 50 in Leeds (guest)". The VID and the group come from the
  // network's own metadata. A limited caller learns no more, because VLANs span VRFs.
  std::string vlan_in_warning(const VlanPlace& place, const std::string& name, bool is_created) {
    std::string title = to_string(place) + (place.group.empty() ? " without a group" : "");
    if (before_.is_limited) return title;
    if (is_created) return "a new " + title;
    return name.empty() ? title : fmt::format("{} ({})", title, name);
  }

  void warn_of_vlan_moves() {
    for (const auto& [places, move] : vlan_moves_) {
      const auto& [from, to] = places;
      const bool is_one = move.networks.count == 1;
      const std::string subject =
          is_one ? move.networks.listed() : fmt::format("{} networks", move.networks.count);
      std::string end = fmt::format("and {} no VLAN afterwards", is_one ? "has" : "have");
      if (to) {
        const Vlan* const vlan = state_.catalog().vlan(*to);
        end = "for " + vlan_in_warning(*to, vlan ? vlan->name : "", vlan && is_new(vlan->id));
      }
      std::string text = fmt::format("{} {} {} {}.", subject, is_one ? "leaves" : "leave",
                                     vlan_in_warning(from, move.earlier->vlan_name, false), end);
      // An implicit VLAN ends with its last network.
      if (!before_.is_bulk && !before_.is_limited && !move.earlier->is_vlan_implicit &&
          state_.catalog().vlan(move.earlier->vlan) != nullptr)
        text +=
            fmt::format(" To keep the previous VLAN, set vlan: {}.", to_string(move.earlier->vlan));
      warn(left_vlan_reason, is_one ? subject : subject + " of " + to_string(from), text);
    }
  }

  // Most hosts only inherit their site and tenant. Another site is the usual purpose of a move.
  void warn_of_lost_labels() {
    std::map<std::tuple<NetworkId, std::string_view, std::string_view>, Examples> losers;
    for (const auto& [id, from] : former_networks_) {
      const auto host = state_.allocation(id);
      if (!host || host->network_id == from) continue;
      const Metadata& offered = metadata_of(*state_.network(host->network_id));
      for (const std::string_view key : host_label_keys) {
        const std::string_view former = label_in(before_.left_networks.at(from), key);
        const std::string_view next = label_in(offered, key);
        const bool is_lost = key == tenant_key ? next != former : next.empty();
        if (is_lost && !former.empty() && label_in(metadata_of(*host), key).empty())
          losers[{host->network_id, key, former}].add(host_in_warning(*host));
      }
    }
    for (const auto& [loss, hosts] : losers) {
      const auto& [to, key, former] = loss;
      const std::string cidr = to_string(state_.network(to)->prefix);
      warn(lost_label_reason, cidr,
           fmt::format("These hosts lose the {} {:.100}, unless you set it on them or on their new "
                       "network {}: {}.",
                       key, former, cidr, hosts.listed()));
    }
  }

  const BeforeWrite& before_;
  const StateMachine& state_;
  std::size_t records_read_ = 0;
  std::set<AllocationId> from_reservations_;
  std::map<AllocationId, NetworkId> former_networks_;  // of the passing hosts, by their IDs now
  std::map<NetworkId, PoolLeases> leases_;             // by DHCP subnet
  std::map<ReservationId, std::map<Address, AllocationId>> pool_hosts_;
  std::map<std::pair<VlanPlace, std::optional<VlanPlace>>, VlanMove> vlan_moves_;
  std::map<std::string_view, Found> found_;  // by reason
};

}  // namespace

std::shared_ptr<const BeforeWrite> note_before_write(const StateMachine& state,
                                                     const Command& command,
                                                     CommandVersion version) {
  const bool is_reviewed =
      std::visit([](const auto& body) { return may_cause_warning(body); }, command.body);
  std::vector<TwinPair> twins = note_twins(state, command.body);
  if (!is_reviewed && !fills_vlans(command.body) && twins.empty()) return nullptr;
  const auto before = std::make_shared<BeforeWrite>();
  before->twins = std::move(twins);
  before->checks_only_vlans = !is_reviewed;
  before->counters = state.counters();
  before->is_nesting_decided = rules_of(version).nesting_is_decided;
  if (const auto* const transaction = std::get_if<Transaction>(&command.body))
    note_operations(state, *transaction, *before);
  else
    std::visit(OperationNotes{state, *before, 0, target_number_of(command.body)}, command.body);
  if (!before->networks.empty() && (command.token || !command.groups.empty()))
    before->is_limited =
        !state.permissions(state.token(command.token), command.groups).vrfs().empty();
  return before;
}

void add_write_warnings(const BeforeWrite& before, const StateMachine& state,
                        const Outcome& outcome, const std::vector<Change>& changes,
                        std::vector<Warning>& warnings) {
  if (const auto* const grant = std::get_if<Grant>(&outcome))
    return add_grant_warnings(state, *grant, warnings);
  add_twin_warnings(before.twins, state, warnings);
  WriteReview review(before, state, outcome);
  review.judge(changes, std::get_if<Label>(&outcome));
  review.add_to(warnings);
}

}  // namespace ipam
