// Rows of a file that shall exist: each is decided as its command alone would be, or changes what
// is there already.
#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "base/try.hpp"
#include "ipam/model/addresses/dhcp_pool.hpp"
#include "ipam/rules/access/scope.hpp"
#include "ipam/rules/addresses/gateways.hpp"
#include "ipam/rules/addresses/moved_details.hpp"
#include "ipam/rules/addresses/nat_rules.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/rules/decision.hpp"
#include "ipam/rules/fields/definitions.hpp"
#include "ipam/rules/fields/written_values.hpp"
#include "ipam/rules/imports/derived_fields.hpp"
#include "ipam/rules/imports/divided_lans.hpp"
#include "ipam/rules/imports/mistyped_rows.hpp"
#include "ipam/rules/imports/netbox_numbering.hpp"
#include "ipam/rules/imports/new_records.hpp"
#include "ipam/rules/imports/outdated_rows.hpp"
#include "ipam/rules/imports/rival_holders.hpp"
#include "ipam/rules/imports/row_review.hpp"
#include "ipam/rules/imports/row_updates.hpp"
#include "ipam/rules/imports/shared_pools.hpp"
#include "ipam/rules/limits.hpp"
#include "ipam/rules/networks/nesting.hpp"

namespace ipam {

namespace {

// The row asks for what is there already.
bool is_conflict(const Error& error) {
  return error.code == ErrorCode::network_exists || error.code == ErrorCode::address_in_use ||
         error.code == ErrorCode::vrf_exists || error.code == ErrorCode::vrf_is_default ||
         error.code == ErrorCode::reservation_overlaps || error.code == ErrorCode::vlan_exists ||
         error.code == ErrorCode::label_exists;
}

// The most specific network of the VRF that contains the address, which a row leaves to us.
std::expected<const NetworkState*, Error> network_for(const AddressPlan& plan,
                                                      const VrfReference& reference,
                                                      const Address& address,
                                                      const RowTerms& terms) {
  const VrfState* vrf = plan.vrf(reference);
  if (vrf == nullptr) return std::unexpected(vrf_not_found(reference));
  const NetworkState* state = plan.network_of(vrf->vrf.id, address);
  // The one that the row names may have been split since: a narrower one will do.
  const bool is_too_wide = state != nullptr && terms.network &&
                           state->network.prefix.length < terms.network->length;
  if (state != nullptr && !is_too_wide) return state;
  if (terms.network) return std::unexpected(named_network_not_found(*terms.network, address));
  return std::unexpected(
      Error{ErrorCode::network_not_found,
            fmt::format("network not found: none contains {}", to_string(address))});
}

Outcome decide_reservation(Decision& decision, CreateReservation row, const RowTerms& terms) {
  if (auto checked = decision.check_access(row); !checked) return checked.error();
  if (row.network_id) return decision.decide(row);
  const auto state = network_for(decision.plan, row.vrf, row.first, terms);
  if (!state) return state.error();
  row.network_id = (*state)->network.id;
  return decision.decide_any(row);
}

// A file that may be outdated does not shorten the quarantine period of the hosts and pools that
// its subnet takes over. Without a period of its own, the subnet gets theirs.
CreateNetwork without_shorter_period(const AddressPlan& plan, CreateNetwork row) {
  const VrfState* const vrf = plan.vrf(row.vrf);
  const NetworkState* const parent =
      vrf != nullptr ? plan.parent_of(vrf->vrf.id, row.prefix) : nullptr;
  if (parent == nullptr || parent->network.quarantine_seconds <= row.quarantine_seconds) return row;
  if (has_hosts_or_pools_in(*parent, row.prefix)) row.quarantine_seconds = 0;
  return row;
}

// Returns true if all of the row's addresses are in the quarantine of its own former allocation.
bool returns_to_own_address(const AddressPlan& plan, NetworkId network, const AddressRange& range,
                            const RowTerms& terms) {
  if (!terms.former_holder) return false;
  const Quarantine* const own =
      plan.first_quarantine_in(network, range.first.value, range.first.value);
  return own != nullptr && own->allocation_id == terms.former_holder && range.last <= own->last;
}

// A subnet from an export or from NetBox must arrive as it was. But if the exported network is
// still here, a row that creates another one is a copy that somebody has added.
bool is_new_subnet(const Decision& decision, const RowTerms& terms) {
  if (!decision.rules.new_objects_inherit_fields || terms.netbox_id) return false;
  if (!terms.stamp) return true;
  const NetworkState* const original = decision.plan.network(NetworkId(terms.stamp->id.number));
  return original != nullptr && export_stamp_of(original->network).is_same_object(*terms.stamp);
}

// Returns the row with the marks that keep it from inheriting a site or a tenant, if it needs any.
std::optional<CreateNetwork> without_inherited_labels(const Decision& decision,
                                                      const CreateNetwork& row,
                                                      const RowTerms& terms) {
  if (!decision.rules.nesting_is_decided) return std::nullopt;
  const VrfState* const vrf = decision.plan.vrf(row.vrf);
  const NetworkState* const parent =
      vrf != nullptr ? decision.plan.parent_of(vrf->vrf.id, row.prefix) : nullptr;
  if (parent == nullptr || !has_hosts_or_pools_in(*parent, row.prefix)) return std::nullopt;
  CreateNetwork marked = row;
  if (repeats_hierarchy(decision.rules, terms)) {
    marked.nesting = Nesting::recorded;
    return marked;
  }
  NetworkExtras extras = row.extras.value_or_default();
  for (const std::string_view key : {site_key, tenant_key})
    if (find_value(metadata_of(parent->network), key) != nullptr &&
        (has_field(terms.resets, "metadata") ||
         has_field(terms.resets, "metadata." + std::string(key))))
      extras.metadata.emplace(key, "");
  marked.extras.set(std::move(extras));
  return marked;
}

Outcome decide_row(Decision& decision, const CommandBody& body, const RowTerms& terms, RowAge age) {
  if (auto checked = check_limits(body, decision.version); !checked) return checked.error();
  if (std::holds_alternative<CreateNetwork>(body)) {
    auto completed = is_new_subnet(decision, terms) ? with_values_of_parent(decision, body, terms)
                                                    : std::nullopt;
    if (auto marked = without_inherited_labels(
            decision, std::get<CreateNetwork>(completed ? *completed : body), terms))
      completed = *std::move(marked);
    const CommandBody& row = completed ? *completed : body;
    const auto& network = std::get<CreateNetwork>(row);
    if (network.quarantine_seconds == 0 || age == RowAge::stated) return decision.decide_any(row);
    return decision.decide_any(without_shorter_period(decision.plan, network));
  }
  if (const auto* reservation = std::get_if<CreateReservation>(&body))
    return decide_reservation(decision, *reservation, terms);
  if (const auto* vlan = std::get_if<CreateVlan>(&body);
      vlan != nullptr && decision.rules.named_vlans_stay) {
    if (auto checked = decision.check_access(body); !checked) return checked.error();
    return import_vlan(decision, *vlan, hints_of(terms).derives("name"));
  }
  if (!std::holds_alternative<Allocate>(body)) return decision.decide_any(body);
  const Allocate& allocate = std::get<Allocate>(body);
  if (allocate.network != decltype(allocate.network)(NetworkId())) return decision.decide_any(body);
  if (auto checked = decision.check_access(body); !checked) return checked.error();
  const Address& ip = *allocate.options->ip;
  // The row of an existing allocation still applies after its network has been resized.
  const bool exists = age == RowAge::current || age == RowAge::renewed;
  const RowTerms no_terms;
  const auto found = network_for(decision.plan, allocate.vrf, ip, exists ? no_terms : terms);
  if (!found) return found.error();
  const NetworkState* const state = *found;
  AllocateOptions options = *allocate.options;
  options.force = false;
  // Earlier versions overrode nothing for an address in quarantine, which can give another error.
  if (decision.rules.imports_override_in_quarantine ||
      decision.plan.first_quarantine_in(state->network.id, ip.value,
                                        ip.value + (allocate.count - 1)) == nullptr)
    options.overrides = overrides_of_records;
  options.overrides.quarantine |= returns_to_own_address(
      decision.plan, state->network.id, {ip, {ip.family, ip.value + (allocate.count - 1)}}, terms);
  // The quarantine of a former DHCP pool waits for exactly the leases that a lease file lists.
  if (const Quarantine* const waiting =
          decision.plan.first_quarantine_in(state->network.id, ip.value, ip.value))
    options.overrides.quarantine |= decision.rules.former_pools_outlast_leases &&
                                    follows_dhcp_pool(*waiting) && allocate.count == 1 &&
                                    hints_of(terms).is_lease();
  Allocate in_network = allocate;
  in_network.network = state->network.id;
  in_network.options.set(std::move(options));
  return decision.decide(in_network);
}

// Moves a host to the row's address, by the rules of a move and not by those of an import.
Checked move_to_row(Decision& decision, const Allocate& row, const RowTerms& terms) {
  const Release release{.id = terms.moved_host, .is_move = true};
  TRY_VOID(decision.check_access(row));
  TRY_VOID(decision.check_access(release));
  const AddressPlan& plan = decision.plan;
  const PackedAllocation host = plan.allocation(release.id);
  if (!host)
    return std::unexpected(
        Error{ErrorCode::already_released,
              "another client has just moved or released the row's host: import the file again"});
  TRY(const NetworkState* const target, network_for(plan, row.vrf, *row.options->ip, terms));
  Allocate allocate = allocation_for_move(host.unpacked(), plan.network(host.network_id())->network,
                                          target->network);
  AllocateOptions options = allocate.options.value_or_default();
  options.ip = row.options->ip;
  options.adopts = false;
  allocate.options.set(std::move(options));
  Transaction move;
  move.operations.push_back({std::move(allocate), {}});
  move.operations.push_back({release, {}});
  decision.is_importing = false;
  Outcome outcome = decision.decide(move);
  decision.is_importing = true;
  if (auto* const error = std::get_if<Error>(&outcome)) return std::unexpected(std::move(*error));
  return {};
}

// This runs before the first row, because a row can change the object of a later one.
std::vector<RowAge> ages_of_rows(const Decision& decision, const Import& command) {
  std::vector<RowAge> ages(command.rows.size(), RowAge::stated);
  if (!decision.rules.imports_keep_protections) return ages;
  for (std::size_t row = 0; row < command.terms.size(); ++row) {
    const RowTerms& terms = command.terms[row];
    std::optional<ExportStamp> held;
    if (terms.stamp)
      if (const auto object = terms.stamp->id == object_id_of(terms.moved_host)
                                  ? decision.plan.find(terms.stamp->id)
                                  : object_of_row(decision, command.rows[row].body, terms))
        held = std::visit([](const auto& one) { return export_stamp_of(one); }, *object);
    ages[row] = age_of_row(decision.plan, terms, held);
  }
  return ages;
}

// Returns whether the row's object exists and already has the row's values. The trial ignores the
// caller's grants, but it sees only the VRFs that the caller can read.
bool changes_nothing(Decision& decision, const CommandBody& row, const RowTerms& terms) {
  const auto update = update_of(decision, row, terms);
  if (!update) return false;
  const std::size_t changes_before = decision.changes.size();
  Attempt attempt(decision);
  const Permissions* const permissions = std::exchange(decision.permissions, nullptr);
  const bool is_same = !std::holds_alternative<Error>(decision.decide_any(*update)) &&
                       decision.changes.size() == changes_before;
  decision.permissions = permissions;
  attempt.undo();
  return is_same;
}

// The VRF default is always there: what a row says of it is taken where nothing is said of it yet.
bool fills_default_vrf(const AddressPlan& plan, const CommandBody& row) {
  const auto* const vrf = std::get_if<CreateVrf>(&row);
  return vrf != nullptr && vrf->name == vrf_default_name &&
         plan.vrf(vrf_default)->vrf.description.empty();
}

bool completes_label(const AddressPlan& plan, const CommandBody& body, const RowTerms& terms) {
  const auto* const row = std::get_if<CreateLabel>(&body);
  if (row == nullptr || !terms.netbox_id) return false;
  const auto label = plan.catalog().labels().find_name(row->kind, row->name);
  return label && is_completed_by(*label, *row, terms.netbox_id->number);
}

// Returns whether the row gave its network a gateway. REQUIRES: the row was imported.
bool fill_gateway(Decision& decision, const CommandBody& body, const RowTerms& terms,
                  std::size_t row, ImportReport& report) {
  const auto* const host = std::get_if<Allocate>(&body);
  if (host == nullptr || !decision.rules.addresses_fill_gateways) return false;
  const RowHints hints = hints_of(terms);
  const bool is_named = decision.rules.hosts_name_gateways && hints.network_gateway;
  if (!is_named && !hints.marks_gateway()) return false;
  const Address& ip = is_named ? *hints.network_gateway : *host->options->ip;
  const auto state = network_for(decision.plan, host->vrf, ip, terms);
  if (!state) return false;
  const Network& network = (*state)->network;
  if (network.gateway() == ip) return false;
  std::string obstacle = "you may not edit its network";
  if (const auto held = network.gateway()) {
    obstacle = fmt::format("{} keeps the gateway {}", to_string(network.prefix), to_string(*held));
  } else {
    UpdateNetwork update{.id = network.id};
    update.gateway.emplace(ip);
    if (!std::holds_alternative<Error>(decision.decide_any(update))) return true;
  }
  report.warnings.push_back(
      {static_cast<std::uint32_t>(row),
       fmt::format("{} is marked as a gateway, but {}", to_string(ip), obstacle), false,
       "network.gateway",
       decision.rules.imports_report_concerns ? RowConcern::differs : RowConcern::none});
  return false;
}

// This runs after the last row, because a later row may bring the label with a slug of its own.
void create_referenced_labels(Decision& decision, const Import& command) {
  if (!decision.rules.labels_refer_to_labels || !decision.vrfs.empty()) return;
  if (decision.permissions != nullptr && !decision.permissions->edits_everything()) return;
  for (const Operation& row : command.rows)
    if (const auto* const named = std::get_if<CreateLabel>(&row.body))
      if (const auto label = decision.plan.catalog().labels().find_name(named->kind, named->name))
        decision.implied.create_referenced(*label);
}

// A host in the quarantine of a former DHCP pool comes last, because the file may bring the pool
// back. A host that can keep its NetBox ID must keep its place.
void postpone_hosts_of_former_pools(const Decision& decision, const Import& command,
                                    std::vector<std::size_t>& order) {
  const auto is_range = [](const Operation& row) {
    return std::holds_alternative<CreateReservation>(row.body);
  };
  if (std::ranges::none_of(command.rows, is_range)) return;
  std::vector<std::size_t> postponed;
  std::erase_if(order, [&](std::size_t row) {
    const auto* const host = std::get_if<Allocate>(&command.rows[row].body);
    if (host == nullptr) return false;
    const auto id = command.terms.empty() ? std::nullopt : command.terms[row].netbox_id;
    if (id && id->wanted() >= decision.counters.next_allocation) return false;
    const Address& ip = *host->options->ip;
    const VrfState* const vrf = decision.plan.vrf(host->vrf);
    const NetworkState* const state = vrf ? decision.plan.network_of(vrf->vrf.id, ip) : nullptr;
    const Quarantine* const found =
        state ? decision.plan.first_quarantine_in(state->network.id, ip.value, ip.value) : nullptr;
    if (found == nullptr || !follows_dhcp_pool(*found)) return false;
    postponed.push_back(row);
    return true;
  });
  order.insert(order.end(), postponed.begin(), postponed.end());
}

// Decides one row, and counts it unless it is refused.
struct RowImport {
  Decision& decision;
  const Import& command;
  ImportReport& report;
  SharedPools& pools;
  MistypedRows& mistyped;
  std::size_t row;
  const RowTerms& terms;
  RowAge age;
  const std::vector<std::string>& comparison;  // the row's result of compare_holders()
  const CommandBody& body = command.rows[row].body;
  RowGuard guard{decision, report, row, age};
  std::size_t first_warning = report.warnings.size();
  std::size_t first_change = decision.changes.size();

