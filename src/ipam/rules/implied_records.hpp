// Keeps one VLAN or label for every name that objects use, and no implicit one for any other name.
// Implicit records add no audit entry. From command version 4 on, a VLAN with a name is never
// changed or deleted here (vlan_naming.hpp). Pure; lives for the length of one command or load.
//
// Commands before version 3 must not change the digest or state.db, yet their names need records.
// These records are *provisional*: they exist only in memory, and their ids are at or above the
// counters. Nodes may number them differently, so the next command of version 3 begins by numbering
// them again in sorted order and saving them. A load numbers them in the same order, which keeps
// the ids that clients have seen since the start.
#pragma once

#include <vector>

#include "ipam/index/address_plan.hpp"
#include "ipam/model/change.hpp"
#include "ipam/model/command.hpp"

namespace ipam {

class ImpliedRecords {
 public:
  // Without `changes`, it creates provisional records and never changes a saved one.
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
  // while a split or a merge replaces its users.
  void update();

  // Creates the missing labels that an imported label refers to. An export omits implicit ones.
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
