// Keeps the audit entries that nodes compare to detect diverged logs (raft/node/histories.hpp). The
// first entry identifies the cluster. The latest entries are cached, so that most comparisons do
// not read state.db. Owned by Replica and used only on the io thread.
#pragma once

#include <deque>
#include <optional>
#include <vector>

#include "ipam/model/change.hpp"
#include "raft/core/types.hpp"

namespace server {

// Returns the record that identifies an audit entry. It contains the first eight bytes of the
// entry's chain hash, which is enough to detect accidental divergence but not deliberate forgery.
raft::Record record_of(const ipam::AuditEntry& entry);
// Returns false for entries that the cluster records automatically, such as elections, membership
// changes and expired leases.
bool is_client_write(const ipam::AuditEntry& entry);

class AuditRecords {
 public:
  // Initializes the cache from the first and the last audit entry in state.db. Both arguments are
  // nullopt if the audit log is empty.
  void load(const std::optional<ipam::AuditEntry>& first,
            const std::optional<ipam::AuditEntry>& last);
  void apply(const std::vector<ipam::Change>& changes);

  raft::Record first() const { return first_; }
  raft::Record latest() const { return latest_.empty() ? raft::Record() : latest_.back(); }
  // Returns the cached record with this number, or nullopt if it is not cached. A record that is
  // not cached may still be in state.db.
  std::optional<raft::Record> find(std::uint64_t number) const;
  // Returns the audit entry number of the latest client write, or 0 if no client has written.
  // Returns nullopt if the number is unknown, and the caller must then search state.db.
  std::optional<std::uint64_t> latest_of_client() const { return latest_of_client_; }
  void on_client_record_found(std::uint64_t number);

 private:
  raft::Record first_;
  std::optional<std::uint64_t> latest_of_client_;
  // The most recent records, oldest first. Their numbers are consecutive.
  std::deque<raft::Record> latest_;
};

}  // namespace server
