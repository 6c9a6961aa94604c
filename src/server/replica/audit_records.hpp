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
  // Takes the first and the last entry of state.db. Both are absent if the audit log is empty.
  void load(const std::optional<ipam::AuditEntry>& first,
            const std::optional<ipam::AuditEntry>& last);
  void apply(const std::vector<ipam::Change>& changes);

  raft::Record first() const { return first_; }
  raft::Record latest() const { return latest_.empty() ? raft::Record() : latest_.back(); }
  // Returns nullopt if the record is not cached, in which case state.db may have it.
  std::optional<raft::Record> find(std::uint64_t number) const;
  // Returns the number of the latest client write, or 0 if there is none. Returns nullopt if
  // state.db must be searched for it.
  std::optional<std::uint64_t> latest_of_client() const { return latest_of_client_; }
  void on_client_record_found(std::uint64_t number);

 private:
  raft::Record first_;
  std::optional<std::uint64_t> latest_of_client_;
  std::deque<raft::Record> latest_;  // Their numbers are consecutive.
};

}  // namespace server
