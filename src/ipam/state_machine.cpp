#include "ipam/state_machine.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "base/assert.hpp"
#include "base/try.hpp"
#include "ipam/index/address_plan.hpp"
#include "ipam/keys/key_store.hpp"
#include "ipam/model/addresses/duid.hpp"
#include "ipam/model/audit_chain.hpp"
#include "ipam/model/digest.hpp"
#include "ipam/model/outcome_codec.hpp"
#include "ipam/rules/access/footprint.hpp"
#include "ipam/rules/access/grant_check.hpp"
#include "ipam/rules/access/scope.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/pool_warnings.hpp"
#include "ipam/rules/addresses/vacated_texts.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/fields/inheritance.hpp"
#include "ipam/rules/fields/written_values.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/networks/tenants.hpp"
#include "ipam/rules/precondition.hpp"
#include "ipam/state_machine_implementation.hpp"
#include "ipam/write_warnings.hpp"

namespace ipam {

StateMachine::StateMachine() : implementation_(std::make_unique<Implementation>()) {}
StateMachine::~StateMachine() = default;
StateMachine::StateMachine(StateMachine&&) noexcept = default;
StateMachine& StateMachine::operator=(StateMachine&&) noexcept = default;

void Decision::audit(std::string action, std::string resource, std::string details) {
  if (is_importing && ((rules.imports_merge_edits && action.ends_with("_updated")) ||
                       (rules.imports_have_one_rule && is_creation_of_addresses(action))))
    details += is_row_from_zone ? zone_mark : imported_mark;
  AuditEntry& entry =
      std::get<AuditAppended>(changes.emplace_back(std::in_place_type<AuditAppended>)).entry;
  entry.id = AuditId(counters.next_audit++);
  entry.timestamp = counters.now;
  entry.action = std::move(action);
  entry.resource = std::move(resource);
  entry.details = std::move(details);
  entry.user = actor;
  entry.message = message;
  entry.revision = revision;
  entry.previous_hash = counters.audit_hash;
  entry.hash = counters.audit_hash = chain_hash(entry);
}

Outcome Decision::decide(const RecordEvent& command) {
  audit(command.action, command.resource, command.details);
  return std::monostate();
}

Outcome Decision::decide(const RequireAuthentication&) {
  counters.requires_authentication = true;
  return std::monostate();
}

Outcome Decision::decide(const RecordRefusal& command) {
  return Error{ErrorCode::refused_by_api, command.response};
}

namespace {

// What lies outside the token's VRFs must not show by its precondition.
Checked check_if_match(Decision& decision, const Command& command) {
  if (!command.precondition) return {};
  TRY_VOID(decision.check_access(command.body));
  return check_precondition(decision.plan, command.body, *command.precondition);
}

Outcome decided(Decision& decision, const Command& command) {
  decision.plan.forget_pool_notes();
  const auto matched = check_if_match(decision, command);
  Outcome outcome =
      matched.has_value() ? decide_with_fields(decision, command.body) : matched.error();
  if (!matched) return outcome;
  if (std::holds_alternative<Error>(outcome)) {
    decision.notes = {};
  } else {
    decision.finish_operation();
    audit_low_pools(decision);
    warn_of_differing_subnets(decision, command.body);
    warn_of_overlapping_tenants(decision, outcome);
  }
  if (!decision.notes.vacated.empty()) warn_of_vacated(decision);
  if (!decision.notes.dropped.empty()) warn_of_dropped_ranges(decision);
  decision.plan.forget_notes();
  return outcome;
}

}  // namespace

Checked Decision::check_access(const CommandBody& body) {
  if (traits_of(body).permission == Permission::own_tokens) return {};
  if (permissions != nullptr && !permissions->can_read())
    return std::unexpected(no_permissions(actor));
  TRY_VOID(check_scope(plan, vrfs, body, version, permissions));
  return permissions != nullptr ? check_grants(*this, body) : Checked();
}

Outcome Decision::decide_any(const CommandBody& body) {
  if (auto checked = check_access(body); !checked) return checked.error();
  if (permissions != nullptr)
    if (auto checked = check_footprint(*this, body); !checked) return checked.error();
  return std::visit([this](const auto& one) { return decide(one); }, body);
}

Applied StateMachine::apply(Revision revision, TimeMs timestamp, const Command& command,
                            CommandVersion version, const std::function<void()>& on_progress) {
  Counters& counters = implementation_->counters;
  const Day day_before = implementation_->plan.today();
  counters.now = date_of(timestamp);
  Digest digest(counters.digest);
  digest.add(revision.value());
  digest.add(static_cast<std::uint64_t>(counters.now));
  counters.digest = digest.value();
  implementation_->plan.set_revision(revision);
  implementation_->plan.set_time(counters.now);
  const AddressPlan& plan = implementation_->plan;
  const auto within_limits = check_limits(command, version);
  const auto admitted = !within_limits && !rules_of(version).keys_are_checked_before_limits
                            ? within_limits
                            : check_token(plan, command, counters.now);
  Applied applied;  // Every path returns this object, so it is never moved.
  if (!admitted) {
    applied.outcome = admitted.error();
    return applied;
  }
  const ExpiryClock clock{counters.now, command.boot_guard};
  const CommandAccess access(plan, command);
  KeyStore& keys = implementation_->keys;
  std::optional<CommandKey> key;
  if (!command.idempotency.key.empty())
    key.emplace(command, version, plan.tokens().find(command.token));
  applied.changes.reserve(changes_per_operation + (key ? changes_per_key : 0));
  keys.expire(clock, applied.changes);
  // While a boot guard is set, the clock may be wrong.
  if (plan.today() != day_before && !command.boot_guard && rules_of(version).observations_age) {
    forget_outdated(implementation_->plan, applied.changes);
    // Counting from the previous entry's day keeps one jump of the clock from deleting clients.
    if (const TimeMs left_by = start_of(day_before) - former_client_ms_max;
        left_by > 0 && rules_of(version).clients_are_remembered)
      applied.changes.emplace_back(FormerClientsAged{left_by});
  }
  const bool is_known = key && keys.replay(*key, clock, applied);
  if (!is_known && !within_limits) {
    applied.outcome = within_limits.error();
  } else if (!is_known) {
    Decision decision{implementation_->plan, counters, version, revision, command.actor,
                      applied.changes, access.vrfs, command.boot_guard, access.grants(),
                      command.message};
    if (on_progress) decision.on_progress = &on_progress;
    if (rules_of(version).has_vlans_and_labels &&
        !std::holds_alternative<SaveRecords>(command.body))
      decision.implied.renumber_provisional();
    const std::size_t forgotten = applied.changes.size();
    applied.outcome = decided(decision, command);
    applied.warnings = std::move(decision.notes.warnings);
    ASSERT(applied.changes.size() == forgotten || !std::holds_alternative<Error>(applied.outcome));
    if (counters.now != clock.now) {
      implementation_->plan.set_time(counters.now);
      keys.shift(counters.now - clock.now, clock.guard ? clock.guard->revision : Revision(),
                 applied.changes);
    }
    if (key) keys.store(*key, revision, counters.now, applied);
  }
  UsageIndex& usage = implementation_->plan.usage();
  if (plan.today() != day_before && !command.boot_guard) usage.forget_old_days();
  for (const Change& change : applied.changes) {
    digest.add(change);
    const auto* const put = std::get_if<AllocationPut>(&change);
    if (put != nullptr && put->allocation.released_at) usage.note_ended(put->allocation);
    if (std::holds_alternative<FormerClientPut>(change)) note_former_clients();
  }
  counters.digest = digest.value();
  return applied;
}

TimeMs StateMachine::date_of(TimeMs timestamp) const {
  const Counters& state = implementation_->counters;
  return std::min(std::max(timestamp, state.now + state.set_back) - state.set_back, time_ms_max);
}

bool StateMachine::has_key(const Command& command, CommandVersion version) const {
  return !command.idempotency.key.empty() &&
         implementation_->keys.contains({command, version, token(command.token)});
}

KeyUsage StateMachine::key_usage() const { return implementation_->keys.usage(); }

const std::shared_ptr<Superseded>& StateMachine::superseded() const {
  return implementation_->plan.superseded();
}

const std::shared_ptr<RecentChanges>& StateMachine::recent_changes() const {
  return implementation_->plan.recent_changes();
}

Outcome StateMachine::preview(Revision revision, TimeMs timestamp, const Command& command,
                              CommandVersion version, std::vector<Warning>* warnings,
                              const std::function<void()>& on_progress) {
  if (auto checked = check_limits(command, version); !checked) return checked.error();
  AddressPlan& plan = implementation_->plan;
  Counters& counters = implementation_->counters;
  const auto before = warnings != nullptr ? note_before_write(*this, command, version) : nullptr;
  plan.set_revision(revision);
  const Counters counters_before = counters;
  const auto mark = plan.journal().begin();
  counters.now = std::max(counters.now, std::min(timestamp, time_ms_max));
  plan.set_time(counters.now);
  std::vector<Change> changes;
  const CommandAccess access(plan, command);
  Decision decision{plan, counters, version, revision, command.actor, changes, access.vrfs, {},
                    access.grants()};
  if (on_progress) decision.on_progress = &on_progress;
  const auto admitted = check_token(plan, command, counters.now);
  Outcome outcome = admitted.has_value() ? decided(decision, command) : admitted.error();
  if (warnings != nullptr) *warnings = std::move(decision.notes.warnings);
  if (before && !std::holds_alternative<Error>(outcome))
    add_write_warnings(*before, *this, outcome, changes, *warnings);
  plan.journal().rollback(mark, plan);
  plan.forget_notes();
  counters = counters_before;
  plan.set_time(counters.now);
  return outcome;
}

const Counters& StateMachine::counters() const { return implementation_->counters; }

void StateMachine::load_counters(const Counters& counters) {
  implementation_->counters = counters;
  implementation_->plan.set_time(counters.now);
}

void StateMachine::load_vrf(Vrf vrf) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(vrf.id), reason));
  };
  if (!vrf.id) refuse("the VRF has no id");
  const bool is_default = vrf.id == vrf_default;
  if (is_default != (vrf.name == vrf_default_name)) refuse("its name does not fit its id");
  if (!is_default && plan.vrf(vrf.id) != nullptr) refuse("its id occurs twice");
  if (!is_default && plan.vrf(VrfReference(vrf.name)) != nullptr) refuse("its name occurs twice");
  if (!plan.networks().empty()) refuse("VRFs must be loaded before networks");
  plan.put_vrf(std::move(vrf));
}

