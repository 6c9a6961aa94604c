// A transaction: its operations are decided in order, each by what its command is decided by alone.
// Where one is refused the journal takes back what those before it did.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/rules/addresses/computed_moves.hpp"
#include "ipam/rules/addresses/earlier_moves.hpp"
#include "ipam/rules/addresses/host_moves.hpp"
#include "ipam/rules/addresses/live_hosts.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/fields/written_values.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/precondition.hpp"

namespace ipam {

namespace {

using Value = PlanKinds::Variant<IdOfRecord, Prefix, Address>;

// Of one field of an outcome; nullopt where it has no such field.
struct ValueOf {
  ResultField field;
  CommandVersion version;

  std::optional<Value> operator()(const NetworkView& network) const {
    if (field == ResultField::id) return network.id;
    if (field == ResultField::cidr) return network.prefix;
    return std::nullopt;
  }
  std::optional<Value> operator()(const std::vector<NetworkView>& networks) const {
    if (!rules_of(version).operations_refer_to_new_subnets || networks.size() != 1)
      return std::nullopt;
    return (*this)(networks.front());
  }
  std::optional<Value> operator()(const VrfView& vrf) const {
    if (field == ResultField::id) return vrf.id;
    return std::nullopt;
  }
  template <CatalogRecord Record>
  std::optional<Value> operator()(const Record& record) const {
    if (field == ResultField::id) return record.id;
    return std::nullopt;
  }
  std::optional<Value> operator()(const Allocation& allocation) const {
    switch (field) {
      case ResultField::id: return allocation.id;
      case ResultField::network_id: return allocation.network_id;
      case ResultField::ip: return allocation.first;
      case ResultField::end_ip: return allocation.last;
      case ResultField::cidr: break;
    }
    return std::nullopt;
  }
  std::optional<Value> operator()(const ReusedAllocation& reused) const {
    return (*this)(static_cast<const Allocation&>(reused));
  }
  std::optional<Value> operator()(const Reservation& reservation) const {
    switch (field) {
      case ResultField::id: return reservation.id;
      case ResultField::network_id: return reservation.network_id;
      case ResultField::ip: return reservation.first;
      case ResultField::end_ip: return reservation.last;
      case ResultField::cidr: break;
    }
    return std::nullopt;
  }
  template <class Other>
  std::optional<Value> operator()(const Other&) const {
    return std::nullopt;
  }
};

// Puts the value into a field of a command. False: it has no such field, or one of another kind.
struct Assign {
  OperationField into;
  const Value& value;

