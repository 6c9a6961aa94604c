#include "api/import/import_write.hpp"

#include <fmt/format.h>

#include <tuple>

#include "api/core/field_parsers.hpp"
#include "api/core/handlers.hpp"
#include "api/core/steps/write.hpp"
#include "api/import/doubled_hosts.hpp"
#include "api/import/earlier_readings.hpp"
#include "api/import/field_columns.hpp"
#include "api/import/further_columns.hpp"
#include "api/import/host_sites.hpp"
#include "api/import/import_rows.hpp"
#include "api/import/missing_subnets.hpp"
#include "api/import/moved_hosts.hpp"
#include "api/import/moved_ranges.hpp"
#include "api/import/named_vlans.hpp"
#include "api/import/netbox_rows.hpp"
#include "api/import/own_rows.hpp"
#include "api/import/row_history.hpp"
#include "api/import/split_pools.hpp"
#include "api/import/unusable_values.hpp"
#include "api/query/first_outcome.hpp"
#include "base/try.hpp"
#include "ipam/rules/imports/derived_fields.hpp"

namespace api {
namespace {

// From this size on, the phases of an import are separate steps, with heartbeats between them.
constexpr std::size_t large_import_rows_min = 2000;

// Adapts the rows to the address plan and fills in the command, or returns the refusal.
Refusable<> prepare_import(ImportedFile& file, const ipam::StateMachine& state,
                           const Caller& caller, ipam::Command& command) {
  const ipam::OnConflict on_conflict = file.on_conflict;
  const bool updates = on_conflict == ipam::OnConflict::update;
  if (!file.vrf.empty() && !apply_default_vrf(file.plan, file.vrf, state, caller))
    return std::unexpected(vrf_not_found(parse_vrf(file.vrf)));
  withhold_rows_with_secrets(file.plan, state);
  warn_of_shared_aggregates(file.plan, state, caller);
  withhold_netbox_ids(file.plan, caller);
  withhold_nat_rules(file.plan, state, caller);
  withhold_catalog_rows(file.plan, caller, on_conflict);
  settle_implied_catalog_rows(file.plan, state, on_conflict);
  link_named_vlans(file.plan, state, caller, updates);
  if (on_conflict != ipam::OnConflict::fail)
    follow_earlier_readings(file.plan, state, caller, updates);
  drop_known(file.plan, state, caller);
  drop_dynamic_names(file.plan, state, caller);
  join_split_pools(file.plan, state, caller);
  add_missing_subnets(file.plan, {file.subnet_lengths, on_conflict}, state, caller);
  reserve_moved_ranges(file.plan, file.vrf, state, caller);
  refuse_strays(file.plan, state, caller);
  if (on_conflict == ipam::OnConflict::fail && !file.plan.refused.empty()) {
    std::vector<transfer::ReadError> errors;
    errors.reserve(file.plan.refused.size());
    for (const ImportPlan::Refused& row : file.plan.refused)
      errors.push_back({row.position, row.detail, row.source});
    return std::unexpected(problem_with_file(file.plan.refused.front().problem, errors, file));
  }
  apply_stated_statuses(file.plan, state, caller);
  describe_new_subnets(file.plan, state, caller);
  drop_values_of_networks(file.plan, state, caller, on_conflict);
  withhold_unusable_values(file.plan, state, caller, updates, file.is_strict);
  add_missing_vrfs(file.plan, state, caller);
  if (const auto errors = find_unmapped_columns(file.plan, state, caller); !errors.empty())
    return std::unexpected(problem_with_file(Problem::invalid_argument, errors, file));
  if (file.plan.rows.size() > ipam::operations_max)
    return std::unexpected(
        problem(Problem::body_too_large,
                fmt::format("the import has more than {} rows. Each VRF or subnet that it must "
                            "create counts as one additional row. Split the file",
                            ipam::operations_max)));
  if (updates && file.is_dry_run) {
    keep_existing_values(file.plan, state, caller);
    keep_existing_tags(file.plan, state, caller);
  }
  std::vector<ipam::RowTerms> terms = terms_of(file.plan);
  if (!file.clears_empty)
    for (ipam::RowTerms& row : terms)
      if (ipam::has_field(row.resets, "quarantine_seconds"))
        ipam::add_hints(row, {.states_no_quarantine = true});
  pass_on_rival_values(file.plan, terms);
  TRY_VOID(check_strictly({}, file));
  if (file.is_dry_run) file.changes = changes_of(file.plan, state, caller, on_conflict, terms);
  file.doubled_hosts = find_doubled_hosts(file, state, caller);
  command.body = command_of(file.plan, on_conflict, std::move(terms));
  std::get<ipam::Import>(command.body).is_strict = file.is_strict;
  move_corrected_hosts(file, state, caller, std::get<ipam::Import>(command.body));
  return {};
}

Task<http::Response> run_import(Steps& steps, Write& write, ImportedFile& file,
                                const Caller& caller) {
  ASSERT(!write.early_response);  // The route takes no CIDR.
  while (file.read_part(steps.state())) co_await steps.yield();
  file.read_part = nullptr;
  write.early_response = refusal_in(std::exchange(file.take_rows, {})(file));
  // An unreadable file does not use up its idempotency key.
  if (write.early_response && !steps.state().has_key(write.command, steps.view().version))
    co_await steps.refuse(*write.early_response);
  const bool is_large = file.plan.rows.size() >= large_import_rows_min;
  if (is_large) co_await steps.yield();
  if (!write.early_response) co_await choose_edited_values(steps, file.plan);
  std::optional<ImportPlan> as_read;  // Only a retry needs a copy of the unchanged rows.
  if (steps.state().has_key(write.command, steps.view().version)) as_read = file.plan;
  if (!write.early_response)
    write.early_response = refusal_in(prepare_import(file, steps.state(), caller, write.command));
  std::uint64_t emptied = 0;
  if (!write.early_response) {
    auto& rows = std::get<ipam::Import>(write.command.body);
    if (is_large) co_await steps.yield();
    const HostsOfRows ended = co_await recognize_own_rows(steps, rows);
    follow_moved_hosts(file, steps.state(), caller, ended, rows);
    emptied = co_await count_emptied_cells(steps, rows, file.plan.rows);
    co_await follow_own_imports(steps, rows, write.command.actor);
    co_await mark_imported_holders(steps, rows);
    co_await recognize_returning_hosts(steps, rows);
  }
  const Decided* const decided = co_await propose(steps, write);
  if (decided->replayed && as_read) {
    // Prepare the rows again as for the first request, so that the report has the same positions.
    const ipam::Revision before(decided->first_revision.value() - 1);
    const Refusable<PlanAt> plan = co_await plan_for_replay(steps, before, std::nullopt);
    if (!plan) co_return plan.error();
    if (*plan != nullptr) {
      file.plan = *std::move(as_read);
      ipam::Command unused;
      std::ignore = prepare_import(file, **plan, caller, unused);
      file.doubled_hosts = co_await find_doubled_hosts_at(steps, before, file, **plan, caller);
      co_await recall_corrected_hosts(steps, before, file, **plan, caller);
    }
  }
  if (emptied > 0)
    file.plan.advice.push_back({std::string(ImportAdvice::for_emptied_cells), "true", emptied});
  co_return render_import(decided->outcome, file);
}

}  // namespace

Write import_write(std::shared_ptr<ImportedFile> file, const Caller& caller) {
  const ipam::OnConflict on_conflict = file->on_conflict;
  const auto run = [file = std::move(file), caller](Steps& steps, Write& write) {
    return run_import(steps, write, *file, caller);
  };
  return {{.body = ipam::Import{{}, on_conflict, {}}}, {}, run};
}

}  // namespace api