void StateMachine::load_label(const Label& label) {
  const LabelTable& labels = catalog().labels();
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(label.id), reason));
  };
  if (!label.id || labels.find(label.id)) refuse("its id is missing or duplicated");
  if (!check_limits(PlanObject(label), command_version_latest)) refuse("it has an invalid value");
  if (labels.find_name(label.kind, label.name) || labels.find_slug(label.kind, label.slug))
    refuse("another label has its name or its slug");
  implementation_->plan.add_record(label);
}

void StateMachine::load_vlan(Vlan vlan) {
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(vlan.id), reason));
  };
  if (!vlan.id || catalog().vlan(vlan.id) != nullptr) refuse("its id is missing or duplicated");
  if (vlan.vid < vid_min || vlan.vid > vid_max) refuse("its VID is out of range");
  if (catalog().vlan(vlan.place()) != nullptr) refuse("another VLAN has its group and VID");
  implementation_->plan.add_record(std::move(vlan));
  implementation_->provisional_records().update();
}

void StateMachine::load_record(PlanObject object) {
  if (const auto* const label = std::get_if<Label>(&object)) return load_label(*label);
  if (auto* const vlan = std::get_if<Vlan>(&object)) return load_vlan(std::move(*vlan));
  const ObjectId id = object_id_of(object);
  ASSERT(id.kind > ObjectKind::label);
  if (id.number == 0 || find(id) || !check_limits(object, command_version_latest))
    throw std::runtime_error(to_string(id) + ": it is duplicated or has an invalid value");
  CatalogKinds::for_each([&]<class Record>() {
    if (auto* const one = std::get_if<Record>(&object)) implementation_->plan.add_record(*one);
  });
}

