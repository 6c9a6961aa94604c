// Stores the catalog records (the types in CatalogKinds, such as VLANs and labels), and the indexes
// of the objects that use them. Implicit records are created and deleted by
// rules/catalog/implied_records.hpp, not by this class. The catalog is part of AddressPlan, which
// makes all changes to it. This code does no I/O.
//
// The member templates keep each kind of record in a map by id. A kind that needs more indexes has
// its own overloads of add() and remove(). Labels also have overloads of find() and visit(),
// because they are stored in a compact table.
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
#include "ipam/index/catalog/label_table.hpp"
#include "ipam/index/lookups/hostname_lookup.hpp"
#include "ipam/index/lookups/term_index.hpp"
#include "ipam/model/catalog/label_references.hpp"
#include "ipam/model/plan_object.hpp"

namespace ipam {

// The kinds of objects that have tags and metadata.
enum class Table : std::uint8_t { networks, allocations, reservations, vlans };
inline constexpr std::array tables = {Table::networks, Table::allocations, Table::reservations,
                                      Table::vlans};

// Returns true if objects of this table refer to labels of this kind. The `role` of an address,
// such as "loopback", is not a label, because it is unrelated to the roles of networks.
constexpr bool uses_labels(Table table, LabelKind kind) {
  return table != Table::allocations || kind != LabelKind::role;
}

// The maximum number of VRFs for which a search uses the per-VRF index terms. A search in more VRFs
// uses the terms that cover all VRFs.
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
  // Visits the records of one kind in id order, starting at `from`, until the callback returns
  // false.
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
  // Returns the lowest VID, starting at `from`, that is unused in the group. The result may exceed
  // vid_max.
  std::uint32_t next_free_vid(const std::string& group, std::uint32_t from) const;
  const LabelTable& labels() const { return labels_; }
  const RecordMap<CustomField>& custom_fields() const {
    return std::get<RecordMap<CustomField>>(records_);
  }
  // Returns the fields of one kind of object in the order of their creation.
  std::span<const CustomField* const> custom_fields(ObjectKind kind) const {
    return fields_by_kind_.at(static_cast<std::size_t>(kind) - 1);
  }
  const CustomField* custom_field(ObjectKind kind, std::string_view key) const;  // or nullptr

  // Returns the index of one table's tags and documented metadata keys. Networks are also indexed
  // by Term::link, and allocations by their owner. A VLAN in a VLAN group is indexed by the group's
  // label, unless the VLAN is implicit.
  const TermIndex& terms(Table table) const { return terms_.at(static_cast<std::size_t>(table)); }
  // Visits the ids of the networks in `vrfs` that have the term, in ascending order, until the
  // callback returns false. An empty `vrfs` means all VRFs. Networks of other VRFs may be visited
  // too, so the caller must check the VRF.
  void visit_networks(Term term, std::span<const VrfId> vrfs,
                      const std::function<bool(NetworkId)>& take) const;
  // Counts the networks in `vrfs` that have the term. An empty `vrfs` means all VRFs.
  std::uint64_t network_count(Term term, std::span<const VrfId> vrfs) const;
  // The number of networks, allocations and reservations that have each metadata key.
  using KeyCounts = std::map<std::string, std::uint64_t>;
  const KeyCounts& metadata_keys() const { return metadata_keys_; }
  // Counts the objects that use a label. It stops as soon as the result exceeds `limit`.
  std::uint64_t use_count(LabelKind kind, std::string_view name,
                          std::uint64_t limit = UINT64_MAX) const;
  // Returns the index of references between labels. Looking up a label's term finds the other
  // labels whose metadata refers to it. use_count() does not count these references.
  const TermIndex& label_references() const { return label_references_; }

  // Returns the hostname index. It is mutable so that read requests can build it. That is safe
  // because no decision of the state machine depends on the index.
  HostnameLookup& hostnames() const { return hostnames_; }

  // ---- Changes. The templates are defined for Network, Allocation and Reservation. ----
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

  // Between these calls, the owners and MAC addresses of new allocations go into a batch (see
  // TermIndex). Labels are still indexed at once, because their first use can create a record.
  void begin_loading();
  void finish_loading();

  // These two functions add and remove a network under the per-VRF variant of a term
  // (Term::in_vrf()). That variant also changes when the network moves to another VRF.
  void add_in_vrf(Term term, const Network& network);
  void remove_in_vrf(Term term, const Network& network);

  // REQUIRES: no record has this id.
  template <CatalogRecord Record>
  const Record& add(Record record) {
    const auto id = record.id;
    const auto [it, is_new] =
        std::get<RecordMap<Record>>(records_).try_emplace(id, std::move(record));
    ASSERT(is_new);
    return it->second;
  }
  // REQUIRES: the record exists.
  template <class Id>
  RecordOf<Id> remove(Id id) {
    auto node = std::get<RecordMap<RecordOf<Id>>>(records_).extract(id);
    ASSERT(node);
    return std::move(node.mapped());
  }
  // REQUIRES: no VLAN has this id, or this group and VID.
  const Vlan& add(Vlan vlan);
  Vlan remove(VlanId id);
  // REQUIRES: no label has this id, and no label of the same kind has this name or slug.
  void add(const Label& label);
  Label remove(LabelId id);
  void add(CustomField field);
  CustomField remove(CustomFieldId id);

  // touched() returns the label names and VLAN places (group and VID) whose use has changed, in the
  // order of the changes. Their implicit records may have to be created or deleted.
  using Name = std::variant<LabelName, VlanPlace>;
  const std::vector<Name>& touched() const { return touched_; }
  void touch(Name name) { touched_.push_back(std::move(name)); }
  // naming_networks() returns the networks that were written with a `vlan_name`. unreferenced()
  // returns the labels that may have become unused, because a label or a VLAN with an inherited
  // name no longer refers to them. Only commands of version 4 read these two lists.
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
  void index_custom_fields();

  // The map for labels stays empty, because `labels_` stores them.
  CatalogKinds::Tuple<RecordMap> records_;
  std::map<VlanPlace, const Vlan*> vlans_by_place_;
  // A bitmap of the VIDs in use. Each entry covers 64 VIDs, beginning with the VID in its key.
  std::map<VlanPlace, std::uint64_t> used_vids_;
  KeyCounts metadata_keys_;
  LabelTable labels_;
  std::array<std::vector<const CustomField*>, std::variant_size_v<PlanObject::Plain>>
      fields_by_kind_;
  std::array<TermIndex, tables.size()> terms_;
  TermIndex label_references_;
  mutable HostnameLookup hostnames_;
  std::vector<Name> touched_;
  std::vector<NetworkId> naming_networks_;
  std::vector<LabelName> unreferenced_;
};

}  // namespace ipam
