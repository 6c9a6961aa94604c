// The start: everything that memory keeps, read and checked (README.md).
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "ipam/index/usage/usage_index.hpp"
#include "sqlite/database.hpp"
#include "sqlite/files.hpp"
#include "sqlite/structure_check.hpp"
#include "state/database/database.hpp"
#include "state/database/ordered_worker.hpp"
#include "state/history/audit_query.hpp"
#include "state/tables/row_checksum.hpp"
#include "state/tables/row_counts.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

namespace fs = std::filesystem;

// What is read at the start goes to the other thread in pieces of so many.
constexpr std::size_t rows_per_block = 256;

// Selects the allocations that may be active, and the ended ones that forecasts need. One that
// ended on its first day changed no daily sum.
//
// SQLite filters before any checksum is verified, so a row counts as ended only if two columns
// agree. Verifying ended rows was rejected, because they are never deleted, and damaged history
// must not prevent a start.
std::string loaded_allocations_sql(ipam::TimeMs now) {
  constexpr ipam::TimeMs one_day_ms = 86'400'000;
  return fmt::format(
      "WHERE released_at IS NULL OR (status IS NOT 2 AND status IS NOT 3) OR "
      "(released_at >= {0} AND allocated_at / {1} <> released_at / {1})",
      now - ipam::usage_days_max * one_day_ms, one_day_ms);
}

// The numbers of a table's rows, as they are read in their order. One from the counter on would be
// handed out again; one that comes twice is of a damaged tree, in which the reader may go round for
// ever.
class NumberCheck {
 public:
  NumberCheck(std::string_view table, std::uint64_t next) : table_(table), next_(next) {}

  void see(std::uint64_t number) {
    if (number == 0 || number >= next_) fail(number, "has an id that was never assigned");
    if (number <= last_) fail(number, "is duplicated or out of order");
    last_ = number;
  }

 private:
  [[noreturn]] void fail(std::uint64_t number, std::string_view what) const {
    throw Damage(fmt::format("row {} of table {} {}", number, table_, what));
  }

  const std::string_view table_;
  const std::uint64_t next_;
  std::uint64_t last_ = 0;
};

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
  sqlite::Statement rows = connection.prepare(fmt::format(
      "SELECT observations.*, {}, {} FROM observations{}",
      has_evidence ? "evidence, released_on" : "0, 0", has_partial ? "partial_days" : "0", joins));
  while (rows.step()) {
    const Row row(rows);
    ipam::Observation observation = read_observation(row);
    observation.evidence = static_cast<ipam::EvidenceSet>(row.number(row.columns() - 3));
    observation.released_on = static_cast<ipam::Day>(row.number(row.columns() - 2));
    observation.partial_days = static_cast<ipam::Day>(row.number(row.columns() - 1));
    machine.load_observation(observation);
  }
}

// Compares the columns `status` and `released_at`, as loaded_allocations_sql() does.
bool is_ended_row(const Row& row) {
  return (row.integer(7) == 2 || row.integer(7) == 3) && !row.is_null(10);
}

void load_usage(const Row& row, ipam::UsageIndex& usage) {
  const auto first = ipam::parse_address(row.text(2));
  const auto last = row.is_null(3) ? first : ipam::parse_address(row.text(3));
  if (!first || !last) return;
  ipam::Allocation ended;
  ended.network_id = ipam::NetworkId(row.number(1));
  ended.first = *first;
  ended.last = *last;
  ended.allocated_at = row.integer(8);
  ended.released_at = row.integer(10);
  ended.revision = ipam::Revision(row.number(11));
  usage.note_ended(ended);
}

}  // namespace

std::optional<ipam::AuditEntry> Database::first_audit_entry() {
  return counters_.audit_cut.id ? audit_->cut_first_entry() : audit_entry_with_id(connection_, 1);
}

base::Result<Loaded, std::string> Database::load() {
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
    for_each_numbered(connection_, "networks", counters_.next_network, [&](const Row& row) {
      machine.load_network(read_network(row));
    });
    if (discovery_) {
      sqlite::Statement departures = connection_.prepare("SELECT * FROM departures");
      while (departures.step()) machine.load_departure(read_departure(departures));
      sqlite::Statement pools = connection_.prepare("SELECT * FROM pool_uses");
      while (pools.step()) machine.load_pool_use(read_pool_use(pools));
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
    return base::fail(explain(error));
  } catch (const std::runtime_error& error) {  // Damage, or of the state machine
    return base::fail(explain(Damage(error.what())));
  }
}

base::Result<Loaded, std::string> Database::load_and_check() {
  try {
    // What a crash left in the log is not in the file yet.
    const fs::path log = sqlite::with_suffix(path_, "-wal");
    if (files_.exists(log) && files_.file_size(log) > 0) {
      if (const std::string found = sqlite::check_structure(connection_); found != "ok")
        return base::fail(explain(Damage(found)));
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
      return base::fail(explain(Damage(found)));
    return loaded;
  } catch (const std::exception& error) {
    return base::fail(explain(error));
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

// REQUIRES: the reservations are loaded, because the usage of a pool is counted separately.
void Database::load_allocations(ipam::StateMachine& machine) {
  NumberCheck numbers("allocations", counters_.next_allocation);
  OrderedWorker<RowBlock> worker([&](const RowBlock& rows) {
    rows.for_each([&](const Row& row) {
      if (is_ended_row(row)) {
        load_usage(row, machine.usage());
      } else {
        numbers.see(row.number(0));
        machine.load_allocation(read_allocation(row));
      }
    });
  });
  RowBlock block;
  const std::string wanted = loaded_allocations_sql(counters_.now);
  connection_.scan("allocations", wanted, [&](std::span<const Row::Value> row) {
    block.add(row);
    if (block.size() == rows_per_block) worker.give(std::exchange(block, block.empty_like()));
  });
  worker.give(std::move(block));
  worker.finish();
}

}  // namespace state