  template <class T>
  bool put(T& field) const {
    const auto* fits = std::get_if<T>(&value);
    if (fits) field = *fits;
    return fits != nullptr;
  }
  template <class T>
  bool put(std::optional<T>& field) const {
    return put(field.emplace());
  }
  bool put_vrf(VrfReference& field) const {
    const auto* id = std::get_if<VrfId>(&value);
    if (id) field = *id;
    return id != nullptr;
  }
  bool put_vrf(std::optional<VrfReference>& field) const { return put_vrf(field.emplace()); }
  bool put_model(base::Boxed<NetworkModel>& field) const {
    NetworkModel model = field.value_or_default();
    model.prefix.reset();
    if (!field || !(put(model.id) || put(model.prefix))) return false;
    field.set(model);
    return true;
  }
  bool operator()(UpdateVrf& command) const {
    return into == OperationField::id && put_vrf(command.vrf);
  }
  bool operator()(DeleteVrf& command) const {
    return into == OperationField::id && put_vrf(command.vrf);
  }
  bool operator()(CarveNetworks& command) const {
    if (into == OperationField::vlan) return put(command.vlan);
    if (into == OperationField::like) return put_model(command.like);
    return into == OperationField::id && put(command.parent);
  }
  bool operator()(Allocate& command) const {
    if (into == OperationField::vrf) return put_vrf(command.vrf);
    if (into == OperationField::network_id && std::holds_alternative<NetworkId>(value)) {
      command.network = std::get<NetworkId>(value);
      return true;
    }
    if (into == OperationField::cidr && std::holds_alternative<Prefix>(value)) {
      command.network = std::get<Prefix>(value);
      return true;
    }
    if (into != OperationField::ip && into != OperationField::twin_of) return false;
    AllocateOptions options = command.options.value_or_default();
    const bool is_put = into == OperationField::ip ? put(options.ip) : put(options.twin_of);
    command.options.set(std::move(options));
    return is_put;
  }
  template <class Body>
  bool operator()(Body& command) const {
    if constexpr (requires { command.id; })
      if (into == OperationField::id) return put(command.id);
    if constexpr (requires { command.network_id; })
      if (into == OperationField::network_id) return put(command.network_id);
    if constexpr (requires { command.prefix; })
      if (into == OperationField::cidr) return put(command.prefix);
    if constexpr (requires { command.vrf; })
      if (into == OperationField::vrf) return put_vrf(command.vrf);
    if constexpr (requires { command.vlan; })
      if (into == OperationField::vlan) return put(command.vlan);
    if constexpr (requires { command.like; })
      if (into == OperationField::like) return put_model(command.like);
    return false;
  }
};

Checked resolve(CommandBody& body, const std::vector<Reference>& references,
                const std::vector<Outcome>& outcomes, CommandVersion version) {
  for (const Reference& reference : references) {
    const auto value =
        std::visit(ValueOf{reference.field, version}, outcomes[reference.operation]);
    if (value && std::visit(Assign{reference.into, *value}, body)) continue;
    return std::unexpected(Error{
        ErrorCode::invalid_argument,
        fmt::format("a reference to operation {} does not fit: {}", reference.operation,
                    value ? "its result is of another kind" : "its result has no such field")});
  }
  return {};
}

Outcome decide_operation(Decision& decision, const Operation& operation,
                         const std::vector<Outcome>& outcomes, bool is_move) {
  const auto decide = [&](const CommandBody& body) -> Outcome {
    if (auto checked = check_limits(body, decision.version); !checked) return checked.error();
    if (operation.if_revision) {
      // The scope comes first, so that the precondition reveals nothing about other VRFs.
      auto checked = decision.check_access(body);
      if (checked) checked = check_precondition(decision.plan, body, {{*operation.if_revision}});
      if (!checked) return checked.error();
    }
    return is_move ? decision.decide_any(body) : decide_with_fields(decision, body);
  };
  if (operation.references.empty()) return decide(operation.body);
  CommandBody body = operation.body;
  if (auto checked = resolve(body, operation.references, outcomes, decision.version); !checked)
    return checked.error();
  return decide(body);
}

// Decides an operation again that found no room outside the addresses which the transaction has
// released. Programs replace a host in a full network in this way, so only a move is refused.
Outcome decide_with_released(Decision& decision, const Operation& operation,
                             const std::vector<Outcome>& outcomes, bool is_move, Error full) {
  if (decision.released->has_moved_host()) {
    full.detail += "; the addresses that hosts leave in this write are not used again";
    return full;
  }
  ReleasedRanges* const released = std::exchange(decision.released, nullptr);
  decision.earlier_choices->clear();
  Outcome outcome = decide_operation(decision, operation, outcomes, is_move);
  decision.released = released;
  if (const auto* const one = std::get_if<Allocation>(&outcome)) released->note_taken(*one);
  else released->forget_remainders();
  decision.warn(fmt::format("Operation {} takes addresses that this write has released, because "
                            "there was no other room. Make sure that their former hosts have left.",
                            outcomes.size()));
  return outcome;
}

bool changes_only_allocations(const CommandBody& body) {
  return std::holds_alternative<Allocate>(body) || std::holds_alternative<UpdateAllocation>(body) ||
         std::holds_alternative<RenewLease>(body) || std::holds_alternative<Release>(body);
}

// Returns true if the operation cannot give room to a network that an earlier one has passed over.
// select_network() itself accounts for the subnets that `where` creates.
bool keeps_earlier_choices(const CommandBody& body) {
  const auto* const carve = std::get_if<CarveNetworks>(&body);
  return std::holds_alternative<Allocate>(body) || std::holds_alternative<UpdateAllocation>(body) ||
         std::holds_alternative<RenewLease>(body) || (carve != nullptr && carve->where);
}

// What a change takes in memory and in state.db, more or less; the same on every node.
struct BytesOf {
  static constexpr std::size_t per_change = 256;

