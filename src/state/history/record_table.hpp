// The table and the history table for one type of CatalogRecord (such as VLANs). CatalogTables
// owns one RecordTable for each type that the file's format supports. Used on the state.db thread.
#pragma once

#include <fmt/format.h>

#include <string>

#include "sqlite/sqlite.hpp"
#include "state/history/versions.hpp"

namespace state {

template <class Record>
class RecordTable {
 public:
  using Id = ipam::IdOfRecord<Record>;

  // The connection must outlive this object.
  explicit RecordTable(sqlite::Connection& connection)
      : versions(connection),
        put_(connection.prepare(put_sql())),
        delete_(connection.prepare(fmt::format("DELETE FROM {} WHERE id=?", table))) {}

  // Stores the record and keeps its previous version as history. `before` holds the id counters as
  // they were before the log entry `revision`.
  void write(const Record& record, std::uint64_t revision, const ipam::Counters& before) {
    keep_version(record.id, revision, before);
    put(put_, record);
  }
  void erase(Id id, std::uint64_t revision, const ipam::Counters& before) {
    keep_version(id, revision, before);
    delete_.run(id.value());
  }

  Versions<Record> versions;

 private:
  static constexpr std::string_view table = Versioned<Record>::table;

  static std::string put_sql() {
    std::string sql = fmt::format("INSERT OR REPLACE INTO {} VALUES(", table);
    for (int left = value_columns(Record{}); left > 0; --left) sql += "?,";
    return sql + "?)";
  }

  // Keeps the record's previous version as history, unless this log entry created the record.
  void keep_version(Id id, std::uint64_t revision, const ipam::Counters& before) {
    ASSERT(id);
    if (id.value() < before.*ipam::id_counter<Id>) versions.supersede(id.value(), revision, {});
  }

  sqlite::Statement put_, delete_;
};

}  // namespace state
