// Manages the tables that format 9 adds: VLANs and labels with their history, the history of
// reservations, and `catalog_meta`. `catalog_meta` holds the id counters of VLANs and labels.
// Format 17 adds custom fields, whose counter is in `field_meta` once it has changed.
// Database owns this object.
#pragma once

#include <optional>

#include "ipam/state_machine.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/record_table.hpp"

namespace state {

class CatalogTables {
 public:
  // The connection must outlive this object.
  explicit CatalogTables(sqlite::Connection& connection);

  // Prepares the SQL statements for the tables that exist in `format`. Call this again after a
  // migration.
  void open(std::int32_t format);

  // Reads the counters of the records into `counters`. Throws Damage.
  void read_meta(ipam::Counters& counters);
  // Records the revision at which the history of reservations begins. Call this after the migration
  // to format 9. `last` is the last revision before the migration.
  void begin_history(ipam::Revision last, const ipam::Counters& counters);
  // Writes the counters if they have changed.
  void write_meta(const ipam::Counters& counters);
  // Returns the revision at which the history of reservations begins. Older versions of
  // reservations were not stored.
  ipam::Revision history_begins() const { return history_begins_; }

  // Returns the table for this record type, or nullopt if the file's format does not have it.
  template <ipam::CatalogRecord Record>
  std::optional<RecordTable<Record>>& table() {
    return std::get<OptionalTable<Record>>(tables_);
  }

  Versions<ipam::Reservation> reservations;

 private:
  template <class Record>
  using OptionalTable = std::optional<RecordTable<Record>>;

  sqlite::Connection& connection_;
  ipam::CatalogKinds::Tuple<OptionalTable> tables_;
  sqlite::Statement put_meta_;
  ipam::Revision history_begins_;
  std::uint64_t next_vlan_ = 0, next_label_ = 0;  // the values stored in `catalog_meta`
  std::uint64_t next_custom_field_ = 1;
};

}  // namespace state
