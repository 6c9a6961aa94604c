// Numbers the objects of an import from NetBox, so that an old ID names the same object or none.
//
// A counter only rises, because storage, history and pinned views take an id below it for an old
// object. The rows of each kind are therefore decided in the order of their IDs. Everything else
// that the import creates gets a spare id, far above those of NetBox. A table from old IDs to new
// ones was rejected, because each object would permanently have two numbers. Only labels have two
// (Label::netbox_id), because their five kinds share one counter.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "ipam/rules/decision.hpp"

namespace ipam {

// It has no effect on a command without NetBox IDs.
class NetboxNumbering {
 public:
  NetboxNumbering(Decision& decision, const Import& command);

  // Returns the indexes of the rows in the order in which they must be decided.
  std::vector<std::size_t> order() const;
  // Sets the counters to the ids that the objects of this row must get.
  // REQUIRES: the operation of the previous row is finished.
  void begin_row(std::size_t row);
  // Retires the IDs of the rows that created nothing, and adds the warnings. `object_of` returns
  // a row's object if it exists.
  using ObjectOf = std::optional<PlanObject>(const AddressPlan& plan, const CommandBody& row);
  void finish(ImportReport& report, ObjectOf* object_of);

 private:
  struct Sequence {
    std::uint64_t* counter = nullptr;
    std::uint64_t first = 0;    // the counter before the command
    std::uint64_t next = 0;     // the lowest id that is still unused
    std::uint64_t offered = 0;  // the counter as begin_row() has set it
    std::uint64_t highest = 0;  // the highest ID in the file
  };

  NetboxId id_of(std::size_t row) const;
  void note_used_ids();
  void warn(ImportReport& report, ObjectOf* object_of) const;
  // Returns false if there are none.
  bool warn_of_unnumbered_labels(ImportReport& report, ObjectOf* object_of) const;

  Decision& decision_;
  const Import& command_;
  std::map<ObjectKind, Sequence> sequences_;
};

}  // namespace ipam
