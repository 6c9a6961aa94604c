// The tables `outcomes` and `clock_offsets`, which format 11 adds (migrations.cpp). They hold the
// idempotency keys of command version 3 and later (ipam::KeyRecord). `outcomes` is in
// revision order and has no index, so new keys share a page, and so do those that expire together.
#pragma once

#include "ipam/model/history.hpp"
#include "ipam/state_machine.hpp"
#include "sqlite/sqlite.hpp"
#include "state/row.hpp"
#include "state/row_writer.hpp"

namespace state {

class KeyRows {
 public:
  explicit KeyRows(sqlite::Connection& connection);  // which outlives this

  void write(const ipam::KeyRecord& record);
  void write(const ipam::ClockOffset& offset);
  void erase(ipam::Revision revision);
  // Writes the buffered rows. Call it before a query and before a commit.
  void flush() { new_keys_.flush(); }

  // These throw Damage if a row is wrong or missing.
  ipam::EncodedOutcome outcome_of(ipam::Revision revision);
  void load(ipam::StateMachine& machine, ipam::Revision last_applied);

 private:
  sqlite::Connection& connection_;
  RowWriter new_keys_;
  sqlite::Statement put_offset_, delete_, select_;
};

// Throws Damage if a value or the checksum of this row of `outcomes` is wrong.
ipam::EncodedOutcome read_key_outcome(const Row& row);

}  // namespace state