void StateMachine::finish_loading() {
  implementation_->plan.finish_loading();
  implementation_->keys.index.finish_loading();
  implementation_->provisional_records().renumber_provisional();
}

void StateMachine::load_network(Network network) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(network.id), reason));
  };
  if (!network.id) refuse("the network has no id");
  if (!is_valid(network.prefix)) refuse("its prefix is not valid");
  if (plan.network(network.id) != nullptr) refuse("its id occurs twice");
  if (plan.vrf(network.vrf) == nullptr) refuse("its VRF does not exist");
  if (plan.network(network.vrf, network.prefix) != nullptr) refuse("its prefix occurs twice");
  if (!plan.allocations().empty()) refuse("networks must be loaded before allocations");
  plan.add_network(std::move(network));
  implementation_->provisional_records().update();
}

void StateMachine::load_allocation(const Allocation& allocation) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(allocation.id), reason));
  };
  if (!allocation.id) refuse("the allocation has no id");
  if (allocation.status != AllocationStatus::allocated || allocation.released_at)
    refuse("it is not active");
  if (plan.allocation(allocation.id)) refuse("its id occurs twice");
  const NetworkState* state = plan.network(allocation.network_id);
  if (state == nullptr) refuse("its network does not exist");
  const Family family = state->network.prefix.base.family;
  const bool is_range = allocation.first.family == family && allocation.last.family == family &&
                        allocation.first.value <= allocation.last.value;
  if (!is_range) refuse("its addresses are not a valid range of its network's address family");
  if (!plan.is_available(*state, allocation.first.value, allocation.last.value))
    refuse("its addresses are outside its network, or something else holds them");
  if (plan.allocations().empty()) plan.begin_loading();
  plan.add_allocation(allocation);
  implementation_->provisional_records().update();
}