  // The row of a network also writes hosts and pools, but only to move them.
  void note_pools(const PlanObject* before) {
    if (!std::holds_alternative<CreateNetwork>(body)) pools.note_row(row, first_change, before);
  }

  bool is_untouched() const {
    return decision.rules.imports_have_one_rule && terms.seen && terms.seen->empty();
  }
  // A row that would only normalize a stored value counts as equal to its object.
  bool is_equal() const {
    return changes_nothing(decision, body, terms) ||
           (decision.rules.imports_have_one_rule &&
            changes_nothing(decision, command.rows[row].body, terms));
  }
  RowReview review_of(const PlanObject& before) const {
    const bool is_identified = age != RowAge::stated && age != RowAge::unknown;
    return {decision.plan.catalog(), decision.rules.imports_name_every_loss, body, terms, before,
            is_identified, static_cast<std::uint32_t>(row), report.warnings, first_warning};
  }

  // The comparison says more than a general warning, which still decides about a strict import.
  void reword_warning(std::size_t index) {
    if (index < report.warnings.size() && !comparison.empty())
      report.warnings[index].detail = comparison.front();
  }

  bool merges() const {
    return command.on_conflict == OnConflict::update && terms.seen &&
           (age == RowAge::changed || age == RowAge::renewed);
  }

