// POST /revisions/{id}/undo. The state machine cannot read history, so this node reads what the
// revision changed and proposes one command with the earlier versions. The state machine finds the
// conflicts, because only it knows the address plan at the moment of the write.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <span>

#include "api/core/json.hpp"
#include "api/core/problems.hpp"
#include "api/core/render.hpp"
#include "api/core/route_table.hpp"
#include "api/core/steps/write.hpp"
#include "api/history/object_changes.hpp"
#include "api/history/undo_surroundings.hpp"
#include "base/text.hpp"
#include "ipam/index/catalog/catalog.hpp"
#include "ipam/model/catalog/named_vlan.hpp"
#include "ipam/model/released_text.hpp"
#include "ipam/rules/catalog/vlan_naming.hpp"
#include "ipam/undo/edited_fields.hpp"

namespace api {
namespace {

constexpr std::size_t conflicts_in_detail_max = 5;
// Actions have no index, so one query searches only this many audit entries for merges.
constexpr std::uint64_t merge_search_entries_max = 10'000;
// The maximum size of an undo command. A log entry holds 16 MiB, of which the actor, the
// idempotency key and the message need less than 4 KiB.
constexpr std::size_t undo_bytes_max = (16U << 20) - 4096;
constexpr std::string_view zone_danger =
    "imported a DNS zone. After the undo, a running `ipam dns sync` deletes the records of these "
    "hosts, even those that the zone had before the import. To keep them, first set the metadata "
    "dns.sync=keep on a network that encloses the hosts and that the undo does not delete";

bool differs_only_in_expiry(const ipam::PlanObject& now, ipam::PlanObject created) {
  auto* const lease = std::get_if<ipam::Allocation>(&created);
  if (lease == nullptr) return false;
  lease->expires_at = std::get<ipam::Allocation>(now).expires_at;
  return ipam::has_same_content(now, created);
}

// An implicit label ends with its last use, and the next use of its name creates it with a new id.
ipam::ObjectId successor_of(const ipam::StateMachine& state, const ipam::ObjectId& id,
                            const std::optional<ipam::PlanObject>& left) {
  const auto* const label = left ? std::get_if<ipam::Label>(&*left) : nullptr;
  if (label == nullptr || !label->is_implicit || state.find(id)) return id;
  const auto next = state.catalog().labels().find_name(label->kind, label->name);
  return next && next->is_implicit ? ipam::object_id_of(next->id) : id;
}

std::string_view why_not_undoable(std::string_view action) {
  if (action == "ip_expired") return "it is the expiry of a lease. Allocate the address again";
  if (action.starts_with("token_")) return "it changed a token. Create or revoke the token instead";
  if (action.starts_with("grant_")) return "it changed a grant. Add or delete the grant instead";
  if (action.starts_with("signed_") || action.starts_with("person_"))
    return "it began or ended a person's session";
  if (action.ends_with("_found") || action == "observations_forgotten")
    return "it changed only observations, which have no history";
  if (action == "vacated_forgotten")
    return "it freed vacated addresses, which have no history. Reserve the addresses instead";
  if (action.starts_with("clock_")) return "it is a correction of the clock";
  return "it is an event of the cluster and not a change of the address plan";
}

http::Response render_conflicts(std::string_view lines, ipam::Revision revision) {
  std::vector<std::string> conflicts;
  while (!lines.empty()) conflicts.emplace_back(base::take_until(lines, '\n'));
  const auto shown =
      std::span(conflicts).first(std::min(conflicts.size(), conflicts_in_detail_max));
  return problem_with_conflicts(
      fmt::format("revision {} was not undone, and nothing was changed: {}{}", revision.value(),
                  fmt::join(shown, "; "),
                  shown.size() < conflicts.size() ? "; and there are more conflicts" : ""),
      conflicts);
}

// Such an edit changed no field, and only made an implicit record explicit. The state machine finds
// conflicts by fields, so it would reverse that edit any number of times.
bool is_already_reversed(const ipam::Reversal& reversal, const ipam::PlanObject& now) {
  if (!reversal.earlier || !reversal.later) return false;
  const ipam::Reverted reverted = ipam::revert_edit(now, *reversal.earlier, *reversal.later);
  return reverted.changed_again.empty() && !reverted.keeps_lease && reverted.object == now;
}

// Reads what a revision changed, and builds the command that reverses it.
class UndoBuilder {
 public:
  UndoBuilder(ipam::Revision revision, Caller caller, bool is_forced)
      : caller_(std::move(caller)),
        is_forced_(is_forced),
        undo_{revision, 0, {}},
        surroundings_(revision) {}