  std::size_t operator()(const AllocationPut& put) const { return text_bytes(put.allocation); }
  std::size_t operator()(const NetworkPut& put) const { return text_bytes(put.network); }
  std::size_t operator()(const ReservationPut& put) const { return text_bytes(put.reservation); }
  template <class Record>
  std::size_t operator()(const RecordPut<Record>& put) const {
    return text_bytes(put.record);
  }
  std::size_t operator()(const AuditAppended& appended) const {
    return appended.entry.details.size();
  }
  template <class Other>
  std::size_t operator()(const Other&) const {
    return 0;
  }
};

}  // namespace

Checked Decision::check_cost() {
  if (on_progress != nullptr) (*on_progress)();
  for (; weighed < changes.size(); ++weighed)
    if (!is_implicit(changes[weighed]))
      bytes += BytesOf::per_change + std::visit(BytesOf(), changes[weighed]);
  if (bytes > change_bytes_max)
    return std::unexpected(
        Error{ErrorCode::too_much_to_move,
              fmt::format("what is before this makes more than {} MiB of changes: send it in "
                          "several requests",
                          change_bytes_max >> 20)});
  if (plan.steps() - steps_before > change_steps_max)
    return std::unexpected(
        Error{ErrorCode::too_much_to_move,
              fmt::format("what is before this goes over more than {} networks, free ranges and "
                          "quarantines: send it in several requests",
                          change_steps_max)});
  return {};
}

Outcome Decision::decide(const Transaction& command) {
  if (rules.moves_check_offsets)
    if (auto checked = check_computed_moves(plan, command); !checked) return checked.error();
  Attempt attempt(*this);
  Outcomes outcomes;
  outcomes.of_operations.reserve(command.operations.size());
  // An import decides a transaction for each host that it moves.
  if (changes.capacity() <= changes_per_operation + changes_per_key)
    changes.reserve(changes.size() + changes_per_operation * command.operations.size() +
                    changes_per_key);
  EarlierChoices choices;
  earlier_choices = &choices;
  ReleasedRanges freed;
  const auto may_choose = [](const Operation& one) {
    return std::holds_alternative<Allocate>(one.body) ||
           std::holds_alternative<CarveNetworks>(one.body);
  };
  if (rules.choices_avoid_live_hosts && std::ranges::any_of(command.operations, may_choose))
    released = &freed;
  HostMoves moved = moves_of(*this, command);
  host_moves = &moved;
  for (const Operation& operation : command.operations) {
    if (!keeps_earlier_choices(operation.body)) choices.clear();
    if (const std::size_t next = outcomes.of_operations.size() + 1;
        !rules.moves_are_paired && next < command.operations.size() &&
        moved.until_next.seen.empty())
      moved.until_next =
          traces_of_adjacent_move(*this, operation.body, command.operations[next].body);
    const auto affordable = check_cost();
    const bool is_move = moved.copies[outcomes.of_operations.size()];
    const auto stated = moved.stated.find(outcomes.of_operations.size());
    moved.moving = stated != moved.stated.end() ? stated->second : AllocationId();
    Outcome outcome = !affordable
                          ? Outcome(affordable.error())
                          : decide_operation(*this, operation, outcomes.of_operations, is_move);
    if (const auto* const full = std::get_if<Error>(&outcome);
        full != nullptr && full->code == ErrorCode::network_full && !freed.empty())
      outcome = decide_with_released(*this, operation, outcomes.of_operations, is_move, *full);
    if (!changes_only_allocations(operation.body)) freed.forget_remainders();
    if (auto* error = std::get_if<Error>(&outcome)) {
      error->operation = static_cast<std::uint32_t>(outcomes.of_operations.size());
      earlier_choices = nullptr;
      released = nullptr;
      host_moves = nullptr;
      attempt.undo();
      return outcome;
    }
    if (!moved.until_next.seen.empty() && std::holds_alternative<Allocate>(operation.body))
      restore_traces(*this, std::exchange(moved.until_next, {}));
    if (&operation == &command.operations.back())
      for (const HostTraces& traces : moved.until_last) restore_traces(*this, traces);
    finish_operation();
    outcomes.of_operations.push_back(std::move(outcome));
  }
  earlier_choices = nullptr;
  released = nullptr;
  host_moves = nullptr;
  attempt.keep();
  if (command.omits_results)
    for (Outcome& outcome : outcomes.of_operations) outcome = std::monostate();
  return outcomes;
}

}  // namespace ipam
