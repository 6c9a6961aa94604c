// Combines the subnets of the address plan with the entries of the administrator's base file. This
// code does no I/O.
//
// - Each entry is matched with the exported subnet that has the same prefix. If there is none, the
//   entry is matched with an exported subnet that it overlaps.
// - A matched entry keeps its id, options and other settings. It gets its prefix, pools and hosts,
//   and any settings that it lacks, from the address plan.
// - An unmatched entry is dropped if it overlaps an exported subnet, and is otherwise unchanged.
// - A client class that restricts a subnet or a pool is always kept. If that is impossible, the
//   merge fails.
// - A warning is given for each dropped setting and each entry that is not in the address plan.
#pragma once

#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "ipam/model/model.hpp"
#include "transfer/dhcp/kea_parser.hpp"

namespace syncer::dhcp {

using transfer::dhcp::KeaNode;
using KeaNodes = std::vector<const KeaNode*>;

class SubnetMerger {
 public:
  // `base_file` is the file name to use in messages.
  explicit SubnetMerger(std::string base_file) : base_file_(std::move(base_file)) {}

  // Merges the subnets of the address plan (`planned`) with the subnets of the base file
  // (`entries`). The result points to the given nodes and to nodes that this object owns. REQUIRES:
  // the planned subnets do not overlap each other.
  base::Result<KeaNodes, std::string> merge(const KeaNodes& planned, const KeaNodes& entries);
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  using Merged = base::Result<const KeaNode*, std::string>;

  Merged merge_subnet(const KeaNode& entry, const KeaNode& planned, const ipam::Prefix& prefix);
  void drop_outdated_options(const KeaNode& entry, KeaNode& owner, const ipam::Prefix& prefix);
  void add_planned_settings(KeaNode& subnet, const KeaNode& planned);
  Merged merge_pools(const KeaNode& entry, const KeaNode& planned);
  const KeaNode* merge_hosts(const KeaNode& entry, const KeaNode& planned,
                             const ipam::Prefix& prefix);
  const KeaNode* make(KeaNode node) { return &made_.emplace_back(std::move(node)); }
  const KeaNode* make_list(std::string_view key, KeaNodes elements);
  // Returns a sentence whose subject is the base file's `entry`. `predicate` is the rest of the
  // sentence.
  std::string about(const KeaNode& entry, std::string_view predicate) const;
  void warn(const KeaNode& entry, std::string_view predicate);

  const std::string base_file_;
  std::deque<KeaNode> made_;
  std::vector<std::string> warnings_;
};

}  // namespace syncer::dhcp