  // Fills in the command, or returns the refusal. Once a phase has refused the undo, the remaining
  // phases read nothing.
  Task<Refusable<>> build(Steps& steps, ipam::Command& command) {
    co_await read_audit_entries(steps);
    co_await read_superseded_ids(steps);
    co_await read_versions(steps);
    co_await read_moved_leases(steps);
    co_await read_surroundings(steps);
    co_await read_label_merges(steps);
    co_return complete(command);
  }

  // REQUIRES: build() has finished.
  bool is_zone_import() const { return is_zone_import_; }

 private:
  // A lease that the write created. Its expiry time has changed since then, but nothing else has.
  struct MovedLease {
    std::size_t reversal;
    ipam::Revision revision;
  };

  Refusable<> complete(ipam::Command& command) {
    if (refusal_) return std::unexpected(*refusal_);
    if (!undo_.reversals.empty() || !caller_.is_limited()) undo_.reversals.append_range(namings_);
    if (undo_.reversals.empty()) return std::unexpected(no_write());
    if (needless_count_ == undo_.reversals.size())
      return std::unexpected(render_conflicts("there is nothing left to undo", undo_.revision));
    for (ipam::Reversal& reversal : undo_.reversals)
      if (reversal.earlier && reversal.later)
        ipam::omit_unchanged_text(*reversal.earlier, *reversal.later);
    undo_.surroundings = surroundings_.take_objects();
    const bool has_too_many = undo_.surroundings.size() > ipam::undo_objects_max;
    ipam::Command sized{.body = std::exchange(undo_, {undo_.revision})};
    const auto bytes = ipam::encode(sized, ipam::command_version_latest);
    if (has_too_many || (bytes && bytes->size() > undo_bytes_max)) refuse_as_too_large();
    command.body = std::move(sized.body);
    if (refusal_) return std::unexpected(*refusal_);
    if (!is_zone_import_ || is_forced_) return {};
    return std::unexpected(
        problem(Problem::undo_needs_force,
                fmt::format("nothing was undone, because revision {} {}. To undo the import, "
                            "set force: true",
                            undo_.revision.value(), zone_danger)));
  }

  // Returns false if the undo is refused. Call this before each query, because --audit-retention
  // may delete the write's audit entries at any time.
  bool may_continue(const ipam::StateMachine& state) {
    if (undo_.revision <= state.counters().audit_cut.revision)
      refuse(Problem::revision_compacted,
             "the audit log of that time has been deleted (see --audit-retention)", true);
    // The limit is higher than undo_objects_max, because implicit labels may have been deleted
    // together with the objects.
    if (objects_.size() > 4 * ipam::undo_objects_max) refuse_as_too_large();
    return !refusal_;
  }

  // Finds objects through the write's audit entries. Every object that a write creates has such an
  // entry.
  Task<> read_audit_entries(Steps& steps) {
    ipam::AuditQuery query{.limit = list_visits_max,
                           .before = ipam::AuditId(ipam::number_max),
                           .revision = undo_.revision};
    while (may_continue(steps.state())) {
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      take_entries(entries);
      if (entries.size() < query.limit) break;
      query.before = entries.back().id;
    }
  }

  // Adds the objects that the write replaced or deleted, even those without an audit entry.
  Task<> read_superseded_ids(Steps& steps) {
    ipam::SupersededQuery query{.revision = undo_.revision, .limit = list_visits_max};
    while (may_continue(steps.state())) {
      const auto ids = co_await steps.ask<std::vector<ipam::ObjectId>>(query);
      for (const ipam::ObjectId& id : ids) objects_.try_emplace(id);
      if (ids.size() < query.limit) break;
      query.after = ids.back();
    }
  }

  Task<> read_versions(Steps& steps) {
    while (may_continue(steps.state()) && !objects_.empty()) {
      const ipam::ChangesQuery query = versions_query();
      auto versions = co_await steps.ask<ipam::ObjectChanges>(query);
      ASSERT(versions.changes.size() == query.objects.size());
      if (may_continue(steps.state())) add_reversals(steps.state(), versions);
    }
  }

  ipam::ChangesQuery versions_query() const {
    ipam::ChangesQuery query{.with_latest_ids = true};
    for (const auto& [id, entry] : objects_) {
      if (query.objects.size() == list_objects_max) break;
      query.objects.emplace_back(id, undo_.revision);
    }
    return query;
  }

