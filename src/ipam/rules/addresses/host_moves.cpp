#include "ipam/rules/addresses/host_moves.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "base/ascii.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/model/addresses/mac.hpp"
#include "ipam/model/addresses/sighting_rules.hpp"
#include "ipam/model/catalog/field_values.hpp"
#include "ipam/rules/addresses/earlier_moves.hpp"
#include "ipam/rules/addresses/moved_observations.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"

namespace ipam {
namespace {

// Returns the record that the command asks for. Its range begins at 0.
Allocation requested_host(const Allocate& command) {
  Allocation host;
  host.last.value = command.count - 1;
  host.hostname = command.hostname;
  host.description = command.description;
  host.tags = command.tags;
  if (command.options) host.extras.set(*command.options);
  return host;
}

bool makes_one_record(const Allocate& command) {
  return !command.options || !command.options->scattered;
}

// What a copy of a host repeats.
using HostDetails = std::vector<std::string>;

HostDetails details_of_host(const Catalog& catalog, const Allocation& host) {
  HostDetails details{host.hostname, host.description, host.extras.value_or_default().owner,
                      mac_text(planned_mac_of(host)),
                      to_string(host.last.value - host.first.value)};
  const auto& fields = catalog.custom_fields(ObjectKind::allocation);
  details.reserve(details.size() + fields.size() + host.tags.size());
  for (const CustomField* const field : fields) details.emplace_back(value_of_field(*field, host));
  details.append_range(host.tags);
  return details;
}

class MovePairing {
 public:
  MovePairing(const AddressPlan& plan, const std::vector<Operation>& operations, HostMoves& moves)
      : plan_(plan), operations_(operations), moves_(moves) {}

  void run() {
    for (std::size_t at = 0; at < operations_.size(); ++at)
      if (const Allocate* const command = allocation_at(at)) index(at, *command);
    for (std::size_t at = 0; at < operations_.size(); ++at) {
      const CommandBody& body = operations_[at].body;
      const auto* const release = std::get_if<Release>(&body);
      const auto* const whole = std::get_if<ReleaseNetwork>(&body);
      const bool is_resolved = operations_[at].references.empty();
      if (const Allocate* const command = allocation_at(at)) {
        newest_ = requested_host(*command);
        is_newest_certain_ = !command->options || !command->options->reuses;
      } else if (const auto* const edit = std::get_if<UpdateAllocation>(&body)) {
        edited_[edit->id] |= gives_allocated_name(*edit);
        is_newest_certain_ = is_newest_certain_ && is_resolved;
      } else if (release != nullptr && is_resolved && plan_.allocation(release->id)) {
        pair_release(at, *release);
      } else if (release != nullptr || whole != nullptr) {
        is_newest_certain_ = false;
        if (whole != nullptr && is_resolved) pair_network(at, whole->id);
      }
    }
  }

 private:
  const Allocate* allocation_at(std::size_t at) const {
    return at < operations_.size() ? std::get_if<Allocate>(&operations_[at].body) : nullptr;
  }

  void index(std::size_t at, const Allocate& command) {
    const Allocation host = requested_host(command);
    if (!host.hostname.empty()) hostnames_.insert(base::lower_case(host.hostname));
    if (const MacNumber mac = planned_mac_of(host); mac != 0) macs_.insert(mac);
    if (makes_one_record(command) && !plan_.catalog().custom_fields(ObjectKind::allocation).empty())
      unclaimed_.emplace(details_of_host(plan_.catalog(), host), at);
  }

  bool gives_allocated_name(const UpdateAllocation& edit) const {
    if (edit.hostname && hostnames_.contains(base::lower_case(*edit.hostname))) return true;
    const Metadata values = edit.metadata ? patched(Metadata(), *edit.metadata) : Metadata();
    const std::string* const mac = find_value(values, mac_key);
    return mac != nullptr && macs_.contains(parse_mac_number(*mac).value_or(0));
  }

  void pair_release(std::size_t at, const Release& release) {
    if (!release.is_move || at == 0 || allocation_at(at - 1) == nullptr)
      return guess(at, plan_.allocation(release.id).unpacked(), allocation_at(at + 1));
    moves_.hosts[release.id] = ProtectedFrom::release;
    moves_.copies[at - 1] = true;
    if (makes_one_record(*allocation_at(at - 1))) moves_.stated[at - 1] = release.id;
  }

  // A transaction that releases more than moves_max hosts in this way is refused.
  void pair_network(std::size_t at, NetworkId id) {
    const NetworkState* const state = plan_.network(id);
    if (state == nullptr) return;
    std::size_t count = 0;
    for (const PackedAllocation host : state->allocations) {
      if (++count > releases_max || ++network_hosts_ > moves_max) return;
      guess(at, host.unpacked(), nullptr);
    }
  }