void StateMachine::load_quarantine(Quarantine quarantine) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("the quarantine of {} in {}: {}",
                                         to_string(quarantine.first),
                                         to_string(quarantine.network_id), reason));
  };
  const NetworkState* state = plan.network(quarantine.network_id);
  if (state == nullptr) refuse("its network does not exist");
  const Family family = state->network.prefix.base.family;
  const bool is_range = quarantine.first.family == family && quarantine.last.family == family &&
                        quarantine.first.value <= quarantine.last.value;
  if (!is_range) refuse("its addresses are not a valid range of its network's address family");
  if (!plan.is_available(*state, quarantine.first.value, quarantine.last.value))
    refuse("its addresses are outside its network, or something else holds them");
  plan.add_quarantine(std::move(quarantine));
  implementation_->provisional_records().update();
}

void StateMachine::load_reservation(Reservation reservation) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(reservation.id), reason));
  };
  if (!reservation.id) refuse("the reservation has no id");
  if (plan.reservation(reservation.id) != nullptr) refuse("its id occurs twice");
  const NetworkState* state = plan.network(reservation.network_id);
  if (state == nullptr) refuse("its network does not exist");
  const Address& first = reservation.first;
  const Address& last = reservation.last;
  const Prefix& prefix = state->network.prefix;
  const bool is_within = prefix.contains(first) && prefix.contains(last) && first <= last;
  if (!is_within) refuse("its addresses are not a range inside its network");
  if (plan.first_child_in(*state, first, last) != nullptr) refuse("it overlaps a child network");
  if (state->first_reservation_in(first.value, last.value) != nullptr)
    refuse("it overlaps another reservation");
  plan.add_reservation(std::move(reservation));
  implementation_->provisional_records().update();
}

