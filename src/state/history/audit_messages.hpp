// The table `audit_messages`, which format 14 adds for the messages of writes. Each message is
// stored once, with the range of the write's audit entries, and a write without a message stores
// nothing. The hash of each of those audit entries covers the message. Used on the thread that owns
// the connection.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "ipam/model/change.hpp"
#include "ipam/model/history.hpp"
#include "sqlite/sqlite.hpp"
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

// Returns the message among the changes of one write, without its VRFs.
std::optional<StoredMessage> find_message(const std::vector<ipam::Change>& changes);
// Throws Damage if the row is invalid.
StoredMessage read_message(const Row& row);

// Finds the messages of audit entries. If the ids are requested in ascending order, each message
// needs only one lookup. The object must not be used after the table has changed.
class MessageLookup {
 public:
  explicit MessageLookup(sqlite::Connection& connection);

  // Returns nullptr if the entry has no message. The result is valid until the next call.
  const StoredMessage* find(ipam::AuditId entry);

 private:
  sqlite::Statement select_;
  std::optional<std::uint64_t> searched_from_;
  std::optional<StoredMessage> next_;  // the first message that ends at or after `searched_from_`
};

class AuditMessages {
 public:
  explicit AuditMessages(sqlite::Connection& connection);

  void write(const StoredMessage& message);
  // Deletes the messages whose entries have all been deleted.
  void forget_deleted();
  // Adds the messages to the entries that the query returned, except the messages that its reader
  // may not see.
  void attach(std::vector<ipam::AuditEntry>& entries, const ipam::AuditQuery& query);
  // Returns the newest entries from `begin` up to but not including `end` whose message contains
  // the query's text. If the search stops early, the result also includes the entry at which it
  // stopped, so that the next search can continue there.
  std::set<std::uint64_t> search(const ipam::AuditQuery& query, std::uint64_t begin,
                                 std::uint64_t end);

 private:
  sqlite::Connection& connection_;
  sqlite::Statement put_;
};

}  // namespace state