  Checked run() {
    // A row that has the address of its export corrects nothing.
    if (terms.moved_host && !terms.is_from_here && std::holds_alternative<Allocate>(body))
      return move_host();
    if ((merges() || guard.is_outdated()) && command.on_conflict != OnConflict::fail &&
        check_limits(body, decision.version).has_value() &&
        check_scope(decision.plan, decision.vrfs, body, decision.version).has_value())
      return merges() ? merge() : skip_outdated();
    Outcome outcome = decide_row(decision, body, terms, age);
    if (auto* const error = std::get_if<Error>(&outcome)) return resolve(std::move(*error));
    guard.review_created(body, terms);
    note_pools(nullptr);
    fill_gateway(decision, body, terms, row, report);
    ++report.created;
    return {};
  }

  // The row counts as updated, whatever becomes of its other values.
  Checked move_host() {
    TRY_VOID(check_limits(body, decision.version));
    Attempt attempt(decision);
    const std::array counts{report.updated, report.unchanged, report.skipped};
    Checked checked = move_to_row(decision, std::get<Allocate>(body), terms);
    if (checked) checked = update_moved_host();
    if (!checked) {
      attempt.undo();
      return checked;
    }
    attempt.keep();
    report.updated = counts[0] + 1;
    report.unchanged = counts[1];
    report.skipped = counts[2];
    for (RowWarning& warning : std::span(report.warnings).subspan(first_warning))
      warning.is_skipped = false;
    return {};
  }