void StateMachine::load_last_held(LastHeld held) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("the last address of the owner {:?} in {}: {}", held.owner,
                                         to_string(held.network_id), reason));
  };
  const NetworkState* state = plan.network(held.network_id);
  if (state == nullptr) refuse("the network does not exist");
  if (held.address.family != state->network.prefix.base.family)
    refuse("it is not of the network's family");
  if (held.owner.empty()) refuse("there is no owner");
  if (plan.last_held(held.network_id, held.owner) != nullptr) refuse("it occurs twice");
  plan.put_last_held(std::move(held));
}

void StateMachine::load_token(Token token) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(token.id), reason));
  };
  if (!token.id) refuse("the token has no id");
  if (token.name.empty() || parse_token_id(token.name))
    refuse("its name is empty or looks like an id");
  if (plan.tokens().find(token.id) != nullptr) refuse("its id occurs twice");
  if (token.owner && !token.expires_at) refuse("it has an owner but no expiry");
  if (!token.owner && plan.tokens().find(std::string_view(token.name)) != nullptr)
    refuse("its name occurs twice");
  if (plan.tokens().find(token.hash) != nullptr) refuse("its hash occurs twice");
  if (std::adjacent_find(token.vrfs.begin(), token.vrfs.end(), std::greater_equal<>()) !=
      token.vrfs.end())
    refuse("its VRFs are not in order");
  plan.put_token(std::move(token));
}

void StateMachine::load_grant(Grant grant) {
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("{}: {}", to_string(grant.id), reason));
  };
  if (!grant.id || grants().find(grant.id) != nullptr) refuse("its id is missing or duplicated");
  if (!std::ranges::is_sorted(grant.vrfs)) refuse("its VRFs are not in order");
  for (const LabelId label : {grant.site, grant.tenant})
    if (label && !catalog().labels().find(label)) refuse("its site or tenant does not exist");
  implementation_->plan.add_grant(std::move(grant));
}

void StateMachine::load_observation(const Observation& observation) {
  AddressPlan& plan = implementation_->plan;
  const Observation& one = observation;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("the observation of {} in {}: {}", to_string(one.address),
                                         to_string(one.vrf), reason));
  };
  if (plan.vrf(one.vrf) == nullptr) refuse("its VRF does not exist");
  if (plan.observations().find(one.vrf, one.address)) refuse("it is duplicated");
  if (std::max(one.hostname.size(), one.client.hostname.size()) > hostname_bytes_max)
    refuse("its hostname is too long");
  if (one.client.duid.size() > 3 * duid_bytes_max) refuse("its DUID is too long");
  if (one.last_seen > day_of(time_ms_max) ||
      std::max({one.first_seen, one.mac_seen, one.other_mac_seen, one.partial_days}) >
          one.last_seen)
    refuse("its days are out of order");
  plan.put_observation(one);
}

void StateMachine::load_vacated(const VacatedRange& range) {
  AddressPlan& plan = implementation_->plan;
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("the vacated range at {} in {}: {}",
                                         to_string(range.first), to_string(range.vrf), reason));
  };
  if (plan.vrf(range.vrf) == nullptr) refuse("its VRF does not exist");
  if (!VacatedTable::is_valid(range)) refuse("it has an invalid value");
  if (plan.vacated().first_in(range.vrf, range.first, range.last.value) != nullptr)
    refuse("it overlaps another one");
  plan.put_vacated(range);
}

void StateMachine::load_departure(const Departure& departure) {
  implementation_->plan.add_departure(departure);
}

void StateMachine::load_pool_use(const PoolUse& use) {
  if (network(use.network_id) == nullptr)
    throw std::runtime_error(
        fmt::format("the pools of {}: the network does not exist", to_string(use.network_id)));
  implementation_->plan.put_pool_use(use);
}

