// Creates an implicit VLAN or label for every name that objects use, and deletes it when the name
// is no longer used. Implicit records get no audit entry. From command version 4 on, a VLAN with a
// name is never changed or deleted here (vlan_naming.hpp). This code does no I/O. The object lives
// for the length of one command or load.
//
// Commands before version 3 must not add these records to the digest or to state.db, but the names
// that they use still need records. Such records are *provisional*: they exist only in memory, and
// their ids are at or above the id counters. Nodes may number them differently, so the next command
// of version 3 first renumbers them in sorted order and saves them. Loading state.db numbers them
// in the same order, so the ids that clients have seen since the node started stay valid.
#pragma once

#include <vector>

#include "ipam/index/address_plan.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"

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
        has_version_4_(version >= command_version_with_address_rules) {}

  // Numbers the provisional records in sorted order. With `changes`, it also saves them.
  void renumber_provisional();
  // Creates the records for the names that have come into use, and deletes the implicit records
  // that nothing uses any more. It runs after a whole operation, so that a record keeps its id
  // while a split or a merge replaces the networks that use it.
  void update();

  // Creates the missing labels that an imported label refers to. They can be missing because an
  // export omits implicit labels.
  void create_referenced(const Label& label);
  // Returns true if anything uses or refers to the label, by the rules of the command's version.
  bool is_used(const LabelName& name) const;

  // Takes the next id of a kind, which is above those of the provisional records.
  template <CatalogRecord Record>
  IdOfRecord<Record> next_id() {
    return IdOfRecord<Record>(next_number(id_counter<IdOfRecord<Record>>));
  }
  // Returns the slug of the name, with a suffix if another label of the kind has it.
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
  const bool has_version_4_;
  bool is_renumbering_ = false;
};

// Returns the slug of the name, with the lowest suffix that makes it free.
std::string first_slug(LabelKind kind, std::string_view name, LabelId id,
                       const std::function<bool(const std::string&)>& is_free);

// The counters as they would be if the provisional records were saved.
Counters with_provisional_ids(Counters counters, const Catalog& catalog);

}  // namespace ipam
