// Reads and writes the table `audit_messages` (format 14), which holds the optional message that a
// client attaches to a write. A message is stored once, together with the id range of the write's
// audit entries. The hash of each of those entries covers the message. Use this code on the thread
// that owns the connection.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/audit_search.hpp"
#include "state/tables/row.hpp"

namespace state {

struct StoredMessage {
  std::uint64_t last_entry = 0;
  std::uint64_t first_entry = 0;
  std::string text = {};
  // The VRFs that the write affects. This is empty if the write also affects something that belongs
  // to no VRF.
  std::set<ipam::VrfId> vrfs = {};

  // Returns true if a reader with access to these VRFs may see the message. An empty list means all
  // VRFs.
  bool is_visible_in(const std::vector<ipam::VrfId>& readable) const;
};

// Returns the message of the write that made `changes`, or nullopt if the write has no message. The
// result's `vrfs` is left empty.
std::optional<StoredMessage> find_message(const std::vector<ipam::Change>& changes);
// Decodes a row of `audit_messages`. Throws Damage if the row is invalid.
StoredMessage read_message(const Row& row);

// Finds the messages of audit entries. If the ids are requested in ascending order, each message
// needs only one lookup. The object must not be used after the table has changed.
class MessageLookup {
 public:
  explicit MessageLookup(sqlite::Connection& connection);

  // Returns the message of this audit entry, or nullptr if it has none. The pointer is valid until
  // the next call.
  const StoredMessage* find(ipam::AuditId entry);

 private:
  sqlite::Statement select_;
  std::optional<std::uint64_t> searched_from_;
  // The first message whose last entry has the id `searched_from_` or a higher id.
  std::optional<StoredMessage> next_;
};

class AuditMessages {
 public:
  explicit AuditMessages(sqlite::Connection& connection);

  void write(const StoredMessage& message);
  // Deletes the messages whose entries have all been deleted.
  void forget_deleted();
  // Fills in the message of each entry in `entries`. A message is omitted if the reader who made
  // `query` may not see it.
  void attach(std::vector<ipam::AuditEntry>& entries, const ipam::AuditQuery& query);
  // Narrows the search to the entries whose message matches the query. The query must
  // outlive the search.
  void narrow(AuditSearch& search, const ipam::AuditQuery& query);

 private:
  AuditBlock newest_match(AuditSearch& search, const ipam::AuditQuery& query,
                          std::uint64_t highest);

  sqlite::Connection& connection_;
  sqlite::Statement put_, select_older_;
};

}  // namespace state
