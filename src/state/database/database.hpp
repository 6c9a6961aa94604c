// state.db, synchronously: one connection with the transaction that is being filled. Used by the
// thread of StateStore alone (and by the opener before that thread runs).
//
// Failures are exceptions: sqlite::Error, Damage. What throws leaves a Database that must not be
// used any more, except for damage that query() finds (Worker::query).
#pragma once

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "ipam/model/history.hpp"
#include "sqlite/database.hpp"
#include "sqlite/file_guard.hpp"
#include "sqlite/file_system.hpp"
#include "sqlite/sqlite.hpp"
#include "sqlite/structure_check.hpp"
#include "state/checks/schema.hpp"
#include "state/database/loaded.hpp"
#include "state/history/audit_messages.hpp"
#include "state/history/audit_tables.hpp"
#include "state/history/catalog_tables.hpp"
#include "state/history/partitions.hpp"
#include "state/history/past_hosts.hpp"
#include "state/history/versions.hpp"
#include "state/tables/client_rows.hpp"
#include "state/tables/discovery_rows.hpp"
#include "state/tables/end_rows.hpp"
#include "state/tables/grant_rows.hpp"
#include "state/tables/key_rows.hpp"
#include "state/tables/observation_rows.hpp"
#include "state/tables/row_counts.hpp"
#include "state/tables/vacated_rows.hpp"

namespace state {

// After a clean stop, the start waits for the check of the structure only up to this size, which
// takes less than a tenth of a second.
inline constexpr std::uint64_t checked_at_start_bytes_max = 8 << 20;

class Database {
 public:
  // Makes it where there is none. The text is for the user.
  static std::expected<std::unique_ptr<Database>, std::string> open(
      sqlite::FileSystem& files, const std::filesystem::path& path,
      sqlite::Check check = sqlite::Check::now, Migrations migrations = known_migrations());
  // A copy, to be read alone; it is left as it is.
  static std::expected<std::unique_ptr<Database>, std::string> open_copy(
      sqlite::FileSystem& files, const std::filesystem::path& path, Migrations migrations);
  // The user's text for an exception of this class about the file at `path`.
  static std::string describe(const std::filesystem::path& path, const std::exception& error);

  // Reads everything into a state machine. The text is for the user.
  std::expected<Loaded, std::string> load();
  // The same for a file whose structure was not checked when it was opened: a thread of its own
  // checks that meanwhile. A large file that was closed cleanly is left unchecked.
  std::expected<Loaded, std::string> load_and_check();
  // Begins to check such a file in the background, unless that is already running or done. The
  // first change also does that. Checkpoints wait for the check.
  void begin_structure_check();
  // Throws Damage or sqlite::Error if the check has ended with a finding. It waits for the check
  // only if the file is about to be closed with changes.
  void poll_structure_check(bool is_closing);
  // This entry identifies the cluster, and survives audit retention.
  std::optional<ipam::AuditEntry> first_audit_entry();

  // Adds to the open transaction; begins one where there is none. REQUIRES: position.index rises.
  void append(const ipam::Counters& counters, Position position,
              const std::vector<ipam::Change>& changes);
  // Runs the pending migrations of this command version and of earlier ones in the open
  // transaction, and begins one if necessary. append() calls this before it writes an entry.
  void migrate(ipam::CommandVersion version);
  // The format of the file, including the migrations in the open transaction.
  std::int32_t format() const { return format_first + static_cast<std::int32_t>(migrated_); }
  // The schema that this format must have.
  Schema schema() const { return expected_schema(migrations_.first(migrated_)); }
  Migrations migrations() const { return migrations_; }
  bool in_transaction() const { return in_transaction_; }
  void commit();  // nothing where no transaction is open
  // Of the last append; durable after a commit.
  const Position& position() const { return position_; }

  // Lets go of what was before `time` and is over, at most so many rows: what was there at a
  // revision is known from that of the last audit entry before `time` on. True: there may be more.
  bool forget_history(ipam::TimeMs time, std::size_t rows_max);
  // Deletes at most so many audit entries before the cut. True: there are more.
  bool forget_audit(std::size_t rows_max);
  // The audit entries from before format 12 are indexed in steps.
  bool has_unindexed_entries() const { return audit_ && audit_->has_unindexed_entries(); }
  void index_older_entries(std::size_t count);
  // The size of the file once its write-ahead log is folded in.
  std::uint64_t bytes();
  ipam::TimeMs now() const { return counters_.now; }  // the replicated clock, as of position()
  const ipam::Counters& counters() const { return counters_; }  // as of position()