  Checked update_moved_host() {
    if (merges()) return merge();
    const std::optional<CommandBody> change = update_of(decision, body, terms);
    if (change && command.on_conflict != OnConflict::skip && !guard.is_outdated())
      return update(*change);
    if (const auto held = object_at(decision.plan, body); held && !is_untouched())
      review_of(*held).skipped();
    return {};
  }

  Checked skip_outdated() {
    const bool is_same = is_equal();
    const bool is_revert = decision.rules.imports_name_every_loss && !terms.own.empty();
    const bool is_expected = is_untouched() && !is_revert && age == RowAge::changed &&
                             command.on_conflict == OnConflict::skip;
    if (!is_same && !is_expected)
      guard.warn_outdated(body, true, !is_untouched() || age != RowAge::gone);
    reword_warning(first_warning);
    ++(is_same && command.on_conflict == OnConflict::update ? report.unchanged : report.skipped);
    return {};
  }

  Checked merge() {
    const auto held = object_of_row(decision, body, terms);
    if (!held) return skip_outdated();
    // The size of a block is no cell, so the merge would not notice that it was edited.
    if (decision.rules.imports_have_one_rule && std::holds_alternative<Allocate>(body) &&
        !update_of(decision, body, terms))
      return skip_outdated();
    const std::optional<Cells> newer = guard.merge(*held, body, terms);
    if (!newer) return {};
    if (auto change = update_of(decision, body, terms, *newer)) return update(*std::move(change));
    guard.withdraw_warnings();
    return skip_outdated();
  }

