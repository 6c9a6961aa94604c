// Combines the subnets of the address plan with the entries of the administrator's base file. This
// code does no I/O.
//
// - Each entry is matched with the exported subnet that has the same prefix. If there is none, the
//   entry is matched with an exported subnet that it overlaps.
// - A matched entry keeps its id, options and other settings. It gets its prefix, pools and hosts,
//   and any settings that it neither has nor inherits, from the address plan.
// - Pools and hosts keep the settings that the address plan does not manage.
// - An unmatched entry is dropped if it overlaps an exported subnet, and is otherwise unchanged.
// - A client class that restricts a subnet or a pool is always kept. If that is impossible, the
//   merge fails.
// - A warning is given for each entry that is not in the address plan.
#pragma once

#include <cstdint>
#include <deque>
#include <expected>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ipam/model/model.hpp"
#include "transfer/dhcp/kea_parser.hpp"

namespace syncer::dhcp {

using transfer::dhcp::KeaNode;
using KeaNodes = std::vector<const KeaNode*>;

// Returns the elements of the list that `owner` has under this key.
KeaNodes kea_elements(const KeaNode& owner, std::string_view key);

// A metadata key and its value, such as "client-id" and "01:02".
using HostIdentifier = std::pair<std::string, std::string>;

// Returns the metadata that an import gives this host if the export cannot write its identifier.
std::optional<HostIdentifier> unexported_identifier_of(const KeaNode& host, ipam::Family family);

// What the merge depends on besides the export and the base file.
struct MergeFacts {
  struct Allocation {
    ipam::Address address;
    std::string hostname;
  };
  // The shared network, if any, and then the server from which the subnets inherit settings.
  KeaNodes outer_levels = {};
  // The present IDs that entries without an ID keep.
  std::map<ipam::Prefix, std::uint64_t> ids = {};
  // The allocations with the unexported identifiers of the base file.
  std::multimap<HostIdentifier, Allocation> allocations = {};
  // If this is true and the other members are empty, the result is that of ipam 1.6.0, which
  // dropped most settings of pools and some of hosts.
  bool uses_rules_of_1_6 = false;
};

class SubnetMerger {
 public:
  // `base_file` is the file name to use in messages.
  SubnetMerger(std::string base_file, MergeFacts facts)
      : base_file_(std::move(base_file)), facts_(std::move(facts)) {}

  // Merges the subnets of the address plan (`planned`) with the subnets of the base file
  // (`entries`). The result points to the given nodes and to nodes that this object owns. REQUIRES:
  // the planned subnets do not overlap each other.
  std::expected<KeaNodes, std::string> merge(const KeaNodes& planned, const KeaNodes& entries);
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  using Merged = std::expected<const KeaNode*, std::string>;

  Merged merge_subnet(const KeaNode& entry, const KeaNode& planned, const ipam::Prefix& prefix);
  void drop_outdated_options(const KeaNode& entry, KeaNode& owner, const ipam::Prefix& prefix);
  void add_planned_settings(KeaNode& subnet, const KeaNode& planned, const ipam::Prefix& prefix);
  void add_coded_options(KeaNodes& options, const KeaNode& subnet, const KeaNode& planned,
                         ipam::Family family);
  void warn_of_difference(const KeaNode& entry, std::string_view name, std::string_view in_plan);
  void keep_id(KeaNode& subnet, const std::optional<ipam::Prefix>& prefix);
  std::expected<KeaNodes, std::string> merge_pools(const KeaNode& entry, const KeaNode& planned,
                                                   const ipam::Prefix& prefix);
  void add_pools_of_hosts(KeaNodes& pools, const KeaNode& entry, const KeaNodes& hosts,
                          const ipam::Prefix& prefix);
  KeaNodes merge_hosts(const KeaNode& entry, const KeaNode& planned, const ipam::Prefix& prefix);
  std::optional<KeaNode> identified_host(const KeaNode& own, const ipam::Prefix& prefix,
                                         std::set<std::string>& taken);
  void copy_host_settings(KeaNode& host, const KeaNode& own, const KeaNode& planned,
                          ipam::Family family) const;
  const KeaNode* make_string(std::string_view key, std::string text);
  const KeaNode* make(KeaNode node) { return &made_.emplace_back(std::move(node)); }
  const KeaNode* make_list(std::string_view key, KeaNodes elements);
  // Returns a sentence whose subject is the base file's `entry`. `predicate` is the rest of the
  // sentence.
  std::string about(const KeaNode& entry, std::string_view predicate) const;
  void warn(const KeaNode& entry, std::string_view predicate);

  const std::string base_file_;
  MergeFacts facts_;
  std::deque<KeaNode> made_;
  std::vector<std::string> warnings_;
};

}  // namespace syncer::dhcp
