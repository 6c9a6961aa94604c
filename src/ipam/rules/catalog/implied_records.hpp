// Creates an implicit VLAN or label for every name that objects use, and deletes the record when
// its name is no longer used. Implicit records get no audit entry. From command version 4 on, this
// class never changes or deletes a VLAN that has a name (see vlan_naming.hpp). An instance lives
// for one command or one load of the state. This code does no I/O.
//
// Commands before version 3 must not add implicit records to the digest or to state.db, but the
// names that those commands use still need records. Such records are called provisional. They exist
// only in memory, and their ids are at or above the id counters. Different nodes may number them
// differently. The next command of version 3 therefore first renumbers them in sorted order and
// saves them. Loading state.db numbers them in the same order, so the ids that clients have seen
// since the node started stay valid.
#pragma once

#include <vector>

#include "ipam/index/address_plan.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"
#include "ipam/model/versions.hpp"

namespace ipam {

class ImpliedRecords {
 public:
  // If `changes` is nullptr, the object creates provisional records and never changes a saved
  // record.
  ImpliedRecords(AddressPlan& plan, Counters& counters, Revision revision,
                 std::vector<Change>* changes, CommandVersion version = 0)
      : plan_(plan),
        counters_(counters),
        revision_(revision),
        changes_(changes),
        rules_(rules_of(version)) {}

  // Renumbers the provisional records in sorted order. If the constructor was given `changes`, the
  // records are also saved.
  void renumber_provisional();
  // Creates the records for the names that have come into use, and deletes the implicit records
  // that nothing uses any more. It runs after a whole operation, so that a record keeps its id
  // while a split or a merge replaces the networks that use it.
  void update();

  // Creates the missing labels that an imported label refers to. They can be missing because an
  // export omits implicit labels.
  void create_referenced(const Label& label);
  // Returns true if any object uses the label or refers to it. The command version determines which
  // references count.
  bool is_used(const LabelName& name) const;

  // Allocates the next id for a record of this kind. The id is higher than those of all provisional
  // records.
  template <CatalogRecord Record>
  IdOfRecord<Record> next_id() {
    return IdOfRecord<Record>(next_number(id_counter<IdOfRecord<Record>>));
  }
  // Returns an unused slug for the name. A numeric suffix is added if another label of the same
  // kind already has the plain slug.
  std::string free_slug(LabelKind kind, std::string_view name, LabelId id) const;

 private:
  std::uint64_t next_number(std::uint64_t Counters::* counter);
  TimeMs creation_time() const;
  void create_label(const LabelName& name);
  void keep_site(const VlanPlace& place);
  void create_if_missing(const LabelName& name);
  void create_if_missing(const VlanPlace& place);
  void delete_if_unused(const LabelName& name);
  void delete_if_unused(const VlanPlace& place);
  bool may_change(const Label& label) const;
  bool may_change(const Vlan& vlan) const;

  AddressPlan& plan_;
  Counters& counters_;
  Revision revision_;
  std::vector<Change>* const changes_;
  const Rules& rules_;
  bool is_renumbering_ = false;
};

// Returns the slug of the name. If `is_free` rejects that slug, a numeric suffix is added to make
// it unique.
std::string first_slug(LabelKind kind, std::string_view name, LabelId id,
                       const std::function<bool(const std::string&)>& is_free);

// Returns the id counters as they would be after saving the provisional records.
Counters with_provisional_ids(Counters counters, const Catalog& catalog);

}  // namespace ipam
