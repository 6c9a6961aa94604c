#include "state/checks/row_scan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "ipam/model/audit_chain.hpp"
#include "state/history/versions.hpp"
#include "state/tables/client_rows.hpp"
#include "state/tables/discovery_rows.hpp"
#include "state/tables/end_rows.hpp"
#include "state/tables/grant_rows.hpp"
#include "state/tables/key_rows.hpp"
#include "state/tables/observation_rows.hpp"
#include "state/tables/rows.hpp"
#include "state/tables/vacated_rows.hpp"

namespace state {
namespace {

using RowCheck = void (*)(const Row&);

template <auto read>
void check_by_reading(const Row& row) {
  (void)read(row);
}

// Maps a table name to the function that verifies the values in its rows. The values of VLANs and
// labels (CatalogKinds) are verified too. In all other tables, only the checksums are verified.
constexpr auto value_checks = std::to_array<std::pair<std::string_view, RowCheck>>({
    {"allocations", check_by_reading<read_allocation>},
    {"old_allocations", check_by_reading<Versions<ipam::Allocation>::read>},
    {"allocation_ends", check_by_reading<read_end>},
    {"networks", check_by_reading<read_network>},
    {"old_networks", check_by_reading<Versions<ipam::Network>::read>},
    {"vrfs", check_by_reading<read_vrf>},
    {"old_vrfs", check_by_reading<Versions<ipam::Vrf>::read>},
    {"quarantines", check_by_reading<read_quarantine>},
    {"last_held", check_by_reading<read_last_held>},
    {"reservations", check_by_reading<read_reservation>},
    {"old_reservations", check_by_reading<Versions<ipam::Reservation>::read>},
    {"observations", check_by_reading<read_observation>},
    {"observation_clients", check_by_reading<read_latest_client>},
    {"former_clients", check_by_reading<read_former_client>},
    {"departures", check_by_reading<read_departure>},
    {"pool_uses", check_by_reading<read_pool_use>},
    {"vacated_ranges", check_by_reading<read_vacated>},
    {"tokens", check_by_reading<read_token>},
    {"grants", check_by_reading<read_grant>},
    {"token_groups", check_by_reading<read_token_groups>},
    {"token_owners", check_by_reading<read_token_owner>},
    {"token_accounts", check_by_reading<read_account_state>},
    {"audit_messages", check_by_reading<read_message>},
    {"idempotency", check_by_reading<read_outcome>},
    {"outcomes", check_key_row},
});

RowCheck value_check_of(std::string_view table) {
  for (const auto& [name, check] : value_checks)
    if (name == table) return check;
  constexpr std::string_view old = "old_";
  const bool is_old = table.starts_with(old);
  RowCheck check = nullptr;
  ipam::CatalogKinds::for_each([&]<class Record>() {
    if (table.substr(is_old ? old.size() : 0) != Versioned<Record>::table) return;
    check = check_by_reading<read_record<Record>>;
    if (is_old) check = check_by_reading<Versions<Record>::read>;
  });
  return check;
}

// Returns how much this row adds to the row count that users see. A migration from format 8 must
// not change that count. Each idempotency key therefore counts as one row, and the bookkeeping rows
// of later formats count as 0.
std::size_t reported_count(std::string_view table, const Row& row) {
  if (table == "outcomes") return count_keys(row);
  if (table == "partial_observations" || table == "observation_evidence" || table == "departures" ||
      table == "pool_uses" || table == "former_terms" || table == "ended_ranges" ||
      table == "host_counts" || table == "token_accounts" || table == "unknown_groups" ||
      table == "directory_meta" || table == "history_partitions" || table == "whole_peaks" ||
      table == "observation_clients" || table == "client_meta")
    return 0;
  if (table == "vlans") return read_record<ipam::Vlan>(row).is_implicit ? 0 : 1;
  if (table == "labels") return read_record<ipam::Label>(row).is_implicit ? 0 : 1;
  const bool is_later = table == "catalog_meta" || table == "old_vlans" || table == "old_labels" ||
                        table == "old_reservations" || table.starts_with("audit_") ||
                        table == "grant_meta" || table == "clock_meta" || table == "auth_meta" ||
                        table == "token_creators" || table == "row_counts" ||
                        table == "field_meta";
  return is_later ? 0 : 1;
}

std::string scan_sql(const Table& table, bool resumes) {
  // The scan knows the previous hash of each audit entry, so read_audit() gets none.
  std::string sql =
      fmt::format("SELECT *{} FROM {}", table.name == "audit" ? ", NULL" : "", table.name);
  if (resumes) {
    sql += fmt::format(" WHERE ({}) > (?", table.key);
    for (std::size_t part = 1; part < table.key_columns.size(); ++part) sql += ", ?";
    sql += ')';
  }
  return fmt::format("{} ORDER BY {}", sql, table.key);
}

void check_scanned_row(std::string_view table, RowCheck check_values, const Row& row) {
  if (check_values != nullptr) return check_values(row);
  if (!table.starts_with("old_")) return check_row(table, row, row.columns() - 1);
  table.remove_prefix(std::string_view("old_").size());
  check_version(table, row);
  check_row(table, row, row.columns() - 3);
}

}  // namespace

bool RowScan::step(sqlite::Connection& connection, std::size_t rows_max,
                   const ipam::AuditCut& cut) {
  cut_ = cut;
  std::optional<MessageLookup> messages;
  if (std::ranges::contains(tables_, "audit_messages", &Table::name)) messages.emplace(connection);
  for (std::size_t count = 0; table_ < tables_.size(); ++table_) {
    const Table& table = tables_.at(table_);
    const std::vector<KeyPart> after = std::exchange(last_key_, {});
    sqlite::Statement rows = connection.prepare(scan_sql(table, !after.empty()));
    int position = 0;
    for (const KeyPart& part : after)
      rows.bind(++position, Row::Value{part.type, part.integer, part.bytes});
    const bool is_audit = table.name == "audit";
    const RowCheck check_values = value_check_of(table.name);
    while (rows.step()) {
      const Row row(rows);
      if (is_audit) follow_chain(row, messages ? &*messages : nullptr);
      else check_scanned_row(table.name, check_values, row);
      ++rows_;
      if (!is_audit || row.number(0) > cut.id.value())
        reported_rows_ += reported_count(table.name, row);
      if (++count < rows_max) continue;
      for (const int column : table.key_columns)
        last_key_.push_back({row.type(column), row.integer(column), std::string(row.text(column))});
      return false;
    }
  }
  return true;
}

void RowScan::follow_chain(const Row& row, MessageLookup* messages) {
  ipam::AuditEntry entry = read_audit(row);
  // Skip an entry that is older than the retention cutoff (`cut_`). It will be deleted soon.
  if (entry.id < cut_.id) return;
  if (entry.id == cut_.id) {
    if (entry.hash != cut_.hash)
      throw Damage(fmt::format("the hash of {} does not match the checkpoint of the audit log",
                               ipam::to_string(entry.id)));
    audit_entries_ = entry.id.value();
    audit_head_ = entry.hash;
    return;
  }
  if (entry.id.value() != audit_entries_ + 1)
    throw Damage(fmt::format("audit-{} is missing from the audit log",
                             std::max(audit_entries_ + 1, cut_.id.value())));
  if (const StoredMessage* const message = messages != nullptr ? messages->find(entry.id) : nullptr)
    entry.message = message->text;
  entry.previous_hash = audit_head_;
  if (entry.hash != ipam::chain_hash(entry))
    throw Damage(
        fmt::format("the hash of {} does not match its contents", ipam::to_string(entry.id)));
  const ipam::AllocationId newest(row.number(8));
  const bool made_it = entry.action == making_action;
  if (newest.value() < newest_allocation_ || (made_it && entry.resource != ipam::to_string(newest)))
    throw Damage(fmt::format("{} has a wrong value in its newest_allocation column",
                             ipam::to_string(entry.id)));
  audit_head_ = entry.hash;
  newest_allocation_ = newest.value();
  ++audit_entries_;
}

}  // namespace state