  // Finds out why the expiry times of these leases changed. A renewal has an audit entry and
  // conflicts with the undo. Without such an entry, a clock correction or a restore moved the
  // expiry time, which is not a conflict.
  Task<> read_moved_leases(Steps& steps) {
    for (const MovedLease& lease : moved_leases_) {
      if (!may_continue(steps.state())) break;
      ipam::Reversal& reversal = undo_.reversals.at(lease.reversal);
      const ipam::AuditQuery query{.limit = 1, .resource = to_string(reversal.id)};
      const auto newest = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      if (!newest.empty() && newest.front().revision == undo_.revision)
        reversal.if_revision = lease.revision;
    }
  }

  Task<> read_surroundings(Steps& steps) {
    while (may_continue(steps.state())) {
      const std::optional<ipam::HistoryQuery> query = surroundings_.next_query();
      if (!query) break;
      const auto answer = co_await steps.ask<ipam::HistoryAnswer>(*query);
      surroundings_.take(answer);
    }
  }

  Task<> read_label_merges(Steps& steps) {
    if (!surroundings_.find_ended_labels(steps.state().catalog(), changed_labels_)) co_return;
    const ipam::AuditId end(steps.state().counters().next_audit);
    ipam::AuditQuery query{.from = last_entry_ + 1, .is_oldest_first = true};
    query.action = "label_updated";
    while (may_continue(steps.state()) && query.from < end) {
      const ipam::AuditId before = query.from + merge_search_entries_max;
      query.before = before;
      const auto entries = co_await steps.ask<std::vector<ipam::AuditEntry>>(query);
      for (const ipam::AuditEntry& entry : entries) surroundings_.follow_label(entry);
      query.from = entries.size() < query.limit ? before : entries.back().id + 1;
    }
  }

  http::Response no_write() const {
    return problem(Problem::write_not_found,
                   fmt::format("nothing was undone, because revision {} is not a write that "
                               "changed the address plan{}. The history lists the revisions",
                               undo_.revision.value(),
                               caller_.is_limited() ? " only within the VRFs of this token" : ""));
  }
  // Records the first reason for refusing the undo. A VRF-limited caller gets a generic error,
  // which does not reveal what the write did. `is_own` means that such a caller may see the
  // specific reason.
  void refuse(Problem kind, std::string_view why, bool is_own = false) {
    if (refusal_) return;
    refusal_ = caller_.is_limited() && !is_own
                   ? no_write()
                   : problem(kind, fmt::format("revision {} cannot be undone, because {}",
                                               undo_.revision.value(), why));
  }
  void refuse_as_too_large() {
    refuse(Problem::too_much_to_move,
           fmt::format("it changed more than {} objects or 16 MiB. Read the earlier values with a "
                       "point-in-time export, and import them",
                       ipam::undo_objects_max));
  }

  void take_entries(const std::vector<ipam::AuditEntry>& entries) {
    for (const ipam::AuditEntry& entry : entries) {
      undo_.time = entry.timestamp;
      last_entry_ = std::max(last_entry_, entry.id);
      is_undo_ = is_undo_ || entry.action == ipam::undone_action;
      if (is_threshold_action(entry.action) || entry.action == ipam::restored_action) continue;
      const auto id = ipam::parse_object_id(entry.resource);
      if (id && entry.action == "allocation_updated") edited_hosts_.insert(*id);
      if (id)
        objects_[*id] = entry;
      else if (!is_undoable_action(entry.action))
        refuse(Problem::not_undoable, why_not_undoable(entry.action));
    }
  }