void StateMachine::load_outcome(StoredOutcome stored) {
  const auto refuse = [&](std::string_view reason) {
    throw std::runtime_error(fmt::format("idempotency key {:?}: {}", stored.key, reason));
  };
  if (stored.key.empty() || stored.key.size() > stored_key_bytes_max) refuse("its length");
  if (!decode_outcome(stored.outcome)) refuse("its outcome cannot be read");
  if (implementation_->keys.legacy.find(stored.key) != nullptr) refuse("it occurs twice");
  implementation_->keys.legacy.load(std::move(stored));
}

void StateMachine::load_clock_offset(const ClockOffset& offset) {
  implementation_->keys.index.load(offset);
}

void StateMachine::load_key(const KeyRecord& record, std::size_t outcome_bytes) {
  implementation_->keys.index.load(record, outcome_bytes);
}

std::uint64_t StateMachine::digest() const {
  Digest digest;
  const Counters& counters = implementation_->counters;
  digest.add(counters.next_network);
  digest.add(counters.next_allocation);
  digest.add(counters.next_audit);
  digest.add(static_cast<std::uint64_t>(counters.now));
  digest.add(counters.audit_hash);
  if (counters.audit_cut.id) digest.add(counters.audit_cut);
  if (counters.set_back != 0) digest.add(static_cast<std::uint64_t>(counters.set_back));
  if (counters.requires_authentication) digest.add(std::uint64_t{1});
  if (!counters.directory_issuer.empty()) digest.add(counters.directory_issuer);
  digest.add(counters.next_vrf);
  digest.add(implementation_->plan.vrfs().size());
  for_each_vrf([&](const Vrf& vrf) { digest.add(vrf); });
  digest.add(network_count());
  for_each_network([&](const Network& network) { digest.add(network); });
  digest.add(allocation_count());
  for_each_allocation([&](const Allocation& allocation) { digest.add(allocation); });
  const auto& quarantines = implementation_->plan.quarantines();
  digest.add(quarantines.size());
  for (const auto& [key, quarantine] : quarantines) digest.add(quarantine);
  digest.add(counters.next_reservation);
  digest.add(implementation_->plan.reservations().size());
  for (const auto& [id, reservation] : implementation_->plan.reservations())
    digest.add(reservation);
  digest.add(implementation_->plan.last_held().size());
  for (const auto& [key, held] : implementation_->plan.last_held()) digest.add(held);
  digest.add(counters.next_token);
  digest.add(implementation_->plan.tokens().all().size());
  for_each_token([&](const Token& token) { digest.add(token); });
  if (counters.next_grant > 1) digest.add(counters.next_grant);
  for (const auto& [id, grant] : grants().all()) digest.add(grant);
  digest.add(implementation_->keys.legacy.size());
  implementation_->keys.legacy.for_each([&](const StoredOutcome& stored) { digest.add(stored); });
  implementation_->keys.index.add_to(digest);
  // Provisional records are left out, so a state without saved ones has the digest of a release.
  CatalogKinds::for_each([&]<class Record>() {
    catalog().visit(IdOfRecord<Record>(), [&](const Record& record) {
      if (existed(record.id, counters)) digest.add(record);
      return true;
    });
  });
  CatalogKinds::for_each([&]<class Record>() {
    if (const std::uint64_t next = counters.*id_counter<IdOfRecord<Record>>; next > 1)
      digest.add(next);
  });
  for (const auto& [id, state] : implementation_->plan.vrfs())
    for (const Family family : {Family::ipv4, Family::ipv6})
      visit_observations(id, {family, 0}, [&digest](const Observation& observation) {
        digest.add(observation);
        return true;
      });
  for (const auto& [place, departures] : implementation_->plan.departures().by_address())
    for (const Departure& departure : departures) digest.add(departure);
  for (const auto& [id, use] : implementation_->plan.pool_uses()) digest.add(use);
  for (const auto& [place, range] : implementation_->plan.vacated().by_address()) digest.add(range);
  return digest.value();
}

}  // namespace ipam
