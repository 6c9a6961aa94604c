// The tables that format 9 adds: VLANs and labels with their history, the history of reservations,
// and `catalog_meta`, which holds the new counters. Database owns it once the file has that format.
#pragma once

#include "ipam/state_machine.hpp"
#include "sqlite/sqlite.hpp"
#include "state/history/versions.hpp"

namespace state {

class CatalogTables {
 public:
  explicit CatalogTables(sqlite::Connection& connection);  // which outlives this

  // Reads the counters of VLANs and labels into `counters`. Throws Damage.
  void read_meta(ipam::Counters& counters);
  // Must be called after the migration. `last` is the last revision that was written before it.
  void begin_history(ipam::Revision last, const ipam::Counters& counters);
  // Writes the counters if they have changed.
  void write_meta(const ipam::Counters& counters);
  // Before this revision, changes of reservations left no old versions.
  ipam::Revision history_begins() const { return history_begins_; }

  void write(const ipam::Vlan& vlan) { put(put_vlan_, vlan); }
  void write(const ipam::Label& label) { put(put_label_, label); }
  void erase(ipam::VlanId id) { delete_vlan_.run(id.value()); }
  void erase(ipam::LabelId id) { delete_label_.run(id.value()); }

  Versions<ipam::Reservation> reservations;
  Versions<ipam::Vlan> vlans;
  Versions<ipam::Label> labels;

 private:
  sqlite::Connection& connection_;
  sqlite::Statement put_vlan_, put_label_, delete_vlan_, delete_label_, put_meta_;
  ipam::Revision history_begins_;
  std::uint64_t next_vlan_ = 0, next_label_ = 0;  // as stored
};

}  // namespace state
