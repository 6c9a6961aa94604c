// Finds the sites, tenants and VLANs that an import has created, whether they have rows of their
// own or other rows only name them. It reads the catalog after the last row, so a dry run and the
// import itself cannot disagree. This code does no I/O.
//
// A caller that is limited to VRFs must not learn which names the other VRFs use. For that caller,
// a name is new if none of the networks that it can see had the name before.
#pragma once

#include <optional>
#include <set>

#include "ipam/rules/decision.hpp"

namespace ipam {

class NewRecords {
 public:
  using ObjectOf = std::optional<PlanObject>(const AddressPlan&, const CommandBody& row);

  // Call it before the first row. The arguments must outlive this object.
  NewRecords(Decision& decision, const Import& command, ObjectOf* object_of);
  // Call it after the last row.
  void add_to(ImportReport& report) const;

 private:
  void add(const Catalog::Name& name, ImportReport& report) const;
  void add_created(ImportReport& report) const;
  void add_new_in_vrfs(ImportReport& report) const;

  Decision& decision_;
  const Import& command_;
  ObjectOf* const object_of_;
  const Counters before_;
  // The names that the rows' objects had before. If two rows swap their sites, the first one
  // deletes a site and the second one creates it again, but nobody would call it new.
  std::set<Catalog::Name> former_;
};

}  // namespace ipam