  void add_reversals(const ipam::StateMachine& state, ipam::ObjectChanges& answer) {
    if (undo_.revision <= answer.oldest)
      return refuse(Problem::revision_compacted,
                    fmt::format("the history up to revision {} is no longer kept (see "
                                "--history-retention)",
                                answer.oldest.value()));
    for (ipam::ObjectChange& change : answer.changes) {
      const auto object = objects_.extract(objects_.begin());
      if (object.key().kind == ipam::ObjectKind::label) changed_labels_.insert(object.key());
      if (const auto& entry = object.mapped()) {
        const auto* const host =
            change.after ? std::get_if<ipam::Allocation>(&*change.after) : nullptr;
        if (host != nullptr &&
            ipam::is_newly_imported(*entry, *host, edited_hosts_.contains(object.key())))
          undo_.imported_hosts.push_back(host->id);
        if (host != nullptr && ipam::is_imported_from_zone(*entry, *host)) is_zone_import_ = true;
        const bool is_own = may_see_change(caller_, change);
        if (!is_undoable_action(entry->action))
          refuse(Problem::not_undoable, why_not_undoable(entry->action), is_own);
        if (!has_both_versions(*entry, change, answer))
          refuse(Problem::revision_compacted,
                 fmt::format("the history of {} is missing: reservations had none before the "
                             "upgrade. Restore it manually from its audit entry: {}",
                             entry->resource, entry->details));
      }
      if (!add_naming(object.key(), change, object.mapped().has_value(), answer.latest_ids))
        add_reversal(state, object.key(), std::move(change), answer.latest_ids);
    }
    // This check only bounds the memory. complete() checks the exact size of the command, after
    // unchanged text has been removed.
    if (undo_.reversals.size() > ipam::undo_objects_max || bytes_ > 2 * ipam::change_bytes_max)
      refuse_as_too_large();
  }

  // Handles a VLAN that changed only as a side effect of a write to networks. For example, the VLAN
  // may have inherited a name from a network. Returns true if the caller need not add a reversal
  // for this change. Before command version 4, inheriting a name created no audit entry.
  bool add_naming(const ipam::ObjectId& id, const ipam::ObjectChange& change, bool is_audited,
                  const std::map<ipam::ObjectId, ipam::ObjectId>& latest_ids) {
    const auto is_explicit = [](const auto& one) { return one && !ipam::is_implied(*one); };
    if (id.kind != ipam::ObjectKind::vlan || is_explicit(change.before) ||
        is_explicit(change.after))
      return false;
    if (!is_audited) return true;
    ipam::Reversal reversal{latest_ids.at(id), undo_.revision, change.before, change.after};
    if (ipam::is_naming(reversal)) {
      namings_.push_back(std::move(reversal));
      return true;
    }
    // No reversal is needed if a VRF-limited caller reverses an earlier undo. The restored networks
    // give the VLAN its inherited name again.
    return caller_.is_limited() && is_undo_;
  }

  void add_reversal(const ipam::StateMachine& state, const ipam::ObjectId& id,
                    ipam::ObjectChange change,
                    const std::map<ipam::ObjectId, ipam::ObjectId>& latest_ids) {
    add_default_vrf(change);
    if (change.after && ipam::has_ended(*change.after)) change.after.reset();
    const auto is_permanent = [](const auto& one) {
      const auto* const vlan = one ? std::get_if<ipam::Vlan>(&*one) : nullptr;
      return vlan != nullptr ? ipam::is_permanent(*vlan) : one && !ipam::is_implied(*one);
    };
    if (!is_permanent(change.before) && !is_permanent(change.after)) return;
    if (!may_see_change(caller_, change)) {
      refusal_ = no_write();
      return;
    }
    if (change.before) surroundings_.note(state, *change.before, change.after, latest_ids);
    // An earlier undo may have restored the object or its container under a new id.
    for (auto* const version : {&change.before, &change.after}) {
      if (!*version) continue;
      if (const auto container = ipam::container_of(**version))
        ipam::set_container(**version, latest_ids.at(*container).number);
    }
    ipam::Reversal reversal{
        successor_of(state, latest_ids.at(id), change.after), {}, std::move(change.before)};
    const auto now = state.find(reversal.id);
    // Set a precondition, unless the object is an implicit record that no longer exists. Such a
    // record is deleted together with the last object that uses it, which is not a conflict.
    if (change.after && (now || !ipam::is_implied(*change.after))) {
      // If the content differs, the precondition fails and the state machine names the conflict.
      const bool is_as_left = now && ipam::has_same_content(*now, *change.after);
      reversal.if_revision = is_as_left ? ipam::revision_of(*now) : undo_.revision;
      if (reversal.earlier)
        reversal.later = std::move(change.after);
      else if (now && !is_as_left && differs_only_in_expiry(*now, *change.after))
        moved_leases_.push_back({undo_.reversals.size(), ipam::revision_of(*now)});
    }
    if (reversal.earlier)
      std::visit(
          [this](const auto& one) {
            if constexpr (requires { ipam::text_bytes(one); }) bytes_ += ipam::text_bytes(one);
          },
          *reversal.earlier);
    if (now && needless_count_ == undo_.reversals.size() && is_already_reversed(reversal, *now))
      ++needless_count_;
    undo_.reversals.push_back(std::move(reversal));
  }