  // Sees what the open transaction holds; VerifyQuery wants none to be open.
  ipam::HistoryAnswer query(const ipam::HistoryQuery& query);

  // Writes the buffered rows of the open transaction.
  void flush();
  // Throws sqlite::FileLost if the file was deleted, replaced or overwritten since it was opened.
  // commit() also checks that the files are in place.
  void check_files();
  void checkpoint_if_large();
  void resize_cache(int pages);
  // Folds and removes the write-ahead log, so that the one file is the whole database. The last
  // thing to be done with it. REQUIRES: no open transaction.
  void seal();
  sqlite::Connection& connection() { return connection_; }

 private:
  Database(sqlite::FileSystem& files, std::filesystem::path path, sqlite::Connection connection,
           Migrations migrations, bool is_copy = false);
  void prepare_statements();
  std::string explain(const std::exception& error) const;
  void read_meta();
  void load_allocations(ipam::StateMachine& machine);
  void begin();
  std::optional<ipam::Allocation> allocation_of(ipam::AllocationId id);
  std::vector<ipam::Allocation> holders_of(const ipam::AddressQuery& query);
  ObjectVersions object_versions();
  std::vector<ipam::AuditEntry> query_entries(const ipam::AuditQuery& query);
  std::vector<ipam::AuditEntry> search_entries(const ipam::AuditQuery& query);
  template <class Object>
  ipam::PieceAt<Object> piece_at(const ipam::AtQuery<Object>& query);
  void write(const ipam::Change& change, std::uint64_t revision);
  void count_rows(RowCounts::Table table, std::int64_t rows);
  void write_last_held(const ipam::LastHeld& held);
  void write_network(const ipam::Network& network);
  void write_end(const ipam::Allocation& allocation, std::uint64_t revision);
  void write_allocation(const ipam::Allocation& allocation, std::uint64_t revision);

  sqlite::FileSystem& files_;
  std::filesystem::path path_;
  const bool is_copy_;
  sqlite::Connection connection_;
  const Migrations migrations_;
  std::size_t migrated_;  // The number of migrations that the file has gone through.
  std::optional<sqlite::FileGuard> guard_;  // A copy has none.
  Versions<ipam::Vrf> vrf_versions_;
  Versions<ipam::Network> network_versions_;
  Versions<ipam::Allocation> allocation_versions_;
  Partitions partitions_;
  PastHosts past_hosts_{connection_, allocation_versions_, partitions_};
  std::optional<CatalogTables> catalog_;  // from format 9 on
  std::optional<DiscoveryRows> discovery_;
  std::optional<VacatedRows> vacated_;  // from format 22 on
  std::optional<ClientRows> clients_;  // from format 23 on
  std::optional<ObservationRows> observations_;  // from format 10 on
  std::optional<KeyRows> keys_;  // from format 11 on
  std::optional<AuditTables> audit_;  // from format 12 on
  std::optional<GrantRows> grants_;  // from format 13 on
  std::optional<AuditMessages> messages_;  // from format 14 on
  std::optional<RowCounts> row_counts_;  // from format 17 on, except in a copy
  std::optional<EndRows> ends_;  // from format 21 on
  RowWriter new_networks_, new_allocations_, new_audit_;
  sqlite::Statement begin_, commit_, put_vrf_, delete_vrf_, put_network_, delete_network_,
      put_quarantine_, delete_quarantine_, delete_quarantines_of_, put_last_held_,
      delete_last_held_, delete_last_held_of_, put_reservation_, delete_reservation_,
      update_allocation_, move_allocation_, update_last_held_,
      put_outcome_, delete_outcome_, put_token_, delete_token_,
      update_meta_, select_allocation_,
      select_cover_, select_cover_from_;
  Position position_;
  ipam::Counters counters_;
  std::uint64_t last_network_ = 0, last_allocation_ = 0;  // those with higher ids are new
  ipam::Revision oldest_known_;  // what was there is known from this revision on
  int cache_pages_ = sqlite::usual_cache_pages;
  bool in_transaction_ = false;
  bool is_structure_unchecked_ = false;
  bool has_changes_ = false;  // since the file was opened
  // Declared after the connection, whose end is a checkpoint.
  std::unique_ptr<sqlite::StructureCheck> structure_check_;
};

}  // namespace state