  Checked update(CommandBody change) {
    const auto unchanged = report.unchanged;
    const auto skipped = report.skipped;
    std::optional<PlanObject> before;
    if (const auto* const host = std::get_if<UpdateAllocation>(&change))
      before = decision.plan.allocation(host->id).unpacked();
    else if (decision.rules.imports_have_one_rule)
      before = object_of_row(decision, body, terms);
    if (std::holds_alternative<UpdateAllocation>(change))
      TRY_VOID(mistyped.check(std::get<Allocation>(*before), body, terms));
    Outcome outcome = guard.update(std::move(change));
    if (auto* const error = std::get_if<Error>(&outcome)) {
      guard.withdraw_warnings();
      return std::unexpected(std::move(*error));
    }
    if (report.skipped != skipped) return {};
    if (before) note_pools(&*before);
    if (before && decision.rules.imports_have_one_rule)
      if (const auto after = decision.plan.find(object_id_of(*before)))
        review_of(*before).updated(*after);
    if (before && std::holds_alternative<Allocate>(body) && decision.rules.imports_report_concerns)
      guard.review_updated(std::get<Allocation>(*before), std::get<Allocate>(body), terms);
    if (fill_gateway(decision, body, terms, row, report))
      report.updated += std::exchange(report.unchanged, unchanged) - unchanged;
    return {};
  }

