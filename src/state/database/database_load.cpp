// The start: everything that memory keeps, read and checked (README.md).
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/index/usage/usage_index.hpp"
#include "sqlite/database.hpp"
#include "sqlite/files.hpp"
#include "sqlite/structure_check.hpp"
#include "state/database/database.hpp"
#include "state/database/number_check.hpp"
#include "state/history/audit_query.hpp"
#include "state/tables/row_checksum.hpp"
#include "state/tables/row_counts.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

namespace fs = std::filesystem;

// The rows of a table, in the order of their numbers.
template <class Visit>
void for_each_numbered(sqlite::Connection& connection, std::string_view table, std::uint64_t next,
                       const Visit& visit) {
  sqlite::Statement rows = connection.prepare(fmt::format("SELECT * FROM {} ORDER BY id", table));
  NumberCheck numbers(table, next);
  while (rows.step()) {
    numbers.see(rows.number(0));
    visit(rows);
  }
}

std::optional<ipam::AuditEntry> audit_entry_with_id(sqlite::Connection& connection,
                                                    std::uint64_t id) {
  // If the id is missing, the row before it is verified, because its id may be the damaged one.
  sqlite::Statement audit =
      connection.prepare(fmt::format("{} WHERE id<=? ORDER BY id DESC LIMIT 1", select_audit_sql));
  audit.start(id);
  if (!audit.step()) return std::nullopt;
  ipam::AuditEntry entry = read_audit(audit);
  if (entry.id.value() != id) return std::nullopt;
  return entry;
}

void load_observations(sqlite::Connection& connection, std::int32_t format,
                       ipam::StateMachine& machine) {
  std::string joins;
  const auto join = [&](std::string_view table, int columns) {
    sqlite::Statement all = connection.prepare(fmt::format("SELECT * FROM {}", table));
    while (all.step()) check_row(table, all, columns);
    joins += fmt::format(" LEFT JOIN {} USING(vrf_id, sort_key)", table);
  };
  const bool has_partial = format >= format_with_row_counts;
  const bool has_evidence = format >= format_with_evidence;
  if (has_partial) join("partial_observations", 3);
  if (has_evidence) join("observation_evidence", 4);
  // Each client is verified here too, because a damaged key would hide it from its observation.
  std::optional<sqlite::Statement> client;
  if (format >= format_with_clients)
    for (sqlite::Statement all = connection.prepare("SELECT * FROM observation_clients");
         all.step();) {
      check_row("observation_clients", all, 7);
      if (!client)
        client =
            connection.prepare("SELECT * FROM observation_clients WHERE vrf_id=? AND sort_key=?");
    }
  sqlite::Statement rows = connection.prepare(fmt::format(
      "SELECT observations.*, {}, {} FROM observations{}",
      has_evidence ? "evidence, released_on" : "0, 0", has_partial ? "partial_days" : "0", joins));
  while (rows.step()) {
    const Row row(rows);
    ipam::Observation observation = read_observation(row);
    if (client)
      for (client->start(row.number(0), sqlite::Blob{row.blob(1)}); client->step();)
        observation.client = read_latest_client(*client).client;
    observation.evidence = static_cast<ipam::EvidenceSet>(row.number(row.columns() - 3));
    observation.released_on = static_cast<ipam::Day>(row.number(row.columns() - 2));
    observation.partial_days = static_cast<ipam::Day>(row.number(row.columns() - 1));
    machine.load_observation(observation);
  }
}

}  // namespace

std::optional<ipam::AuditEntry> Database::first_audit_entry() {
  return counters_.audit_cut.id ? audit_->cut_first_entry() : audit_entry_with_id(connection_, 1);
}

