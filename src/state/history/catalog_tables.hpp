// The tables of the CatalogKinds with their history, the history of reservations, and
// `catalog_meta`, which holds the counters of VLANs and labels. Database owns it from format 9 on.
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

  // Prepares the tables that this format has. It must be called again after a migration.
  void open(std::int32_t format);

  // Reads the counters of VLANs and labels into `counters`. Throws Damage.
  void read_meta(ipam::Counters& counters);
  // Must be called after the migration. `last` is the last revision that was written before it.
  void begin_history(ipam::Revision last, const ipam::Counters& counters);
  // Writes the counters if they have changed.
  void write_meta(const ipam::Counters& counters);
  // Before this revision, changes of reservations left no old versions.
  ipam::Revision history_begins() const { return history_begins_; }

  // The result is empty if the format of the file lacks the table.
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
};

}  // namespace state