  const Caller caller_;
  const bool is_forced_;
  ipam::Undo undo_;
  std::vector<ipam::Reversal> namings_;
  std::size_t needless_count_ = 0;  // So many of the first reversals would change nothing.
  bool is_undo_ = false;            // The write is itself an undo.
  bool is_zone_import_ = false;
  UndoSurroundings surroundings_;
  ipam::AuditId last_entry_;  // The write's audit entries end with this one.
  std::set<ipam::ObjectId> changed_labels_;
  std::set<ipam::ObjectId> edited_hosts_;
  std::vector<MovedLease> moved_leases_;
  // The objects whose versions are still to be read, each with its first audit entry.
  std::map<ipam::ObjectId, std::optional<ipam::AuditEntry>> objects_;
  std::size_t bytes_ = 0;
  std::optional<http::Response> refusal_;
};

http::Response render_undo(const ipam::Outcome& outcome, ipam::Revision revision, bool dry_run,
                           bool is_zone_import) {
  if (const auto* error = std::get_if<ipam::Error>(&outcome))
    return error->code == ipam::ErrorCode::undo_conflict ? render_conflicts(error->detail, revision)
                                                         : problem(*error);
  const auto& report = std::get<ipam::UndoReport>(outcome);
  constexpr std::array<std::string_view, 3> actions = {"restored", "reverted", "removed"};
  std::string body;
  JsonWriter json(body);
  json.begin_object();
  json.count("undone_revision", report.undone.value());
  if (dry_run)
    json.null("revision");
  else
    json.count("revision", report.revision.value());
  json.key("objects");
  json.begin_array();
  for (const ipam::UndoneObject& object : report.objects) {
    json.begin_object();
    json.text("action", actions.at(static_cast<std::size_t>(object.action) - 1));
    json.text("kind", to_string(object.id.kind));
    json.text("id", to_string(object.id));
    if (object.action == ipam::UndoAction::restored)
      json.text("former_id", to_string(ipam::ObjectId{object.id.kind, object.former_number}));
    json.text("name", object.name);
    json.end_object();
  }
  json.end_array();
  // The preview of a forced undo is what the CLI and the web UI ask a person to confirm.
  const bool warns_of_zone = dry_run && is_zone_import;
  if (!report.warnings.empty() || warns_of_zone) {
    json.key("warnings");
    json.begin_array();
    if (warns_of_zone) json.text(fmt::format("Revision {} {}", revision.value(), zone_danger));
    for (const std::string& warning : report.warnings) json.text(warning);
    json.end_array();
  }
  json.end_object();
  return json_response(200, std::move(body));
}

Task<http::Response> run_undo(Steps& steps, Write& write, const Caller& caller, bool is_forced) {
  ASSERT(!write.early_response);  // The route takes no CIDR.
  const ipam::Revision revision = std::get<ipam::Undo>(write.command.body).revision;
  UndoBuilder builder(revision, caller, is_forced);
  write.early_response = refusal_in(co_await builder.build(steps, write.command));
  const Decided* const decided = co_await propose(steps, write);
  co_return render_undo(decided->outcome, revision, write.is_dry_run, builder.is_zone_import());
}

Body undo_revision(const Call& call) {
  const auto number = parse_whole_number(call.id);
  if (!number || *number == 0 || *number > ipam::number_max)
    return Answer{problem(
        Problem::write_not_found,
        fmt::format("nothing was undone, because {} is not a revision number", quoted(call.id)))};
  const bool is_forced = call.fields().boolean("force").value_or(false);
  if (call.fields().problem()) return Answer{*call.fields().problem()};
  const auto run = [caller = call.caller, is_forced](Steps& steps, Write& write) {
    return run_undo(steps, write, caller, is_forced);
  };
  return Write{{.body = ipam::Undo{ipam::Revision(*number), 0, {}}}, {}, run};
}

}  // namespace

Routes undo_routes() {
  using enum Problem;
  return {
      {.method = http::Method::post,
       .pattern = "/revisions/{id}/undo",
       .handler = undo_revision,
       .access = for_allocators,
       .traits = Trait::plan_write,
       .body = {"force"},
       .group = "changes",
       .summary = "Undo the write that has this revision",
       .returns = "UndoReport",
       .problems = {invalid_field, write_not_found, not_undoable, undo_needs_force, undo_conflict,
                    revision_compacted, too_much_to_move}},
  };
}

}  // namespace api
