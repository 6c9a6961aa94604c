// The audit log in state.db, filtered and without the messages of audit_messages.hpp.
#pragma once

#include <optional>
#include <vector>

#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/audit_search.hpp"

namespace state {

// `cut` is the last entry that was cut, or 0.
std::vector<ipam::AuditEntry> query_audit(sqlite::Connection& connection,
                                          const ipam::AuditQuery& query, ipam::AuditId cut);

ipam::KnownRevision query_revision(sqlite::Connection& connection, const ipam::RevisionQuery& query,
                                   ipam::AuditId cut);

// Returns the revision of the last entry that is old by ipam::AgeLimit(time), or 0.
ipam::Revision last_old_revision(sqlite::Connection& connection, ipam::TimeMs time,
                                 ipam::AuditId cut);

std::optional<ipam::AuditEntry> entry_that_made(sqlite::Connection& connection,
                                                ipam::AllocationId allocation, ipam::AuditId cut);

// Starts a search among the entries that have the query's ids, times and revision.
AuditSearch start_search(sqlite::Connection& connection, const ipam::AuditQuery& query,
                         ipam::AuditId cut);

// Reads the entries that the search finds, up to the query's limit and without single addresses
// outside its prefix. If the search pauses, the last entry tells the caller where to continue.
std::vector<ipam::AuditEntry> read_entries(sqlite::Connection& connection, AuditSearch& search,
                                           const ipam::AuditQuery& query);

}  // namespace state
