#include "state/database/database.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/crc32c.hpp"
#include "sqlite/database.hpp"
#include "sqlite/files.hpp"
#include "state/checks/verification.hpp"
#include "state/history/audit_query.hpp"
#include "state/history/object_versions.hpp"
#include "state/tables/rows.hpp"

namespace state {
namespace {

namespace fs = std::filesystem;

constexpr sqlite::Format node_format{
    .kind = "state database",
    .application_id = 0x69707374,  // "ipst"
    .version = format_first,
    .remedy = lost_database_remedy};

constexpr sqlite::Format copy_format{.kind = "backup",
                                     .application_id = node_format.application_id,
                                     .version = node_format.version,
                                     .remedy = "Use another backup."};

sqlite::Format with_migrations(sqlite::Format kind, Migrations migrations) {
  kind.later_versions = static_cast<std::int32_t>(migrations.size());
  return kind;
}

std::string describe_as(const sqlite::Format& kind, const fs::path& path,
                        const std::exception& error) {
  if (const auto* sql = dynamic_cast<const sqlite::Error*>(&error))
    return sqlite::describe(path, kind, *sql);
  if (dynamic_cast<const Damage*>(&error) != nullptr)
    return sqlite::describe_damage(path, kind, fmt::format("is damaged ({})", error.what()));
  return error.what();  // of the file system: names the file
}

template <class... Ts>
struct Overloaded : Ts... {
  using Ts::operator()...;
};

std::uint32_t crc_of(const Position& position, const ipam::Counters& counters,
                     ipam::Revision oldest_known) {
  base::Bytes bytes;
  base::ByteWriter writer(bytes);
  writer.u64(position.index);
  writer.u64(position.term);
  writer.string(position.configuration);
  writer.u64(counters.next_network);
  writer.u64(counters.next_allocation);
  writer.u64(counters.next_audit);
  writer.u64(counters.next_vrf);
  writer.u64(counters.next_reservation);
  writer.u64(counters.next_token);
  writer.i64(counters.now);
  writer.u64(counters.digest);
  writer.u64(oldest_known.value());
  writer.string(as_blob(counters.audit_hash).bytes);
  return base::crc32c(bytes);
}

sqlite::Connection with_table_of_ends(sqlite::Connection connection) {
  if (connection.integer("PRAGMA user_version") < format_with_ends) create_empty_ends(connection);
  return connection;
}

Partitions read_partitions(sqlite::Connection& connection) {
  sqlite::Statement row = connection.prepare("SELECT * FROM history_partitions");
  if (!row.step()) throw Damage("the record that describes the partitions is missing");
  check_row("history_partitions", row, 3);
  return {row.number(1), row.number(2)};
}

}  // namespace

std::expected<std::unique_ptr<Database>, std::string> Database::open(sqlite::FileSystem& files,
                                                                     const fs::path& path,
                                                                     sqlite::Check check,
                                                                     Migrations migrations) {
  try {
    const ipam::Counters counters;
    sqlite::create_database(
        files, path, node_format,
        state::schema() +
            fmt::format("INSERT INTO meta VALUES(1,0,0,x'',{},{},{},{},{},{},{},0,0,"
                        "zeroblob(32),{});",
                        counters.next_network, counters.next_allocation, counters.next_audit,
                        counters.next_vrf, counters.next_reservation, counters.next_token,
                        counters.now,
                        crc_of({}, counters, {})));
    auto connection =
        sqlite::open_database(files, path, with_migrations(node_format, migrations), check);
    if (!connection) return std::unexpected(connection.error());
    std::unique_ptr<Database> database(
        new Database(files, path, *std::move(connection), migrations));
    database->read_meta();
    return database;
  } catch (const std::exception& error) {
    return std::unexpected(describe(path, error));
  }
}

std::string Database::describe(const fs::path& path, const std::exception& error) {
  return describe_as(node_format, path, error);
}

std::string Database::explain(const std::exception& error) const {
  return describe_as(is_copy_ ? copy_format : node_format, path_, error);
}

std::expected<std::unique_ptr<Database>, std::string> Database::open_copy(sqlite::FileSystem& files,
                                                                          const fs::path& path,
                                                                          Migrations migrations) {
  auto connection = sqlite::open_copy(files, path, with_migrations(copy_format, migrations));
  if (!connection) return std::unexpected(connection.error());
  try {
    std::unique_ptr<Database> database(
        new Database(files, path, *std::move(connection), migrations, true));
    database->read_meta();
    return database;
  } catch (const std::exception& error) {
    return std::unexpected(describe_as(copy_format, path, error));
  }
}

Database::Database(sqlite::FileSystem& files, fs::path path, sqlite::Connection connection,
                   Migrations migrations, bool is_copy)
    : files_(files),
      path_(std::move(path)),
      is_copy_(is_copy),
      connection_(with_table_of_ends(std::move(connection))),
      migrations_(migrations),
      migrated_(static_cast<std::size_t>(connection_.integer("PRAGMA user_version") -
                                         format_first)),
      vrf_versions_(connection_),
      network_versions_(connection_),
      allocation_versions_(connection_) {
  if (!is_copy_) guard_.emplace(files_, path_, connection_);
  prepare_statements();
}

// This runs again after a migration. Prepare a statement only if format() has its table.
void Database::prepare_statements() {
  // This comes first, because new triggers make SQLite compile existing statements again.
  if (format() >= format_with_row_counts && !is_copy_ && !row_counts_)
    row_counts_.emplace(connection_);
  if (row_counts_) row_counts_->watch_tables();
  new_networks_ = RowWriter(connection_, "networks", network_columns);
  new_allocations_ = RowWriter(connection_, "allocations", allocation_columns);
  new_audit_ = RowWriter(connection_, "audit", audit_columns);
  begin_ = connection_.prepare("BEGIN IMMEDIATE");
  commit_ = connection_.prepare("COMMIT");
  put_vrf_ = connection_.prepare(put_vrf_sql);
  delete_vrf_ = connection_.prepare("DELETE FROM vrfs WHERE id=?");
  put_network_ = connection_.prepare(put_network_sql);
  delete_network_ = connection_.prepare("DELETE FROM networks WHERE id=?");
  put_quarantine_ = connection_.prepare(put_quarantine_sql);
  put_last_held_ = connection_.prepare(put_last_held_sql);
  update_last_held_ = connection_.prepare(update_last_held_sql);
  delete_last_held_ =
      connection_.prepare("DELETE FROM last_held WHERE network_id=? AND owner=?");
  put_reservation_ = connection_.prepare(put_reservation_sql);
  delete_reservation_ = connection_.prepare("DELETE FROM reservations WHERE id=?");
  delete_last_held_of_ = connection_.prepare("DELETE FROM last_held WHERE network_id=?");
  delete_quarantine_ =
      connection_.prepare("DELETE FROM quarantines WHERE network_id=? AND ip=?");
  delete_quarantines_of_ = connection_.prepare("DELETE FROM quarantines WHERE network_id=?");
  update_allocation_ = connection_.prepare(update_allocation_sql);
  move_allocation_ = connection_.prepare(move_allocation_sql);
  put_outcome_ = connection_.prepare(put_outcome_sql);
  delete_outcome_ = connection_.prepare("DELETE FROM idempotency WHERE key=?");
  put_token_ = connection_.prepare(put_token_sql);
  delete_token_ = connection_.prepare("DELETE FROM tokens WHERE id=?");
  update_meta_ = connection_.prepare(
      "UPDATE meta SET applied_index=?, applied_term=?, configuration=?, next_network=?, "
      "next_allocation=?, next_audit=?, next_vrf=?, next_reservation=?, next_token=?, now=?, "
      "digest=?, "
      "oldest_known=?, audit_hash=?, crc=? WHERE id=1");
  select_allocation_ =
      connection_.prepare(fmt::format("SELECT * FROM allocations {} WHERE id=?", join_ends_sql));
  const std::string of_cover =
      "SELECT * FROM allocations INDEXED BY ended_allocations_by_cover WHERE status <> 1 AND "
      "cover = ? AND ";
  select_cover_ = connection_.prepare(of_cover + "id < ? ORDER BY id DESC");
  select_cover_from_ = connection_.prepare(of_cover + "id >= ? ORDER BY id");
  if (format() >= format_with_catalog && !catalog_) catalog_.emplace(connection_);
  if (catalog_) catalog_->open(format());
  if (format() >= format_with_observations) observations_.emplace(connection_);
  if (format() >= format_with_evidence) discovery_.emplace(connection_, format());
  if (format() >= format_with_vacated) vacated_.emplace(connection_);
  if (format() >= format_with_clients && !clients_) clients_.emplace(connection_);
  if (format() >= format_with_keys) keys_.emplace(connection_);
  if (format() >= format_with_audit_tables && !audit_) audit_.emplace(connection_, partitions_);
  if (format() >= format_with_grants && !grants_) grants_.emplace(connection_);
  if (format() >= format_with_access) grants_->open_creators();
  if (format() >= format_with_directory) grants_->open_directory();
  if (format() >= format_with_messages && !messages_) messages_.emplace(connection_);
  if (format() >= format_with_past_hosts) past_hosts_.open_indexes();
  if (format() >= format_with_ends) ends_.emplace(connection_);
}

void Database::read_meta() {
  sqlite::Statement row = connection_.prepare(
      "SELECT applied_index, applied_term, configuration, next_network, next_allocation, "
      "next_audit, next_vrf, next_reservation, next_token, now, digest, audit_hash, oldest_known, "
      "crc FROM meta WHERE id=1");
  if (!row.step())
    throw Damage("the record that holds the revision and the id counters is missing");
  position_ = {row.number(0), row.number(1), base::Bytes(row.blob(2))};
  counters_ = {row.number(3), row.number(4),  row.number(5),  row.number(6),    row.number(7),
               row.number(8), row.integer(9), row.number(10), read_hash(row, 11)};
  oldest_known_ = ipam::Revision(row.number(12));
  if (row.number(13) != crc_of(position_, counters_, oldest_known_))
    throw Damage("the record that holds the revision and the id counters has a wrong checksum");
  if (catalog_) catalog_->read_meta(counters_);
  if (audit_) audit_->read_meta(counters_);
  if (grants_) grants_->read_meta(counters_);
  if (format() >= format_with_clock) {
    sqlite::Statement clock = connection_.prepare("SELECT * FROM clock_meta");
    if (clock.step()) {
      check_row("clock_meta", clock, 2);
      counters_.set_back = clock.integer(1);
    }
  }
  if (format() >= format_with_access) {
    sqlite::Statement auth = connection_.prepare("SELECT * FROM auth_meta");
    counters_.requires_authentication = auth.step();
    if (counters_.requires_authentication) check_row("auth_meta", auth, 1);
  }
  if (ends_) partitions_ = read_partitions(connection_);
  last_network_ = counters_.next_network - 1;
  last_allocation_ = counters_.next_allocation - 1;
}

// ---- reading ----

template <class Object>
ipam::PieceAt<Object> Database::piece_at(const ipam::AtQuery<Object>& query) {
  Versions<Object>* const versions = object_versions().of<Object>();
  auto piece = versions ? versions->at(query) : ipam::PieceAt<Object>{{}, query.to};
  piece.oldest = oldest_known_;
  // Reservations are older than their history.
  if constexpr (std::is_same_v<Object, ipam::Reservation>) {
    if (catalog_)
      piece.oldest = std::max(oldest_known_, catalog_->history_begins());
    else if (counters_.next_reservation > 1)
      piece.oldest = ipam::revision_max;
  }
  return piece;
}

ipam::HistoryAnswer Database::query(const ipam::HistoryQuery& query) {
  flush();
  if (const auto* audit = std::get_if<ipam::AuditQuery>(&query)) return query_entries(*audit);
  if (std::holds_alternative<ipam::VerifyQuery>(query)) {
    ASSERT(!in_transaction_);
    return verify(connection_, schema(), counters_);
  }
  if (const auto* one = std::get_if<ipam::AllocationQuery>(&query)) {
    std::vector<ipam::Allocation> found;
    if (auto allocation = allocation_of(one->id)) found.push_back(*std::move(allocation));
    return found;
  }
  if (const auto* retry = std::get_if<ipam::OutcomeQuery>(&query))
    return keys_.value().outcome_of(retry->revision);
  if (const auto* held = std::get_if<ipam::AddressQuery>(&query)) return holders_of(*held);
  if (const auto* former = std::get_if<ipam::FormerClientsQuery>(&query))
    return clients_ ? clients_->query(*former) : ipam::FoundClients();
  if (const auto* search = std::get_if<ipam::ClientSearchQuery>(&query))
    return clients_ ? clients_->query(*search) : ipam::FoundClients{.next = {.is_done = true}};
  if (const auto* hosts = std::get_if<ipam::HostsQuery>(&query)) {
    ipam::PieceAt<ipam::Allocation> found = past_hosts_.query(*hosts);
    found.oldest = oldest_known_;
    return found;
  }
  if (const auto* counts = std::get_if<ipam::HostCountsQuery>(&query))
    return counts->at < oldest_known_ ? ipam::HostCountsAt() : past_hosts_.query(*counts);
  if (const auto* revision = std::get_if<ipam::RevisionQuery>(&query)) {
    ipam::KnownRevision known = query_revision(connection_, *revision, counters_.audit_cut.id);
    known.oldest = oldest_known_;
    return known;
  }
  ObjectVersions versions = object_versions();
  if (const auto* changes = std::get_if<ipam::ChangesQuery>(&query))
    return versions.query(*changes);
  if (const auto* superseded = std::get_if<ipam::SupersededQuery>(&query))
    return versions.query(*superseded);
  std::optional<ipam::HistoryAnswer> piece;
  ipam::PlanKinds::for_each([&]<class Record>() {
    if (const auto* at = std::get_if<ipam::AtQuery<Record>>(&query)) piece = piece_at(*at);
  });
  ASSERT(piece);
  return *std::move(piece);
}

std::optional<ipam::Allocation> Database::allocation_of(ipam::AllocationId id) {
  std::optional<ipam::Allocation> found;
  select_allocation_.start(id.value());
  if (select_allocation_.step()) found = read_host(select_allocation_);
  select_allocation_.reset();
  return found;
}

ObjectVersions Database::object_versions() {
  return {connection_, vrf_versions_, network_versions_, allocation_versions_,
          catalog_ ? &*catalog_ : nullptr, oldest_known_};
}

std::uint64_t Database::bytes() {
  return static_cast<std::uint64_t>(connection_.integer("PRAGMA page_count") *
                                    connection_.integer("PRAGMA page_size"));
}

std::vector<ipam::Allocation> Database::holders_of(const ipam::AddressQuery& query) {
  std::vector<ipam::Allocation> holders;
  const auto add = [&](ipam::Allocation allocation) {
    if (allocation.first > query.address || query.address > allocation.last) return;
    auto then = allocation_versions_.as_of(std::move(allocation), query.at);
    if (then && query.networks.admits(then->network_id)) holders.push_back(*std::move(then));
  };
  const std::uint64_t before = query.before ? query.before->value() : ipam::number_max;
  const std::uint64_t from = query.from ? query.from->value() : 0;
  sqlite::Statement& select = query.from ? select_cover_from_ : select_cover_;
  // One cover after the other, each in the order of its index: no more is read than is wanted.
  for (const std::uint64_t cover : covers_of(query.address)) {
    const std::size_t of_others = holders.size();
    select.start(cover, query.from ? from : before);
    while (holders.size() - of_others < query.limit && select.step()) add(read_allocation(select));
    select.reset();
  }
  const std::size_t of_covers = holders.size();
  past_hosts_.visit_ended_at(query, [&](std::uint64_t id) {
    auto ended = allocation_of(ipam::AllocationId(id));
    if (ended && ended->status != ipam::AllocationStatus::allocated) add(*std::move(ended));
    return holders.size() - of_covers < query.limit;
  });
  for (const ipam::AllocationId id : query.held_by) {  // one for each VRF at most
    if (id.value() >= before || id.value() < from) continue;
    if (auto held = allocation_of(id)) add(*std::move(held));
  }
  std::sort(holders.begin(), holders.end(),
            [&](const auto& a, const auto& b) { return query.from ? a.id < b.id : a.id > b.id; });
  const auto repeated = std::ranges::unique(holders, {}, &ipam::Allocation::id);
  holders.erase(repeated.begin(), repeated.end());
  holders.resize(std::min<std::size_t>(holders.size(), query.limit));
  return holders;
}

// ---- writing ----

namespace {

// Returns true if the change concerns the table of the range, and does not replace its row.
bool needs_range_first(const ipam::VacatedRange& range, const ipam::Change& change) {
  if (const auto* const put = std::get_if<ipam::VacatedPut>(&change))
    return put->range.vrf != range.vrf || put->range.first != range.first;
  return std::holds_alternative<ipam::VacatedEnded>(change) ||
         std::holds_alternative<ipam::VrfDeleted>(change);
}

}  // namespace

void Database::append(const ipam::Counters& counters, Position position,
                      const std::vector<ipam::Change>& changes) {
  if (!changes.empty() && !std::exchange(has_changes_, true)) begin_structure_check();
  ASSERT_MSG(position.index > position_.index, "an entry is written twice or out of order");
  begin();
  migrate(position.command_version);
  // A move of neighboring hosts grows one vacated range many times, and only the last size counts.
  const ipam::Change* grown = nullptr;
  for (const ipam::Change& change : changes) {
    const auto* const put = std::get_if<ipam::VacatedPut>(&change);
    if (grown != nullptr && needs_range_first(std::get<ipam::VacatedPut>(*grown).range, change))
      write(*std::exchange(grown, nullptr), position.index);
    if (put != nullptr)
      grown = &change;
    else
      write(change, position.index);
  }
  if (grown != nullptr) write(*grown, position.index);
  past_hosts_.end_entry(position.index);
  if (audit_) {
    ObjectVersions versions = object_versions();
    std::optional<StoredMessage> message = find_message(changes);
    audit_->index(changes, counters_, versions, [this] { flush(); },
                  message ? &message->vrfs : nullptr);
    if (message) messages_.value().write(*message);
  }
  if (counters.audit_cut.id != counters_.audit_cut.id) {
    flush();
    audit_.value().cut(counters.audit_cut);
    // Without their entries, neither the times nor the writes of older revisions are known.
    oldest_known_ = std::max(oldest_known_, counters.audit_cut.revision);
  }
  if (counters.set_back != counters_.set_back) {
    sqlite::Statement clock =
        connection_.prepare("INSERT OR REPLACE INTO clock_meta VALUES(?,?,?)");
    put_row(clock, "clock_meta", std::uint64_t{1}, counters.set_back);
  }
  if (counters.requires_authentication && !counters_.requires_authentication) {
    sqlite::Statement auth = connection_.prepare("INSERT OR REPLACE INTO auth_meta VALUES(?,?)");
    put_row(auth, "auth_meta", std::uint64_t{1});
  }
  counters_ = counters;
  position_.index = position.index;
  position_.term = position.term;
  if (!position.configuration.empty()) position_.configuration = std::move(position.configuration);
}

void Database::migrate(ipam::CommandVersion version) {
  while (migrated_ < migrations_.size() && migrations_[migrated_].command_version <= version) {
    begin();
    flush();
    if (keys_) keys_->flush();
    if (format() + 1 == format_with_ends) drop_empty_ends(connection_);
    run_last_migration(connection_, migrations_.first(migrated_ + 1));
    ++migrated_;
    prepare_statements();
    if (format() == format_with_catalog)
      catalog_->begin_history(ipam::Revision(position_.index), counters_);
    if (format() == format_with_audit_tables) audit_->begin(counters_.next_audit);
    if (format() == format_with_row_counts) row_counts_->begin();
    if (format() == format_with_past_hosts) past_hosts_.build_indexes(oldest_known_);
    if (format() == format_with_ends) partitions_ = read_partitions(connection_);
  }
}

void Database::begin() {
  if (!in_transaction_) begin_.run();
  in_transaction_ = true;
}

bool Database::forget_history(ipam::TimeMs time, std::size_t rows_max) {
  flush();
  const ipam::Revision oldest = last_old_revision(connection_, time, counters_.audit_cut.id);
  begin();
  oldest_known_ = std::max(oldest_known_, oldest);
  bool has_more = past_hosts_.forget(oldest_known_.value(), rows_max);
  ipam::PlanKinds::for_each([&]<class Record>() {
    if (std::is_same_v<Record, ipam::Allocation>) return;
    if (Versions<Record>* const versions = object_versions().of<Record>())
      has_more = versions->forget(oldest_known_.value(), rows_max) || has_more;
  });
  return has_more;
}

// What is numbered from the counters on, which are as of the entry before, is new.
void Database::write(const ipam::Change& change, std::uint64_t revision) {
  const auto keep = [revision](auto& versions, auto id, std::uint64_t next) {
    if (id.value() < next) versions.supersede(id.value(), revision, {});
  };
  std::visit(Overloaded{
                 [&](const ipam::VrfPut& put_) {
                   keep(vrf_versions_, put_.vrf.id, counters_.next_vrf);
                   put(put_vrf_, put_.vrf);
                 },
                 [&](const ipam::VrfDeleted& deleted) {
                   keep(vrf_versions_, deleted.id, counters_.next_vrf);
                   delete_vrf_.run(deleted.id.value());
                   if (observations_) observations_->erase(deleted.id);
                   if (vacated_) vacated_->erase(deleted.id);
                   if (clients_) clients_->erase(deleted.id);
                 },
                 [&](const ipam::NetworkPut& put_) {
                   new_networks_.flush_around(put_.network.id.value());
                   keep(network_versions_, put_.network.id, counters_.next_network);
                   write_network(put_.network);
                 },
                 [&](const ipam::NetworkDeleted& deleted) {
                   new_networks_.flush_around(deleted.id.value());
                   keep(network_versions_, deleted.id, counters_.next_network);
                   delete_network_.run(deleted.id.value());
                   delete_quarantines_of_.run(deleted.id.value());
                   delete_last_held_of_.run(deleted.id.value());
                   count_rows(RowCounts::Table::last_held, -connection_.changes());
                   if (discovery_) discovery_->erase(deleted.id);
                 },
                 [&](const ipam::AllocationPut& put_) {
                   const ipam::Allocation& allocation = put_.allocation;
                   const bool is_new = allocation.id.value() >= counters_.next_allocation;
                   const bool has_ended = allocation.status != ipam::AllocationStatus::allocated;
                   if (ends_ && has_ended && !is_new && allocation.first == allocation.last)
                     return write_end(allocation, revision);
                   new_allocations_.flush_around(allocation.id.value());
                   write_allocation(allocation, revision);
                   if (!is_new || !has_ended) return;
                   new_allocations_.flush_around(allocation.id.value());
                   allocation_versions_.note_brief(allocation.id.value(), revision);
                 },
                 [&](const ipam::AuditAppended& appended) {
                   put(new_audit_, appended.entry, last_allocation_);
                 },
                 [&](const ipam::QuarantinePut& put_) { put(put_quarantine_, put_.quarantine); },
                 [&](const ipam::QuarantineEnded& ended) {
                   delete_quarantine_.run(ended.network_id.value(), ipam::to_string(ended.first));
                 },
                 [&](const ipam::LastHeldPut& put_) { write_last_held(put_.held); },
                 [&](const ipam::LastHeldForgotten& gone) {
                   delete_last_held_.run(gone.network_id.value(), gone.owner);
                   count_rows(RowCounts::Table::last_held, -connection_.changes());
                 },
                 [&](const ipam::ReservationPut& put_) {
                   if (catalog_)
                     keep(catalog_->reservations, put_.reservation.id, counters_.next_reservation);
                   put(put_reservation_, put_.reservation);
                 },
                 [&]<class Record>(const ipam::RecordPut<Record>& put_) {
                   catalog_.value().table<Record>().value().write(put_.record, revision, counters_);
                 },
                 [&]<class Record>(const ipam::RecordDeleted<Record>& gone) {
                   catalog_.value().table<Record>().value().erase(gone.id, revision, counters_);
                 },
                 [&](const ipam::ReservationDeleted& deleted) {
                   if (catalog_)
                     keep(catalog_->reservations, deleted.id, counters_.next_reservation);
                   delete_reservation_.run(deleted.id.value());
                 },
                 [&](const ipam::ObservationPut& put_) {
                   observations_.value().write(put_.observation);
                 },
                 [&](const ipam::ObservationsDeleted& gone) { observations_.value().erase(gone); },
                 [&](const ipam::FormerClientPut& put_) { clients_.value().write(put_.stay); },
                 [&](const ipam::FormerClientsDeleted& gone) {
                   if (clients_) clients_->erase(gone);
                 },
                 [&](const ipam::FormerClientsAged& aged) {
                   if (clients_) clients_->erase(aged);
                 },
                 [&](const ipam::DeparturePut& put_) {
                   discovery_.value().write(put_.departure);
                   count_rows(RowCounts::Table::departures, 1);
                 },
                 [&](const ipam::DepartureForgotten& gone) {
                   discovery_.value().erase(gone.departure);
                   count_rows(RowCounts::Table::departures, -connection_.changes());
                 },
                 [&](const ipam::PoolUsePut& put_) { discovery_.value().write(put_.use); },
                 [&](const ipam::VacatedPut& put_) { vacated_.value().write(put_.range); },
                 [&](const ipam::VacatedEnded& ended) { vacated_.value().erase(ended); },
                 [&](const ipam::TokenPut& put_) {
                   put(put_token_, put_.token);
                   if (grants_) grants_->write(put_.token);
                 },
                 [&](const ipam::TokenRevoked& gone) {
                   delete_token_.run(gone.id.value());
                   if (grants_) grants_->erase(gone.id);
                 },
                 [&](const ipam::GrantPut& put_) { grants_.value().write(put_.grant); },
                 [&](const ipam::GrantDeleted& gone) { grants_.value().erase(gone.id); },
                 [&](const ipam::OutcomeStored& kept) { put(put_outcome_, kept.stored); },
                 [&](const ipam::OutcomeForgotten& gone) { delete_outcome_.run(gone.key); },
                 [&](const ipam::KeyStored& stored) { keys_.value().write(stored.record); },
                 [&](const ipam::KeyRemoved& gone) { keys_.value().erase(gone.revision); },
                 [&](const ipam::ClockOffsetPut& put_) { keys_.value().write(put_.offset); },
                 [](const ipam::ThresholdCrossed&) {},  // its audit entry is kept
             },
             change);
}

void Database::count_rows(RowCounts::Table table, std::int64_t rows) {
  if (row_counts_) row_counts_->add(table, rows);
}

void Database::write_last_held(const ipam::LastHeld& held) {
  put(update_last_held_, held);
  if (connection_.changes() == 1) return;
  put(put_last_held_, held);
  count_rows(RowCounts::Table::last_held, 1);
}

// Where it may wait to be written, its writer was flushed.
void Database::write_network(const ipam::Network& network) {
  const std::uint64_t id = network.id.value();
  if (id <= last_network_) return put(put_network_, network);
  put(new_networks_, network);
  last_network_ = id;
}

// An allocation ends with the values that it had, so its row need not be read.
void Database::write_end(const ipam::Allocation& allocation, std::uint64_t revision) {
  past_hosts_.note(allocation, revision, HostHeads::Head{allocation.network_id.value(), true});
  count_rows(RowCounts::Table::allocations, -1);
  ends_.value().write(allocation);
}

void Database::write_allocation(const ipam::Allocation& allocation, std::uint64_t revision) {
  const std::uint64_t id = allocation.id.value();
  std::optional<HostHeads::Head> before;
  if (id < counters_.next_allocation)
    before = allocation_versions_.supersede(id, revision, allocation.network_id);
  else if (id <= last_allocation_)
    before = past_hosts_.stored_head(id);
  past_hosts_.note(allocation, revision, before);
  if (before && before->is_active) count_rows(RowCounts::Table::allocations, -1);
  if (allocation.status == ipam::AllocationStatus::allocated)
    count_rows(RowCounts::Table::allocations, 1);
  if (id <= last_allocation_) {
    if (!before || before->network != allocation.network_id.value())
      move_allocation_.run(id, allocation.network_id.value());
    put(update_allocation_, allocation);
    if (connection_.changes() == 1) return;
    // A key below the greatest has to be written alone (row_writer.hpp).
    new_allocations_.flush();
    put(new_allocations_, allocation);
    return new_allocations_.flush();
  }
  put(new_allocations_, allocation);
  last_allocation_ = id;
}

void Database::flush() {
  new_networks_.flush();
  new_allocations_.flush();
  new_audit_.flush();
}

void Database::commit() {
  if (!in_transaction_) return;
  flush();
  if (keys_) keys_->flush();
  if (audit_) audit_->flush();
  past_hosts_.flush();
  if (catalog_) catalog_->write_meta(counters_);
  if (grants_) grants_->write_meta(counters_);
  if (row_counts_) row_counts_->flush();
  update_meta_.run(position_.index, position_.term, sqlite::Blob{position_.configuration},
                   counters_.next_network, counters_.next_allocation, counters_.next_audit,
                   counters_.next_vrf, counters_.next_reservation, counters_.next_token,
                   counters_.now, counters_.digest, oldest_known_.value(),
                   as_blob(counters_.audit_hash),
                   std::uint64_t{crc_of(position_, counters_, oldest_known_)});
  commit_.run();
  in_transaction_ = false;
  guard_->after_commit();
}

void Database::check_files() { guard_->check(); }

void Database::checkpoint_if_large() {
  if (structure_check_) return;
  if (connection_.wal_pages() >= files_.tuning().wal_pages_max) guard_->checkpoint();
}

void Database::resize_cache(int pages) {
  if (std::exchange(cache_pages_, pages) != pages)
    connection_.execute(fmt::format("PRAGMA cache_size={}", pages));
}

void Database::seal() {
  ASSERT(!in_transaction_);
  structure_check_.reset();
  if (connection_.text("PRAGMA journal_mode=DELETE") != "delete")
    throw Damage("SQLite could not merge the write-ahead log into the database file");
}

}  // namespace state
