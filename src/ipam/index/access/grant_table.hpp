// The grants, by id and by group. Within a group they are indexed by their scope, so that a check
// visits only the grants that can cover its network. This code does no I/O. The object is owned by
// AddressPlan.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ipam/model/access/grant.hpp"

namespace ipam {

// A set of VRFs, built as the union of the VRFs of several grants.
struct VrfSet {
  bool has_all = false;
  std::vector<VrfId> ids = {};  // in ascending order; empty if `has_all` is set

  // Adds the VRFs to the set. An empty list means all VRFs, as it does in a grant.
  void add(const std::vector<VrfId>& vrfs);
  void add(const VrfSet& other);
  bool contains(const VrfSet& other) const;
  bool is_empty() const { return !has_all && ids.empty(); }
};

// The combined permissions of several grants.
struct GrantSummary {
  VrfSet readable = {};
  // The VRFs in which the grants allow allocating everywhere. Grants with a scope do not count.
  VrfSet allocatable = {};
  // The VRFs in which the grants allow every edit everywhere. Grants with a scope do not count.
  VrfSet editable = {};
  Role highest = Role::viewer;

  void add(const Grant& grant);
  void add(const GrantSummary& other);
};

class GroupGrants {
 public:
  using Visit = std::function<bool(const Grant&)>;

  // Adds a pointer to the grant. The grant must not move in memory until it is removed.
  void add(const Grant& grant);
  void remove(const Grant& grant);

  // Visits the grants that cover the position, and possibly some others. Returns true as soon as
  // `visit` returns true.
  bool any_near(const Position& position, const Visit& visit) const;
  // Returns a stored grant that equals `grant` apart from its id and timestamps, or nullptr.
  const Grant* find_equal(const Grant& grant) const;
  const std::map<GrantId, const Grant*>& all() const { return by_id_; }
  // Returns the combined permissions of the group's grants. The result is cached, and the first
  // call after a change visits every grant of the group.
  const GrantSummary& summary() const;

 private:
  // A list of grants with the same index key. The key is the grant's CIDR if it has one, otherwise
  // its site, and otherwise its tenant. A grant without a scope has the label id 0 as its key.
  using Bucket = std::vector<const Grant*>;
  Bucket& bucket_of(const Grant& grant);

  std::map<GrantId, const Grant*> by_id_;
  std::map<Prefix, Bucket> by_prefix_;
  std::map<int, std::size_t> prefix_lengths_;  // the number of grants for each prefix length
  std::map<LabelId, Bucket> by_label_;
  mutable std::optional<GrantSummary> summary_;
};

class GrantTable {
 public:
  GrantTable() = default;
  GrantTable(const GrantTable&) = delete;
  GrantTable& operator=(const GrantTable&) = delete;

  const Grant* find(GrantId id) const;
  // Returns the grants of the group, or nullptr if it has none.
  const GroupGrants* of_group(std::string_view group) const;
  // Returns the oldest grant whose scope has the label, or nullptr. It visits all grants.
  const Grant* first_with_label(LabelId label) const;
  const std::map<GrantId, Grant>& all() const { return grants_; }

  // REQUIRES: the id is new.
  void add(Grant grant);
  // REQUIRES: the grant exists.
  Grant remove(GrantId id);

 private:
  std::map<GrantId, Grant> grants_;
  std::map<std::string, GroupGrants, std::less<>> groups_;
};

}  // namespace ipam
