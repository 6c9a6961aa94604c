// What becomes of an allocation after it was made: changes of its fields, renewal, its end.
#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/addresses/vacating.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/addresses/aging.hpp"
#include "ipam/rules/addresses/freeing.hpp"
#include "ipam/rules/records/change_times.hpp"

namespace ipam {

namespace {

// Why the allocation cannot be changed; nullopt: it is active, and has the fence that is given.
Checked check_active(const Decision& decision, AllocationId id,
                     std::optional<std::uint64_t> fence) {
  if (!decision.plan.allocation(id)) {
    if (id.value() == 0 || id.value() >= decision.counters.next_allocation)
      return std::unexpected(
          Error{ErrorCode::allocation_not_found, "allocation not found: " + to_string(id)});
    return std::unexpected(
        Error{ErrorCode::already_released, to_string(id) + " is already released"});
  }
  if (!fence || *fence == fence_of(id)) return {};
  return std::unexpected(
      Error{ErrorCode::stale_fence,
            fmt::format("the fence of {} is {}, not {}: its address was handed out anew; look "
                        "with GET before you change it",
                        to_string(id), fence_of(id), *fence)});
}

// The fields that the command gives another value, for the audit log.
std::string changed_fields(const Allocation& before, const Allocation& after) {
  ChangedFields fields;
  const AllocationExtras old = before.extras.value_or_default();
  const AllocationExtras now = after.extras.value_or_default();
  fields.add(before.hostname != after.hostname, "hostname");
  fields.add(before.description != after.description, "description");
  fields.add(before.tags != after.tags, "tags");
  fields.add(old.owner != now.owner, "owner");
  fields.add(old.metadata != now.metadata, "metadata");
  for (const Attribute& one : attributes_after_owner)
    fields.add(old.*one.member != now.*one.member, one.name);
  fields.add(before.expires_at != after.expires_at, "expires_at");
  return fields.names();
}

const Network& network_of(const Allocation& allocation, const AddressPlan& plan) {
  return plan.network(allocation.network_id)->network;
}

}  // namespace

void Decision::put_quarantine(Quarantine quarantine) {
  changes.push_back(QuarantinePut{quarantine});
  plan.add_quarantine(std::move(quarantine));
}

void Decision::put_allocation(Allocation& allocation) {
  allocation.revision = revision;
  plan.replace_allocation(allocation);
  changes.push_back(AllocationPut{allocation});
}

Error in_quarantine(const Quarantine& quarantine, std::string_view advice) {
  if (follows_dhcp_pool(quarantine))
    return {ErrorCode::address_in_quarantine,
            fmt::format("{} is in quarantine until {}, because it was in a DHCP pool and may still "
                        "be leased; {}",
                        held_range(quarantine.first, quarantine.last),
                        to_rfc3339(quarantine.ends_at), advice)};
  return {ErrorCode::address_in_quarantine,
          fmt::format("{} waits until {} before it is handed out again, after {}; {}",
                      held_range(quarantine.first, quarantine.last),
                      to_rfc3339(quarantine.ends_at), to_string(quarantine.allocation_id),
                      advice)};
}

void Decision::cut_quarantines(const NetworkState& state, U128 first, U128 last) {
  const NetworkId id = state.network.id;
  while (const Quarantine* found = plan.first_quarantine_in(id, first, last)) {
    const Quarantine whole = plan.remove_quarantine(id, found->first.value);
    changes.push_back(QuarantineEnded{id, whole.first});
    const auto keep = [&](U128 from, U128 to) {
      Quarantine part = whole;
      part.first.value = from;
      part.last.value = to;
      put_quarantine(std::move(part));
    };
    if (whole.first.value < first) keep(whole.first.value, first - 1);
    if (whole.last.value > last) keep(last + 1, whole.last.value);
  }
}

Outcome Decision::decide(const UpdateAllocation& command) {
  if (auto checked = check_active(*this, command.id, command.fence); !checked)
    return checked.error();
  const Allocation before = plan.allocation(command.id).unpacked();
  if (command.unique_hostname) {
    const NetworkState& state = *plan.network(before.network_id);
    const PackedAllocation holder =
        plan.hostname_holder(before.network_id, *command.hostname, before.id);
    if (holder) return hostname_in_use(state, *command.hostname, holder);
  }
  Allocation after = before;
  if (command.hostname) after.hostname = *command.hostname;
  if (command.description) after.description = *command.description;
  if (command.tags) after.tags = *command.tags;
  AllocationExtras extras = before.extras.value_or_default();
  if (command.metadata)
    if (auto checked = patch_metadata(extras.metadata, *command.metadata); !checked)
      return checked.error();
  for (const Attribute& one : attributes)
    if (const auto& value = command.attributes[one.member]) extras.*one.member = *value;
  after.extras.set(std::move(extras));
  if (command.expires_at) after.expires_at = *command.expires_at;
  if (command.ttl_seconds)
    after.expires_at = counters.now + static_cast<TimeMs>(*command.ttl_seconds) * 1000;
  if (rules.hosts_expire_only_on_request && !is_importing && after.expires_at &&
      after.expires_at != before.expires_at && *after.expires_at <= counters.now)
    return Error{ErrorCode::invalid_argument,
                 fmt::format("expires_at {} is in the past, so nothing was changed. To free {} "
                             "now, release it",
                             to_rfc3339(*after.expires_at), held_range(after.first, after.last))};
  const std::string fields = changed_fields(before, after);
  if (fields.empty()) return before;
  if (auto checked = check_nat(*this, &before, after); !checked) return checked.error();
  note_change(after, before, counters.now, version);
  put_allocation(after);
  if (command.metadata) note_replacement(*this, before, after);
  audit("allocation_updated", to_string(after.id),
        sentence("Updated", after, network_of(after, plan)) + ": " + fields);
  return after;
}

Outcome Decision::decide(const RenewLease& command) {
  if (auto checked = check_active(*this, command.id, command.fence); !checked)
    return checked.error();
  Allocation renewed = plan.allocation(command.id).unpacked();
  if (!renewed.expires_at && rules.hosts_expire_only_on_request) {
    warn(fmt::format("{} is permanent, so nothing was changed. To make it a lease, run `ipam "
                     "allocation edit {} --ttl {}`.",
                     held_range(renewed.first, renewed.last), to_string(renewed.id),
                     command.ttl_seconds));
    return renewed;
  }
  renewed.expires_at = counters.now + static_cast<TimeMs>(command.ttl_seconds) * 1000;
  put_allocation(renewed);
  audit("ip_renewed", to_string(renewed.id),
        sentence("Renewed", renewed, network_of(renewed, plan)) + " until " +
            to_rfc3339(*renewed.expires_at));
  return renewed;
}

Outcome Decision::decide(const Release& command) {
  if (auto checked = check_active(*this, command.id, command.fence); !checked)
    return checked.error();
  if (command.is_move) give_up_host(*this, plan.allocation(command.id));
  const bool is_linked = command.is_move && rules.moves_name_successors;
  end_allocation(*this, command.id, Ending::release,
                 is_linked ? AllocationId(counters.next_allocation - 1) : AllocationId());
  return std::monostate();
}

Outcome Decision::decide(const ReleaseNetwork& command) {
  const NetworkState* const state = plan.network(command.id);
  if (state == nullptr) return network_not_found(command.id);
  ReleaseReport report{.id = command.id};
  report.released = std::min(state->allocations.size(), releases_max);
  report.remaining = state->allocations.size() - report.released;
  moves += report.released;
  if (moves > moves_max)
    return Error{ErrorCode::too_much_to_move,
                 fmt::format("more than {} allocations would end or move at once", moves_max)};
  for (std::uint64_t i = 0; i < report.released; ++i)
    end_allocation(*this, (*state->allocations.begin()).id(), Ending::release);
  return report;
}

}  // namespace ipam