std::expected<Loaded, std::string> Database::load() {
  try {
    Loaded loaded{ipam::StateMachine(), position_};
    ipam::StateMachine& machine = loaded.state_machine;
    machine.load_counters(counters_);
    for_each_numbered(connection_, "vrfs", counters_.next_vrf, [&](const Row& row) {
      machine.load_vrf(read_vrf(row));
    });
    const auto load_records = [&]<class Record>() {
      if (!catalog_ || !catalog_->table<Record>()) return;
      for_each_numbered(connection_, Versioned<Record>::table,
                        counters_.*ipam::id_counter<ipam::IdOfRecord<Record>>,
                        [&](const Row& row) { machine.load_record(read_record<Record>(row)); });
    };
    // Labels come first, because the other records name them.
    load_records.operator()<ipam::Label>();
    ipam::CatalogKinds::for_each([&]<class Record>() {
      if constexpr (!std::is_same_v<Record, ipam::Label>) load_records.operator()<Record>();
    });
    if (observations_) load_observations(connection_, format(), machine);
    if (clients_ && !clients_->is_empty()) machine.note_former_clients();
    if (vacated_) {
      sqlite::Statement ranges = connection_.prepare("SELECT * FROM vacated_ranges");
      while (ranges.step()) machine.load_vacated(read_vacated(ranges));
    }
    for_each_numbered(connection_, "networks", counters_.next_network, [&](const Row& row) {
      machine.load_network(read_network(row));
    });
    if (discovery_) {
      sqlite::Statement departures = connection_.prepare("SELECT * FROM departures");
      while (departures.step()) machine.load_departure(read_departure(departures));
      for_each_pool_use(connection_, format(),
                        [&machine](const ipam::PoolUse& use) { machine.load_pool_use(use); });
    }
    for_each_numbered(connection_, "reservations", counters_.next_reservation, [&](const Row& row) {
      machine.load_reservation(read_reservation(row));
    });
    load_allocations(machine);
    sqlite::Statement quarantines = connection_.prepare("SELECT * FROM quarantines");
    while (quarantines.step()) machine.load_quarantine(read_quarantine(quarantines));
    sqlite::Statement owners = connection_.prepare("SELECT * FROM last_held");
    while (owners.step()) machine.load_last_held(read_last_held(owners));
    if (grants_) grants_->check_token_rows();
    for_each_numbered(connection_, "tokens", counters_.next_token, [&](const Row& row) {
      ipam::Token token = read_token(row);
      if (grants_) grants_->complete_token(token);
      machine.load_token(std::move(token));
    });
    if (grants_)
      for_each_numbered(connection_, "grants", counters_.next_grant, [&](const Row& row) {
        ipam::Grant grant = read_grant(row);
        grants_->complete_grant(grant);
        machine.load_grant(std::move(grant));
      });
    sqlite::Statement outcomes = connection_.prepare("SELECT * FROM idempotency ORDER BY key");
    while (outcomes.step()) machine.load_outcome(read_outcome(outcomes));
    if (keys_) keys_->load(machine, ipam::Revision(position_.index));
    machine.finish_loading();
    ipam::UsageIndex& usage = machine.usage();
    if (oldest_known_) {
      const ipam::AuditCut& cut = counters_.audit_cut;
      const ipam::TimeMs oldest = query_revision(connection_, {oldest_known_}, cut.id).time;
      usage.set_history_begin(std::max(oldest, cut.time));
    }
    usage.count_all();
    for (const auto& [table, next] :
         {std::pair{"allocations", counters_.next_allocation}, {"audit", counters_.next_audit}}) {
      sqlite::Statement last =
          connection_.prepare(fmt::format("SELECT max(id) FROM {}", table));
      if (last.step() && !last.is_null(0)) NumberCheck(table, next).see(last.number(0));
    }
    loaded.first_audit_entry = first_audit_entry();
    loaded.last_audit_entry = audit_entry_with_id(connection_, counters_.next_audit - 1);
    check_row_counts(connection_, static_cast<std::int64_t>(machine.allocation_count()));
    connection_.checkpoint_on_close(true);
    return loaded;
  } catch (const sqlite::Error& error) {
    return std::unexpected(explain(error));
  } catch (const std::runtime_error& error) {  // Damage, or of the state machine
    return std::unexpected(explain(Damage(error.what())));
  }
}

std::expected<Loaded, std::string> Database::load_and_check() {
  try {
    // What a crash left in the log is not in the file yet.
    const fs::path log = sqlite::with_suffix(path_, "-wal");
    if (files_.exists(log) && files_.file_size(log) > 0) {
      if (const std::string found = sqlite::check_structure(connection_); found != "ok")
        return std::unexpected(explain(Damage(found)));
      return load();
    }
    // A migration must not run on unchecked pages.
    if (bytes() > checked_at_start_bytes_max && migrated_ == migrations_.size()) {
      is_structure_unchecked_ = true;
      const sqlite::StructureCheck reader(path_, files_.vfs(),
                                          sqlite::StructureCheck::Work::read_ahead);
      return load();
    }
    sqlite::StructureCheck check(path_, files_.vfs());
    auto loaded = load();
    if (!loaded) return loaded;
    if (const std::string found = check.finish(); found != "ok")
      return std::unexpected(explain(Damage(found)));
    return loaded;
  } catch (const std::exception& error) {
    return std::unexpected(explain(error));
  }
}

void Database::begin_structure_check() {
  if (std::exchange(is_structure_unchecked_, false))
    structure_check_ = std::make_unique<sqlite::StructureCheck>(path_, files_.vfs());
}

void Database::poll_structure_check(bool is_closing) {
  if (!structure_check_ || !(structure_check_->can_finish() || (is_closing && has_changes_)))
    return;
  // After a finding, the write-ahead log stays, which makes the next start wait for its check.
  connection_.checkpoint_on_close(false);
  std::string found = std::exchange(structure_check_, nullptr)->finish();
  std::ranges::replace(found, '\n', ' ');
  if (found != "ok") throw Damage(found);
  connection_.checkpoint_on_close(true);
}

}  // namespace state
