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
  void require(AuditIds ids);
  AuditIds::Source of_key(const AuditKey& key);
  AuditIds::Source of_resource(std::string resource);
  AuditIds of_network(ipam::NetworkId id);
  AuditIds of_address(const ipam::Address& address);
  AuditIds of_prefix(const ipam::Prefix& prefix);
  // Returns nullopt if more than `count_max` networks have overlapped the prefix.
  std::optional<AuditIds> of_networks_around(const ipam::Prefix& prefix, std::size_t count_max);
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
  std::size_t empty_blocks_ = 0;
  std::optional<AuditIds> quiet_networks_;
};

}  // namespace state
