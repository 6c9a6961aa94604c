// Reads and writes the tables `outcomes` and `clock_offsets`, which format 11 adds
// (migrations.cpp). They hold the idempotency keys (ipam::KeyRecord) that are stored by commands
// with CommandVersion 3 or later.
//
// A row of `outcomes` holds up to a page of records (key_records.hpp), so most keys are written and
// deleted without a separate SQL statement. A row's `last_revision` is the highest revision that
// the row has ever held. A key is therefore in the first row whose `last_revision` is at least the
// key's revision. Different nodes can divide the same keys into different rows.
#pragma once

#include <cstddef>
#include <vector>

#include "base/bytes.hpp"
#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"
#include "sqlite/sqlite.hpp"
#include "state/tables/row.hpp"

namespace state {

class KeyRows {
 public:
  explicit KeyRows(sqlite::Connection& connection);  // The connection must outlive this object.

  // REQUIRES: the revision is higher than that of all earlier records.
  void write(const ipam::KeyRecord& record);
  void write(const ipam::ClockOffset& offset);
  void erase(ipam::Revision revision) { erased_.push_back(revision); }
  // Performs the buffered writes and deletions. Call this before a commit. It throws Damage if it
  // would have to rewrite a damaged row, because a new checksum would hide the damage.
  void flush();

  // These two functions throw Damage if a row is invalid or an idempotency key is missing.
  ipam::EncodedOutcome outcome_of(ipam::Revision revision);
  void load(ipam::StateMachine& machine, ipam::Revision last_applied);

 private:
  struct KeyRow {
    ipam::Revision last_revision;
    base::Bytes records;
  };

  void insert_open_row(std::size_t bytes);
  // Returns the row whose range of revisions includes `revision`. If there is no such row, the
  // result has no records.
  KeyRow row_of(ipam::Revision revision);

  sqlite::Connection& connection_;
  sqlite::Statement insert_, replace_, delete_, select_, put_offset_;
  KeyRow open_row_;  // Buffers the records that are not in the table yet.
  std::vector<ipam::Revision> erased_;
};

// Throws Damage if a value or the checksum of this row of `outcomes` is wrong.
void check_key_row(const Row& row);
std::size_t count_keys(const Row& row);

}  // namespace state
