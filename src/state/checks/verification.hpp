// Reads a whole state.db and says whether it is what was written: structure, schema, the checksum
// of every row, the hash chain of the audit log.
#pragma once

#include "ipam/model/history.hpp"
#include "ipam/model/model.hpp"
#include "sqlite/sqlite.hpp"
#include "state/checks/row_scan.hpp"

namespace state {

// Takes as long as reading the file twice. REQUIRES: no open transaction; `counters` are as of the
// last commit. Throws what is not damage, such as a disk that cannot be read.
ipam::Verification verify(sqlite::Connection& connection, const Schema& expected,
                          const ipam::Counters& counters);

// These are the two halves of verify(), which can run on two connections at once. The first checks
// the pages and indexes, and sets only `intact` and `problem`.
ipam::Verification verify_structure(sqlite::Connection& connection);
ipam::Verification verify_content(sqlite::Connection& connection, const Schema& expected,
                                  const ipam::Counters& counters);

// Continues a verification of the rows and the audit chain alone, and returns nothing until it has
// finished. It has the same requirements.
std::optional<ipam::Verification> verify_rows(sqlite::Connection& connection, RowScan& scan,
                                              const ipam::Counters& counters, std::size_t rows_max);

// Throws Damage unless the finished scan has ended with the audit entry that `counters` name.
void check_audit_end(const RowScan& scan, const ipam::Counters& counters);

// True for a damaged row or a malformed page, and false for errors such as an unreadable disk.
bool is_damage(const std::exception& error);

}  // namespace state
