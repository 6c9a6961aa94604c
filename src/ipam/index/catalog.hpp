// The records of CatalogKinds, such as VLANs and labels, and the indexes that tell which objects
// use them. It decides nothing: rules/implied_records.hpp creates and deletes the implicit records.
// Pure; part of AddressPlan, which makes all changes to it.
//
// The templates keep the records of a kind in a map by id. A kind with further indexes overloads
// add() and remove(). Labels overload all four functions, because they have a compact table.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/assert.hpp"
#include "ipam/index/label_table.hpp"
#include "ipam/index/lookups/hostname_lookup.hpp"
#include "ipam/index/term_index.hpp"
#include "ipam/model/catalog/label_references.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

// The kinds of objects that have tags and metadata.
enum class Table : std::uint8_t { networks, allocations, reservations, vlans };
inline constexpr std::array tables = {Table::networks, Table::allocations, Table::reservations,
                                      Table::vlans};

// The `role` of an address is something like "loopback". It is unrelated to the roles of networks.
constexpr bool uses_labels(Table table, LabelKind kind) {
  return table != Table::allocations || kind != LabelKind::role;
}

// A search in more VRFs than this uses the terms of all VRFs together.
inline constexpr std::size_t searched_vrfs_max = 64;

template <class Record>
using RecordMap = std::map<IdOfRecord<Record>, Record>;

class Catalog {
 public:
  template <class Id>
  std::optional<RecordOf<Id>> find(Id id) const {
    const auto& records = std::get<RecordMap<RecordOf<Id>>>(records_);
    const auto it = records.find(id);
    return it != records.end() ? std::optional(it->second) : std::nullopt;
  }
  std::optional<Label> find(LabelId id) const { return labels_.find(id); }
  // Visits the records of one kind from this id on, until the callback returns false.
  template <class Id>
  void visit(Id from, const std::function<bool(const RecordOf<Id>&)>& take) const {
    const auto& records = std::get<RecordMap<RecordOf<Id>>>(records_);
    for (auto it = records.lower_bound(from); it != records.end() && take(it->second);) ++it;
  }
  void visit(LabelId from, const std::function<bool(const Label&)>& take) const {
    labels_.visit(from, take);
  }

  const Vlan* vlan(VlanId id) const;  // nullptr if there is none
  const Vlan* vlan(const VlanPlace& place) const;
  const Vlan* vlan_of(const Network& network) const;
  const RecordMap<Vlan>& vlans() const { return std::get<RecordMap<Vlan>>(records_); }
  const std::map<VlanPlace, const Vlan*>& vlans_by_place() const { return vlans_by_place_; }
  // Returns the lowest VID from `from` on that the group does not have. It may exceed vid_max.
  std::uint32_t next_free_vid(const std::string& group, std::uint32_t from) const;
  const LabelTable& labels() const { return labels_; }

  // The tags and documented metadata keys of each table. Networks also have Term::link, and a VLAN
  // in a VLAN group has the term of that label. An implicit VLAN lacks that term. Allocations also
  // have the terms of their owner.
  const TermIndex& terms(Table table) const { return terms_.at(static_cast<std::size_t>(table)); }
  // Visits the ids of the networks that have the term in these VRFs, or in all if there are none,
  // in ascending order until the callback returns false. The caller must still check the VRF.
  void visit_networks(Term term, std::span<const VrfId> vrfs,
                      const std::function<bool(NetworkId)>& take) const;
  // Counts the networks that have the term in these VRFs, or in all if there are none.
  std::uint64_t network_count(Term term, std::span<const VrfId> vrfs) const;
  // The number of networks, allocations and reservations that have each metadata key.
  using KeyCounts = std::map<std::string, std::uint64_t>;
  const KeyCounts& metadata_keys() const { return metadata_keys_; }
  // Counts the objects that use a label. It stops as soon as the result exceeds `limit`.
  std::uint64_t use_count(LabelKind kind, std::string_view name,
                          std::uint64_t limit = UINT64_MAX) const;
  // The labels that refer to a label have its term here. use_count() does not include them.
  const TermIndex& label_references() const { return label_references_; }

  // A reader may extend this index, because it does not affect any decision.
  HostnameLookup& hostnames() const { return hostnames_; }

  // ---- changes ----
  // Each is defined for Network, Allocation and Reservation.
  template <class Object>
  void add_terms(const Object& object);
  template <class Object>
  void remove_terms(const Object& object);
  template <class Object>
  void replace_terms(const Object& before, const Object& after) {
    if (before.tags == after.tags && metadata_of(before) == metadata_of(after) &&
        owner_of(before) == owner_of(after))
      return replace_hostname(before, after);
    remove_terms(before);
    add_terms(after);
  }

  // These two maintain Term::in_vrf(), which also changes when a network moves.
  void add_in_vrf(Term term, const Network& network);
  void remove_in_vrf(Term term, const Network& network);

  // REQUIRES: its id is free.
  template <CatalogRecord Record>
  const Record& add(Record record) {
    const auto id = record.id;
    const auto [it, is_new] =
        std::get<RecordMap<Record>>(records_).try_emplace(id, std::move(record));
    ASSERT(is_new);
    return it->second;
  }
  // REQUIRES: it exists.
  template <class Id>
  RecordOf<Id> remove(Id id) {
    auto node = std::get<RecordMap<RecordOf<Id>>>(records_).extract(id);
    ASSERT(node);
    return std::move(node.mapped());
  }
  // REQUIRES: its id and its place are free.
  const Vlan& add(Vlan vlan);
  Vlan remove(VlanId id);
  // REQUIRES: its id, name and slug are free.
  void add(const Label& label);
  Label remove(LabelId id);

  // The names that may need a record, or no longer need one, in the order of the changes.
  using Name = std::variant<LabelName, VlanPlace>;
  const std::vector<Name>& touched() const { return touched_; }
  void touch(Name name) { touched_.push_back(std::move(name)); }
  // Only command version 4 reads these two. They list the networks that were written with a
  // `vlan_name`, and the labels that a label or a VLAN with an inherited name has stopped using.
  const std::vector<NetworkId>& naming_networks() const { return naming_networks_; }
  const std::vector<LabelName>& unreferenced() const { return unreferenced_; }
  void forget_touched() {
    touched_.clear();
    naming_networks_.clear();
    unreferenced_.clear();
  }

 private:
  static std::string_view owner_of(const auto&) { return {}; }
  static std::string_view owner_of(const Allocation& allocation) {
    return allocation.extras ? std::string_view(allocation.extras->owner) : std::string_view();
  }

  void replace_hostname(const auto&, const auto&) {}
  void replace_hostname(const Allocation& before, const Allocation& after) {
    if (before.hostname == after.hostname) return;
    hostnames_.remove(before);
    hostnames_.add(after);
  }

  using Update = bool (TermIndex::*)(Term, std::uint64_t);
  template <class Object>
  void update_terms(const Object& object, Update update);

  CatalogKinds::Tuple<RecordMap> records_;  // The map of labels stays empty.
  std::map<VlanPlace, const Vlan*> vlans_by_place_;
  // Each entry has one bit for each of 64 VIDs, beginning with the VID in its key.
  std::map<VlanPlace, std::uint64_t> used_vids_;
  KeyCounts metadata_keys_;
  LabelTable labels_;
  std::array<TermIndex, tables.size()> terms_;
  TermIndex label_references_;
  mutable HostnameLookup hostnames_;
  std::vector<Name> touched_;
  std::vector<NetworkId> naming_networks_;
  std::vector<LabelName> unreferenced_;
};

}  // namespace ipam
