// The parts of the Import command that say how its rows apply. This code does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "ipam/model/imports/export_stamp.hpp"
#include "ipam/model/imports/netbox_id.hpp"
#include "ipam/model/model.hpp"

namespace ipam {

// Values are written to the log: never reuse one.
enum class OnConflict : std::uint8_t {
  fail = 1,    // All rows are imported, or none.
  skip = 2,    // Existing objects stay as they are, and impossible rows are reported.
  update = 3,  // Existing objects take the values of their rows, and impossible rows are reported.
};
constexpr bool is_valid(OnConflict on_conflict) {
  return on_conflict >= OnConflict::fail && on_conflict <= OnConflict::update;
}

// The fields of an object or a row as strings, by their names (rules/imports/cells.hpp).
using Cells = std::map<std::string, std::string>;

// What a row of an import says besides the object that it creates.
struct RowTerms {
  // The network that the row names. Its object is never put into a larger one.
  std::optional<Prefix> network = {};
  // The fields that `update` sets to their defaults, by their names in the API. "metadata" means
  // all entries, and "metadata.KEY" means one.
  std::vector<std::string> resets = {};  // at most resets_max
  // The log stores RowHints in this form. Use it through row_hints.hpp.
  std::vector<std::string> encoded_hints = {};  // at most resets_max
  // A program wrote the row, so nobody has asked for a protection that it would shorten.
  bool is_generated = false;
  std::optional<ExportStamp> stamp = {};
  // The receiving node has found the stamped version in this database, at the row's addresses.
  bool is_from_here = false;
  std::optional<NetboxId> netbox_id = {};
  // The highest ID of the row's kind in the request, including rows that the command lacks.
  std::uint64_t highest_netbox_id = 0;
  // The stamped version, reduced to the cells in which the row differs from it. If the same actor's
  // import was the last to change a cell, it has that value. It is absent for an unknown version.
  std::optional<Cells> seen = {};
  // The row's host had this allocation, whose quarantine is therefore no obstacle.
  AllocationId former_holder = {};
  // The current cells that the actor's own imports wrote, as far as that matters for this row.
  Cells own = {};
  // Only command version 7 reads this. It names the former values of the cells in `own`, but
  // keeping one of them does not stop a strict import.
  bool excuses_own_cells = false;
  bool is_status_stated = false;  // The row resets the status by naming it, not by an empty cell.
  // For these custom fields, the row has the value of their column, but its cell `metadata` had
  // this one. The revision cannot tell which was edited.
  Metadata rivals = {};
  // The row corrects the address of this allocation, whose host therefore moves there.
  AllocationId moved_host = {};

  static void fields(auto& it, auto visit) {
    visit(it.network, it.resets, base::since(4, it.encoded_hints));
    visit(base::since(5, it.is_generated), base::since(5, it.stamp),
          base::since(5, it.is_from_here));
    visit(base::since(5, it.netbox_id), base::since(5, it.highest_netbox_id));
    visit(base::since(6, it.seen), base::since(6, it.former_holder));
    visit(base::since(7, it.own), base::since(7, it.excuses_own_cells),
          base::since(7, it.is_status_stated), base::since(7, it.rivals));
    visit(base::since(14, it.moved_host));
  }
  friend bool operator==(const RowTerms&, const RowTerms&) = default;
};

}  // namespace ipam
