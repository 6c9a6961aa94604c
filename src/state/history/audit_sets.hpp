// Turns each filter of an audit query into a set of ids for an AuditSearch. A set has every entry
// that passes its filter, and may have others. Only Database uses this class, for the length of one
// query. The object must exist for as long as the search is used.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "ipam/model/history.hpp"
#include "state/history/audit_search.hpp"
#include "state/history/audit_tables.hpp"

namespace state {

class AuditSets {
 public:
  using Holders = std::function<std::vector<ipam::Allocation>(const ipam::AddressQuery&)>;

  // Adds the sets for `wanted` to `search`. `cut` is the last entry that was cut, or 0.
  AuditSets(sqlite::Connection& connection, AuditTables& tables, ipam::AuditId cut, Holders holders,
            const ipam::AuditPlacesQuery& wanted, AuditSearch& search);
  AuditSets(const AuditSets&) = delete;
  AuditSets& operator=(const AuditSets&) = delete;

 private:
  // Returns the ids of a filter within the partition of this entry.
  using PartitionIds = std::function<AuditIds(std::uint64_t entry)>;

  void require(AuditIds ids);
  AuditIds of_partitions(PartitionIds in_partition);
  AuditIds of_keys(std::vector<AuditKey> keys);
  AuditIds::Source of_key_in_partition(const AuditKey& key);
  AuditIds::Source of_resource(std::string resource);
  AuditIds of_network(ipam::NetworkId id);
  AuditIds of_address(const ipam::Address& address);
  AuditIds of_prefix(const ipam::Prefix& prefix);
  // Returns nullopt if more than `count_max` networks overlap the prefix in the entry's partition.
  std::optional<AuditIds> of_networks_around(const ipam::Prefix& prefix, std::uint64_t entry,
                                             std::size_t count_max);
  AuditBlock newest_in_wide_prefix(const ipam::Prefix& prefix, std::uint64_t highest);
  // Returns false if the key's network has never been in one of the wanted VRFs.
  bool may_be_in_vrfs(const AuditKey& key);

  sqlite::Connection& connection_;
  AuditTables& tables_;
  const ipam::AuditId cut_;
  const Holders holders_;
  const ipam::AuditPlacesQuery& wanted_;
  AuditSearch& search_;
  sqlite::Statement select_vrfs_;
  std::unordered_map<std::int64_t, bool> is_in_vrfs_;  // The key is the id of a network.
  // These describe a wide prefix in the partition that the search has reached.
  std::size_t empty_blocks_ = 0;
  std::optional<AuditIds> quiet_networks_;
};

}  // namespace state
