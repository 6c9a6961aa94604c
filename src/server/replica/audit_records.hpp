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

// The first eight bytes of the chain's hash: nobody is kept out by it who wants to get in.
raft::Record record_of(const ipam::AuditEntry& entry);
// False for what a cluster records by itself, such as elections, membership and expired leases.
bool is_client_write(const ipam::AuditEntry& entry);

class AuditRecords {
 public:
  // What state.db holds: the first and the last entry; none: nothing was done yet.
  void load(const std::optional<ipam::AuditEntry>& first,
            const std::optional<ipam::AuditEntry>& last);
  void apply(const std::vector<ipam::Change>& changes);

  raft::Record first() const { return first_; }
  raft::Record latest() const { return latest_.empty() ? raft::Record() : latest_.back(); }
  // nullopt: state.db has it, if there is one.
  std::optional<raft::Record> find(std::uint64_t number) const;
  // The number of the latest client write, or 0. nullopt: state.db has to be searched for it.
  std::optional<std::uint64_t> latest_of_client() const { return latest_of_client_; }
  void on_client_record_found(std::uint64_t number);

 private:
  raft::Record first_;
  std::optional<std::uint64_t> latest_of_client_;
  std::deque<raft::Record> latest_;  // their numbers follow one another
};

}  // namespace server