  // Applies the conflict mode to a row whose object could not be created.
  Checked resolve(Error error) {
    const OnConflict mode = command.on_conflict;
    const bool updates = mode == OnConflict::update || fills_default_vrf(decision.plan, body) ||
                         completes_label(decision.plan, body, terms);
    if (auto change = updates && is_conflict(error) ? update_of(decision, body, terms)
                                                    : std::nullopt) {
      auto updated = update(*std::move(change));
      if (updated) return {};
      error = std::move(updated).error();
    }
    if (mode == OnConflict::fail) return std::unexpected(std::move(error));
    if (mode == OnConflict::skip && is_conflict(error) && is_all_there(decision.plan, body)) {
      if (decision.rules.imports_report_concerns && !is_untouched())
        if (const auto held = object_at(decision.plan, body)) {
          guard.review_skipped(*held, body, terms, command.is_strict);
          const std::size_t next_warning = report.warnings.size();
          // The reader has already warned of a row that contradicts an earlier row.
          if (decision.rules.imports_have_one_rule && !command.is_strict &&
              revision_of(*held) != decision.revision)
            review_of(*held).skipped();
          reword_warning(next_warning);
        }
      ++report.skipped;
      return {};
    }
    if (error.code == ErrorCode::forbidden && decision.rules.unchanged_rows_need_no_grant &&
        is_equal()) {
      ++(mode == OnConflict::update ? report.unchanged : report.skipped);
      return {};
    }
    if (error.code == ErrorCode::reservation_overlaps && decision.rules.imports_grow_pools)
      error.detail += ": to change its range, use `ipam reservation edit`";
    return std::unexpected(std::move(error));
  }
};

// Decides a row together with the rules of custom fields, which never refuse it.
Checked import_row(Decision& decision, const Import& command, ImportReport& report,
                   SharedPools& pools, MistypedRows& mistyped, std::size_t row,
                   const RowTerms& terms, RowAge age, const std::vector<std::string>& comparison) {
  const CommandBody& body = command.rows[row].body;
  const Catalog& catalog = decision.plan.catalog();
  if (std::holds_alternative<CreateCustomField>(body)) {
    import_definition(decision, command, row, report);
    return {};
  }
  if ((catalog.custom_fields().empty() && terms.rivals.empty()) ||
      !decision.rules.has_custom_fields || !check_limits(body, decision.version))
    return RowImport{decision, command, report, pools, mistyped, row, terms, age, comparison}.run();
  std::optional<PlanObject> held = object_of_row(decision, body, terms);
  std::optional<CommandBody> normal = normalized_row(catalog, body, held);
  std::vector<RowWarning> kept;
  if (decision.rules.imports_have_one_rule &&
      (!held || command.on_conflict == OnConflict::update))
    if (auto settled = settled_row(decision, normal ? *normal : body, terms, held, row, kept))
      normal = std::move(settled);
  const std::uint64_t created = report.created;
  RowImport one{decision, command, report, pools, mistyped, row, terms, age, comparison,
                normal ? *normal : body};
  TRY_VOID(one.run());
  if (age != RowAge::gone) report.warnings.insert(report.warnings.end(), kept.begin(), kept.end());
  if (report.created > created) held.reset();
  // The file cannot give values to a reservation that the import itself adds.
  const bool may_lack_values = decision.rules.added_reservations_need_no_fields &&
                               std::holds_alternative<CreateReservation>(body) &&
                               hints_of(terms).derives("metadata");
  const std::size_t earlier = report.warnings.size();
  if (const auto written = object_of_row(decision, body, terms))
    warn_of_row_values(decision, held, *written, row, command.is_strict && !may_lack_values,
                       report);
  if (may_lack_values)
    for (std::size_t i = earlier; i < report.warnings.size(); ++i)
      report.warnings[i].concern = RowConcern::none;
  return {};
}

// Adds the texts that are not yet among the row's warnings, which begin at `first`.
void add_missing_warnings(ImportReport& report, std::size_t first, std::size_t row,
                          const std::vector<std::string>& texts) {
  const std::size_t count = report.warnings.size() - first;
  for (const std::string& text : texts)
    if (std::ranges::count(std::span(report.warnings).subspan(first, count), text,
                           &RowWarning::detail) == 0)
      report.warnings.push_back({static_cast<std::uint32_t>(row), text});
}

}  // namespace

Error named_network_not_found(const Prefix& network, const Address& address) {
  return {ErrorCode::network_not_found,
          fmt::format("network not found: {}, which the row of {} names: add it, or a row for it",
                      to_string(network), to_string(address))};
}

Outcome Decision::decide(const Import& command) {
  const RowTerms no_terms;
  ImportReport report;
  changes.reserve(changes.size() + changes_per_operation * command.rows.size() + changes_per_key);
  is_importing = true;
  matches_rows = command.on_conflict != OnConflict::fail;
  const std::vector<RowAge> ages = ages_of_rows(*this, command);
  const auto comparisons = compare_holders(*this, command, ages, object_at);
  const NewRecords new_records(*this, command, object_at);
  const DividedLans lans(*this, command);
  Attempt attempt(*this);
  NetboxNumbering numbering(*this, command);
  SharedPools pools(*this);
  MistypedRows mistyped(*this, command);
  std::vector<RowWarning> overlaps;
  std::vector<std::size_t> order = numbering.order();
  if (rules.imports_spare_pools) postpone_hosts_of_former_pools(*this, command, order);
  for (const std::size_t row : order) {
    finish_operation();  // of the previous row
    numbering.begin_row(row);
    if (auto checked = check_cost(); !checked) {
      checked.error().operation = static_cast<std::uint32_t>(row);
      attempt.undo();
      return checked.error();
    }
    const RowTerms& given = command.terms.empty() ? no_terms : command.terms[row];
    // A copied row has the stamp of another object, so all of its cells are edits.
    std::optional<RowTerms> of_copy;
    if (rules.imports_have_one_rule && given.seen && ages[row] == RowAge::unknown)
      of_copy.emplace(given).seen.reset();
    const RowTerms& terms = of_copy ? *of_copy : given;
    const std::size_t first_warning = report.warnings.size();
    is_row_from_zone = rules.audit_marks_zone_imports && hints_of(terms).is_from_zone;
    const std::size_t first_note = notes.warnings.size();
    auto imported = import_row(*this, command, report, pools, mistyped, row, terms, ages[row],
                               comparisons[row]);
    report_nat_warnings(*this, first_note, row, report, overlaps);
    add_missing_warnings(report, first_warning, row, comparisons[row]);
    if (imported) continue;
    Error& error = imported.error();
    error.operation = static_cast<std::uint32_t>(row);
    if (command.on_conflict == OnConflict::fail) {
      attempt.undo();
      return std::move(error);
    }
    report.refused.push_back(std::move(error));
  }
  is_row_from_zone = false;
  for (RowWarning& overlap : overlaps)
    if (const auto host = object_at(plan, command.rows[overlap.row].body);
        host && has_nat_conflict(plan, std::get<Allocation>(*host)))
      report.warnings.push_back(std::move(overlap));
  pools.warn(report);
  lans.warn(report);
  create_referenced_labels(*this, command);
  numbering.finish(report, object_at);
  if (!rules.import_warnings_have_kinds)
    for (RowWarning& warning : report.warnings) warning.kind = WarningKind::other;
  if (command.is_strict && !report.is_clean()) {
    attempt.undo();
    plan.forget_notes();
  } else {
    attempt.keep();
    new_records.add_to(report);
  }
  return report;
}

}  // namespace ipam