  // `next` is the allocation that directly follows the host's release, or nullptr.
  void guess(std::size_t at, const Allocation& host, const Allocate* next) {
    if (!guessed_.insert(host.id).second) return;
    claim_copy(at, host);
    const MacNumber mac = planned_mac_of(host);
    const bool is_named = mac != 0 || !host.hostname.empty();
    const bool is_unedited = !edited_.contains(host.id);
    const bool follows_namesake =
        newest_ && newest_->hostname == host.hostname && planned_mac_of(*newest_) == mac;
    if (follows_namesake && is_named && is_unedited && is_newest_certain_)
      moves_.hosts[host.id] = ProtectedFrom::release;
    else if (next != nullptr && is_unedited && !host.hostname.empty() &&
             next->hostname == host.hostname)
      moves_.hosts[host.id] = ProtectedFrom::next_operation;
    else if (follows_namesake || macs_.contains(mac) || (!is_unedited && edited_.at(host.id)) ||
             hostnames_.contains(base::lower_case(host.hostname)))
      moves_.hosts[host.id] = ProtectedFrom::last_operation;
  }

  // Each released host exempts only one allocation, and prefers a neighbor.
  void claim_copy(std::size_t at, const Allocation& host) {
    if (unclaimed_.empty()) return;
    const HostDetails details = details_of_host(plan_.catalog(), host);
    auto copy = unclaimed_.find({details, at - 1});
    if (copy == unclaimed_.end()) copy = unclaimed_.find({details, at + 1});
    if (copy == unclaimed_.end()) copy = unclaimed_.lower_bound({details, 0});
    if (copy == unclaimed_.end() || copy->first != details) return;
    moves_.copies[copy->second] = true;
    unclaimed_.erase(copy);
  }

  const AddressPlan& plan_;
  const std::vector<Operation>& operations_;
  HostMoves& moves_;

  // These describe all allocations of the transaction.
  std::set<std::string> hostnames_;
  std::set<MacNumber> macs_;
  std::set<std::pair<HostDetails, std::size_t>> unclaimed_;

  // These describe the operations before the current one.
  std::optional<Allocation> newest_;
  bool is_newest_certain_ = false;  // It was created, and cannot have changed or ended since.
  std::map<AllocationId, bool> edited_;  // The value is that of gives_allocated_name().
  std::set<AllocationId> guessed_;
  std::size_t network_hosts_ = 0;
};

template <class... Body>
bool has_operation(const Transaction& transaction) {
  return std::ranges::any_of(transaction.operations, [](const Operation& one) {
    return (std::holds_alternative<Body>(one.body) || ...);
  });
}

}  // namespace

HostMoves moves_of(const Decision& decision, const Transaction& transaction) {
  if (!decision.rules.moves_are_paired)
    return {.copies = adjacent_copies(decision.plan, transaction)};
  HostMoves moves{.copies = std::vector<bool>(transaction.operations.size())};
  if (has_operation<Release, ReleaseNetwork>(transaction) && has_operation<Allocate>(transaction))
    MovePairing(decision.plan, transaction.operations, moves).run();
  return moves;
}

bool copies_host(const Catalog& catalog, const Allocate& copy, const Allocation& host) {
  return makes_one_record(copy) &&
         details_of_host(catalog, requested_host(copy)) == details_of_host(catalog, host);
}

HostTraces traces_of(const AddressPlan& plan, const Allocation& host) {
  const VrfId vrf = plan.network(host.network_id)->network.vrf;
  HostTraces traces{host.network_id};
  plan.observations().visit(vrf, host.first, host.last.value, [&](PackedObservation one) {
    if (!is_recent(one.last_seen(), plan.today())) return true;
    Observation& seen = traces.seen.emplace_back(one.unpacked(vrf));
    if (!is_leaving(seen)) seen.released_on = 0;
    return true;
  });
  return traces;
}

void restore_traces(Decision& decision, const HostTraces& traces) {
  if (traces.seen.empty()) return;
  // Later operations may have moved or deleted the network, and deleted its VRF.
  const NetworkState* const former = decision.plan.network(traces.network);
  const VrfId vrf = former != nullptr ? former->network.vrf : traces.seen.front().vrf;
  if (decision.plan.vrf(vrf) == nullptr) return;
  put_observations(decision, vrf, traces.seen);
  for (const Observation& one : traces.seen) {
    const NetworkState* const home = decision.plan.network_of(vrf, one.address);
    if (home == nullptr) continue;
    const auto* const pool = home->first_reservation_in(one.address.value, one.address.value);
    if (pool == nullptr || !is_dhcp_pool(*pool)) continue;
    Reservation part = *pool;
    part.first = part.last = one.address;
    warn_of_hosts_in_pool(decision, part, nullptr);
  }
}

}  // namespace ipam
