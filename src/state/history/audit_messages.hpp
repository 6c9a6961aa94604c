// The table of format 14, which holds the messages of writes. A row has the message once, with the
// range of the write's audit entries, so a write without a message stores nothing. The hash of each
// of those entries covers the message. Used on the thread that owns the connection.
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
  // The VRFs in which the write lies. This is empty if it also concerns something outside of VRFs.
  std::set<ipam::VrfId> vrfs = {};

  // Returns true if a reader with access to these VRFs may see it. No VRFs stand for all.
  bool is_visible_in(const std::vector<ipam::VrfId>& readable) const;
};

// Returns the message among the changes of one write, without its VRFs.
std::optional<StoredMessage> find_message(const std::vector<ipam::Change>& changes);
// Throws Damage.
StoredMessage read_message(const Row& row);

// Finds the messages of audit entries. Ascending ids need only one lookup for each message.
// It must not be used after the table has been written.
class MessageLookup {
 public:
  explicit MessageLookup(sqlite::Connection& connection);

  // Returns nullptr if the entry has no message. The result is valid until the next call.
  const StoredMessage* find(ipam::AuditId entry);

 private:
  sqlite::Statement select_;
  std::optional<std::uint64_t> searched_from_;
  std::optional<StoredMessage> next_;  // It is the first message that ends there or later.
};

class AuditMessages {
 public:
  explicit AuditMessages(sqlite::Connection& connection);

  void write(const StoredMessage& message);
  // Deletes the messages whose entries have all been deleted.
  void forget_deleted();
  // Gives the entries that answer the query those messages that its reader may see.
  void attach(std::vector<ipam::AuditEntry>& entries, const ipam::AuditQuery& query);
  // Returns the newest entries from `begin` up to but not including `end` whose message contains
  // the query's text. If the search stops early, it adds the entry from which to go on.
  std::set<std::uint64_t> search(const ipam::AuditQuery& query, std::uint64_t begin,
                                 std::uint64_t end);

 private:
  sqlite::Connection& connection_;
  sqlite::Statement put_;
};

}  // namespace state
