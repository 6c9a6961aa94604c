// Verifies every row of a state.db, a limited number of rows at a time: the checksum, the values
// and the hash chain of the audit log. The database may be written between two steps. Used on the
// thread that owns the connection.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/sha256.hpp"
#include "sqlite/sqlite.hpp"
#include "state/row.hpp"

namespace state {

class RowScan {
 public:
  // Verifies the next rows, and returns true after the last table. Throws Damage or sqlite::Error.
  bool step(sqlite::Connection& connection, std::size_t rows_max);

  std::uint64_t rows() const { return rows_; }
  std::uint64_t audit_entries() const { return audit_entries_; }
  // The hash of the last audit entry that was verified.
  const base::Sha256& audit_head() const { return audit_head_; }

 private:
  struct KeyPart {
    Row::Type type = Row::Type::null;
    std::int64_t integer = 0;
    std::string bytes;
  };
  void follow_chain(const Row& row);

  std::size_t table_ = 0;
  std::vector<KeyPart> last_key_;  // Empty before the first row of a table.
  std::uint64_t rows_ = 0;
  std::uint64_t audit_entries_ = 0;
  base::Sha256 audit_head_{};
  std::uint64_t newest_allocation_ = 0;
};

}  // namespace state
