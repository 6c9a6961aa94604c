// Verifies every row of a state.db in steps of a limited size. It checks each row's checksum and
// values, and the hash chain of the audit log. The database may be written between two steps, but
// it must not be migrated. Use this class on the thread that owns the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/sha256.hpp"
#include "ipam/model/model.hpp"
#include "sqlite/sqlite.hpp"
#include "state/checks/schema.hpp"
#include "state/history/audit_messages.hpp"
#include "state/tables/row.hpp"

namespace state {

class RowScan {
 public:
  explicit RowScan(std::vector<Table> tables) : tables_(std::move(tables)) {}

  // Verifies up to `rows_max` more rows, and returns true once all tables are done. `cut` marks
  // where old audit entries were deleted, so the hash chain is verified from there. `cut` may
  // advance between two steps. Throws Damage or sqlite::Error.
  bool step(sqlite::Connection& connection, std::size_t rows_max, const ipam::AuditCut& cut = {});

  std::uint64_t rows() const { return rows_; }
  // The number of rows that is reported to users. It omits the bookkeeping rows added since format
  // 9, and counts each idempotency key as one row.
  std::uint64_t reported_rows() const { return reported_rows_; }
  // The id of the last audit entry that was verified.
  std::uint64_t audit_entries() const { return audit_entries_; }
  // The hash of the last audit entry that was verified.
  const base::Sha256& audit_head() const { return audit_head_; }

 private:
  struct KeyPart {
    Row::Type type = Row::Type::null;
    std::int64_t integer = 0;
    std::string bytes;
  };
  // Verifies that this audit row continues the hash chain. `messages` is nullptr if the file's
  // format has no table `audit_messages`.
  void follow_chain(const Row& row, MessageLookup* messages);

  std::vector<Table> tables_;
  std::size_t table_ = 0;
  ipam::AuditCut cut_;
  // The primary key of the last verified row. It is empty at the start of each table.
  std::vector<KeyPart> last_key_;
  std::uint64_t rows_ = 0;
  std::uint64_t reported_rows_ = 0;
  std::uint64_t audit_entries_ = 0;
  base::Sha256 audit_head_{};
  std::uint64_t newest_allocation_ = 0;
};

}  // namespace state
